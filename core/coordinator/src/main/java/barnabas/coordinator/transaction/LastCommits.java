package barnabas.coordinator.transaction;

import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import barnabas.wire.ImportCommitsRequest.ImportedCommit;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Replays another cluster's `__transaction_state`, and keeps the last commit of each transactional
/// id. Owned by its caller.
///
/// A commit is named by the producer id and epoch of its EndTxn request. In transaction.version 1 a
/// producer may use them for a further transaction, and they then name no commit: otherwise a
/// standby would report the producer's next, lost transaction as committed.
public final class LastCommits {
  private static final int DECOMPRESSED_BYTES_MAX = 64 << 20;

  private final TransactionRecordCodec codec = new TransactionRecordCodec();
  private final Map<String, History> ids = new HashMap<>();

  /// The ids whose transactions are ongoing, by their producer ids.
  private final Map<Long, String> ongoing = new HashMap<>();

  private final SortedSet<String> changed = new TreeSet<>();

  /// Replays the next batch of any partition.
  public void add(RecordBatch batch) {
    if (batch.isControl()) {
      return;
    }
    for (Record record : batch.records(DECOMPRESSED_BYTES_MAX)) {
      if (record.key() instanceof ByteBuffer key
          && codec.decode(key, record.value()) instanceof TransactionEvent event) {
        replay(event.transactionalId(), event.transaction());
      }
    }
  }

  /// Counts a producer's ongoing transaction as committed, before its record says so.
  public void commit(long producerId) {
    if (ongoing.get(producerId) instanceof String id && ids.get(id) instanceof History history) {
      put(id, history.committed());
    }
  }

  /// The changes since [#applied], by id. A forgotten commit has the producer id -1.
  public List<ImportedCommit> changes() {
    return changed.stream()
        .map(id -> new ImportedCommit(id, commitOf(id).id(), commitOf(id).epoch()))
        .toList();
  }

  /// Reports that the standby has the [#changes].
  public void applied() {
    changed.clear();
  }

  private void replay(String id, @Nullable Transaction next) {
    History before = ids.get(id);
    if (before != null) {
      ongoing.remove(before.last.producer().id(), id);
    }
    if (next != null && next.state() == TransactionState.ONGOING) {
      ongoing.put(next.producer().id(), id);
    }
    put(id, next == null ? null : ids.getOrDefault(id, History.NONE).then(next));
  }

  private void put(String id, @Nullable History next) {
    ProducerIdentity commit = commitOf(id);
    History before = next == null ? ids.remove(id) : ids.put(id, next);
    // An earlier copier may have stored a commit of an id that is new to this one.
    if (!id.isEmpty() && (before == null || !commit.equals(commitOf(id)))) {
      changed.add(id);
    }
  }

  private ProducerIdentity commitOf(String id) {
    return ids.getOrDefault(id, History.NONE).commit;
  }

  /// The known state of a transactional id.
  ///
  /// @param last its last record
  /// @param isReused whether the epoch of that transaction has had an earlier one
  private record History(Transaction last, ProducerIdentity commit, boolean isReused) {
    static final History NONE = new History(Transaction.UNUSED, ProducerIdentity.NONE, false);

    History then(Transaction next) {
      ProducerIdentity client = clientOf(next);
      boolean reused =
          client.id() >= 0 && client.equals(clientOf(last)) && (isReused || isFollowedBy(next));
      ProducerIdentity known = next.imported().equals(last.imported()) ? commit : next.imported();
      var after =
          new History(next, reused && known.equals(client) ? ProducerIdentity.NONE : known, reused);
      return next.state().isDecided(true) ? after.committed() : after;
    }

    History committed() {
      return isReused ? this : new History(last, clientOf(last), false);
    }

    /// Whether a record is of a further transaction. Compaction may have removed those between.
    private boolean isFollowedBy(Transaction next) {
      return next.startMs() != last.startMs()
          || (last.state() != TransactionState.ONGOING && next.state() == TransactionState.ONGOING);
    }

    /// The id and epoch with which the client has run a record's transaction.
    private static ProducerIdentity clientOf(Transaction record) {
      if (record.state() == TransactionState.EMPTY) {
        return ProducerIdentity.NONE;
      }
      return record.previous().id() >= 0 ? record.previous() : record.producer();
    }
  }
}
