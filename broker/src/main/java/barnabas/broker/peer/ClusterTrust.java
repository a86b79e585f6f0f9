package barnabas.broker.peer;

import barnabas.auth.Principal;
import barnabas.auth.ScramUsers;
import barnabas.link.Trust;
import barnabas.metadata.ClusterImage;
import barnabas.metadata.Configs;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Who may act as a node, by this node's settings and one loop's image. Owned by that loop.
public final class ClusterTrust implements Trust {
  private final Set<String> superUsers;
  private final @Nullable AccessPolicy policy;
  private final Supplier<ClusterImage> image;

  /// @param image empty until the metadata is up to date
  public ClusterTrust(Configs configs, Supplier<ClusterImage> image) {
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
    String name = principal.toString();
    return policy != null
        && policy
            .decide(image.get().acls(), name, host, Operation.CLUSTER_ACTION, Resource.CLUSTER)
            .isExplicit();
  }

  @Override
  public boolean refusesByDefault() {
    return policy != null && !policy.allowsWithoutAcls();
  }
}
