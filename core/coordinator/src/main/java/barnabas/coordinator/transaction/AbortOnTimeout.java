package barnabas.coordinator.transaction;

import barnabas.coordinator.engine.Decision;
import barnabas.coordinator.engine.MachineCommand;
import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.wire.ErrorCode;
import java.util.List;

/// The command that aborts a timed-out transaction, unless it has ended meanwhile.
///
/// @param begun the transaction as it was when its timer was set
/// @param fences false if its producer may recover with a new epoch
/// @param spareId the next producer id, or NO_ID to keep the id
record AbortOnTimeout(
    String transactionalId, Transaction begun, boolean fences, long spareId, long nowMs)
    implements MachineCommand<StoredTransactions, TransactionEvent, ProducerResult> {
  @Override
  public Decision<TransactionEvent, ProducerResult> decide(StoredTransactions stored) {
    Transaction known = stored.find(transactionalId);
    if (known == null
        || known.state() != TransactionState.ONGOING
        || !known.producer().equals(begun.producer())
        || known.startMs() != begun.startMs()) {
      return Decision.answer(ProducerResult.refused(ErrorCode.INVALID_TXN_STATE));
    }
    Transaction next =
        known.fenced(fences ? ProducerIdentity.NONE : known.producer(), spareId, nowMs);
    return Decision.of(
        List.of(new TransactionEvent(transactionalId, next)), ProducerResult.of(next.successor()));
  }
}
