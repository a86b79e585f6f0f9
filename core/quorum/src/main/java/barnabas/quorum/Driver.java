package barnabas.quorum;

import static java.util.Objects.requireNonNull;

import barnabas.quorum.Consensus.Leadership;
import barnabas.quorum.Consensus.Proposal;
import barnabas.quorum.Consensus.Rejection;
import barnabas.quorum.raft.Effect;
import barnabas.quorum.raft.LogEntry;
import barnabas.quorum.raft.NodeKey;
import barnabas.quorum.raft.Raft;
import barnabas.quorum.raft.RaftMessage;
import barnabas.wire.Refusal;
import barnabas.world.Loop;
import barnabas.world.Slice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Feeds the [Raft] state machine, and performs the writes and sends that it requests at the end of
/// each loop iteration. Owned by the quorum's loop. All entries of an iteration therefore share one
/// write and one message, and the listener may propose from within a callback.
final class Driver {
  private static final Logger LOG = LoggerFactory.getLogger(Driver.class);
  private static final long SNAPSHOT_PAUSE_MS = 1;

  private static final int ENTRIES_PER_SLICE = 1_024;

  private final Loop loop;
  private final NodeKey self;
  private final Raft raft;
  private final WriteAheadLog store;
  private final Consensus.Listener listener;
  private final Owner owner;
  private final Proposals proposals;
  private final CommittedStream stream;

  /// Effects for the listener that wait while it applies an entry or a snapshot.
  private final Queue<Effect> deferred = new ArrayDeque<>();

  private boolean applying;

  /// Whether the listener went on applying after its call had returned.
  private boolean late;

  private Leadership reported = new Leadership(0, Leadership.NOBODY);
  private boolean flushDue;

  /// Limits the entries that one flush applies.
  private @Nullable Slice slice;

  private boolean stopped;

  /// The driver's callbacks to the node.
  interface Owner {
    void send(NodeKey to, RaftMessage message);

    /// Called after the effects of a loop iteration have been executed.
    void flushed();

    void failed(IOException cause);
  }

  Driver(
      Loop loop,
      QuorumSettings settings,
      Raft raft,
      WriteAheadLog store,
      Consensus.Listener listener,
      Owner owner) {
    this.loop = loop;
    this.self = raft.self();
    this.raft = raft;
    this.store = store;
    this.listener = listener;
    this.owner = owner;
    this.proposals = new Proposals(settings);
    this.stream = new CommittedStream(settings, listener);
    flushLater();
  }

  /// The state machine, for giving it an input. Schedules a flush of its effects.
  Raft input() {
    flushLater();
    return raft;
  }

  /// The state machine, for queries.
  Raft raft() {
    return raft;
  }

  Leadership leadership() {
    return reported;
  }

  boolean hasLeader() {
    return reported.leaderId() != Leadership.NOBODY;
  }

  boolean isIdle() {
    return !flushDue && (stopped || (!applying && deferred.isEmpty()));
  }

  /// Whether this node is the only voter and has lost data that no other node can restore.
  boolean isBeyondRepair() {
    return raft.ballot().outdated()
        && store.state().counts().isOlderCopy()
        && raft.voters().isOnly(self);
  }

  void propose(ByteBuffer entry, boolean urgent, Proposal proposal) {
    int sizeBytes = entry.remaining();
    Rejection rejection = takesProposals() ? proposals.rejection(sizeBytes) : Rejection.NOT_LEADER;
    if (rejection != null) {
      proposal.refused(rejection);
    } else if (store.admits(proposals.loggedBytes(sizeBytes), urgent)) {
      input().propose(entry);
      proposals.add(raft.lastIndex(), sizeBytes, proposal);
    } else {
      input().storeAgain();
      proposal.refused(Rejection.FULL);
    }
  }

  void read(Proposal proposal) {
    if (!leads()) {
      proposal.refused(Rejection.NOT_LEADER);
    } else if (raft.leadsAlone()) {
      proposal.committed(stream.deliveredIndex());
    } else {
      proposals.addRead(input().read(), proposal);
    }
  }

  /// Only while it [#takesProposals].
  void changeVoters(Function<Raft, @Nullable Refusal> change, Consumer<@Nullable Refusal> done) {
    Refusal refusal = change.apply(input());
    if (refusal == null) {
      proposals.addChangeOfVoters(raft.lastIndex(), done);
    } else {
      done.accept(refusal);
    }
  }

  boolean takesProposals() {
    return leads() && raft.acceptsProposals();
  }

