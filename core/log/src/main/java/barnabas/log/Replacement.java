package barnabas.log;

import barnabas.log.file.SegmentFacts;
import barnabas.log.file.SegmentSwap;
import barnabas.log.file.SegmentTimes;
import barnabas.world.OutOfRoom;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/// Puts a compacted copy into the place of the segments that it was made of: in the files, by a
/// [SegmentSwap], then in the log's list. Meanwhile nobody looks for segments by their names. Owned
/// by the log's loop.
public final class Replacement {

  private final LogState state;
  private final Segments segments;
  private final SegmentCloser closer;
  private final LogEnvironment environment;
  private final List<Segment> old;
  private final SegmentFacts copy;
  private final SegmentTimes times;

  /// @param old neighbouring segments
  /// @param copy what lies in the files that take their place
  Replacement(
      LogState state,
      Segments segments,
      SegmentCloser closer,
      LogEnvironment environment,
      List<Segment> old,
      SegmentFacts copy,
      SegmentTimes times) {
    this.state = state;
    this.segments = segments;
    this.closer = closer;
    this.environment = environment;
    this.old = old;
    this.copy = copy;
    this.times = times;
  }

  /// What became of it.
  public enum Result {
    DONE,
    /// The log is another one than when the copy was made; nothing has changed.
    VOID,
    /// The disk is full; nothing has changed.
    NO_ROOM
  }

  /// Waits for its turn, then for the swap.
  ///
  /// @param failed called when it may have come about by half: the next start ends it
  public void run(Consumer<Result> ended, Consumer<IOException> failed) {
    segments.gate().swap(() -> swap(ended, failed));
  }

  private void swap(Consumer<Result> ended, Consumer<IOException> failed) {
    if (state.isClosed() || !state.takesAppends() || !segments.hasInOrder(old)) {
      segments.gate().swapped();
      ended.accept(Result.VOID);
      return;
    }
    SegmentSwap swap =
        new SegmentSwap(state.id(), old.getFirst().baseOffset(), old.getLast().nextOffset());
    swap(swap, ended, failed);
  }

  private void swap(SegmentSwap swap, Consumer<Result> ended, Consumer<IOException> failed) {
    environment
        .disk()
        .run(
            environment.loop(),
            state.id().lane(),
            swap::run,
            Outcome.of(
                done -> {
                  if (done && segments.hasInOrder(old)) {
                    segments.swap(old, copy).learn(times);
                    old.forEach(segments::close);
                  }
                  segments.gate().swapped();
                  closer.deleteBeforeStart();
                  ended.accept(done ? Result.DONE : Result.NO_ROOM);
                },
                cause -> {
                  if (OutOfRoom.causedBy(cause) && !state.isClosed()) {
                    environment.tryAgain(() -> swap(swap, ended, failed));
                  } else {
                    segments.gate().swapped();
                    failed.accept(cause);
                  }
                }));
  }
}
