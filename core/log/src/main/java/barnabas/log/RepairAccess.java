package barnabas.log;

import barnabas.log.file.Damage;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.RepairSwap;
import barnabas.log.producer.ProducerStates;
import barnabas.log.recovery.RepairInstall;
import barnabas.world.Disk;
import barnabas.world.Outcome;
import java.util.List;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/// The operations that one repair attempt performs on a log: select segments, and replace them with
/// repaired ones. Owned by the log's loop.
public final class RepairAccess {
  private final LogState state;
  private final Segments segments;
  private final SegmentRoller roller;
  private final LogChanges changes;
  private final LogEnvironment environment;
  private final int generation;
  private List<Segment> chosen = List.of();

  RepairAccess(
      LogState state,
      Segments segments,
      SegmentRoller roller,
      LogChanges changes,
      LogEnvironment environment) {
    this.state = state;
    this.segments = segments;
    this.roller = roller;
    this.changes = changes;
    this.environment = environment;
    this.generation = state.metadata().generation();
  }

  /// For a log whose files are loaded.
  public static RepairAccess of(PartitionLog log) {
    return log.segmented().repairAccess();
  }

  public LogEnvironment environment() {
    return environment;
  }

  /// Runs a task in the log's folder, which is not moved meanwhile.
  public <T> void run(int lane, Disk.Task<T> task, Outcome<T> outcome) {
    segments.runByName(lane, () -> task, outcome);
  }

  /// Completes and stores a producer state that has missed deleted batches.
  public void restoreProducers(ProducerStates complete) {
    state.producers().restoreMissed(complete, environment.loop().nanos());
    changes.storeProducers();
  }

  /// Notes damage.
  public void found(Damage damage) {
    state.found(damage);
  }

  /// Marks the offsets [`from`, `to`) as valid.
  public void markValid(long from, long to) {
    state.damages().clear(from, to);
  }

  /// Moves the first corrupt range to the end of the repair order.
  public void postpone() {
    state.damages().postpone();
  }

  /// Whether two offsets belong to the same segment.
  public boolean areTogether(long offset, long other) {
    return segments.baseAfter(offset) == segments.baseAfter(other);
  }

  /// Selects the segments for the offsets [`from`, `to`), and rolls the active segment if it is one
  /// of them.
  ///
  /// @return the base offset of each, followed by the end offset of the last
  public List<Long> choose(long from, long to) {
    if (to > segments.active().baseOffset()) {
      roller.roll();
    }
    long first = Math.min(from, segments.holding(from).baseOffset());
    chosen =
        segments.list().stream()
            .filter(each -> each.baseOffset() >= first && each.baseOffset() < to)
            .toList();
    TreeSet<Long> bounds = new TreeSet<>(List.of(first, segments.baseAfter(to - 1)));
    chosen.forEach(each -> bounds.add(each.baseOffset()));
    return List.copyOf(bounds);
  }

  /// Whether the log is being or has been cut, or a selected segment was deleted or compacted.
  public boolean isStale() {
    return !state.acceptsAppends() || hasChanged();
  }

  private boolean hasChanged() {
    return state.metadata().generation() != generation
        || (!chosen.isEmpty() && !segments.hasInOrder(chosen));
  }

  /// Replaces the selected segments with the repaired ones. Appends are rejected meanwhile.
  ///
  /// @param swapped receives false if the log has changed or the disk is full
  public void swap(RepairSwap swap, UnaryOperator<EpochHistory> epochs, Outcome<Boolean> swapped) {
    RepairInstall mending = new RepairInstall(swap, epochs);
    changes.rebuildAtEnd(
        cut -> {
          segments.rewritten(chosen);
          return hasChanged() ? cut : folder -> mending.run(folder, cut);
        },
        Outcome.of(_ -> swapped.done(mending.isDecided()), swapped::failed));
  }
}
