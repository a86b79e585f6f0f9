package barnabas.replica.model;

import barnabas.metadata.image.PartitionId;
import java.util.function.Consumer;

/// Asks a producer's coordinator whether a partition belongs to its open transaction (KIP-890).
public interface Verifier {
  /// Whether the question adds the partition to the transaction, as with `transaction.version` 2.
  boolean joins();

  /// Called and answered on the partition's loop: exactly once, within seconds.
  void verify(
      PartitionId partition,
      String topic,
      long producerId,
      short producerEpoch,
      Consumer<Verified> answer);
}
