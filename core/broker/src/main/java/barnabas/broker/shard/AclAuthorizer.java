package barnabas.broker.shard;

import barnabas.auth.UserIdentity;
import barnabas.broker.session.Authorizer;
import barnabas.broker.session.Login;
import barnabas.broker.session.RequestContext;
import barnabas.broker.session.Session;
import barnabas.metadata.acl.Access;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Acls;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.acl.ResourceType;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The authorizer for ACLs, based on one loop's current metadata image. Owned by that loop.
///
/// A fetch checks each partition in each round, so decisions are cached until an ACL changes.
public final class AclAuthorizer implements Authorizer {
  private static final int REMEMBERED_MAX = 4_096;

  /// Of users with groups. Each takes up to 25 KB, which its cached decisions share.
  private static final int MEMBERS_MAX = 256;

  /// Longer names can't be topics, and would let a client control the cache's memory use.
  private static final int REMEMBERED_NAME_MAX = 249;

  private final AccessPolicy policy;
  private final AccessPolicy superUsersOnly;
  private final Supplier<ClusterImage> image;
  private final BooleanSupplier caughtUp;
  private final Map<Question, Access> remembered = new HashMap<>();
  private final Map<UserIdentity, UserIdentity> members = new HashMap<>();
  private Acls rememberedOf = Acls.EMPTY;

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
  public static Authorizer of(
      Configs configs, Supplier<ClusterImage> image, BooleanSupplier caughtUp) {
    AccessPolicy policy = AccessPolicy.of(configs.fixed());
    return policy == null ? ALLOW_ALL : new AclAuthorizer(policy, image, caughtUp);
  }

  @Override
  public boolean allows(RequestContext request, Operation operation, Resource resource) {
    return decide(request, operation, resource).allowed();
  }

  @Override
  public boolean allowsExplicitly(RequestContext request, Operation operation, Resource resource) {
    return decide(request, operation, resource).isExplicit();
  }

  @Override
  public BiPredicate<Operation, Resource> snapshot(RequestContext request) {
    AccessPolicy deciding = policy();
    Acls acls = acls();
    UserIdentity user = acls.narrow(Login.identity(request.session()));
    String host = request.session().host();
    return (operation, resource) ->
        deciding.decide(acls, user, host, operation, resource).allowed();
  }

  @Override
  public boolean allowsAny(RequestContext request, Operation operation, ResourceType type) {
    Session client = request.session();
    return policy()
        .decideForAny(acls(), Login.identity(request.session()), client.host(), operation, type)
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
    var question =
        new Question(Login.identity(request.session()), client.host(), operation, resource);
    if (!knowsAcls() || resource.name().length() > REMEMBERED_NAME_MAX) {
      return decide(question);
    }
    if (isOutdated() || remembered.size() >= REMEMBERED_MAX || members.size() >= MEMBERS_MAX) {
      remembered.clear();
      members.clear();
      rememberedOf = acls();
    }
    Access access = remembered.get(question);
    if (access == null) {
      access = decide(question);
      UserIdentity user = question.user();
      UserIdentity shared =
          user.groups().isEmpty() ? user : members.computeIfAbsent(user, first -> first);
      remembered.put(new Question(shared, client.host(), operation, resource), access);
    }
    return access;
  }

  private Access decide(Question asked) {
    return policy().decide(acls(), asked.user(), asked.host(), asked.operation(), asked.resource());
  }

  private boolean isOutdated() {
    return acls().mayDifferFrom(rememberedOf);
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

  /// The cache key of a decision. It is comparable, so that lookups stay fast when names have the
  /// same hash.
  private record Question(UserIdentity user, String host, Operation operation, Resource resource)
      implements Comparable<Question> {
    @Override
    public int compareTo(Question other) {
      return resource.name().compareTo(other.resource.name());
    }
  }
}
