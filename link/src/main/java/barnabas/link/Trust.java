package barnabas.link;

import barnabas.auth.Principal;
import barnabas.auth.ScramUsers;

/// What settings and metadata say of those who want to act as nodes. Asked on one loop. Metadata
/// counts only once it is up to date.
public interface Trust {
  ScramUsers users();

  boolean isSuperUser(Principal principal);

  /// Whether an ACL allows it `CLUSTER_ACTION`.
  boolean hasAcl(Principal principal, String host);

  /// Whether there is an authorizer that refuses what no ACL allows.
  boolean refusesByDefault();
}
