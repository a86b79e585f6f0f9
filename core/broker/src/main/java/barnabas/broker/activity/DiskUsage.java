package barnabas.broker.activity;

import barnabas.wire.DescribeActivityResponse.DeviceRow;
import barnabas.wire.DescribeActivityResponse.DiskRow;
import barnabas.world.Disk;
import org.jspecify.annotations.Nullable;

/// A log directory's free space and its growth, as of one sample. Immutable.
///
/// @param observedFromMs when the observation of its growth begins
/// @param growth the used bytes per second
record DiskUsage(
    String path,
    Disk.Space space,
    boolean offline,
    @Nullable DeviceRow device,
    long observedFromMs,
    Series growth) {
  private static final long OBSERVED_MS_MIN = 60_000;
  private static final long SHORT_TERM_MS = 600_000;
  private static final long LONG_TERM_MS = 3_600_000;
  private static final long FULL_IN_MS_MAX = 365 * Series.DAY_MS;

  /// A starting node allocates files, which says nothing about later growth.
  private static final long START_MS = 60_000;

  static DiskUsage unknown(String path, long atMs) {
    return new DiskUsage(
        path, new Disk.Space(0, 0), false, null, atMs + START_MS, Series.startingAt(atMs, 1));
  }

  DiskUsage next(Reading reading, long atMs, long elapsedMs) {
    Disk.Space now = reading.space;
    boolean comparable =
        atMs - elapsedMs >= observedFromMs && now.totalBytes() == space.totalBytes();
    float rate = (space.freeBytes() - now.freeBytes()) * 1_000f / elapsedMs;
    Series next = comparable ? growth.with(atMs, rate) : Series.startingAt(atMs, 1);
    return new DiskUsage(path, now, reading.offline, reading.device, observedFromMs, next);
  }

  DiskRow row() {
    return new DiskRow(
        path,
        space.totalBytes(),
        space.freeBytes(),
        offline,
        fullInMs(),
        growth.lengthMs(),
        device);
  }

  /// The long term evens out retention's deletions; the short term notices that growth has ended.
  private long fullInMs() {
    double rate =
        Math.min(growth.recentAverages(SHORT_TERM_MS)[0], growth.recentAverages(LONG_TERM_MS)[0]);
    if (offline || rate <= 0 || growth.lengthMs() < OBSERVED_MS_MIN) {
      return -1;
    }
    double leftMs = space.freeBytes() / rate * 1_000;
    return leftMs <= FULL_IN_MS_MAX ? (long) leftMs : -1;
  }

  record Reading(String path, boolean offline, Disk.Space space, @Nullable DeviceRow device) {}
}
