package barnabas.sim.scenario;

import barnabas.client.TopicPartition;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.SimObjectStore;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// One step of a scenario: a fault, a client action or an operator action. Events are plain values,
/// so that a scenario can be replayed without some of them.
///
/// Brokers, writers, groups and repeaters are identified by their index. Times are in milliseconds.
public sealed interface Event {

  /// A fault of a machine, a disk, a link or a clock.
  sealed interface Fault extends Event {
    /// The index of the affected broker.
    int broker();

    /// The kind of fault, for counting.
    default String label() {
      return getClass().getSimpleName();
    }

    /// The labels of the kinds that a range of seeds adds to those before it.
    static List<String> labels(Seeds range) {
      return kinds(Fault.class)
          .filter(kind -> firstRange(kind) == range)
          .map(Class::getSimpleName)
          .distinct()
          .sorted()
          .toList();
    }
  }

  private static Seeds firstRange(Class<?> kind) {
    if (Mixed.class.isAssignableFrom(kind)) {
      return Seeds.MIXED;
    }
    if (OfCluster.class.isAssignableFrom(kind)) {
      return Seeds.CLUSTERS;
    }
    return OfTransactions.class.isAssignableFrom(kind) ? Seeds.TRANSACTIONS : Seeds.PLAIN;
  }

  private static Stream<Class<?>> kinds(Class<?> of) {
    return of.isSealed()
        ? Arrays.stream(of.getPermittedSubclasses()).flatMap(Event::kinds)
        : Stream.of(of);
  }

  /// A broker's process ends or is paused.
  sealed interface OfProcess extends Fault {}

  /// A temporary disk fault.
  sealed interface OfDisk extends Fault {}

  /// A fault of the network or of a client's process.
  sealed interface OfLink extends Fault {}

  /// A fault between the transaction coordinator and the partitions.
  sealed interface OfTransactions extends Fault {}

  /// A fault of a wall clock.
  sealed interface OfClock extends Fault {}

  /// Stored data changes while the broker is down.
  sealed interface AtRest extends Fault {}

  /// Bits flip.
  sealed interface Corruption extends AtRest {}

  /// A fault that applies only to clusters.
  sealed interface OfCluster extends Fault {}

  /// A network fault between nodes. `peers` is a bit mask; the lowest bit is the first node.
  sealed interface OfPeers extends OfCluster {}

  /// A node loses data that only other nodes can restore.
  sealed interface Loss extends OfCluster {}

  /// An operator changes leaders or voters.
  sealed interface OfOperator extends OfCluster {}

  /// A fault that only the seeds of mixed features have.
  sealed interface Mixed extends OfCluster {}

  /// Too many nodes fail, and an operator accepts the loss of committed records.
  sealed interface Disaster extends Mixed {}

  /// A fault of the remote store, or a change of its use.
  sealed interface OfStore extends Mixed {}

  /// A client action.
  sealed interface ClientAction extends Event {}

  /// The process ends at once; what it wrote stays.
  record Kill(int broker, long downMs) implements OfProcess {}

  /// The power is cut. Unsynced data is lost in whole or in part.
  record CutPower(int broker, long downMs) implements OfProcess {}

  /// The power is cut during a disk operation, `operations` from now.
  record CutPowerMidway(int broker, int operations, long downMs) implements OfProcess {}

  /// The process is killed during a disk operation, `operations` from now.
  record KillMidway(int broker, int operations, long downMs) implements OfProcess {}

  /// The process and its successors are killed, each after the given number of disk operations,
  /// which is usually during startup.
  record KillStarts(int broker, List<Integer> operations) implements OfProcess {}

  /// The process is killed twice, `gapMs` apart.
  record KillTwice(int broker, long gapMs) implements OfProcess {}

  /// The process is killed repeatedly, at a fixed interval.
  record Storm(int broker, int kills, long everyMs) implements OfProcess {}

  /// A kill or a power cut interrupts a clean shutdown after the given number of disk operations.
  record EndStopping(int broker, int operations, boolean power, long downMs) implements OfProcess {}

  /// The power is cut the given number of disk operations after a matching file changes.
  record CutPowerAt(int broker, String files, int operations, long downMs) implements OfProcess {}

