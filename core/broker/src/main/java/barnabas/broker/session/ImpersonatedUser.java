package barnabas.broker.session;

import barnabas.auth.UserIdentity;
import barnabas.world.Network;

/// A user who has authenticated at a node's console, and for whom that node sends requests. ACLs,
/// quotas and the audit log treat them as if they came from that user at that address.
public record ImpersonatedUser(UserIdentity identity, Network.Address address) {
  /// The listener that the audit log names.
  static final String LISTENER = "CONSOLE";
}
