package barnabas.broker.shard;

import barnabas.auth.Principal;
import barnabas.auth.ScramUsers;
import barnabas.auth.UserIdentity;
import barnabas.link.NodeTrust;
import barnabas.metadata.acl.Access;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.quorum.Discovery;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides which peers may act as cluster nodes, from this node's settings and one loop's image.
/// Owned by that loop.
public final class ClusterTrust implements NodeTrust {
  private final Set<String> superUsers;
  private final @Nullable AccessPolicy policy;
  private final Discovery discovery;
  private final Supplier<ClusterImage> image;
  private final BooleanSupplier caughtUp;
  private final Supplier<List<String>> voterHosts;

  /// @param image empty until the metadata is up to date
  /// @param caughtUp whether it is
  /// @param voterHosts those of the quorum's current voters
  public ClusterTrust(
      Configs configs,
      Discovery discovery,
      Supplier<ClusterImage> image,
      BooleanSupplier caughtUp,
      Supplier<List<String>> voterHosts) {
    this.caughtUp = caughtUp;
    this.voterHosts = voterHosts;
    this.discovery = discovery;
    this.superUsers = AccessPolicy.superUsers(configs.fixed());
    this.policy = AccessPolicy.of(configs.fixed());
    this.image = image;
  }

  @Override
  public ScramUsers users() {
    return image.get().users();
  }

  @Override
  public boolean isSuperUser(Principal principal) {
    return superUsers.contains(principal.toString());
  }

  @Override
  public boolean hasAcl(Principal principal, String host) {
    return policy != null
        && clusterAction(policy, UserIdentity.withoutGroups(principal), host).isExplicit();
  }

  @Override
  public boolean allowsClusterAction(UserIdentity user, String host) {
    if (policy != null && !caughtUp.getAsBoolean()) {
      // An ACL that is not known yet may deny it.
      return isSuperUser(user.principal());
    }
    return policy == null || clusterAction(policy, user, host).allowed();
  }

  private Access clusterAction(AccessPolicy rules, UserIdentity user, String host) {
    return rules.decide(image.get().acls(), user, host, Operation.CLUSTER_ACTION, Resource.CLUSTER);
  }

  @Override
  public List<String> nodeHosts() {
    List<String> hosts = new ArrayList<>(voterHosts.get());
    discovery.voters().forEach(voter -> hosts.add(voter.address().host()));
    discovery.bootstrap().forEach(address -> hosts.add(address.host()));
    for (Broker broker : image.get().brokers().values()) {
      Broker.Endpoint endpoint = broker.interBrokerEndpoint();
      if (endpoint != null) {
        hosts.add(endpoint.host());
      }
    }
    return hosts;
  }

  @Override
  public boolean refusesByDefault() {
    return policy != null && !policy.allowsWithoutAcls();
  }
}