  /// The process is stopped cleanly and started again.
  record Stop(int broker, long downMs) implements OfProcess {}

  /// All loops of the process are paused.
  record Pause(int broker, long ms) implements OfProcess {}

  /// The process lacks CPU time for a while: each loop or worker task takes up to `taskNanosMax`.
  record Starve(int broker, long taskNanosMax, long ms) implements OfProcess, OfCluster {}

  /// The next operation of a kind fails with an input/output error, and so do some after it.
  record FailDisk(int broker, DiskFaults.Kind kind, int times, long downMs) implements OfDisk {}

  /// The file system is almost full for a while.
  record FillDisk(int broker, long leftBytes, long ms) implements OfDisk {}

  /// A sector of a file can't be read for a while.
  record BadSector(int broker, int bytes, long ms) implements OfDisk {}

  /// No file whose path matches can be read for a while.
  record UnreadableFiles(int broker, String files, long ms) implements OfDisk {}

  /// Disk operations take up to `nanosMax` longer for a while.
  record SlowDisk(int broker, long nanosMax, long ms) implements OfDisk {}

  /// The disk stalls for a while, and then completes the pending operations.
  record StallDisk(int broker, long ms) implements OfDisk {}

  /// The disk hangs. After a while the power is cut.
  record HangDisk(int broker, long ms) implements OfDisk {}

  /// The file system is read-only for a while.
  record ReadOnlyDisk(int broker, long ms) implements OfDisk {}

  /// The process is killed. Before the restart, bits flip in files that recovery can rebuild.
  record RotFiles(int broker, int bits, long downMs) implements Corruption {}

  /// The process ends in any way, and bits flip in record batches before the restart.
  record RotRecords(int broker, Ending ending, int bits, long downMs) implements Corruption {}

  /// The process ends, and bits flip in the journal before the restart. All of the journal's data
  /// is also in the partitions' files by then.
  record RotJournal(int broker, int bits, long downMs) implements Corruption {}

  /// The process is killed, and a bit flips in the node's cluster metadata. After a while the file
  /// is restored.
  record RotMetadata(int broker, long ms) implements Corruption {}

  /// One of several disks is temporarily replaced by an empty one, or by a copy from an earlier
  /// start.
  record SwapDisk(int broker, int directory, boolean older, long ms) implements AtRest {}

  /// A client's process is paused: it neither reads nor writes, and its session expires.
  record PauseClient(int broker, String client, long ms) implements OfLink {}

  /// Everything between the broker and a client takes longer for a while.
  record SlowLink(int broker, String client, long nanos, long ms) implements OfLink {}

  /// Nothing passes between the broker and a client for a while, one way or both.
  record CutLink(int broker, String client, Direction direction, long ms) implements OfLink {}

  /// A client reads in small pieces with long pauses, for a while.
  record ReadSlowly(int broker, String client, int bytes, long everyMs, long ms)
      implements OfLink {}

  /// Nothing passes between the broker and all others, one way or both.
  record Isolate(int broker, Direction direction, long ms) implements OfLink {}

  /// All connections of the broker are reset.
  record ResetConnections(int broker) implements OfLink {}

  /// Some connections become half-open: the broker's end is gone, and the clients are not notified.
  record ForgetConnections(int broker) implements OfLink {}

  /// The wall clock jumps.
  record JumpClock(int broker, long ms) implements OfClock {}

  /// The wall clock jumps back and forth for a while.
  record StrobeClock(int broker, long jumpMs, long everyMs, int times) implements OfClock {}

  /// A client's wall clock jumps, and with it the timestamps of the records that it sends.
  record JumpClientClock(int broker, String client, long ms) implements OfClock {}

  /// For a while a share of all markers, verifications and their responses is delayed, duplicated
  /// or lost.
  record UnsteadyTransactionLink(int broker, int percent, long delayMsMax, long ms)
      implements OfTransactions {}

  /// The process ends after `steps` markers and marker responses have been sent.
  record EndAtMarker(int broker, int steps, Ending ending, long downMs) implements OfTransactions {}

  /// A fault that waits for a trigger and then hits the node with a given role, instead of its own
  /// broker.
  ///
  /// @param choice picks one of several nodes or partitions
  record Aimed(Moment moment, Aim aim, int choice, Fault fault) implements Event {}

