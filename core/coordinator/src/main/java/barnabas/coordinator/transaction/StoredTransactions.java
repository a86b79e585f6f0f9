package barnabas.coordinator.transaction;

import barnabas.coordinator.engine.Machine;
import barnabas.world.Invariant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The state machine of one `__transaction_state` partition: its transactional ids. Owned by the
/// coordinator's engine, and changed only by events.
final class StoredTransactions implements Machine<TransactionEvent> {
  /// The map's entry, the string, a [Transaction] and its two identities.
  private static final int ID_BYTES = 208;

  private static final int IMPORTED_BYTES = 24;

  /// A timer, or the markers in flight.
  private static final int OPEN_BYTES = 200;

  /// Mostly the partition's producer state, which nothing else bounds.
  private static final int PARTITION_BYTES = 600;

  /// Least recently updated first.
  private final SequencedMap<String, Transaction> transactions = new LinkedHashMap<>();

  private final TransactionMemory memory;
  private long storedBytes;

  StoredTransactions(TransactionMemory memory) {
    this.memory = memory;
  }

  @Nullable Transaction find(String transactionalId) {
    return transactions.get(transactionalId);
  }

  /// A view of all ids, least recently updated first.
  Map<String, Transaction> all() {
    return Collections.unmodifiableMap(transactions);
  }

  boolean hasSpaceForId() {
    return memory.hasSpaceForId();
  }

  boolean isFullOfIds() {
    return memory.isFullOfIds();
  }

  boolean hasSpaceForPartitions(Transaction transaction) {
    return memory.hasSpaceForPartitions(transaction.state().isOpen());
  }

  @Override
  public void checkTransition(TransactionEvent event) {
    Transaction before = find(event.transactionalId());
    Transaction next = event.transaction();
    Invariant.check(
        stateOf(before).mayBecome(stateOf(next)),
        "a transaction must be prepared, and then completed with that outcome",
        stateOf(before));
    if (before != null && next != null && before.producer().id() == next.producer().id()) {
      Invariant.ordered(
          before.producer().epoch(),
          next.producer().epoch(),
          "a producer's epoch must not decrease",
          before);
    }
  }

  @Override
  public void apply(TransactionEvent event) {
    String id = event.transactionalId();
    Transaction next = event.transaction();
    Transaction before = next == null ? transactions.remove(id) : transactions.putLast(id, next);
    count(size(id, next) - size(id, before));
  }

  @Override
  public void reset() {
    transactions.clear();
    count(-storedBytes);
  }

  private static TransactionState stateOf(@Nullable Transaction transaction) {
    return transaction == null ? TransactionState.EMPTY : transaction.state();
  }

  private void count(long more) {
    storedBytes += more;
    memory.take(more);
  }

  private static long size(String id, @Nullable Transaction transaction) {
    if (transaction == null) {
      return 0;
    }
    return ID_BYTES
        + textBytes(id)
        + (transaction.imported().id() >= 0 ? IMPORTED_BYTES : 0)
        + (transaction.state().isOpen() ? OPEN_BYTES : 0)
        + (long) PARTITION_BYTES * transaction.partitions().size();
  }

  /// The JVM keeps Latin-1 in one byte a character.
  private static long textBytes(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0xff) {
        return 2L * text.length();
      }
    }
    return text.length();
  }
}
