package barnabas.log.journal;

import barnabas.world.Folder;

/// The sizes of a journal, in bytes. The sizes of the ring and of the largest group are multiples
/// of the sector size.
///
/// @param ringBytesMin the capacity of a new ring
/// @param ringBytesMax the ring doubles up to this size while it fills faster than files are synced
/// @param groupBytesMax the largest group, including padding and headers
/// @param entryBytesMax the largest batch; larger ones bypass the journal
/// @param busyGroupBytes slow writes count as a saturated device only if the average group has at
///   least this size
/// @param eraseDelayMs the age from which the ring's batches are [erased][JournalEraser]
public record JournalSettings(
    long ringBytesMin,
    long ringBytesMax,
    int groupBytesMax,
    int entryBytesMax,
    int busyGroupBytes,
    long eraseDelayMs) {

  /// The largest group that the format allows.
  static final int GROUP_BYTES_LIMIT = 16 << 20;

  private static final long ERASE_DELAY_MS = 30 * 60_000;

  /// A ring of 8 MiB is zero-filled while a first start elects its controller; at 256 MiB the files
  /// of 1,000 partitions are synced every few seconds at full load. From 256 KiB up, syncing one
  /// file costs less than writing its bytes twice.
  public static final JournalSettings DEFAULT =
      new JournalSettings(8 << 20, 256 << 20, 1 << 20, 256 << 10);

  public JournalSettings {
    requireSectors("ringBytesMin", ringBytesMin);
    requireSectors("ringBytesMax", ringBytesMax);
    requireSectors("groupBytesMax", groupBytesMax);
    long entryWithHeads =
        (long) JournalFormat.GROUP_HEAD_BYTES + JournalFormat.FRAME_HEAD_BYTES + entryBytesMax;
    if (entryBytesMax < 1
        || JournalFormat.roundUpToSectors(entryWithHeads) > groupBytesMax
        || ringBytesMin < 4L * groupBytesMax
        || ringBytesMax < ringBytesMin
        || groupBytesMax > GROUP_BYTES_LIMIT) {
      throw new IllegalArgumentException(
          "inconsistent journal sizes: ring %d to %d, group %d, entry %d"
              .formatted(ringBytesMin, ringBytesMax, groupBytesMax, entryBytesMax));
    }
  }

  public JournalSettings(
      long ringBytesMin, long ringBytesMax, int groupBytesMax, int entryBytesMax) {
    this(ringBytesMin, ringBytesMax, groupBytesMax, entryBytesMax, entryBytesMax, ERASE_DELAY_MS);
  }

  public JournalSettings withBusyGroupBytes(int bytes) {
    return new JournalSettings(
        ringBytesMin, ringBytesMax, groupBytesMax, entryBytesMax, bytes, eraseDelayMs);
  }

  public JournalSettings withEraseDelayMs(long delayMs) {
    return new JournalSettings(
        ringBytesMin, ringBytesMax, groupBytesMax, entryBytesMax, busyGroupBytes, delayMs);
  }

  private static void requireSectors(String name, long bytes) {
    if (bytes < Folder.SECTOR_BYTES || bytes % Folder.SECTOR_BYTES != 0) {
      throw new IllegalArgumentException(name + " is not a multiple of the sector size: " + bytes);
    }
  }
}
