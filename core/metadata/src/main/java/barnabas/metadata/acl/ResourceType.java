package barnabas.metadata.acl;

import static barnabas.metadata.acl.Operation.ALTER;
import static barnabas.metadata.acl.Operation.ALTER_CONFIGS;
import static barnabas.metadata.acl.Operation.CLUSTER_ACTION;
import static barnabas.metadata.acl.Operation.CREATE;
import static barnabas.metadata.acl.Operation.CREATE_TOKENS;
import static barnabas.metadata.acl.Operation.DELETE;
import static barnabas.metadata.acl.Operation.DESCRIBE;
import static barnabas.metadata.acl.Operation.DESCRIBE_CONFIGS;
import static barnabas.metadata.acl.Operation.DESCRIBE_TOKENS;
import static barnabas.metadata.acl.Operation.IDEMPOTENT_WRITE;
import static barnabas.metadata.acl.Operation.READ;
import static barnabas.metadata.acl.Operation.TWO_PHASE_COMMIT;
import static barnabas.metadata.acl.Operation.WRITE;

import java.util.List;

/// The resource types of ACLs.
public enum ResourceType implements Coded {
  TOPIC(2),
  GROUP(3),
  CLUSTER(4),
  TRANSACTIONAL_ID(5),
  DELEGATION_TOKEN(6),
  USER(7);

  private final byte code;

  ResourceType(int code) {
    this.code = (byte) code;
  }

  /// @throws IllegalArgumentException if none has that code
  public static ResourceType of(byte code) {
    return Coded.find(values(), code, "resourceType");
  }

  @Override
  public byte code() {
    return code;
  }

  /// The operations on this type of resource, as reported in authorized operations (KIP-430).
  public List<Operation> operations() {
    return switch (this) {
      case TOPIC ->
          List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
      case GROUP -> List.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
      case CLUSTER ->
          List.of(
              CREATE,
              ALTER,
              DESCRIBE,
              CLUSTER_ACTION,
              DESCRIBE_CONFIGS,
              ALTER_CONFIGS,
              IDEMPOTENT_WRITE);
      case TRANSACTIONAL_ID -> List.of(WRITE, DESCRIBE, TWO_PHASE_COMMIT);
      case DELEGATION_TOKEN -> List.of(DESCRIBE);
      case USER -> List.of(CREATE_TOKENS, DESCRIBE_TOKENS);
    };
  }
}
