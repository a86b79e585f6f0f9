package barnabas.admin.facts;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.client.AclAdmin;
import barnabas.metadata.acl.ResourcePattern;
import barnabas.metadata.acl.ResourceType;
import barnabas.wire.CreateAclsRequest.AclCreation;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.stream.Stream;

/// Finds a sample of resource names that covers all ACLs: a user who may describe each of these
/// names may describe every resource of the type.
final class AclNames {

  /// Each name or prefix that occurs in an ACL, and `*`, which stands for all other names. Empty if
  /// the cluster has no authorizer.
  static List<String> of(BlockingAdmin admin, ResourceType type) {
    return admin.<List<String>>askUnless(
        List.of(ErrorCode.SECURITY_DISABLED, ErrorCode.UNSUPPORTED_VERSION),
        List.of(),
        (one, reply) ->
            new AclAdmin(one).list(reply.after(acls -> reply.answered(names(acls, type)))));
  }

  private static List<String> names(List<AclCreation> acls, ResourceType type) {
    Stream<String> named =
        acls.stream()
            .filter(acl -> acl.resourceType() == type.code())
            .map(AclCreation::resourceName);
    return Stream.concat(Stream.of(ResourcePattern.WILDCARD), named).distinct().toList();
  }

  private AclNames() {}
}