  /// One kind of traffic between a node and some others is blocked. Clients still reach all nodes.
  record CutPeers(int broker, int peers, Traffic traffic, Direction direction, long ms)
      implements OfPeers {}

  /// A network cut that repeats.
  record FlapPeers(int broker, CutPeers cut, long pauseMs, int times) implements OfPeers {}

  /// The network has two parts, each with some clients. The node and these peers are in one.
  record Split(int broker, int peers, long ms) implements OfPeers {}

  /// Everything between a node and some others takes longer.
  record SlowPeers(int broker, int peers, long nanos, long ms) implements OfPeers {}

  /// Some connections of a node are delayed, so that newer connections overtake them.
  record DelayConnections(int broker, int percent, long msMax) implements OfPeers {}

  /// The disks start no operations for a while. Pending ones are lost if the process ends
  /// meanwhile.
  record FreezeDisk(int broker, long ms) implements OfDisk, OfCluster {}

  /// Disks are replaced permanently, by empty ones or by copies from before the last start.
  ///
  /// @param directories a bit for each
  record DestroyDisk(int broker, int directories, boolean older, long downMs) implements Loss {}

  /// The process stops, and bits flip in records that other replicas have too.
  record RotReplica(int broker, int bits, long downMs) implements Loss {}

  /// The same in logs of any kind: also internal, compacted and transactional ones.
  record RotAnyReplica(int broker, int bits, long downMs) implements Loss, Mixed {}

  /// The process is killed, and its journals lose records that may be in no segment yet.
  record DamageJournal(int broker, JournalDamage damage, long downMs) implements Loss, Mixed {}

  /// A replica of a partition misses the writes of `lagMs`. Then the others are killed, and an
  /// operator elects it.
  ///
  /// @param everywhere whether all other partitions without a leader get such an election too
  record ElectUncleanly(int broker, String topic, int choice, long lagMs, boolean everywhere)
      implements Disaster {}

  /// The node misses the writes of `lagMs`. Then all nodes are killed, and the quorum is recovered
  /// from one, if possible from this one.
  ///
  /// @param lost a bit for each node that returns only after `lostMs`
  /// @param emptied whether those return with empty disks
  record RecoverQuorum(int broker, long lagMs, int lost, long lostMs, boolean emptied)
      implements Disaster {}

  /// The store misbehaves for a while, for all brokers.
  record DisturbStore(int broker, SimObjectStore.Faults faults, long ms) implements OfStore {}

  /// Copies of the leaders' earlier commits of manifests reach the controller.
  record RepeatRemoteCommits(int broker) implements OfStore {}

  /// An operator changes whether a topic is tiered.
  record SwitchTiering(int broker, String topic, Tiering mode) implements OfStore {}

  /// A controller is removed from the voters if it is one, and added if not.
  record ChangeVoter(int broker) implements OfOperator {}

  /// A preferred leader election is requested for all partitions.
  record ElectPreferred(int broker) implements OfOperator {}

  /// An operator changes the cluster.
  record Operate(Operation operation) implements Event {}

  /// A transactor writes a record to each of these partitions, perhaps commits an offset, waits,
  /// and ends the transaction.
  record Transact(
      int transactor, List<TopicPartition> partitions, boolean offset, long openMs, Finish finish)
      implements ClientAction {}

  /// One more instance of a pipeline starts.
  record StartTransformer(int pipeline) implements ClientAction {}

  /// One of its instances is killed.
  record KillTransformer(int pipeline) implements ClientAction {}

  /// One of its instances is paused in its next transaction, before or after it sends its offsets.
  record StallTransformer(int pipeline, boolean afterOffsets, long ms) implements ClientAction {}

  /// A writer sends some records.
  record Write(int writer, String topic, int count, int valueBytes, boolean keyed)
      implements ClientAction {}

  /// A writer sends records that a queue must not deliver before a delay has passed.
  record Schedule(Write write, long delayMs) implements ClientAction {}

  /// A config of a queue is changed.
  record ConfigureQueue(int queue, String key, String value) implements Event {}

  /// The transactional ids begin with only this many producer epochs left.
  record UseUpEpochs(int left) implements Event {}

  /// In each queue, a worker joins, leaves, or is killed.
  enum OfWorker implements Event {
    JOIN,
    LEAVE,
    DIE
  }

