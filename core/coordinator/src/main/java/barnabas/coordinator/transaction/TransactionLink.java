package barnabas.coordinator.transaction;

import barnabas.replica.Marker;
import barnabas.replica.Verified;
import barnabas.wire.ErrorCode;
import java.util.function.Consumer;

/// The way between partitions and the coordinators of transactions, wherever these are. One for
/// each loop; called and answered there.
///
/// A message or its answer may be late, doubled or lost. Senders repeat it until an answer comes.
public interface TransactionLink {
  /// Brings a partition's question to the coordinator.
  void verify(Verification verification, Consumer<Verified> answer);

  /// Brings the outcome of a transaction to a partition.
  ///
  /// @param answer as that of `Partition.appendMarker`
  void mark(Destination destination, Marker marker, Consumer<ErrorCode> answer);
}
