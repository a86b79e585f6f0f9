package barnabas.quorum.raft;

import barnabas.wire.UnknownTag;
import barnabas.world.Network;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A current, former or potential voter.
///
/// @param listener the name of its controller listener; empty if it has none
/// @param address the address of that listener
/// @param tags tagged fields written by a later release
public record Voter(
    NodeKey key,
    String listener,
    Network.@Nullable Address address,
    Seat seat,
    List<UnknownTag> tags) {

  /// A node's status in a [VoterSet].
  public enum Seat {
    VOTING,
    /// The node's previous disk is no longer a voter, and its new disk is about to become one.
    RESERVED,
    /// Removed by an operator; only an operator can add it again.
    REMOVED
  }

  /// A voter without a listener.
  public Voter(NodeKey key) {
    this(key, "", null, Seat.VOTING, List.of());
  }

  public int nodeId() {
    return key.nodeId();
  }

  /// A copy with another listener.
  public Voter at(String name, Network.@Nullable Address where) {
    return new Voter(key, name, where, seat, tags);
  }

  /// A copy with another key.
  public Voter as(NodeKey other) {
    return new Voter(other, listener, address, seat, tags);
  }

  Voter with(Seat other) {
    return new Voter(key, listener, address, other, tags);
  }

  boolean listensLike(Voter other) {
    return listener.equals(other.listener)
        && String.valueOf(address).equals(String.valueOf(other.address));
  }
}
