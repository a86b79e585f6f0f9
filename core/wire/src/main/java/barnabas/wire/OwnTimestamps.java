package barnabas.wire;

import java.time.Duration;

/// The special timestamps of ListOffsets that only Barnabas knows, far from Kafka's. Other brokers
/// answer UNSUPPORTED_VERSION.
public final class OwnTimestamps {
  /// Selects the offset after the last tombstone or marker that compaction has removed.
  public static final long PURGED = -1700;

  /// Whether a reader that began with no rows can ignore a rise of the [#PURGED] offset. Compaction
  /// removes a key's older records first, and the tombstone at least `delete.retention.ms` later. A
  /// reader that began less than that time ago has not seen the older records, and so does not need
  /// the tombstone. This method allows only half of that time, as a margin for a compaction pass
  /// that was already running when the reader began.
  ///
  /// @param deleteRetentionMs the lowest `delete.retention.ms` since the reader began
  public static boolean outrunsPurges(Duration reading, long deleteRetentionMs) {
    return reading.toMillis() < deleteRetentionMs / 2;
  }

  private OwnTimestamps() {}
}
