package barnabas.coordinator.transaction;

import org.jspecify.annotations.Nullable;

/// One record of `__transaction_state`: the new state of a transactional id.
///
/// @param transaction null if the id is removed
public record TransactionEvent(String transactionalId, @Nullable Transaction transaction) {
  /// Changes nothing, since no producer has the empty id.
  static final TransactionEvent NOTHING = new TransactionEvent("", null);
}
