package barnabas.coordinator.transaction;

import barnabas.wire.ErrorCode;
import barnabas.wire.ListTransactionsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A copy of one coordinator's transactional ids, for ListTransactions. Immutable, so any thread
/// may filter it.
public final class TransactionList {
  private final ErrorCode error;
  private final long nowMs;
  private final List<String> ids;
  private final List<Transaction> transactions;

  TransactionList(ErrorCode error, Map<String, Transaction> all, long nowMs) {
    this.error = error;
    this.nowMs = nowMs;
    this.ids = new ArrayList<>(all.size());
    this.transactions = new ArrayList<>(all.size());
    all.forEach(
        (id, transaction) -> {
          ids.add(id);
          transactions.add(transaction);
        });
  }

  public static TransactionList refused(ErrorCode error) {
    return new TransactionList(error, Map.of(), 0);
  }

  public ErrorCode error() {
    return error;
  }

  public int size() {
    return ids.size();
  }

  public List<ListTransactionsResponse.TransactionState> matching(TransactionFilter filter) {
    List<ListTransactionsResponse.TransactionState> listed = new ArrayList<>();
    for (int i = 0; i < ids.size(); i++) {
      Transaction known = transactions.get(i);
      if (filter.takes(ids.get(i), known, nowMs)) {
        listed.add(
            new ListTransactionsResponse.TransactionState(
                ids.get(i), known.producer().id(), known.state().kafkaName));
      }
    }
    return listed;
  }
}
