package barnabas.broker.session;

import barnabas.wire.ErrorCode;

/// Something that a client needs a right for. It need not exist.
public record Resource(Type type, String name) {
  public static final Resource CLUSTER = new Resource(Type.CLUSTER, "kafka-cluster");

  /// Stands for at least one topic, whichever it is (KIP-679).
  public static final Resource ANY_TOPIC = new Resource(Type.ANY_TOPIC, "");

  /// What is said beside the error of [#denied], where an answer has a place for words.
  public static final String DENIED = "Authorization failed.";

  public static Resource topic(String name) {
    return new Resource(Type.TOPIC, name);
  }

  public static Resource group(String id) {
    return new Resource(Type.GROUP, id);
  }

  public static Resource transactionalId(String id) {
    return new Resource(Type.TRANSACTIONAL_ID, id);
  }

  /// The error for a client that lacks a right for it.
  public ErrorCode denied() {
    return switch (type) {
      case CLUSTER -> ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
      case TOPIC, ANY_TOPIC -> ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      case GROUP -> ErrorCode.GROUP_AUTHORIZATION_FAILED;
      case TRANSACTIONAL_ID -> ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    };
  }

  /// The kinds of resources.
  public enum Type {
    CLUSTER,
    TOPIC,
    ANY_TOPIC,
    GROUP,
    TRANSACTIONAL_ID
  }
}
