package barnabas.log;

import barnabas.log.file.SegmentExtent;
import barnabas.log.file.SegmentSwap;
import barnabas.log.file.SegmentTimes;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/// Replaces segments with their compacted copy: first on disk, with a [SegmentSwap], then in the
/// log's segment list. Tasks that open segments by file name wait meanwhile. Owned by the log's
/// loop.
public final class SegmentReplacement {

  private final LogState state;
  private final Segments segments;
  private final SegmentCloser closer;
  private final LogEnvironment environment;
  private final List<Segment> old;
  private final SegmentExtent copy;
  private final SegmentTimes times;

  /// @param old adjacent segments
  /// @param copy the range and size of the segment that replaces them
  SegmentReplacement(
      LogState state,
      Segments segments,
      SegmentCloser closer,
      LogEnvironment environment,
      List<Segment> old,
      SegmentExtent copy,
      SegmentTimes times) {
    this.state = state;
    this.segments = segments;
    this.closer = closer;
    this.environment = environment;
    this.old = old;
    this.copy = copy;
    this.times = times;
  }

  /// The outcome of a replacement.
  public enum Result {
    DONE,
    /// The log has changed since the copy was made; nothing was replaced.
    VOID,
    /// The disk is full; nothing has changed.
    NO_ROOM
  }

  /// Acquires the swap gate and performs the swap.
  ///
  /// @param failed called if the swap may be half done; recovery then completes it
  public void run(Consumer<Result> ended, Consumer<IOException> failed) {
    segments.gate().swap(() -> swap(ended, failed));
  }

  private void swap(Consumer<Result> ended, Consumer<IOException> failed) {
    if (state.isClosed() || !state.acceptsAppends() || !segments.hasInOrder(old)) {
      segments.gate().swapped();
      ended.accept(Result.VOID);
      return;
    }
    SegmentSwap swap =
        new SegmentSwap(state.id(), old.getFirst().baseOffset(), old.getLast().nextOffset());
    swap(swap, ended, failed);
  }

  private void swap(SegmentSwap swap, Consumer<Result> ended, Consumer<IOException> failed) {
    environment.run(
        state.id().lane(),
        swap::run,
        Outcome.of(
            done -> {
              if (done && segments.hasInOrder(old)) {
                segments.swap(old, copy).learn(times);
                old.forEach(segments::erase);
              }
              segments.gate().swapped();
              closer.deleteBeforeStart();
              ended.accept(done ? Result.DONE : Result.NO_ROOM);
            },
            cause -> {
              if (ResourceExhaustion.causedBy(cause) && !state.isClosed()) {
                environment.tryAgain(() -> swap(swap, ended, failed));
              } else {
                segments.gate().swapped();
                failed.accept(cause);
              }
            }));
  }
}
