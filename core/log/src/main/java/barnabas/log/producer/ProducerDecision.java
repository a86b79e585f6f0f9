package barnabas.log.producer;

import barnabas.wire.Refusal;

/// The result of validating a batch against a log's producer state.
public sealed interface ProducerDecision {

  /// Whether the log holds the batch already.
  default boolean isDuplicate() {
    return this instanceof Duplicate || this instanceof OlderDuplicate;
  }

  /// The batch is next in sequence, or has no producer id, and can be appended.
  record Accept() implements ProducerDecision {
    static final Accept ACCEPT = new Accept();
  }

  /// The batch is a duplicate. The response waits until `lastOffset` is committed.
  record Duplicate(long baseOffset, long lastOffset, long timestampMs)
      implements ProducerDecision {}

  /// The batch duplicates one that is older than the cached batches. The response waits until the
  /// log is committed up to `endOffset`, where the oldest cached batch starts.
  record OlderDuplicate(long endOffset) implements ProducerDecision {}

  /// The batch is rejected. The response waits until the producer's last batch is committed.
  ///
  /// @param dependsOn the offset after the producer's last batch; 0 if it has none
  record Refused(Refusal refusal, long dependsOn) implements ProducerDecision {}
}
