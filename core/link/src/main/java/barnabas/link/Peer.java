package barnabas.link;

import barnabas.world.Network;

/// The id and address of another node.
///
/// @param nodeId its `node.id`, or [#ANY] if only the address is known
/// @param listener the name of its listener; empty for the default one, see [Links#peer]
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
