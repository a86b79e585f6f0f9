package barnabas.wire;

import java.time.Duration;

/// The special timestamps of ListOffsets that only Barnabas knows, far from Kafka's. Other brokers
/// answer UNSUPPORTED_VERSION.
public final class OwnTimestamps {
  /// Selects the offset after the last tombstone or marker that compaction has removed.
  public static final long PURGED = -1700;

  /// Whether a reader that began without rows can ignore a rise of the [#PURGED] offset. Compaction
  /// purges a tombstone only `delete.retention.ms` after it has removed the key's records, so a
  /// quicker reader has seen none of those. Half of the time is left for a pass of compaction that
  /// was under way at the beginning.
  ///
  /// @param deleteRetentionMs the lowest value since the reader began
  public static boolean outrunsPurges(Duration reading, long deleteRetentionMs) {
    return reading.toMillis() < deleteRetentionMs / 2;
  }

  private OwnTimestamps() {}
}
