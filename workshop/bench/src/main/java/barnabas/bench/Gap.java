package barnabas.bench;

/// The longest time between two acknowledgements, from a kill on. Shared by a client's thread and
/// the row's.
final class Gap {
  private boolean any;
  private long lastNanos;
  private long lastAskedNanos;
  private long longestNanos;

  /// @param askedNanos when the client began what is now acknowledged
  synchronized void acknowledged(long askedNanos) {
    long now = System.nanoTime();
    longestNanos = Math.max(longestNanos, now - lastNanos);
    lastNanos = now;
    lastAskedNanos = askedNanos;
    any = true;
  }

  /// Whether something was acknowledged that began after that time.
  synchronized boolean hasPassed(long nanos) {
    return any && lastAskedNanos - nanos > 0;
  }

  /// Forgets the gaps that have ended.
  synchronized void clear() {
    longestNanos = 0;
  }

  synchronized double longestMs() {
    return longestNanos / 1e6;
  }
}
