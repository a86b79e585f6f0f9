package barnabas.metadata.acl;

import barnabas.wire.ErrorCode;

/// A resource that is subject to authorization, such as a topic or a group. It need not exist.
public record Resource(ResourceType type, String name) {
  public static final Resource CLUSTER = new Resource(ResourceType.CLUSTER, "kafka-cluster");

  /// The error message that accompanies [#denied], if the response has a field for one.
  public static final String DENIED = "Authorization failed.";

  public static Resource topic(String name) {
    return new Resource(ResourceType.TOPIC, name);
  }

  public static Resource group(String id) {
    return new Resource(ResourceType.GROUP, id);
  }

  public static Resource transactionalId(String id) {
    return new Resource(ResourceType.TRANSACTIONAL_ID, id);
  }

  public static Resource delegationToken(String id) {
    return new Resource(ResourceType.DELEGATION_TOKEN, id);
  }

  /// A user as the owner of delegation tokens (KIP-373).
  ///
  /// @param principal such as `User:alice`
  public static Resource user(String principal) {
    return new Resource(ResourceType.USER, principal);
  }

  /// The error for a client that lacks a right for it.
  public ErrorCode denied() {
    return switch (type) {
      case CLUSTER -> ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
      case TOPIC -> ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      case DELEGATION_TOKEN, USER -> ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED;
      case GROUP -> ErrorCode.GROUP_AUTHORIZATION_FAILED;
      case TRANSACTIONAL_ID -> ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    };
  }

  @Override
  public String toString() {
    return type + ":" + name;
  }
}
