package barnabas.coordinator.transaction;

import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.wire.ErrorCode;
import barnabas.wire.ImportCommitsRequest.ImportedCommit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Changes the transactional ids of a standby for its copier. Owned by the coordinator's loop.
///
/// The operations append their events without waiting for the commit. After an error, which is
/// always retriable, some of the changes may have been made.
record CommitImports(TransactionContext context, IdExpiry expiry) {
  private static final ErrorCode LATER = ErrorCode.COORDINATOR_NOT_AVAILABLE;

  ErrorCode store(List<ImportedCommit> commits) {
    Map<String, ProducerIdentity> last = new LinkedHashMap<>();
    for (ImportedCommit each : commits) {
      var commit = new ProducerIdentity(each.producerId(), each.producerEpoch());
      last.put(each.transactionalId(), commit.id() < 0 ? ProducerIdentity.NONE : commit);
    }
    List<TransactionEvent> events = new ArrayList<>();
    boolean hasNewId = false;
    for (Map.Entry<String, ProducerIdentity> each : last.entrySet()) {
      Transaction found = context.stored().find(each.getKey());
      Transaction known = found == null ? Transaction.UNUSED : found;
      if (!known.imported().equals(each.getValue())) {
        if (known.state().isPrepared()) {
          return LATER;
        }
        hasNewId |= found == null;
        events.add(new TransactionEvent(each.getKey(), changed(known, each.getValue())));
      }
    }
    if (hasNewId && context.stored().isFullOfIds()) {
      expiry.makeSpaceOnStandby();
    }
    return (!hasNewId || context.stored().hasSpaceForId()) && append(events)
        ? ErrorCode.NONE
        : LATER;
  }

  /// Removes all ids without an open transaction, and fails if others are left.
  ErrorCode forgetAll() {
    expiry.removeAll();
    return context.stored().all().isEmpty() ? ErrorCode.NONE : LATER;
  }

  private @Nullable Transaction changed(Transaction known, ProducerIdentity commit) {
    return known.hasProducer() || commit.id() >= 0
        ? known.withImported(commit, context.loop().wallMs())
        : null;
  }

  private boolean append(List<TransactionEvent> events) {
    for (int from = 0; from < events.size(); from += TransactionContext.BATCH_MAX) {
      int to = Math.min(events.size(), from + TransactionContext.BATCH_MAX);
      if (!context.store(events.subList(from, to))) {
        return false;
      }
    }
    return true;
  }
}
