package barnabas.record;

import org.jspecify.annotations.Nullable;

/// What a topic asks of a batch that a client sends to it.
///
/// @param batchBytesMax `max.message.bytes`
/// @param recordBytesMax `max.decompressed.message.bytes`: the largest record of a compressed batch
/// @param decompressedBytesMax how far all records of a compressed batch are decompressed to be
///   looked at
/// @param logAppendTime whether `message.timestamp.type` is `LogAppendTime`, so that the client's
///   timestamps don't matter
/// @param timestampBeforeMaxMs `message.timestamp.before.max.ms`
/// @param timestampAfterMaxMs `message.timestamp.after.max.ms`
/// @param nowMs the wall clock
/// @param keysNeeded whether the topic is compacted
/// @param compression `compression.type`; null for `producer`, which leaves a batch as it is
public record BatchRules(
    int batchBytesMax,
    int recordBytesMax,
    long decompressedBytesMax,
    boolean logAppendTime,
    long timestampBeforeMaxMs,
    long timestampAfterMaxMs,
    long nowMs,
    boolean keysNeeded,
    @Nullable CompressionChoice compression) {

  /// What the records of a compressed batch may have in all: twice the largest record.
  public static final long DECOMPRESSED_BYTES_MAX = 4L << 30;

  /// The same rules with another `decompressedBytesMax`.
  public BatchRules withDecompressedBytesMax(long bytesMax) {
    return new BatchRules(
        batchBytesMax,
        recordBytesMax,
        bytesMax,
        logAppendTime,
        timestampBeforeMaxMs,
        timestampAfterMaxMs,
        nowMs,
        keysNeeded,
        compression);
  }

  /// The earliest timestamp that is taken.
  long earliestMs() {
    long earliest = nowMs - timestampBeforeMaxMs;
    return earliest > nowMs ? Long.MIN_VALUE : earliest;
  }

  /// The latest timestamp that is taken.
  long latestMs() {
    long latest = nowMs + timestampAfterMaxMs;
    return latest < nowMs ? Long.MAX_VALUE : latest;
  }
}
