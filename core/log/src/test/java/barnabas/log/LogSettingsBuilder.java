package barnabas.log;

/// Builds [LogSettings] that differ from others in a few values.
public final class LogSettingsBuilder {
  private final LogSettings base;
  private int segmentBytes;
  private long segmentMs;
  private long flushMessages;
  private long retentionMs;
  private long retentionBytes;
  private long producerExpirationMs;
  private CompactionConfig compaction;

  private LogSettingsBuilder(LogSettings base) {
    this.base = base;
    segmentBytes = base.segmentBytes();
    segmentMs = base.segmentMs();
    flushMessages = base.flushMessages();
    retentionMs = base.retentionMs();
    retentionBytes = base.retentionBytes();
    producerExpirationMs = base.producerExpirationMs();
    compaction = base.compaction();
  }

  public static LogSettingsBuilder changing(LogSettings base) {
    return new LogSettingsBuilder(base);
  }

  public LogSettingsBuilder segmentBytes(int value) {
    segmentBytes = value;
    return this;
  }

  public LogSettingsBuilder segmentMs(long value) {
    segmentMs = value;
    return this;
  }

  public LogSettingsBuilder producerExpirationMs(long value) {
    producerExpirationMs = value;
    return this;
  }

  public LogSettingsBuilder compaction(CompactionConfig value) {
    compaction = value;
    return this;
  }

  public LogSettingsBuilder retention(long ms, long bytes) {
    retentionMs = ms;
    retentionBytes = bytes;
    return this;
  }

  public LogSettingsBuilder flushMessages(long value) {
    flushMessages = value;
    return this;
  }

  public LogSettings build() {
    return new LogSettings(
        segmentBytes,
        segmentMs,
        base.segmentJitterMs(),
        base.segmentIndexBytes(),
        retentionMs,
        retentionBytes,
        flushMessages,
        base.flushMs(),
        producerExpirationMs,
        compaction);
  }
}
