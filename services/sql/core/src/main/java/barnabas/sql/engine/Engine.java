package barnabas.sql.engine;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Runs jobs. Any thread may call it, and no method waits for a job. Calls for one id take effect
/// in their order.
public interface Engine extends AutoCloseable {

  /// Runs a job until it is stopped. A persistent one goes on from its last checkpoint, also after
  /// any failure. A job that is known is left alone.
  void start(Job job, Listener listener);

  /// Ends a job and keeps its checkpoint.
  ///
  /// @return completes when it writes no more
  CompletableFuture<Void> stop(String id);

  /// Ends a job, if it runs, and deletes its checkpoints.
  ///
  /// @return completes when it writes no more
  CompletableFuture<Void> remove(String id);

  @Override
  void close();

  /// Hears of one job, on any thread. No method may block.
  interface Listener {
    /// All its tasks run.
    void running();

    /// It does not run. A persistent job is tried again, any other has ended.
    ///
    /// @param reason one line for a person
    void failed(String reason);

    /// Of a job that is not persistent.
    ///
    /// @return completes when the listener can take more
    CompletableFuture<Void> results(List<Result> results);
  }
}
