package barnabas.coordinator.transaction;

import barnabas.coordinator.engine.Decision;
import barnabas.coordinator.engine.MachineCommand;
import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.wire.ErrorCode;
import java.util.List;

/// The command for EndTxn: commits or aborts a transaction. A retried request gets the same
/// response.
///
/// @param raisesEpoch whether the client uses transaction.version 2
/// @param spareId the next producer id, or NO_ID to keep the id
record EndTransaction(
    String transactionalId,
    ProducerIdentity claimed,
    boolean committed,
    boolean raisesEpoch,
    long spareId,
    long nowMs)
    implements MachineCommand<StoredTransactions, TransactionEvent, ProducerResult> {
  @Override
  public Decision<TransactionEvent, ProducerResult> decide(StoredTransactions stored) {
    Transaction known = stored.find(transactionalId);
    if (known == null) {
      return refuse(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    }
    if (known.wasRaisedFrom(claimed)) {
      return withPreviousEpoch(known);
    }
    ErrorCode fencing = known.fencing(claimed);
    if (fencing == ErrorCode.INVALID_PRODUCER_ID_MAPPING && repeatsImportedCommit(known)) {
      // The client's next epoch is unknown here, so its next transaction fails.
      var raised = new ProducerIdentity(claimed.id(), (short) (claimed.epoch() + 1));
      return Decision.answer(ProducerResult.of(raised));
    }
    if (fencing != ErrorCode.NONE) {
      return refuse(fencing);
    }
    if (known.state() == TransactionState.ONGOING) {
      return prepare(known);
    }
    if (!raisesEpoch) {
      return repeat(known);
    }
    if (known.state().isPrepared()) {
      return refuse(ErrorCode.CONCURRENT_TRANSACTIONS);
    }
    // The first batch may still be on its way: an abort fences it.
    return committed ? refuse(ErrorCode.INVALID_TXN_STATE) : prepare(known);
  }

  private boolean repeatsImportedCommit(Transaction known) {
    return committed && claimed.id() >= 0 && claimed.equals(known.imported());
  }

  /// The client missed the response, or its transaction timed out. After an abort, only a
  /// transaction.version 2 response can give it the next epoch.
  private Decision<TransactionEvent, ProducerResult> withPreviousEpoch(Transaction known) {
    boolean mayRepeat =
        known.state().isDecided(true)
            || (known.state().isDecided(false) && raisesEpoch && !committed);
    return mayRepeat ? repeat(known) : refuse(ErrorCode.PRODUCER_FENCED);
  }

  private Decision<TransactionEvent, ProducerResult> repeat(Transaction known) {
    return known.state().isDecided(committed)
        ? Decision.answer(ProducerResult.of(known.successor()))
        : refuse(ErrorCode.INVALID_TXN_STATE);
  }

  private Decision<TransactionEvent, ProducerResult> prepare(Transaction known) {
    Transaction prepared = known.prepared(committed, raisesEpoch, nowMs);
    Transaction next = raisesEpoch ? prepared.withRaisedEpoch(claimed, spareId) : prepared;
    return Decision.of(
        List.of(new TransactionEvent(transactionalId, next)), ProducerResult.of(next.successor()));
  }

  private static Decision<TransactionEvent, ProducerResult> refuse(ErrorCode error) {
    return Decision.answer(ProducerResult.refused(error));
  }
}
