package barnabas.admin.facts;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.text.ToolFailure;
import barnabas.metadata.acl.ResourceType;
import java.util.List;

/// Detects whether ACLs may hide topics from this user. Brokers silently omit such topics, so a
/// command that drains or stops a node would overlook their replicas.
public final class HiddenTopics {

  public static final String MESSAGE =
      "ACLs may hide topics from this user; it needs describe and describe-configs on all topics";

  /// @throws ToolFailure if topics may be hidden
  public static void requireNone(BlockingAdmin admin) {
    if (arePossible(admin)) {
      throw new ToolFailure(MESSAGE);
    }
  }

  public static boolean arePossible(BlockingAdmin admin) {
    List<String> names = AclNames.of(admin, ResourceType.TOPIC);
    if (names.isEmpty()) {
      return false;
    }
    return !Lookups.denied(admin.ask((one, reply) -> one.describe(names, reply))).isEmpty();
  }

  private HiddenTopics() {}
}
