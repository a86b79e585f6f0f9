package barnabas.broker.share;

/// Reads a share partition's delayed records shortly before they are due, so that their delivery
/// does not wait for the disk. It passes through them in the order of their offsets, with one read
/// in flight. Owned by that partition.
///
/// The [Dispatcher] reads what a pass has missed, and reports the errors of such reads.
final class Prefetcher {
  private static final long INTERVAL_NANOS = 500_000_000;
  private static final long LEAD_MS = 4_000;
  private static final int PAGES_PER_TURN = 256;

  private final ShareScope scope;
  private final PendingRecords pending;
  private final ChunkCache cache;
  private long nextPassNanos;
  private boolean passing;

  Prefetcher(ShareScope scope, PendingRecords pending, ChunkCache cache) {
    this.scope = scope;
    this.pending = pending;
    this.cache = cache;
    nextPassNanos = scope.loop.nanos();
  }

  /// Begins a pass, unless one is running or has just begun.
  void check() {
    if (!passing && scope.loop.nanos() - nextPassNanos >= 0) {
      nextPassNanos = scope.loop.nanos() + INTERVAL_NANOS;
      cache.dropUnneededCopies();
      passing = pending.nextDueMs() <= scope.loop.wallMs() + LEAD_MS;
      if (passing) {
        pass(0);
      }
    }
  }

  private void pass(long fromOffset) {
    long untilMs = scope.loop.wallMs() + LEAD_MS;
    long offset = fromOffset;
    for (int pages = 0; pages < PAGES_PER_TURN && offset >= 0; pages++) {
      long missing = pending.firstDueInPage(offset, untilMs, each -> !cache.has(each));
      if (missing >= 0) {
        cache.prefetch(missing, this::continueAt);
        return;
      }
      offset = pending.nextPageOffset(offset);
    }
    continueAt(offset);
  }

  /// @param offset negative to end the pass
  private void continueAt(long offset) {
    passing = offset >= 0;
    if (passing) {
      scope.loop.post(() -> scope.run(() -> pass(offset)));
    }
  }
}
