package barnabas.sql.topic;

import java.util.Map;

/// The limits of a [TimestampMerge]'s consumer for one fetch and one poll.
record FetchSizes(int totalBytes, int pollRecords) {
  static final FetchSizes USUAL = new FetchSizes(2 << 20, Integer.MAX_VALUE);

  /// For a client's scan while several others run. Each garbage collection copies the buffered
  /// records of all of them, and pauses every user meanwhile.
  static final FetchSizes CROWDED = new FetchSizes(256 << 10, 512);

  /// A larger record is skipped. Parsed, a record may take many times its size.
  private static final int RECORD_BYTES_MAX =
      Math.clamp(Runtime.getRuntime().maxMemory() / 32, 2 << 20, 256 << 20);

  private static final int PARTITION_BYTES_MIN = 16 << 10;

  int partitionBytes(int partitions) {
    return Math.clamp(totalBytes / Math.max(1, partitions), PARTITION_BYTES_MIN, totalBytes / 4);
  }

  /// @param tails whether fetches wait for new records
  Map<String, String> settings(int partitions, boolean tails) {
    return Map.of(
        "isolation.level",
        "read_committed",
        "auto.offset.reset",
        "earliest",
        "allow.auto.create.topics",
        "false",
        "fetch.max.wait.ms",
        tails ? "250" : "5",
        "fetch.max.bytes",
        Integer.toString(totalBytes),
        "max.partition.fetch.bytes",
        Integer.toString(partitionBytes(partitions)),
        "skip.records.above.bytes",
        Integer.toString(RECORD_BYTES_MAX),
        "max.poll.records",
        Integer.toString(pollRecords));
  }
}
