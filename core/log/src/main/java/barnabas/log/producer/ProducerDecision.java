package barnabas.log.producer;

import barnabas.wire.Refusal;

/// What a log's producer state says of a batch.
public sealed interface ProducerDecision {

  /// Whether the log holds the batch already.
  default boolean isDuplicate() {
    return this instanceof Duplicate || this instanceof OlderDuplicate;
  }

  /// It is the next one, or needs no order: append it.
  record Accept() implements ProducerDecision {
    static final Accept ACCEPT = new Accept();
  }

  /// It was appended before. Its answer waits until `lastOffset` is committed.
  record Duplicate(long baseOffset, long lastOffset, long timestampMs)
      implements ProducerDecision {}

  /// It was appended before the batches whose offsets are remembered. Its answer waits until the
  /// log is committed up to `endOffset`, where the oldest of those begins.
  record OlderDuplicate(long endOffset) implements ProducerDecision {}

  /// It must not be appended. The answer waits until the producer's last batch is committed.
  ///
  /// @param dependsOn the offset behind the producer's last batch; 0 if it has none
  record Refused(Refusal refusal, long dependsOn) implements ProducerDecision {}
}
