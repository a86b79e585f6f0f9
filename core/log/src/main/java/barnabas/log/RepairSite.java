package barnabas.log;

import barnabas.log.file.Damage;
import barnabas.log.file.RepairSwap;
import barnabas.log.recovery.LogMending;
import barnabas.world.Disk;
import barnabas.world.Outcome;
import java.util.List;
import java.util.TreeSet;

/// What one attempt at a repair may do with a log: choose segments, and put new ones into their
/// place. Owned by the log's loop.
public final class RepairSite {
  private final LogState state;
  private final Segments segments;
  private final SegmentRoller roller;
  private final LogChanges changes;
  private final LogEnvironment environment;
  private final int generation;
  private List<Segment> chosen = List.of();

  RepairSite(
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
    this.generation = state.facts().generation();
  }

  public LogEnvironment environment() {
    return environment;
  }

  /// Runs a task in the log's folder, which stays where it is meanwhile.
  public <T> void run(int lane, Disk.Task<T> task, Outcome<T> outcome) {
    segments.look(lane, () -> task, outcome);
  }

  /// Notes damage.
  public void found(Damage damage) {
    state.found(damage);
  }

  /// Notes that the offsets from `from` to before `to` are sound.
  public void sound(long from, long to) {
    state.damages().clear(from, to);
  }

  /// Lets other damage come before the first one.
  public void postpone() {
    state.damages().postpone();
  }

  /// Whether two offsets belong into the same segment.
  public boolean areTogether(long offset, long other) {
    return segments.baseBehind(offset) == segments.baseBehind(other);
  }

  /// Chooses the segments for the offsets from `from` to before `to`, and closes the active one if
  /// it is among them.
  ///
  /// @return where each begins, then where the last one ends
  public List<Long> choose(long from, long to) {
    if (to > segments.active().baseOffset()) {
      roller.roll();
    }
    long first = Math.min(from, segments.holding(from).baseOffset());
    chosen =
        segments.list().stream()
            .filter(each -> each.baseOffset() >= first && each.baseOffset() < to)
            .toList();
    TreeSet<Long> bounds = new TreeSet<>(List.of(first, segments.baseBehind(to - 1)));
    chosen.forEach(each -> bounds.add(each.baseOffset()));
    return List.copyOf(bounds);
  }

  /// Whether the log is being cut or was, or chosen segments were deleted or compacted.
  public boolean isVoid() {
    return !state.takesAppends() || hasChanged();
  }

  private boolean hasChanged() {
    return state.facts().generation() != generation
        || (!chosen.isEmpty() && !segments.hasInOrder(chosen));
  }

  /// Puts the new segments into the place of the chosen ones. Appends are refused meanwhile.
  ///
  /// @param swapped hears whether it was done; not if the log has changed or the disk is full
  public void swap(RepairSwap swap, Outcome<Boolean> swapped) {
    LogMending mending = new LogMending(swap);
    changes.rebuildAtEnd(
        cut -> {
          segments.rewritten(chosen);
          return hasChanged() ? cut : folder -> mending.run(folder, cut);
        },
        Outcome.of(_ -> swapped.done(mending.isDecided()), swapped::failed));
  }
}
