package barnabas.log.directory;

import barnabas.log.compaction.CompactorSettings;
import barnabas.log.journal.JournalSettings;

/// How a log directory is kept.
///
/// @param checkpointMs how often recovery points are written; a start scans what was appended since
/// @param checkpointBytes after how many appended bytes of one loop they are written earlier;
///   several times as many where hundreds of logs have changed
/// @param retentionDelayMs how long after a start retention looks for the first time
/// @param retentionIntervalMs how long after a look it looks again
/// @param journal the sizes of the journal
/// @param compactor how logs are compacted
/// @param scrub how logs are read again
/// @param producersMax how many producers all logs of one loop remember together
/// @param filesMax how many files of segments all logs of one loop hold open together
public record LogDirectorySettings(
    long checkpointMs,
    long checkpointBytes,
    long retentionDelayMs,
    long retentionIntervalMs,
    JournalSettings journal,
    CompactorSettings compactor,
    ScrubSettings scrub,
    int producersMax,
    int filesMax) {

  private static final int PRODUCERS_MAX = 60_000;

  /// Once a minute, or after 64 MiB: some 50 ms of scanning. Retention as Kafka has it.
  public static final LogDirectorySettings DEFAULT =
      new LogDirectorySettings(60_000, 64 << 20, JournalSettings.DEFAULT);

  /// Settings with Kafka's times for retention.
  public LogDirectorySettings(long checkpointMs, long checkpointBytes, JournalSettings journal) {
    this(checkpointMs, checkpointBytes, 30_000, 300_000, journal);
  }

  /// Settings with Kafka's ways of compaction, and without scrubbing.
  public LogDirectorySettings(
      long checkpointMs,
      long checkpointBytes,
      long retentionDelayMs,
      long retentionIntervalMs,
      JournalSettings journal) {
    this(
        checkpointMs,
        checkpointBytes,
        retentionDelayMs,
        retentionIntervalMs,
        journal,
        CompactorSettings.DEFAULT,
        ScrubSettings.NEVER,
        PRODUCERS_MAX,
        Integer.MAX_VALUE);
  }

  /// The same with a journal of other sizes.
  public LogDirectorySettings withJournal(JournalSettings changed) {
    return new LogDirectorySettings(
        checkpointMs,
        checkpointBytes,
        retentionDelayMs,
        retentionIntervalMs,
        changed,
        compactor,
        scrub,
        producersMax,
        filesMax);
  }

  /// The same with another way of compaction.
  public LogDirectorySettings withCompactor(CompactorSettings changed) {
    return new LogDirectorySettings(
        checkpointMs,
        checkpointBytes,
        retentionDelayMs,
        retentionIntervalMs,
        journal,
        changed,
        scrub,
        producersMax,
        filesMax);
  }

  /// The same with another way of scrubbing.
  public LogDirectorySettings withScrub(ScrubSettings changed) {
    return new LogDirectorySettings(
        checkpointMs,
        checkpointBytes,
        retentionDelayMs,
        retentionIntervalMs,
        journal,
        compactor,
        changed,
        producersMax,
        filesMax);
  }

  /// The same with another bound of producers.
  LogDirectorySettings withProducersMax(int changed) {
    return new LogDirectorySettings(
        checkpointMs,
        checkpointBytes,
        retentionDelayMs,
        retentionIntervalMs,
        journal,
        compactor,
        scrub,
        changed,
        filesMax);
  }

  /// The same with another bound of open files.
  LogDirectorySettings withFilesMax(int changed) {
    return new LogDirectorySettings(
        checkpointMs,
        checkpointBytes,
        retentionDelayMs,
        retentionIntervalMs,
        journal,
        compactor,
        scrub,
        producersMax,
        changed);
  }
}
