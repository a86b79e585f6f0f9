package barnabas.broker.share;

import barnabas.world.HeapAccount;
import barnabas.world.Invariant;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// Limits the heap of one loop's share partitions: their unfinished records, and their cached
/// batches. Owned by that loop.
final class ShareMemory {
  private static final long CACHE_BYTES_MAX = 8 << 20;

  private final long cacheBytesMax;

  private final HeapAccount heap;

  /// The caches with chunks, the most recently used one last.
  private final SequencedSet<ChunkCache> caches = new LinkedHashSet<>();

  /// Of chunks and copies.
  private long cacheBytes;

  private long copyBytes;
  private long pendingBytes;

  ShareMemory(HeapAccount heap) {
    this.heap = heap;
    cacheBytesMax = Math.min(CACHE_BYTES_MAX, heap.usualBytesMax() / 4);
  }

  /// Counts a cache's new chunk, and evicts the least recently used others beyond the limit.
  void cached(ChunkCache cache, long bytes) {
    used(cache);
    cacheBytes += bytes;
    heap.add(bytes);
    evict();
  }

  /// Whether a further copy of [DueRecords] fits. Copies may take half of the cache.
  boolean fitsCopy(long bytes) {
    return copyBytes + bytes <= cacheBytesMax / 2;
  }

  /// Counts a copy, and evicts chunks beyond the limit.
  ///
  /// @param more negative if it is freed
  void copied(long more) {
    copyBytes += more;
    Invariant.ordered(0, copyBytes, "a freed copy must have been counted", "the share cache");
    cacheBytes += more;
    heap.add(more);
    evict();
  }

  void used(ChunkCache cache) {
    caches.addLast(cache);
  }

  void dropped(ChunkCache cache, long bytes) {
    cacheBytes -= bytes;
    Invariant.ordered(copyBytes, cacheBytes, "a chunk must have been counted", "the share cache");
    heap.add(-bytes);
    if (cache.size() == 0) {
      caches.remove(cache);
    }
  }

  /// The size of a read with which the caches do not evict each other.
  long readBytes() {
    return cacheBytesMax / (2L * (caches.size() + 1));
  }

  boolean fitsInCache(long bytes) {
    return cacheBytes + bytes <= cacheBytesMax;
  }

  /// @param more negative if they are freed
  void pend(long more) {
    pendingBytes += more;
    heap.add(more);
  }

  /// Whether a partition's unfinished records should not become more. Any partition may use the
  /// common memory. A reserve is divided equally, so that one large queue does not stop the others.
  ///
  /// @param partitions the number of loaded share partitions
  boolean isPendingFull(long ownBytes, int partitions) {
    long limit = heap.bytesMax();
    long bytesMax = limit - Math.min(cacheBytesMax, limit / 4);
    long reserveBytes = bytesMax / 8;
    return pendingBytes > bytesMax - reserveBytes && ownBytes >= reserveBytes / partitions;
  }

  /// The chunk that was used last stays.
  private void evict() {
    while (cacheBytes > cacheBytesMax
        && (caches.size() > 1 || (!caches.isEmpty() && caches.getFirst().size() > 1))) {
      caches.getFirst().dropOldest();
    }
  }
}
