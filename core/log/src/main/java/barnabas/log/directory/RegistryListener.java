package barnabas.log.directory;

import barnabas.log.file.Checkpoint;
import barnabas.log.file.LogId;
import barnabas.log.file.LogSummary;
import barnabas.log.recovery.RecoveredLog;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The callbacks from a [LogRegistry] to its [LogDirectory]. Callable on any loop.
interface RegistryListener {
  /// Hands a log to the registry that will own it.
  ///
  /// @param unloaded called instead of the outcome if the start has not recovered the log
  void take(LogId log, Loop owner, Consumer<LogSummary> unloaded, Outcome<RecoveredLog> outcome);

  /// Runs an operation of the directory's summaries, and delivers its outcome to `owner`.
  <T> void withSummaries(
      BiConsumer<SummaryStore, Outcome<T>> operation, Loop owner, Outcome<T> outcome);

  /// Moves the checkpoint entry of a log that was unloaded, or is a new small log, to its summary.
  void unloaded(LogId log, LogSummary summary);

  /// Ensures that the stored checkpoint has no entry for a log that is not in this directory.
  void vacate(LogId log, Loop owner, Outcome<LogId> outcome);

  /// Receives the checkpoint entry of a new or a loaded log.
  void created(LogId log, Checkpoint.Entry entry);

  /// Forgets a deleted log.
  ///
  /// @param outcome delivered once its summary is durably gone
  void forget(LogId log, Loop owner, Outcome<LogId> outcome);

  /// See [CheckpointTrigger].
  void appended(long bytes);

  /// Requests an early checkpoint.
  void checkpointSoon();

  /// Requests a checkpoint, followed by a compaction check.
  void compactSoon();

  /// Requests an early compaction check.
  void checkCompactionSoon();

  /// Takes the directory offline.
  void failed(IOException cause);

  /// Sorts a log that no registry has taken, so that its folder has all its records.
  void sort(LogId log, Loop owner, Outcome<LogId> outcome);
}
