package barnabas.sql.engine;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/// Runs jobs. Thread-safe, and no method waits for a job. Calls for the same id take effect in
/// order.
public interface Engine extends AutoCloseable {

  /// Runs a job until it is stopped. A persistent job resumes from its last checkpoint, also after
  /// any failure. Does nothing if the job is already known.
  void start(Job job, Listener listener);

  /// Stops a job and keeps its checkpoint.
  ///
  /// @return completes when the job has stopped writing
  CompletableFuture<Void> stop(String id);

  /// Stops a job, if it is running, and deletes its checkpoints.
  ///
  /// @return completes when the job has stopped writing
  CompletableFuture<Void> remove(String id);

  /// Deletes the local copies of replicated checkpoints. Their jobs must not run here.
  ///
  /// @param ids selects the jobs
  default void discardCopies(Predicate<String> ids) {}

  /// Whether a job has several subtasks, unless it needs one reader.
  default boolean isParallel() {
    return false;
  }

  @Override
  void close();

  /// Receives one job's events, on any thread. No method may block.
  interface Listener {
    /// All of the job's tasks are running.
    void running();

    /// The job is not running. A persistent job is retried; any other has ended.
    ///
    /// @param reason a human-readable line
    void failed(String reason);

    /// Delivers results of a job that is not persistent.
    ///
    /// @return completes when the listener can accept more
    CompletableFuture<Void> results(List<Result> results);
  }
}
