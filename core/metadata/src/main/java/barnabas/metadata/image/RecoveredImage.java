package barnabas.metadata.image;

import barnabas.metadata.schema.BrokerEpochsTaken;
import barnabas.metadata.schema.BrokerStateSet;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.ProducerIdsTaken;
import barnabas.world.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// The metadata with which a cluster continues after it has lost its quorum (ADR 29).
///
/// The lost voters may have gone on without the surviving one, so all counters skip what they can
/// have given out. The upper half of a broker epoch is the number of recoveries before it.
public final class RecoveredImage {

  /// Added to leader and partition epochs. It leaves room for 2,000 recoveries.
  private static final int EPOCH_SKIP = 1_000_000;

  /// A million blocks.
  private static final long PRODUCER_ID_SKIP = 1_000_000_000;

  /// A reason of [Ownership#refusal] that only another take-over ends.
  public static final String INTERRUPTED_TAKE_OVER = "its quorum was recovered during a take-over";

  private RecoveredImage() {}

  /// The image after one more recovery. All brokers have stopped, and each partition waits for a
  /// replica that was in sync or eligible, as after a power cut.
  ///
  /// @param survivors the brokers whose logs are compared before the first elections
  public static ClusterImage of(ClusterImage image, Set<Integer> survivors) {
    boolean reportsLogs = Features.reached(image, Features.LOG_ENDS_LEVEL);
    List<Event> events = new ArrayList<>();
    for (PartitionId id : image.select(_ -> true)) {
      PartitionState before = Objects.requireNonNull(image.partition(id));
      PartitionState next =
          reportsLogs && before.replicas().size() > 1
              ? recovering(before, survivors)
              : leaderless(before, complete(before), before.lastKnownElr(), before.uncleanEpoch());
      events.add(ImageEvents.partition(id.topicId(), id.index(), next));
    }
    for (int broker : image.brokers().keySet()) {
      events.add(new BrokerStateSet(broker, Broker.State.STOPPED.code()));
    }
    events.add(new BrokerEpochsTaken(firstBrokerEpoch(recoveries(image) + 1), -1));
    events.add(new ProducerIdsTaken(skipProducerIds(image.nextProducerId()), -1, -1));
    for (Ownership.Store store : Ownership.Store.values()) {
      Ownership claim = image.remoteLogs().ownership(store);
      if (claim.version() > 0 && !claim.isRefused()) {
        Ownership next =
            store == Ownership.Store.TIERS && isTakingOver(image)
                ? claim.refused(claim.origin(), INTERRUPTED_TAKE_OVER, claim.token().generation())
                : claim.superseding(true);
        events.add(next.event(store));
      }
    }
    ClusterImage after = image.with(events);
    Invariant.ordered(
        image.nextBrokerEpoch(), after.nextBrokerEpoch(), "broker epochs must rise", image);
    Invariant.ordered(
        image.nextProducerId(), after.nextProducerId(), "producer ids must rise", image);
    return after;
  }

  /// The number of recoveries that a cluster has been through.
  public static int recoveries(ClusterImage image) {
    return (int) (image.nextBrokerEpoch() >> Integer.SIZE);
  }

  /// Whether a registration is from before the cluster's last recovery.
  public static boolean predatesRecovery(ClusterImage image, Broker broker) {
    return broker.epoch() < firstBrokerEpoch(recoveries(image));
  }

  /// Whether a partition has been through a recovery, rather than created since.
  public static boolean wasRecovered(PartitionState partition) {
    return partition.leaderEpoch() >= EPOCH_SKIP;
  }

  /// Whether the cluster was recovered between two leader epochs of a partition.
  public static boolean isRecoveryBetween(int earlierEpoch, int laterEpoch) {
    return earlierEpoch / EPOCH_SKIP < laterEpoch / EPOCH_SKIP;
  }

  /// No leader epoch before the last recovery is this high; 0 if there was none before `epoch`.
  public static int firstEpochOfRecovery(int epoch) {
    return epoch / EPOCH_SKIP * EPOCH_SKIP;
  }

  /// The replicas that have all committed records, as far as this state knows.
  public static List<Integer> complete(PartitionState partition) {
    return partition.replicas().stream()
        .filter(each -> partition.isr().contains(each) || partition.elr().contains(each))
        .toList();
  }

  /// Whether an operator's decision is pending. The lost voters may have carried it out and gone
  /// on, and a second time it would give up the later uploads.
  private static boolean isTakingOver(ClusterImage image) {
    return image.topics().values().stream()
        .filter(topic -> TierConfigs.isEnabled(image, topic.name()))
        .flatMap(topic -> image.remoteLogs().of(topic.id()).values().stream())
        .anyMatch(pointer -> pointer.adoption() != RemotePointer.Adoption.NONE);
  }

  private static PartitionState recovering(PartitionState before, Set<Integer> survivors) {
    List<Integer> eligible =
        complete(before).isEmpty() && !before.isRecovering()
            ? before.replicas().stream().filter(before.lastKnownElr()::contains).toList()
            : complete(before);
    List<Integer> awaited = before.replicas().stream().filter(survivors::contains).toList();
    return leaderless(before, eligible, awaited, skipEpochs(before.leaderEpoch()));
  }

  private static PartitionState leaderless(
      PartitionState before, List<Integer> elr, List<Integer> lastKnownElr, int uncleanEpoch) {
    return new PartitionState(
        before.replicas(),
        List.of(),
        PartitionState.NO_LEADER,
        skipEpochs(before.leaderEpoch()),
        skipEpochs(before.partitionEpoch()),
        elr,
        lastKnownElr,
        List.of(),
        before.adding(),
        before.lost(),
        uncleanEpoch,
        before.move());
  }

  public static int skipEpochs(int epoch) {
    return Math.addExact(epoch, EPOCH_SKIP);
  }

  public static long skipProducerIds(long next) {
    return next + Math.min(PRODUCER_ID_SKIP, Long.MAX_VALUE - next);
  }

  private static long firstBrokerEpoch(int recoveries) {
    return (long) recoveries << Integer.SIZE;
  }
}
