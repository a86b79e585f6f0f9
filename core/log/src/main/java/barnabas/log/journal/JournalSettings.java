package barnabas.log.journal;

import barnabas.log.file.JournalFiles;
import barnabas.world.Folder;

/// The sizes of a journal, in bytes. Those of files and groups are multiples of the sector size.
///
/// @param fileBytesMin the size of a file under a light load, or on a nearly full disk
/// @param fileBytesMax the size of other files, and the most that is sorted before files are freed
/// @param boundedBytesMax the journal grows no further while its backlog must stay small: on a
///   nearly full disk, and until the cluster's upgrade is finalized
/// @param groupBytesMax the largest group, including padding and headers
/// @param frameBytesMax larger batches bypass the journal or, after a backlog, take several frames
/// @param eraseDelayMs the time after which deleted records are removed from the journal
/// @param busyShare sorting waits while the journal takes this share of the device's time
public record JournalSettings(
    int fileBytesMin,
    int fileBytesMax,
    long boundedBytesMax,
    int groupBytesMax,
    int frameBytesMax,
    long eraseDelayMs,
    double busyShare) {

  /// The largest group that the format allows.
  static final int GROUP_BYTES_LIMIT = 16 << 20;

  /// From 256 KiB up, a sync of the batch's own segment is as fast as the journal.
  public static final JournalSettings DEFAULT =
      new JournalSettings(8 << 20, JournalFiles.BYTES_MAX, 1 << 20, 256 << 10);

  public JournalSettings {
    if ((fileBytesMin | fileBytesMax | groupBytesMax) % Folder.SECTOR_BYTES != 0
        || frameBytesMax < 1
        || JournalFormat.groupBytes(JournalFormat.frameBytes(frameBytesMax)) > groupBytesMax
        || groupBytesMax > Math.min(fileBytesMin, GROUP_BYTES_LIMIT)
        || fileBytesMin > fileBytesMax
        || fileBytesMax > JournalFiles.BYTES_MAX) {
      throw new IllegalArgumentException(
          "inconsistent journal sizes: files %d to %d, group %d, frame %d"
              .formatted(fileBytesMin, fileBytesMax, groupBytesMax, frameBytesMax));
    }
  }

  public JournalSettings(int fileBytesMin, int fileBytesMax, int groupBytesMax, int frameBytesMax) {
    this(
        fileBytesMin,
        fileBytesMax,
        4L * fileBytesMax,
        groupBytesMax,
        frameBytesMax,
        30 * 60_000,
        0.25);
  }

  public JournalSettings withBoundedBytesMax(long bytes) {
    return new JournalSettings(
        fileBytesMin, fileBytesMax, bytes, groupBytesMax, frameBytesMax, eraseDelayMs, busyShare);
  }

  public JournalSettings withEraseDelayMs(long delayMs) {
    return new JournalSettings(
        fileBytesMin,
        fileBytesMax,
        boundedBytesMax,
        groupBytesMax,
        frameBytesMax,
        delayMs,
        busyShare);
  }

  public JournalSettings withBusyShare(double share) {
    return new JournalSettings(
        fileBytesMin,
        fileBytesMax,
        boundedBytesMax,
        groupBytesMax,
        frameBytesMax,
        eraseDelayMs,
        share);
  }

  /// The time of a group up to this size is mostly the device's latency. The loop may write such a
  /// group itself; other threads write larger ones while the loop continues.
  int shortGroupBytes() {
    return Math.max(groupBytesMax / 64, Folder.SECTOR_BYTES);
  }

  /// A write to a new file also waits until the file system has stored that the blocks are used. On
  /// a cloud volume, that takes about as long as writing this many bytes. The measured bandwidth
  /// can't give this size, since it is too low under the light loads that need filled files.
  int unwrittenCostBytes() {
    return Math.max(groupBytesMax / 16, 2 * Folder.SECTOR_BYTES);
  }
}
