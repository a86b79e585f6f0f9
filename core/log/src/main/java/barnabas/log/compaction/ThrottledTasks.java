package barnabas.log.compaction;

import barnabas.log.LogEnvironment;
import barnabas.log.file.Lanes;
import barnabas.log.file.LogId;
import barnabas.world.Disk;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Runs the disk tasks of one compaction pass. Long work runs in throttled chunks, in a queue
/// shared by all passes of the directory. Short work that must not overlap the log's other tasks
/// runs in the log's own queue. Owned by the log's loop.
final class ThrottledTasks {

  private final LogEnvironment environment;
  private final int logLane;
  private final DiskThrottle pace;
  private final BooleanSupplier isVoid;
  private final Runnable whenVoid;
  private final Consumer<IOException> whenFailed;

  /// @param isVoid whether the pass should end instead of resuming after a pause
  /// @param whenFailed receives all read and write failures
  ThrottledTasks(
      LogId log,
      LogEnvironment environment,
      CompactorSettings settings,
      BooleanSupplier isVoid,
      Runnable whenVoid,
      Consumer<IOException> whenFailed) {
    this.environment = environment;
    this.logLane = log.lane();
    this.pace = new DiskThrottle(environment.loop(), settings.bytesPerSecond());
    this.isVoid = isVoid;
    this.whenVoid = whenVoid;
    this.whenFailed = whenFailed;
  }

  /// Runs a piece.
  <T> void piece(Disk.Task<T> task, Consumer<T> then) {
    pace.begins();
    piece(task, Outcome.of(then, whenFailed));
  }

  /// Runs a short task in one piece, without throttling.
  <T> void piece(Disk.Task<T> task, Outcome<T> outcome) {
    environment
        .disk()
        .run(environment.loop(), Lanes.COMPACTION, Disk.Priority.BACKGROUND.of(task), outcome);
  }

  /// Runs a task in the log's lane.
  <T> void inLogLane(Disk.Task<T> task, Consumer<T> then) {
    inLogLane(task, Outcome.of(then, whenFailed));
  }

  /// Runs a task in the log's lane.
  <T> void inLogLane(Disk.Task<T> task, Outcome<T> outcome) {
    environment.disk().run(environment.loop(), logLane, task, outcome);
  }

  /// Counts the bytes that the last chunk transferred.
  void moved(long bytes) {
    pace.moved(bytes);
  }

  /// Counts the bytes of a chunk that only read. Reads do not lengthen the journal's syncs, so they
  /// get no pause of their own.
  void read(long bytes) {
    pace.movedWithoutPause(bytes);
  }

  /// Continues once the throttle allows it.
  void rested(Runnable then) {
    if (isVoid.getAsBoolean()) {
      whenVoid.run();
      return;
    }
    long pauseMs = pace.pauseMs();
    if (pauseMs > 0) {
      environment.loop().after(pauseMs, () -> rested(then));
    } else {
      then.run();
    }
  }
}
