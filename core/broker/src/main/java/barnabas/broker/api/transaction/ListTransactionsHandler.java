package barnabas.broker.api.transaction;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handler;
import barnabas.broker.session.LargeRequests;
import barnabas.broker.session.Permissions;
import barnabas.broker.session.RequestContext;
import barnabas.coordinator.transaction.TransactionDescriptions;
import barnabas.coordinator.transaction.TransactionFilter;
import barnabas.coordinator.transaction.TransactionList;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListTransactionsRequest;
import barnabas.wire.ListTransactionsResponse;
import barnabas.wire.ListTransactionsResponse.TransactionState;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.util.ArrayList;
import java.util.List;

/// ListTransactions, key 66, versions 0 to 2: lists transactional ids.
///
/// - 1 filters by duration (KIP-994).
/// - 2 filters by a regular expression (KIP-1152).
record ListTransactionsHandler(ApiContext apis) implements Handler {

  @Override
  public void handle(RequestContext context) {
    TransactionFilter filter =
        TransactionFilter.of(ListTransactionsRequest.read(context.body(), context.version()));
    if (filter == null) {
      context.answer(TransactionDescriptions.refused(ErrorCode.INVALID_REGULAR_EXPRESSION));
      return;
    }
    LargeRequests.inTurn(
        context,
        () ->
            apis.transactions()
                .<TransactionList>askAll(
                    (coordinator, answer) -> coordinator.descriptions().list(answer),
                    TransactionList::refused,
                    lists -> context.step(() -> answer(context, filter, lists))));
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return TransactionDescriptions.refused(error);
  }

  private static void answer(
      RequestContext context, TransactionFilter filter, List<TransactionList> lists) {
    LargeRequests.answer(
        context,
        lists.stream().mapToLong(TransactionList::size).sum(),
        client -> merged(client, filter, lists).withUnknownStateFilters(filter.unknownStates()));
  }

  /// The ids that the client may see; the first error of a coordinator is the whole answer's.
  private static ListTransactionsResponse merged(
      Permissions client, TransactionFilter filter, List<TransactionList> lists) {
    List<TransactionState> states = new ArrayList<>();
    for (TransactionList list : lists) {
      if (list.error() != ErrorCode.NONE) {
        return TransactionDescriptions.refused(list.error());
      }
      states.addAll(list.matching(filter));
    }
    states.removeIf(
        each -> !client.may(Operation.DESCRIBE, Resource.transactionalId(each.transactionalId())));
    return ListTransactionsResponse.DEFAULT.withTransactionStates(states);
  }
}