  /// Stops executing effects, and fails the pending proposals.
  void stop() {
    stopped = true;
    reported = new Leadership(reported.term(), Leadership.NOBODY);
    proposals.lose();
  }

  /// Raft may be ahead of the leadership that the listener has seen and based its decisions on.
  private boolean leads() {
    return reported.leads(self.nodeId()) && raft.leads() && raft.ballot().term() == reported.term();
  }

  private void flushLater() {
    if (!flushDue) {
      flushDue = true;
      loop.atTurnEnd(this::flush);
    }
  }

  private void flush() {
    slice = new Slice(loop, ENTRIES_PER_SLICE);
    List<Effect> effects = takeEffects();
    while (!stopped && !applying && !deferred.isEmpty()) {
      carryOut(deferred.remove());
    }
    for (Effect effect : effects) {
      if (applying && isForListener(effect)) {
        deferred.add(effect);
      } else if (!stopped) {
        carryOut(effect);
      }
    }
    if (stopped) {
      return;
    }
    // After the effects, because a snapshot from the leader cancels this node's own.
    if (!applying && stream.stepSnapshot((pieces, index) -> input().compact(index, pieces))) {
      loop.after(SNAPSHOT_PAUSE_MS, this::flushLater);
    }
    if (isBeyondRepair() && !store.isBusy()) {
      owner.failed(olderCopyOfOnlyVoter());
    } else {
      owner.flushed();
    }
  }

  private List<Effect> takeEffects() {
    flushDue = false;
    return stopped ? List.of() : raft.effects();
  }

  private void carryOut(Effect effect) {
    switch (effect) {
      case Effect.Store write -> store.store(write, stored -> input().stored(stored));
      case Effect.Apply(LogEntry entry) ->
          deliver(
              applied -> stream.apply(entry, applied), () -> proposals.committed(entry.index()));
      case Effect.Announce announce -> report(announce);
      case Effect.Restore restore ->
          deliver(applied -> stream.restore(restore.snapshot(), applied), () -> {});
      case Effect.Send send -> owner.send(send.to(), send.message());
      case Effect.Confirm confirm -> proposals.confirmed(confirm.round(), stream.deliveredIndex());
      case Effect.Halt halt -> owner.failed(contradicted(halt.index()));
    }
  }

  private static boolean isForListener(Effect effect) {
    return switch (effect) {
      case Effect.Apply _, Effect.Announce _, Effect.Restore _, Effect.Confirm _ -> true;
      case Effect.Store _, Effect.Send _, Effect.Halt _ -> false;
    };
  }

  /// @param delivery gives the listener an entry or a snapshot, and a task to run once it has it
  private void deliver(Consumer<Runnable> delivery, Runnable then) {
    applying = true;
    delivery.accept(
        () -> {
          if (late || requireNonNull(slice).admitItem()) {
            applied(then);
          } else {
            loop.post(() -> applied(then));
          }
        });
    late = applying;
  }

  private void applied(Runnable then) {
    applying = false;
    then.run();
    if (late) {
      late = false;
      flushLater();
    }
  }

  private void report(Effect.Announce announce) {
    NodeKey leader = announce.leader();
    if (leader == null && reported.leads(self.nodeId())) {
      LOG.info(
          "node {} steps down as leader of term {}: {}",
          self.nodeId(),
          reported.term(),
          announce.reason());
    } else if (leader == null) {
      LOG.info(
          "node {} no longer follows node {}, the leader of term {}: {}",
          self.nodeId(),
          reported.leaderId(),
          reported.term(),
          announce.reason());
    }
    reported =
        new Leadership(announce.term(), leader == null ? Leadership.NOBODY : leader.nodeId());
    proposals.lose();
    listener.leadership(reported);
  }

  private static DamagedException olderCopyOfOnlyVoter() {
    return new DamagedException(
        ("its metadata is an older copy in which this node is the only voter, and other"
                + " nodes have seen a newer one; restore the newer one. If the cluster now has other"
                + " voters, remove the folder '%s' here. To accept the data loss, remove that folder"
                + " on all other nodes and restore the older copy again")
            .formatted(StoredFiles.FOLDER));
  }

  private static DamagedException contradicted(long index) {
    return new DamagedException(
        ("the leader lacks committed metadata entry %d: a majority of the voters has lost"
                + " data. To follow this leader anyway, remove the folder '%s' and restart")
            .formatted(index, StoredFiles.FOLDER));
  }
}
