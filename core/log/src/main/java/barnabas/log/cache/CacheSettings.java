package barnabas.log.cache;

import barnabas.world.Folder;

/// The sizes of one loop's write cache in one log directory, in bytes.
///
/// @param bytesMax the limit on cached bytes; appends wait above it. Responses that are being sent
///   may hold half as much again, and those to followers another quarter
/// @param pageBytes the unit of memory, a multiple of the sector size
/// @param flushBytes the size of a write to a segment's file that uses the device well
/// @param heapBytes the limit on the heap for the extents that are not stored yet
public record CacheSettings(long bytesMax, int pageBytes, int flushBytes, long heapBytes) {
  public static final CacheSettings DEFAULT = new CacheSettings(128 << 20, 64 << 10, 1 << 20);

  private static final int PAGES_MIN = 8;

  public CacheSettings {
    if (pageBytes < Folder.SECTOR_BYTES
        || pageBytes % Folder.SECTOR_BYTES != 0
        || flushBytes < pageBytes
        || bytesMax < (long) PAGES_MIN * pageBytes) {
      throw new IllegalArgumentException(
          "inconsistent cache sizes: limit %d, page %d, flush %d"
              .formatted(bytesMax, pageBytes, flushBytes));
    }
  }

  public CacheSettings(long bytesMax, int pageBytes, int flushBytes) {
    this(bytesMax, pageBytes, flushBytes, bytesMax / 2);
  }

  public CacheSettings withHeapBytes(long bytes) {
    return new CacheSettings(bytesMax, pageBytes, flushBytes, bytes);
  }

  /// The same with another limit.
  public CacheSettings withBytesMax(long bytes) {
    return new CacheSettings(Math.max(bytes, (long) PAGES_MIN * pageBytes), pageBytes, flushBytes);
  }

  /// The smallest flush that bypasses the page cache. Smaller flushes go to the device together,
  /// and O_DIRECT would save them no CPU time.
  int uncachedBytesMin() {
    return flushBytes / 4;
  }

  /// Up to this size, sorting a segment's bytes costs no more than storing their extents.
  int cheapBytesMax() {
    return flushBytes / 64;
  }

  /// The most bytes that one flush reads from the journal.
  int sortedBytesMax() {
    return 16 * flushBytes;
  }
}
