package barnabas.link;

import barnabas.world.Network;

/// Another node, and where it listens.
///
/// @param nodeId its `node.id`, or [#ANY] where only the address is known
/// @param listener the name of the listener there; empty for the usual one, see [Links#peer]
public record Peer(int nodeId, Network.Address address, String listener) {
  /// Whichever node answers.
  public static final int ANY = -1;

  public Peer(int nodeId, Network.Address address) {
    this(nodeId, address, "");
  }

  @Override
  public String toString() {
    return nodeId == ANY ? address.toString() : "node " + nodeId + " at " + address;
  }
}