  /// A writer's process is killed, and restarts as a new producer.
  record RestartWriter(int writer) implements ClientAction {}

  /// A reader seeks to offset 0.
  record Rewind(int reader) implements ClientAction {}

  /// A member joins a group.
  record Join(int group) implements ClientAction {}

  /// A member leaves its group.
  record Leave(int group) implements ClientAction {}

  /// A member's process is killed.
  record Die(int group) implements ClientAction {}

  /// A commit of one of a group's members arrives once more, late.
  record CommitLate(int group) implements ClientAction {}

  /// An admin client commits offsets for a group without members.
  record Commit(int broker, String group, String topic, long offset) implements ClientAction {}

  /// An operator puts a group without members so many offsets before a partition's end.
  record MoveHold(int broker, String group, String topic, int partition, int behindEnd)
      implements ClientAction {}

  /// A topic is created.
  record CreateTopic(Scenario.Topic topic) implements ClientAction {}

  /// A topic is deleted.
  record DeleteTopic(int broker, String topic) implements ClientAction {}

  /// A topic is deleted if it exists, and created again with the same name.
  record RemakeTopic(int broker, String topic, int partitions) implements ClientAction {}

  /// A topic gets more partitions.
  record Grow(int broker, String topic, int partitions) implements ClientAction {}

  /// Records are deleted up to a share of what a partition holds.
  record Trim(int broker, String topic, int partition, int percent) implements ClientAction {}

  /// A topic's config is changed.
  record Configure(int broker, String topic, String key, String value) implements ClientAction {}

  /// A repeater sends a new batch, or resends an earlier one.
  record Send(int repeater, boolean again) implements ClientAction {}

  /// A topic's use of the remote store.
  enum Tiering {
    ON,
    READ_ONLY,
    OFF
  }

  /// The direction in which a link is cut.
  enum Direction {
    BOTH,
    TO_BROKER,
    FROM_BROKER
  }

  /// The connections between nodes that are cut.
  enum Traffic {
    ALL,
    BETWEEN_BROKERS,
    TO_CONTROLLERS
  }

  /// The role of the node that a fault hits.
  enum Aim {
    ANY_NODE,
    EVERY_NODE,
    CONTROLLER,
    /// A voter that is not the active controller.
    VOTER,
    /// Of a partition of the first topic.
    LEADER,
    /// A running follower of such a partition.
    FOLLOWER,
    GROUP_COORDINATOR,
    TRANSACTION_COORDINATOR,
    /// The node that the moment is about; without a moment, the last fault's node.
    SAME
  }

  /// The trigger of a fault. Each constant's comment names the node that [Aim#SAME] then refers to.
  enum Moment {
    NOW,
    /// The new controller.
    CONTROLLER_ELECTED,
    /// The new leader.
    LEADER_ELECTED,
    /// The node that cuts a segment.
    TRUNCATING,
    /// The partition's leader.
    ISR_AT_MINIMUM,
    /// The new member.
    ISR_GROWN,
    /// The node that is to get a replica.
    REPLICA_ADDED,
    /// The node that has lost a replica to a move, or to its cancellation.
    REPLICA_REMOVED,
    /// The controller.
    LEVEL_RAISED
  }

  /// The ways in which a transaction ends.
  enum Finish {
    COMMIT,
    /// The commit is sent again after its answer.
    COMMIT_TWICE,
    /// The commit arrives about when the transaction times out.
    COMMIT_AT_TIMEOUT,
    /// The whole transaction is repeated until it commits.
    COMMIT_AT_LAST,
    ABORT,
    /// A batch is in flight during the abort.
    ABORT_DURING_WRITE,
    /// A batch is in flight while another producer takes the transactional id.
    FENCE_DURING_WRITE,
    /// The producer continues after another has taken its transactional id.
    ZOMBIE,
    /// The transactional id is never used again.
    ABANDON
  }

  /// The ways in which a process ends.
  enum Ending {
    KILLED,
    STOPPED,
    POWER_CUT
  }

  /// The damaged part of a journal.
  enum JournalDamage {
    RECENT_GROUP,
    LAST_GROUP,
    EXTENT,
    WHOLE_FILE
  }
}
