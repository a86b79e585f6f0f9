package barnabas.http;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Permits of a semaphore that limits concurrent work, until it is closed.
public record Permit(Semaphore limit, int count) implements AutoCloseable {
  private static final long WAIT_MS_MAX = 5_000;

  /// @throws HttpError 503 if they don't become free soon
  public static Permit take(Semaphore limit, int count) throws InterruptedException {
    if (count > 0 && !limit.tryAcquire(count, WAIT_MS_MAX, TimeUnit.MILLISECONDS)) {
      throw new HttpError(503, "Too many requests are in progress. Try again.");
    }
    return new Permit(limit, count);
  }

  @Override
  public void close() {
    limit.release(count);
  }
}
