package barnabas.tools.security;

import static barnabas.metadata.acl.Operation.ALL;
import static barnabas.metadata.acl.Operation.CREATE;
import static barnabas.metadata.acl.Operation.DESCRIBE;
import static barnabas.metadata.acl.Operation.DESCRIBE_CONFIGS;
import static barnabas.metadata.acl.Operation.READ;
import static barnabas.metadata.acl.Operation.WRITE;

import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.ResourceType;
import java.util.List;

/// A predefined set of ACL operations. Producer and consumer match those of `kafka-acls`, but a
/// consumer also sees its group's configs, which the first worker of a queue checks.
enum AclRole {
  PRODUCER,
  CONSUMER,
  /// Sees names, offsets and configurations, but no records.
  VIEWER,
  OWNER;

  /// The role's operations on a resource type; empty if the role does not apply to it.
  List<Operation> operations(ResourceType type) {
    boolean topic = type == ResourceType.TOPIC;
    boolean transactional = type == ResourceType.TRANSACTIONAL_ID;
    return switch (this) {
      case PRODUCER ->
          topic
              ? List.of(WRITE, CREATE, DESCRIBE)
              : transactional ? List.of(WRITE, DESCRIBE) : List.of();
      case CONSUMER ->
          topic
              ? List.of(READ, DESCRIBE)
              : type == ResourceType.GROUP ? List.of(READ, DESCRIBE_CONFIGS) : List.of();
      case VIEWER -> transactional ? List.of(DESCRIBE) : List.of(DESCRIBE, DESCRIBE_CONFIGS);
      case OWNER -> List.of(ALL);
    };
  }
}
