package barnabas.coordinator.transaction;

import barnabas.coordinator.engine.Decision;
import barnabas.coordinator.engine.MachineCommand;
import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.wire.ErrorCode;
import barnabas.world.Invariant;
import java.util.List;

/// The command for InitProducerId: bumps the epoch of a transactional id, which fences all earlier
/// producers. An ongoing transaction is aborted first, and the response is then
/// CONCURRENT_TRANSACTIONS.
///
/// @param claimed the producer's current id and epoch (KIP-360); NONE if it has just started
/// @param spareId an unused producer id, needed for a new or exhausted transactional id
/// @param renewsId whether it replaces the present id in any case
record InitProducer(
    String transactionalId,
    ProducerIdentity claimed,
    int timeoutMs,
    long spareId,
    boolean renewsId,
    long nowMs)
    implements MachineCommand<StoredTransactions, TransactionEvent, ProducerResult> {
  private static final ProducerResult LATER =
      ProducerResult.refused(ErrorCode.CONCURRENT_TRANSACTIONS);

  @Override
  public Decision<TransactionEvent, ProducerResult> decide(StoredTransactions stored) {
    Transaction known = stored.find(transactionalId);
    if (known == null) {
      return stored.hasSpaceForId()
          ? give(Transaction.UNUSED)
          : Decision.answer(ProducerResult.refused(ErrorCode.COORDINATOR_NOT_AVAILABLE));
    }
    if (isZombie(known)) {
      return Decision.answer(ProducerResult.refused(ErrorCode.PRODUCER_FENCED));
    }
    return switch (known.state()) {
      case ONGOING -> store(known.fenced(claimed, spareId, nowMs), LATER);
      case PREPARE_COMMIT, PREPARE_ABORT -> Decision.answer(LATER);
      case EMPTY ->
          known.wasRaisedFrom(claimed)
              ? Decision.answer(ProducerResult.of(known.producer()))
              : give(known);
      case COMPLETE_COMMIT, COMPLETE_ABORT -> give(known);
    };
  }

  private boolean isZombie(Transaction known) {
    return claimed.id() >= 0
        && known.hasProducer()
        && known.fencing(claimed) != ErrorCode.NONE
        && !known.wasRaisedFrom(claimed);
  }

  private ProducerIdentity next(Transaction known) {
    return known.isExhausted() || renewsId ? fresh() : known.raised();
  }

  private ProducerIdentity fresh() {
    Invariant.check(spareId != Transaction.NO_ID, "a new producer must have an id", this);
    return new ProducerIdentity(spareId, (short) 0);
  }

  private Decision<TransactionEvent, ProducerResult> give(Transaction known) {
    ProducerIdentity producer = next(known);
    return store(known.started(producer, claimed, timeoutMs, nowMs), ProducerResult.of(producer));
  }

  private Decision<TransactionEvent, ProducerResult> store(
      Transaction next, ProducerResult answer) {
    return Decision.of(List.of(new TransactionEvent(transactionalId, next)), answer);
  }
}
