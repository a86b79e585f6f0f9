package barnabas.replica.model;

import barnabas.record.BatchRules;
import barnabas.record.CompressionChoice;
import org.jspecify.annotations.Nullable;

/// The topic configs that govern appends.
///
/// @param messageBytesMax `max.message.bytes`
/// @param recordBytesMax `max.decompressed.message.bytes`
/// @param logAppendTime whether `message.timestamp.type` is LogAppendTime
/// @param timestampBeforeMaxMs `message.timestamp.before.max.ms`
/// @param timestampAfterMaxMs `message.timestamp.after.max.ms`
/// @param compression what `compression.type` asks for, null if it leaves it to the producer
/// @param inSyncReplicasMin the topic's setting for [Leadership#minIsr]
/// @param keysNeeded whether `cleanup.policy` has `compact`, so that every record needs a key
/// @param deletable whether `cleanup.policy` has `delete`, so that DeleteRecords is allowed
/// @param schemas null unless the topic validates schemas
/// @param importing whether the topic accepts only the batches of an import
/// @param standbyEpoch unless it is -1, producers are refused, and so are imports of other epochs
public record LeaderSettings(
    int messageBytesMax,
    int recordBytesMax,
    boolean logAppendTime,
    long timestampBeforeMaxMs,
    long timestampAfterMaxMs,
    @Nullable CompressionChoice compression,
    int inSyncReplicasMin,
    boolean keysNeeded,
    boolean deletable,
    SchemaValidator.@Nullable Check schemas,
    boolean importing,
    int standbyEpoch) {

  /// The validation rules for a batch that arrives now.
  ///
  /// @param decompressedBytesMax the most bytes to decompress for the check
  public BatchRules rules(long nowMs, long decompressedBytesMax) {
    return new BatchRules(
        messageBytesMax,
        recordBytesMax,
        decompressedBytesMax,
        logAppendTime,
        timestampBeforeMaxMs,
        timestampAfterMaxMs,
        nowMs,
        keysNeeded,
        compression);
  }
}
