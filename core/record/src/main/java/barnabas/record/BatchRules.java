package barnabas.record;

import org.jspecify.annotations.Nullable;

/// The topic settings that a produced batch is validated against.
///
/// @param batchBytesMax `max.message.bytes`
/// @param recordBytesMax `max.decompressed.message.bytes`: the largest record of a compressed batch
/// @param decompressedBytesMax the limit on the decompressed size of all records of a batch
/// @param logAppendTime whether `message.timestamp.type` is `LogAppendTime`, in which case the
///   client's timestamps are ignored
/// @param timestampBeforeMaxMs `message.timestamp.before.max.ms`
/// @param timestampAfterMaxMs `message.timestamp.after.max.ms`
/// @param nowMs the wall clock
/// @param keysNeeded whether the topic is compacted
/// @param compression `compression.type`; null for `producer`, which leaves a batch unchanged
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

  /// The limit on the decompressed size of a batch: twice the largest possible record.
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

  /// The earliest accepted timestamp.
  long earliestMs() {
    long earliest = nowMs - timestampBeforeMaxMs;
    return earliest > nowMs ? Long.MIN_VALUE : earliest;
  }

  /// The latest accepted timestamp.
  long latestMs() {
    long latest = nowMs + timestampAfterMaxMs;
    return latest < nowMs ? Long.MAX_VALUE : latest;
  }
}
