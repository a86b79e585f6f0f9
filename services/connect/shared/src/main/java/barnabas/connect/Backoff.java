package barnabas.connect;

/// Pauses that double from one second to one minute. Owned by whoever tries again.
public final class Backoff {
  /// What has worked for so long begins with the shortest pause again.
  public static final long PAUSE_MS_MAX = 60_000;

  private static final long FIRST_PAUSE_MS = 1_000;

  private long nextMs = FIRST_PAUSE_MS;

  /// The pause before the next attempt.
  public long nextMs() {
    long pauseMs = nextMs;
    nextMs = Math.min(2 * pauseMs, PAUSE_MS_MAX);
    return pauseMs;
  }

  public void reset() {
    nextMs = FIRST_PAUSE_MS;
  }
}
