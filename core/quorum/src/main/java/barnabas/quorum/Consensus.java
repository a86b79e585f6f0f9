package barnabas.quorum;

import barnabas.link.Peer;
import barnabas.wire.Refusal;
import barnabas.wire.Uuid;
import barnabas.world.Network;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A replicated log of entries, as the controller sees it. Owned by the quorum's loop: all methods
/// and callbacks run there.
///
/// After [#start], the listener receives, in order: the snapshot if there is one, the later entries
/// that are known to be committed, the leader, and then each newly committed entry. A follower may
/// learn the leader while it is still far behind. A node is notified of its own leadership only
/// after it has received every entry committed under earlier leaders, so its decisions are based on
/// the latest state.
public interface Consensus {

  /// Recovers the stored state and joins the quorum. Called once, before any other method.
  void start(Listener listener);

  /// Proposes an entry. Only the leader accepts proposals.
  ///
  /// @param entry must not be changed afterwards
  /// @param proposal receives the outcome exactly once, possibly before this call returns
  void propose(ByteBuffer entry, Proposal proposal);

  /// Like [#propose], for an entry that nodes need in order to start or fail over. On a full disk
  /// it may use the log's reserved space.
  void proposeUrgent(ByteBuffer entry, Proposal proposal);

  /// The current leader, as far as this node knows.
  Leadership leadership();

  /// Where the leader listens, if that is another node.
  @Nullable Peer leader();

  /// Gets the commit index for a linearizable read. On the leader only.
  ///
  /// @param proposal receives `committed` once a majority has confirmed this node's leadership,
  ///   with the index of the last entry or snapshot delivered to the listener; otherwise
  ///   `NOT_LEADER` or `BUSY`. May be called before this call returns
  void read(Proposal proposal);

  /// Makes an observer a voter (KIP-853). On the leader only; one change at a time.
  ///
  /// @param done receives null once the change is committed
  void addVoter(
      int nodeId,
      Uuid directoryId,
      String listener,
      Network.Address address,
      Consumer<@Nullable Refusal> done);

  /// Makes a voter an observer (KIP-853). On the leader only; one change at a time.
  ///
  /// @param done receives null once the change is committed
  void removeVoter(int nodeId, Uuid directoryId, Consumer<@Nullable Refusal> done);

  /// Transfers leadership if this node is the leader and another voter can take over, and stops
  /// being a candidate. The node keeps voting and replicating.
  ///
  /// @param done runs within a second, possibly before this call returns
  void resign(Runnable done);

  /// Whether the disk was found to be an older copy at this startup.
  boolean wasOutdated();

  /// The quorum as this node sees it.
  QuorumStatus status();

  /// One line for each configured bootstrap server that can't be in this node's cluster.
  List<String> bootstrapFaults();

  /// The current voters.
  Membership membership();

  /// The identity of this node's data. Available after the listener's first callback.
  Identity identity();

  /// Stops: pending proposals fail, later ones are rejected, and then `closed` runs.
  void close(Runnable closed);

  /// The leader of a term.
  ///
  /// @param term grows with every change of leader
  /// @param leaderId the leader's node id, or [#NOBODY]
  record Leadership(long term, int leaderId) {
    /// No leader is known.
    public static final int NOBODY = -1;

    /// Whether that node is the leader.
    public boolean leads(int nodeId) {
      return leaderId == nodeId;
    }
  }

  /// The node ids of the voters, in ascending order.
  record Membership(List<Integer> voters) {
    public Membership {
      voters = List.copyOf(voters);
    }
  }

  /// One committed entry.
  ///
  /// @param index the position in the log; increasing, with gaps for Raft's internal entries
  /// @param term the term of the leader that proposed it
  /// @param bytes read-only
  record Entry(long index, long term, ByteBuffer bytes) {}

  /// An immutable snapshot of the state, split into byte pieces. It may be serialized later.
  interface Snapshot {
    /// The pieces, encoded lazily in order.
    Iterable<ByteBuffer> pieces();
  }

  /// The reason why an entry was not committed. All except [#UNCERTAIN] are reported before the
  /// proposing call returns, and guarantee that nothing was appended.
  enum Rejection {
    /// This node does not lead, or is handing the lead over.
    NOT_LEADER,
    /// Too many bytes are pending; retry later.
    BUSY,
    /// The disk is full, and the log's remaining space is reserved for startups and elections.
    FULL,
    /// The entry exceeds the size limit.
    TOO_LARGE,
    /// The node lost leadership or failed meanwhile. The entry may still be committed later.
    UNCERTAIN
  }

  /// Receives the outcome of a proposal.
  interface Proposal {
    /// The entry is committed, and has just been delivered to the listener.
    void committed(long index);

    /// The entry was refused.
    void refused(Rejection refusal);
  }

  /// The state machine that consumes the committed entries.
  interface Listener {
    /// Replaces the state with a snapshot of all entries up to `index`. `applied` is as for
    /// [#committed].
    void restored(long index, List<ByteBuffer> pieces, Runnable applied);

    /// Delivers a committed entry. The listener gets no other callback until it has run `applied`,
    /// which it may do later; votes, heartbeats and writes continue meanwhile.
    void committed(Entry entry, Runnable applied);

    /// Reports a new leader, or that there is none.
    void leadership(Leadership leadership);

    /// The state after the last entry that [#committed] was called with.
    Snapshot snapshot();

    /// Reports that this node's store has failed or cannot be trusted. The node must be restarted,
    /// because the outcome of the last write is unknown (a failed sync is never retried). Called at
    /// most once, after all proposals have been rejected.
    void failed(NodeFailure reason);
  }
}
