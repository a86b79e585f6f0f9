package barnabas.tools.schemas;

import barnabas.admin.text.Durations;
import barnabas.admin.text.ToolFailure;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Limits the wait for a registry, for callers that can continue without its answer.
final class TimeLimit {
  private TimeLimit() {}

  /// Runs the requests on a thread of their own, and throws what they throw.
  ///
  /// @throws ToolFailure if they take too long
  static <T> T call(long timeoutMs, Supplier<T> requests) {
    FutureTask<T> task = new FutureTask<>(requests::get);
    Thread.ofPlatform().name("schema-registry").daemon().start(task);
    try {
      return task.get(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException thrown
          ? thrown
          : new IllegalStateException(e.getCause());
    } catch (TimeoutException _) {
      throw new ToolFailure(
          "the schema registry has not answered in " + Durations.format(timeoutMs / 1e3));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new ToolFailure("interrupted");
    }
  }
}
