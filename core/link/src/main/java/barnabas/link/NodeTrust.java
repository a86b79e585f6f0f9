package barnabas.link;

import barnabas.auth.Principal;
import barnabas.auth.ScramUsers;
import barnabas.auth.UserIdentity;
import java.util.List;

/// The settings and metadata that decide whether a peer may act as a node. Used on one loop.
/// Metadata is consulted only once it is up to date.
public interface NodeTrust {
  ScramUsers users();

  boolean isSuperUser(Principal principal);

  /// Whether an ACL allows it `CLUSTER_ACTION`.
  boolean hasAcl(Principal principal, String host);

  /// Whether the principal has `CLUSTER_ACTION` by any means; always true without an authorizer.
  /// With one, only super users have it until the metadata is up to date.
  boolean allowsClusterAction(UserIdentity user, String host);

  /// The hosts of the configured controllers, of the current voters, and of the brokers'
  /// inter-broker listeners.
  List<String> nodeHosts();

  /// Whether there is an authorizer that denies operations that no ACL allows.
  boolean refusesByDefault();
}
