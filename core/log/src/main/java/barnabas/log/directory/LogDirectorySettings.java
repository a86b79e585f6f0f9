package barnabas.log.directory;

import barnabas.log.cache.CacheSettings;
import barnabas.log.compaction.CompactorSettings;
import barnabas.log.journal.JournalSettings;

/// The settings of a log directory.
///
/// @param checkpointMs the checkpoint interval; recovery scans the data appended since the last
///   checkpoint
/// @param checkpointBytes the appends of all loops trigger an early checkpoint after this many
///   bytes, or a multiple if many logs have changed
/// @param retentionDelayMs the delay from startup to the first retention check
/// @param retentionIntervalMs the interval between retention checks
/// @param journal the journal's sizes
/// @param cache the sizes of each loop's write cache
/// @param compactor the log cleaner settings
/// @param scrub the scrubber settings
/// @param producersMax the limit on producers tracked by all logs of one loop
/// @param filesMax the limit on segment files kept open by all logs of one loop
/// @param unload when idle logs are unloaded
public record LogDirectorySettings(
    long checkpointMs,
    long checkpointBytes,
    long retentionDelayMs,
    long retentionIntervalMs,
    JournalSettings journal,
    CacheSettings cache,
    CompactorSettings compactor,
    ScrubSettings scrub,
    int producersMax,
    int filesMax,
    UnloadSettings unload) {

  private static final int PRODUCERS_MAX = 60_000;

  /// Once a minute, or after 256 MiB: some 200 ms of scanning. Retention as Kafka has it.
  public static final LogDirectorySettings DEFAULT =
      new LogDirectorySettings(
          60_000,
          256 << 20,
          30_000,
          300_000,
          JournalSettings.DEFAULT,
          CacheSettings.DEFAULT,
          CompactorSettings.DEFAULT,
          ScrubSettings.NEVER,
          PRODUCERS_MAX,
          Integer.MAX_VALUE,
          UnloadSettings.DEFAULT);

  /// The same with a journal and caches of other sizes.
  public LogDirectorySettings withSizes(JournalSettings otherJournal, CacheSettings otherCache) {
    return new LogDirectorySettings(
        checkpointMs,
        checkpointBytes,
        retentionDelayMs,
        retentionIntervalMs,
        otherJournal,
        otherCache,
        compactor,
        scrub,
        producersMax,
        filesMax,
        unload);
  }

  public LogDirectorySettings withUnload(UnloadSettings other) {
    return new LogDirectorySettings(
        checkpointMs,
        checkpointBytes,
        retentionDelayMs,
        retentionIntervalMs,
        journal,
        cache,
        compactor,
        scrub,
        producersMax,
        filesMax,
        other);
  }
}
