package barnabas.sim.scenario;

import barnabas.client.TopicPartition;
import barnabas.sim.ports.DiskFaults;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// What happens in a story at one time. Values only, so that a story can be told without some of
/// it.
///
/// Brokers, writers, groups and repeaters are named by their number; times are milliseconds.
public sealed interface Event {

  /// Something goes wrong with a machine, a disk, a link or a clock.
  sealed interface Fault extends Event {
    /// The broker that it befalls.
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

  /// A broker's process ends, or gets no time.
  sealed interface OfProcess extends Fault {}

  /// A disk goes wrong for a while.
  sealed interface OfDisk extends Fault {}

  /// What lies between machines goes wrong, or a client's process does.
  sealed interface OfLink extends Fault {}

  /// Something goes wrong between the coordinator of transactions and partitions.
  sealed interface OfTransactions extends Fault {}

  /// A clock goes wrong.
  sealed interface OfClock extends Fault {}

  /// What is stored goes wrong while nobody looks.
  sealed interface AtRest extends Fault {}

  /// Bits flip.
  sealed interface Rot extends AtRest {}

  /// What only the nodes of a cluster suffer.
  sealed interface OfCluster extends Fault {}

  /// What lies between nodes goes wrong. `peers` has a bit for each node, the lowest for the first.
  sealed interface OfPeers extends OfCluster {}

  /// A node loses what only other nodes can give back.
  sealed interface Loss extends OfCluster {}

  /// An operator changes who leads or votes.
  sealed interface OfOperator extends OfCluster {}

  /// A client does something.
  sealed interface Deed extends Event {}

  /// The process ends at once; what it wrote stays.
  record Kill(int broker, long downMs) implements OfProcess {}

  /// The power goes, and with it what was not synced, or some of it.
  record CutPower(int broker, long downMs) implements OfProcess {}

  /// The power goes in the midst of a disk operation, so many from now.
  record CutPowerMidway(int broker, int operations, long downMs) implements OfProcess {}

  /// The process is killed in the midst of a disk operation, so many from now.
  record KillMidway(int broker, int operations, long downMs) implements OfProcess {}

  /// The process is killed, and so are the next ones, each after so many disk operations: most of
  /// them while they start.
  record KillStarts(int broker, List<Integer> operations) implements OfProcess {}

  /// The process is killed twice, the second time so long after the first.
  record KillTwice(int broker, long gapMs) implements OfProcess {}

  /// The process is killed again and again, whatever it is at.
  record Storm(int broker, int kills, long everyMs) implements OfProcess {}

  /// A clean stop is cut short, so many disk operations after it began: by a kill or a power cut.
  record EndStopping(int broker, int operations, boolean power, long downMs) implements OfProcess {}

  /// The power goes soon after a change of files of a kind, so many disk operations later.
  record CutPowerAt(int broker, String files, int operations, long downMs) implements OfProcess {}

  /// The process is stopped cleanly and started again.
  record Stop(int broker, long downMs) implements OfProcess {}

  /// No loop of the process gets any time.
  record Pause(int broker, long ms) implements OfProcess {}

  /// The process lacks CPU time for a while: each task of a loop or a worker takes up to so long.
  record Starve(int broker, long taskNanosMax, long ms) implements OfProcess, OfCluster {}

  /// The next operation of a kind fails with an input/output error, and so do some after it.
  record FailDisk(int broker, DiskFaults.Kind kind, int times, long downMs) implements OfDisk {}

  /// The file system has little room left for a while.
  record FillDisk(int broker, long leftBytes, long ms) implements OfDisk {}

  /// A sector of a file can't be read for a while.
  record BadSector(int broker, int bytes, long ms) implements OfDisk {}

  /// No file whose path matches can be read for a while.
  record UnreadableFiles(int broker, String files, long ms) implements OfDisk {}

  /// Every operation of the disk may take up to so much longer for a while.
  record SlowDisk(int broker, long nanosMax, long ms) implements OfDisk {}

