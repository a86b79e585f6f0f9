package barnabas.metadata.controller;

import static java.util.Objects.requireNonNull;

import barnabas.metadata.command.ReturnLeaders;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.ImageFollower;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionLookup;
import barnabas.metadata.image.PartitionState;
import barnabas.world.Loop;
import barnabas.world.SlicedWork;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Moves leadership back to preferred replicas that have been in sync for a while
/// (`auto.leader.rebalance.enable`). Owned by the quorum's loop, for one term of the controller.
///
/// It scans the whole image once, and then follows the changes. Its timer runs only while a
/// partition waits. A broker that fails again after regaining leadership waits twice as long.
final class PreferredLeaders {
  static final String KEY = "auto.leader.rebalance.enable";
  private static final String WAIT_MAX_KEY = "leader.imbalance.check.interval.seconds";

  private static final long TICK_MS = 1_000;
  private static final long WAIT_TICKS_MIN = 5;

  /// A leader that has stepped aside won't do so again for a while (ADR 16). This is longer.
  private static final long STEPPED_ASIDE_TICKS_MIN = 30;

  /// A broker's failures are forgotten when it has led for this long.
  private static final long FORGIVEN_NANOS = 120_000_000_000L;

  /// Partitions in one tick, so that clients and followers don't all start over at once.
  private static final int STEP_PARTITIONS_MAX = 500;

  private static final int READS_PER_SLICE = 4_000;

  private final Loop loop;
  private final ImageFollower committed;
  private final BiConsumer<ReturnLeaders, Runnable> controller;
  private final long waitTicksMax;
  private final Map<Integer, Candidate> candidates = new TreeMap<>();
  private final SlicedWork reads;
  private Loop.@Nullable Timer ticker;
  private long ticks;
  private boolean returning;

  /// @param controller attempts a change, and calls back when the attempt has ended
  PreferredLeaders(
      Loop loop,
      ImageFollower committed,
      Configs configs,
      BiConsumer<ReturnLeaders, Runnable> controller) {
    this.loop = loop;
    this.committed = committed;
    this.controller = controller;
    this.reads = new SlicedWork(loop, READS_PER_SLICE);
    this.waitTicksMax = configs.brokerNumber(ClusterImage.EMPTY, WAIT_MAX_KEY);
  }

  /// The image is read a tick later, since a new controller has a fail-over to see to.
  void start() {
    ticker = loop.after(TICK_MS, this::scan);
  }

  void stop() {
    if (ticker != null) {
      ticker.cancel();
    }
    reads.clear();
  }

  void changed(ClusterDelta delta) {
    var before = new PartitionLookup(delta.before());
    var after = new PartitionLookup(delta.after());
    reads.add(
        delta.changedPartitions().iterator(),
        id -> {
          PartitionState was = before.partition(id);
          PartitionState is = after.partition(id);
          if (was != null && is != null) {
            changed(id, was, is, delta);
          }
        });
    reads.add(
        () -> {
          candidates.keySet().retainAll(delta.after().brokers().keySet());
          tickWhileAnyWaits();
        });
    reads.start();
  }

  private void changed(PartitionId id, PartitionState was, PartitionState is, ClusterDelta delta) {
    int preferred = was.replicas().getFirst();
    if (preferred != is.replicas().getFirst()) {
      candidate(was).waiting.remove(id);
    } else if (was.leader() == preferred && !is.isr().contains(preferred)) {
      Broker broker = delta.after().brokers().get(preferred);
      if (broker != null && broker.state() != Broker.State.STOPPED) {
        boolean steppedAside = !delta.changedBrokers().contains(preferred);
        candidate(was).failed(steppedAside ? STEPPED_ASIDE_TICKS_MIN : WAIT_TICKS_MIN);
      }
    }
    note(id, is);
  }

  private void scan() {
    var partitions = new PartitionLookup(committed.image());
    reads.add(
        ClusterDelta.whole(committed.index(), committed.image()).changedPartitions().iterator(),
        id -> note(id, requireNonNull(partitions.partition(id))));
    reads.add(this::tick);
    reads.start();
  }

  private void note(PartitionId id, PartitionState partition) {
    if (ReturnLeaders.isDisplaced(partition)) {
      candidate(partition).waiting.putIfAbsent(id, ticks);
    } else if (candidates.get(partition.replicas().getFirst()) instanceof Candidate candidate) {
      candidate.waiting.remove(id);
    }
  }

  private Candidate candidate(PartitionState partition) {
    return candidates.computeIfAbsent(partition.replicas().getFirst(), _ -> new Candidate());
  }

  private void tickWhileAnyWaits() {
    if (ticker == null && candidates.values().stream().anyMatch(each -> !each.waiting.isEmpty())) {
      ticker = loop.after(TICK_MS, this::tick);
    }
  }

  private void tick() {
    ticks++;
    ticker = null;
    tickWhileAnyWaits();
    if (!returning) {
      returnWhatIsDue();
    }
  }

  private void returnWhatIsDue() {
    List<PartitionId> due = new ArrayList<>();
    candidates.values().forEach(each -> each.addDue(due));
    if (!due.isEmpty()) {
      returning = true;
      controller.accept(new ReturnLeaders(due), () -> returning = false);
    }
  }

  /// A broker, as the preferred leader of partitions.
  private final class Candidate {
    /// The tick since which each has waited, the oldest first.
    private final LinkedHashMap<PartitionId, Long> waiting = new LinkedHashMap<>();

    private long waitTicks = Math.min(WAIT_TICKS_MIN, waitTicksMax);

    /// When it last got partitions back; null if it has failed since.
    private @Nullable Long returnedNanos;

    void failed(long waitTicksMin) {
      if (returnedNanos != null) {
        waitTicks = isForgiven() ? 0 : 2 * waitTicks;
        returnedNanos = null;
      }
      waitTicks = Math.min(Math.max(waitTicks, waitTicksMin), waitTicksMax);
    }

    /// They wait again until the image has their change, so a rejected one is retried.
    void addDue(List<PartitionId> due) {
      if (isForgiven()) {
        waitTicks = Math.min(WAIT_TICKS_MIN, waitTicks);
      }
      while (due.size() < STEP_PARTITIONS_MAX && isDue()) {
        PartitionId id = waiting.pollFirstEntry().getKey();
        if (committed.image().partition(id) != null) {
          waiting.put(id, ticks);
          due.add(id);
          returnedNanos = loop.nanos();
        }
      }
    }

    private boolean isDue() {
      return !waiting.isEmpty() && ticks - waiting.firstEntry().getValue() >= waitTicks;
    }

    private boolean isForgiven() {
      return returnedNanos != null && loop.nanos() - returnedNanos > FORGIVEN_NANOS;
    }
  }
}
