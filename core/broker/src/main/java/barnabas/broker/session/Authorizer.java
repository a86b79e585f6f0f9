package barnabas.broker.session;

import barnabas.auth.Principal;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.acl.ResourcePattern;
import barnabas.metadata.acl.ResourceType;
import java.util.function.BiPredicate;

/// Authorizes a client's operations. Called on the connection's loop, and answers synchronously.
/// The default methods implement a node without ACLs.
public interface Authorizer {

  /// Allows every operation.
  Authorizer ALLOW_ALL = (request, operation, resource) -> true;

  /// @param request identifies the client and its address
  boolean allows(RequestContext request, Operation operation, Resource resource);

  /// The same, but a resource without ACLs is not open to everyone: for permissions that let a
  /// client act as another user.
  default boolean allowsExplicitly(RequestContext request, Operation operation, Resource resource) {
    return allows(request, operation, resource);
  }

  /// The client's present permissions, which any thread may query.
  default BiPredicate<Operation, Resource> snapshot(RequestContext request) {
    boolean all = !enforcesAcls();
    return (_, _) -> all;
  }

  /// Whether the client may do this with at least one resource of the type (KIP-679).
  default boolean allowsAny(RequestContext request, Operation operation, ResourceType type) {
    return allows(request, operation, new Resource(type, ResourcePattern.WILDCARD));
  }

  /// Whether the client may perform broker-only operations. If clients are authenticated,
  /// authentication alone is not enough.
  default boolean allowsAsBroker(RequestContext request) {
    return request.session().principal().equals(Principal.ANONYMOUS)
        && allows(request, Operation.CLUSTER_ACTION, Resource.CLUSTER);
  }

  /// The reason why [#allows] denies, for the audit log.
  default String reason(RequestContext request, Operation operation, Resource resource) {
    return "the authorizer does not allow it";
  }

  default boolean enforcesAcls() {
    return false;
  }
}