  /// The disk gets nothing done for a while; what was asked of it meanwhile is done after that.
  record StallDisk(int broker, long ms) implements OfDisk {}

  /// The disk answers no more; after a while somebody pulls the plug.
  record HangDisk(int broker, long ms) implements OfDisk {}

  /// The file system is read-only for a while.
  record ReadOnlyDisk(int broker, long ms) implements OfDisk {}

  /// The process ends, and before the next one begins some bits flip in files that can be made anew
  /// from others.
  record RotFiles(int broker, int bits, long downMs) implements Rot {}

  /// The process ends, one way or another, and before the next one begins some bits flip in batches
  /// of records.
  record RotRecords(int broker, Ending ending, int bits, long downMs) implements Rot {}

  /// The process ends, and before the next one begins some bits flip in the journal, of which every
  /// byte is in the partitions' files too by then.
  record RotJournal(int broker, int bits, long downMs) implements Rot {}

  /// The process ends, and a bit flips in what the node knows of its cluster. Somebody puts the
  /// file of a backup in its place after a while.
  record RotMetadata(int broker, long ms) implements Rot {}

  /// One of several disks is empty one day, or holds what it held at an earlier start. After a
  /// while it is put back as it was.
  record SwapDisk(int broker, int directory, boolean older, long ms) implements AtRest {}

  /// A client's process gets no time: it neither reads nor writes, and its session runs out.
  record PauseClient(int broker, String client, long ms) implements OfLink {}

  /// Everything between the broker and a client takes longer for a while.
  record SlowLink(int broker, String client, long nanos, long ms) implements OfLink {}

  /// Nothing passes between the broker and a client for a while, one way or both.
  record CutLink(int broker, String client, Direction direction, long ms) implements OfLink {}

  /// A client takes what arrives in small pieces with long pauses, for a while.
  record ReadSlowly(int broker, String client, int bytes, long everyMs, long ms)
      implements OfLink {}

  /// Nothing passes between the broker and all others, one way or both.
  record Isolate(int broker, Direction direction, long ms) implements OfLink {}

  /// All connections of the broker are reset.
  record ResetConnections(int broker) implements OfLink {}

  /// Some connections are gone at the broker's end, and the clients don't hear of it.
  record ForgetConnections(int broker) implements OfLink {}

  /// The wall clock jumps.
  record JumpClock(int broker, long ms) implements OfClock {}

  /// The wall clock jumps to and fro for a while.
  record StrobeClock(int broker, long jumpMs, long everyMs, int times) implements OfClock {}

  /// A client's wall clock jumps, and with it the timestamps of the records that it sends.
  record JumpClientClock(int broker, String client, long ms) implements OfClock {}

  /// For a while a share of all markers, verifications and their answers is delayed, doubled or
  /// lost.
  record UnsteadyTransactionLink(int broker, int percent, long delayMsMax, long ms)
      implements OfTransactions {}

  /// The process ends when so many markers and answers to them have set out.
  record EndAtMarker(int broker, int steps, Ending ending, long downMs) implements OfTransactions {}

  /// A fault waits for a moment, and then befalls whoever has a role, in the place of its own
  /// broker.
  ///
  /// @param choice picks one of several nodes or partitions
  record Aimed(Moment moment, Aim aim, int choice, Fault fault) implements Event {}

  /// Nothing of a kind passes between a node and some others. Clients still reach all.
  record CutPeers(int broker, int peers, Traffic traffic, Direction direction, long ms)
      implements OfPeers {}

  /// The same again and again.
  record FlapPeers(int broker, CutPeers cut, long pauseMs, int times) implements OfPeers {}

  /// The network has two parts, each with some clients. The node and these peers are in one.
  record Split(int broker, int peers, long ms) implements OfPeers {}

  /// Everything between a node and some others takes longer.
  record SlowPeers(int broker, int peers, long nanos, long ms) implements OfPeers {}

  /// What a node sends on some of its connections is late, behind what it sends on newer ones.
  record DelayConnections(int broker, int percent, long msMax) implements OfPeers {}

