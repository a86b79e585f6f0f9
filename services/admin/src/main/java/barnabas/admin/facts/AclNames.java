package barnabas.admin.facts;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.client.AclAdmin;
import barnabas.metadata.acl.PatternType;
import barnabas.metadata.acl.ResourcePattern;
import barnabas.metadata.acl.ResourceType;
import barnabas.wire.CreateAclsRequest.AclCreation;
import barnabas.wire.ErrorCode;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/// Finds a sample of resource names that covers all ACLs: a user who may describe each of these
/// names may describe every resource of the type.
final class AclNames {

  /// Empty if the cluster has no authorizer.
  static List<String> of(BlockingAdmin admin, ResourceType type) {
    return admin.<List<String>>askUnless(
        List.of(ErrorCode.SECURITY_DISABLED, ErrorCode.UNSUPPORTED_VERSION),
        List.of(),
        (one, reply) ->
            new AclAdmin(one)
                .list(reply.after(acls -> reply.answered(sample(patterns(acls, type))))));
  }

  /// Each literal name, a name under each prefix, and a name under none. The last two kinds end in
  /// a character that no ACL has, so that neither a literal ACL nor a longer prefix applies to
  /// them.
  static List<String> sample(List<ResourcePattern> patterns) {
    var used = new BitSet();
    patterns.forEach(each -> each.name().codePoints().forEach(used::set));
    String unused = Character.toString(used.nextClearBit('~'));
    Stream<String> named =
        patterns.stream()
            .map(each -> each.name() + (each.patternType() == PatternType.PREFIXED ? unused : ""));
    return Stream.concat(Stream.of(unused), named).distinct().toList();
  }

  private static List<ResourcePattern> patterns(List<AclCreation> acls, ResourceType type) {
    return acls.stream()
        .filter(acl -> acl.resourceType() == type.code())
        .map(
            acl ->
                new ResourcePattern(
                    type, acl.resourceName(), PatternType.of(acl.resourcePatternType())))
        .toList();
  }

  private AclNames() {}
}
