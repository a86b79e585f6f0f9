package barnabas.broker;

import barnabas.broker.session.Authorizer;
import barnabas.broker.session.RequestContext;
import barnabas.broker.session.Session;
import barnabas.metadata.ClusterImage;
import barnabas.metadata.Configs;
import barnabas.metadata.acl.Access;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Acls;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.acl.ResourceType;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Decides by the ACLs that a loop knows at that moment. Nothing is cached, so no decision outlives
/// its ACL. Owned by that loop.
final class AclAuthorizer implements Authorizer {
  private final AccessPolicy policy;
  private final AccessPolicy superUsersOnly;
  private final Supplier<ClusterImage> image;
  private final BooleanSupplier caughtUp;

  private AclAuthorizer(
      AccessPolicy policy, Supplier<ClusterImage> image, BooleanSupplier caughtUp) {
    this.policy = policy;
    this.superUsersOnly = new AccessPolicy(policy.superUsers(), false);
    this.image = image;
    this.caughtUp = caughtUp;
  }

  /// The authorizer that a node's settings ask for.
  ///
  /// @param caughtUp false while the image may lack denials, or have grants that were revoked while
  ///   the node was down
  static Authorizer of(Configs configs, Supplier<ClusterImage> image, BooleanSupplier caughtUp) {
    AccessPolicy policy = AccessPolicy.of(configs.fixed());
    return policy == null ? ALLOW_ALL : new AclAuthorizer(policy, image, caughtUp);
  }

  @Override
  public boolean allows(RequestContext request, Operation operation, Resource resource) {
    return decide(request, operation, resource).allowed();
  }

  @Override
  public boolean allowsAny(RequestContext request, Operation operation, ResourceType type) {
    Session client = request.session();
    return policy()
        .decideForAny(acls(), client.principal().toString(), client.host(), operation, type)
        .allowed();
  }

  @Override
  public boolean allowsAsBroker(RequestContext request) {
    return decide(request, Operation.CLUSTER_ACTION, Resource.CLUSTER).isExplicit();
  }

  @Override
  public String reason(RequestContext request, Operation operation, Resource resource) {
    return knowsAcls()
        ? decide(request, operation, resource).explanation()
        : "only super users are served until the node has caught up with the metadata";
  }

  @Override
  public boolean enforcesAcls() {
    return true;
  }

  private Access decide(RequestContext request, Operation operation, Resource resource) {
    Session client = request.session();
    return policy()
        .decide(acls(), client.principal().toString(), client.host(), operation, resource);
  }

  private AccessPolicy policy() {
    return knowsAcls() ? policy : superUsersOnly;
  }

  private Acls acls() {
    return knowsAcls() ? image.get().acls() : Acls.EMPTY;
  }

  private boolean knowsAcls() {
    return caughtUp.getAsBoolean();
  }
}
