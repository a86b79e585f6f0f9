package barnabas.admin.facts;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.ToolFailure;
import barnabas.client.AclAdmin;
import barnabas.client.Topology;
import barnabas.metadata.acl.ResourcePattern;
import barnabas.metadata.acl.ResourceType;
import barnabas.wire.CreateAclsRequest.AclCreation;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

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

  /// Describes each topic name that occurs in an ACL, and `*`, which stands for all others.
  public static boolean arePossible(BlockingAdmin admin) {
    SortedSet<String> names =
        admin.<SortedSet<String>>askUnless(
            List.of(ErrorCode.SECURITY_DISABLED, ErrorCode.UNSUPPORTED_VERSION),
            new TreeSet<>(),
            (one, reply) ->
                new AclAdmin(one).list(reply.after(acls -> reply.answered(names(acls)))));
    if (names.isEmpty()) {
      return false;
    }
    Topology reported = admin.ask((one, reply) -> one.describe(List.copyOf(names), reply));
    return reported.topics().values().stream()
        .anyMatch(topic -> topic.error() == ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }

  private static SortedSet<String> names(List<AclCreation> acls) {
    var names = new TreeSet<>(List.of(ResourcePattern.WILDCARD));
    acls.stream()
        .filter(acl -> acl.resourceType() == ResourceType.TOPIC.code())
        .forEach(acl -> names.add(acl.resourceName()));
    return names;
  }

  private HiddenTopics() {}
}