  /// The disks begin no work for a while. What waits is lost if the process ends meanwhile.
  record FreezeDisk(int broker, long ms) implements OfDisk, OfCluster {}

  /// Disks are replaced for good, by empty ones or by copies from before the last start.
  ///
  /// @param directories a bit for each
  record DestroyDisk(int broker, int directories, boolean older, long downMs) implements Loss {}

  /// The process stops, and bits flip in records that other replicas have too.
  record RotReplica(int broker, int bits, long downMs) implements Loss {}

  /// A controller is removed from the voters if it is one, and added if not.
  record ChangeVoter(int broker) implements OfOperator {}

  /// All partitions are to be led by their preferred replicas.
  record ElectPreferred(int broker) implements OfOperator {}

  /// An operator changes the cluster.
  record Operate(Operation operation) implements Event {}

  /// A transactor writes a record to each of these partitions, perhaps commits an offset, waits,
  /// and ends the transaction.
  record Transact(
      int transactor, List<TopicPartition> partitions, boolean offset, long openMs, Finish finish)
      implements Deed {}

  /// One more instance of a pipeline starts.
  record StartTransformer(int pipeline) implements Deed {}

  /// One of its instances is killed.
  record KillTransformer(int pipeline) implements Deed {}

  /// One of them gets no time in its next transaction, before or after it sends its offsets.
  record StallTransformer(int pipeline, boolean afterOffsets, long ms) implements Deed {}

  /// A writer is given some records.
  record Write(int writer, String topic, int count, int valueBytes, boolean keyed)
      implements Deed {}

  /// A writer's process is killed and comes again as another producer.
  record RestartWriter(int writer) implements Deed {}

  /// A member joins a group.
  record Join(int group) implements Deed {}

  /// A member leaves its group.
  record Leave(int group) implements Deed {}

  /// A member's process is killed.
  record Die(int group) implements Deed {}

  /// A commit of one of a group's members arrives once more, late.
  record CommitLate(int group) implements Deed {}

  /// An outsider commits offsets of a group without members.
  record Commit(int broker, String group, String topic, long offset) implements Deed {}

  /// A topic is made.
  record CreateTopic(Scenario.Topic topic) implements Deed {}

  /// A topic is removed.
  record DeleteTopic(int broker, String topic) implements Deed {}

  /// A topic is removed if it is there, and another is made under its name.
  record RemakeTopic(int broker, String topic, int partitions) implements Deed {}

  /// A topic gets more partitions.
  record Grow(int broker, String topic, int partitions) implements Deed {}

  /// Records are deleted up to a share of what a partition holds.
  record Trim(int broker, String topic, int partition, int percent) implements Deed {}

  /// A topic's config is changed.
  record Configure(int broker, String topic, String key, String value) implements Deed {}

  /// A repeater sends a batch, or one of those before again.
  record Send(int repeater, boolean again) implements Deed {}

  /// Which way a cut link lets nothing pass.
  enum Direction {
    BOTH,
    TO_BROKER,
    FROM_BROKER
  }

  /// Which connections between nodes are cut.
  enum Traffic {
    ALL,
    BETWEEN_BROKERS,
    TO_CONTROLLERS
  }

  /// Whom a fault befalls.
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

  /// When a fault comes, and which node that is about.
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

  /// How a transaction ends.
  enum Finish {
    COMMIT,
    /// The commit is sent again after its answer.
    COMMIT_TWICE,
    /// The commit arrives about when the transaction times out.
    COMMIT_AT_TIMEOUT,
    /// The whole transaction is repeated until it commits.
    COMMIT_AT_LAST,
    ABORT,
    /// A batch is under way during the abort.
    ABORT_DURING_WRITE,
    /// A batch is under way while another producer takes the transactional id.
    FENCE_DURING_WRITE,
    /// The producer goes on after another has taken its transactional id.
    ZOMBIE,
    /// Nobody uses its transactional id again.
    ABANDON
  }

  /// How a process ends.
  enum Ending {
    KILLED,
    STOPPED,
    POWER_CUT
  }
}
