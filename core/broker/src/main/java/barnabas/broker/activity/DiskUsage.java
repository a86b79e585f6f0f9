package barnabas.broker.activity;

import barnabas.wire.DescribeActivityResponse.DiskRow;
import barnabas.world.Disk;
import org.jspecify.annotations.Nullable;

/// A log directory's free space and its growth, as of one sample. Immutable.
///
/// @param measurements the number of consecutive samples that have measured it
/// @param growth the used bytes per second
record DiskUsage(String path, Disk.Space space, boolean offline, int measurements, Series growth) {
  private static final long OBSERVED_MS_MIN = 60_000;
  private static final long SHORT_TERM_MS = 600_000;
  private static final long LONG_TERM_MS = 3_600_000;
  private static final long FULL_IN_MS_MAX = 365 * Series.DAY_MS;

  /// A disk answers with its previous measurement, so the first answer after a pause may be old.
  private static final int MEASUREMENTS_MIN = 2;

  static DiskUsage unknown(String path, long atMs) {
    return new DiskUsage(path, new Disk.Space(0, 0), false, 0, Series.startingAt(atMs, 1));
  }

  DiskUsage next(Reading reading, long atMs, long elapsedMs) {
    Disk.Space now = reading.space;
    if (now == null) {
      return new DiskUsage(path, space, reading.offline, 0, growth.with(atMs, 0));
    }
    boolean comparable = measurements >= MEASUREMENTS_MIN && now.totalBytes() == space.totalBytes();
    double rate = comparable ? (space.freeBytes() - now.freeBytes()) * 1_000.0 / elapsedMs : 0;
    return new DiskUsage(
        path,
        now,
        reading.offline,
        Math.min(measurements + 1, MEASUREMENTS_MIN),
        growth.with(atMs, (float) rate));
  }

  DiskRow row() {
    return new DiskRow(
        path, space.totalBytes(), space.freeBytes(), offline, fullInMs(), growth.lengthMs());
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

  /// @param space null if it was not measured
  record Reading(String path, boolean offline, Disk.@Nullable Space space) {}
}
