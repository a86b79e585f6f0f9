package barnabas.quorum.raft;

import barnabas.wire.UnknownTag;
import barnabas.world.Network;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node that votes, did so, or could.
///
/// @param listener the name of its controller listener; empty if it has none
/// @param address where that listener is reached
/// @param tags what a later release says of it besides
public record Voter(
    NodeKey key,
    String listener,
    Network.@Nullable Address address,
    Seat seat,
    List<UnknownTag> tags) {

  /// Its place in a [VoterSet].
  public enum Seat {
    VOTING,
    /// The node's earlier disk has lost its vote, and the new one is about to get it.
    RESERVED,
    /// An operator took its vote away, and only an operator gives it back.
    REMOVED
  }

  /// One without a listener.
  public Voter(NodeKey key) {
    this(key, "", null, Seat.VOTING, List.of());
  }

  public int nodeId() {
    return key.nodeId();
  }

  /// The same with another listener.
  public Voter at(String name, Network.@Nullable Address where) {
    return new Voter(key, name, where, seat, tags);
  }

  /// The same under another key.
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
