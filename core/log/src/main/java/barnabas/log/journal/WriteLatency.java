package barnabas.log.journal;

import barnabas.world.Disk;
import barnabas.world.Folder;

/// Classifies a device by the durations of the journal's writes (ADR 35). Owned by the journal's
/// loop.
final class WriteLatency {
  /// The least average duration that counts as a queue. On a local disk, shorter ones may come from
  /// a busy loop.
  private static final long QUEUED_NANOS = 2_500_000;

  private static final long LOCAL_QUEUED_NANOS = 10_000_000;
  private static final long MILLISECOND = 1_000_000;

  /// Saturation ends after so many small groups without a bypass, however late they are: a volume's
  /// usual latency may be twice its fastest.
  private static final int QUIET_GROUPS_MAX = 64;

  private final JournalSettings settings;
  private final Disk disk;
  private long averageNanos;
  private long averageBytes;
  private int quietGroups;
  private boolean saturated;

  WriteLatency(JournalSettings settings, Disk disk) {
    this.disk = disk;
    this.settings = settings;
  }

  void record(long bytes, long nanos) {
    averageBytes += (bytes - averageBytes) / 8;

    long limit =
        disk.isNetworkVolume()
            ? Math.max(QUEUED_NANOS, 3 * disk.latencyNanos())
            : LOCAL_QUEUED_NANOS;
    quietGroups = saturated && bytes < settings.busyGroupBytes() / 8 ? quietGroups + 1 : 0;
    // One stall is no queue.
    averageNanos += (Math.min(nanos, 3 * limit) - averageNanos) / 8;
    // Small writes that are late wait for other traffic. Once logs bypass the journal, all its
    // writes are small.
    saturated =
        saturated
            ? averageNanos >= limit / 2 && quietGroups < QUIET_GROUPS_MAX
            : averageNanos >= limit && averageBytes >= settings.busyGroupBytes();
  }

  /// A log has bypassed the journal.
  void bypassed() {
    quietGroups = 0;
  }

  /// Whether writes wait in the device's queue.
  boolean isSaturated() {
    return saturated;
  }

  WriteMode mode(boolean mayCompress) {
    return saturated
        ? new WriteMode(bypassBytesMin(), mayCompress && disk.isNetworkVolume())
        : WriteMode.PLAIN;
  }

  /// A bypass halves the bytes, but takes an operation, which costs more on a slower device.
  private int bypassBytesMin() {
    return settings.entryBytesMax() >= Folder.SECTOR_BYTES
        ? Math.clamp(
            settings.busyGroupBytes() / 8 * Math.max(1, disk.latencyNanos() / MILLISECOND),
            1,
            Integer.MAX_VALUE)
        : Integer.MAX_VALUE;
  }
}
