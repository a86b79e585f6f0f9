package barnabas.log;

import barnabas.wire.Refusal;

/// The immediate result of an append. Durability is reported later, to the [LogListener].
public sealed interface AppendResult {

  /// The batches were assigned a position in the log.
  ///
  /// @param baseOffset the first record's offset
  /// @param endOffset the offset after the last record; the append is safe once
  ///   [PartitionLog#safeOffset] reaches it
  record Appended(long baseOffset, long endOffset) implements AppendResult {}

  /// Nothing was appended.
  record Refused(Refusal refusal) implements AppendResult {}
}
