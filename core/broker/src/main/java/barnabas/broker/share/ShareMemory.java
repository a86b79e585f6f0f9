package barnabas.broker.share;

/// Counts the heap of one loop's share partitions: their unfinished records, and their cached
/// batches. Owned by that loop.
final class ShareMemory {
  private static final long CACHE_BYTES_MAX = 8 << 20;

  private final long cacheBytesMax;
  private final long pendingBytesMax;
  private long cacheBytes;
  private long pendingBytes;

  ShareMemory(long bytesMax) {
    cacheBytesMax = Math.min(CACHE_BYTES_MAX, bytesMax / 4);
    pendingBytesMax = bytesMax - cacheBytesMax;
  }

  /// @param more negative if they are freed
  void cache(long more) {
    cacheBytes += more;
  }

  /// @param more negative if they are freed
  void pend(long more) {
    pendingBytes += more;
  }

  boolean isCacheFull() {
    return cacheBytes > cacheBytesMax;
  }

  boolean isPendingFull() {
    return pendingBytes > pendingBytesMax;
  }
}
