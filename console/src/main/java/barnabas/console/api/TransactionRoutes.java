package barnabas.console.api;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.offsets.OpenTransactions;
import barnabas.admin.offsets.TransactionStates;
import barnabas.admin.text.ToolFailure;
import barnabas.console.http.Call;
import barnabas.console.http.Route.Confirmation;
import barnabas.console.http.Routes;
import barnabas.console.user.ApiError;
import barnabas.wire.DescribeTransactionsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListTransactionsResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The routes for transactions.
final class TransactionRoutes {
  /// Each costs several requests.
  private static final int DESCRIBED_MAX = 100;

  /// Open transactions come first.
  record Transactions(List<TransactionRow> transactions) {}

  /// @param open null unless it is open, and one of the first 100 that are
  record TransactionRow(String id, String state, long producerId, @Nullable OpenDetails open) {}

  record OpenDetails(long startedMs, int timeoutMs, List<HeldPartition> partitions) {}

  /// @param heldOffsets those that `read_committed` consumers can't read meanwhile
  record HeldPartition(String topic, int partition, long firstOffset, long heldOffsets) {}

  private TransactionRoutes() {}

  static void addTo(Routes routes) {
    routes.reads(
        "GET transactions",
        "Lists the transactional ids, and what open transactions hold back.",
        Transactions.class,
        TransactionRoutes::list);
    routes.changes(
        "POST transactions/{id}/abort",
        "Aborts an open transaction by fencing its producer.",
        Confirmation.class,
        TransactionRoutes::abort);
  }

  private static Transactions list(Call call) {
    List<ListTransactionsResponse.TransactionState> listed =
        call.admin().ask((one, reply) -> one.transactions().list(List.of(), List.of(), reply));
    List<TransactionRow> rows = new ArrayList<>();
    for (var one :
        listed.stream()
            .sorted(
                Comparator.comparing(
                        (ListTransactionsResponse.TransactionState each) ->
                            !isOpen(each.transactionState()))
                    .thenComparing(ListTransactionsResponse.TransactionState::transactionalId))
            .toList()) {
      boolean described = isOpen(one.transactionState()) && rows.size() < DESCRIBED_MAX;
      rows.add(
          new TransactionRow(
              one.transactionalId(),
              one.transactionState(),
              one.producerId(),
              described ? details(call.admin(), one.transactionalId()) : null));
    }
    return new Transactions(rows);
  }

  private static @Nullable OpenDetails details(BlockingAdmin admin, String id) {
    DescribeTransactionsResponse.TransactionState state = describe(admin, id);
    if (!isOpen(state.transactionState())) {
      return null;
    }
    List<String> topics =
        state.topics().stream().map(DescribeTransactionsResponse.TopicData::topic).toList();
    return new OpenDetails(
        state.transactionStartTimeMs(),
        state.transactionTimeoutMs(),
        held(admin, topics, state).stream()
            .map(
                one ->
                    new HeldPartition(
                        one.partition().topic(),
                        one.partition().partition(),
                        one.firstOffset(),
                        one.held()))
            .toList());
  }

  /// It needs READ on the topics, which listing the transactions does not.
  private static List<OpenTransactions.OpenTransaction> held(
      BlockingAdmin admin,
      List<String> topics,
      DescribeTransactionsResponse.TransactionState state) {
    try {
      return new OpenTransactions(admin, topics).of(state);
    } catch (ToolFailure e) {
      if (e.code() != ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
        throw e;
      }
      return List.of();
    }
  }

  private static void abort(Call call, Confirmation confirmation) {
    String id = call.confirmed("id", confirmation.confirm());
    String state = describe(call.admin(), id).transactionState();
    if (!state.equals(TransactionStates.ONGOING)) {
      throw new ApiError(409, id + " has no transaction to abort: it is " + state + ".");
    }
    call.admin()
        .<barnabas.client.Transactions.Identity>change(
            (one, reply) -> one.transactions().fence(id, reply));
  }

  private static DescribeTransactionsResponse.TransactionState describe(
      BlockingAdmin admin, String id) {
    return admin.ask((one, reply) -> one.transactions().describe(id, reply));
  }

  private static boolean isOpen(String state) {
    return TransactionStates.OPEN.contains(state);
  }
}
