package barnabas.link;

import barnabas.world.Network;

/// Another node, and where it listens.
///
/// @param nodeId its `node.id`, or [#ANY] where only the address is known
public record Peer(int nodeId, Network.Address address) {
  /// Whichever node answers.
  public static final int ANY = -1;

  @Override
  public String toString() {
    return nodeId == ANY ? address.toString() : "node " + nodeId + " at " + address;
  }
}
