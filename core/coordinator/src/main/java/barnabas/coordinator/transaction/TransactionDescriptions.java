package barnabas.coordinator.transaction;

import barnabas.coordinator.engine.Decision;
import barnabas.wire.DescribeTransactionsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListTransactionsResponse;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Handles DescribeTransactions and ListTransactions (KIP-664). A response waits until the state
/// that it shows is committed. Owned by the coordinator's loop.
public final class TransactionDescriptions {
  private final TransactionContext context;
  private final MarkerWrites markers;

  TransactionDescriptions(TransactionContext context, MarkerWrites markers) {
    this.context = context;
    this.markers = markers;
  }

  /// Describes one id.
  public void describe(
      String transactionalId, Consumer<DescribeTransactionsResponse.TransactionState> answer) {
    markers.complete(transactionalId);
    context.submit(
        stored -> Decision.answer(described(transactionalId, stored.find(transactionalId))),
        error -> refused(transactionalId, error),
        answer);
  }

  /// Lists the ids of this partition.
  public void list(Consumer<TransactionList> answer) {
    markers.ids().forEach(markers::complete);
    context.submit(
        stored ->
            Decision.answer(
                new TransactionList(ErrorCode.NONE, stored.all(), context.loop().wallMs())),
        TransactionList::refused,
        answer);
  }

  public static DescribeTransactionsResponse.TransactionState refused(
      String transactionalId, ErrorCode error) {
    return DescribeTransactionsResponse.TransactionState.DEFAULT
        .withTransactionalId(transactionalId)
        .withErrorCode(error.code());
  }

  public static ListTransactionsResponse refused(ErrorCode error) {
    return ListTransactionsResponse.DEFAULT.withErrorCode(error.code());
  }

  private DescribeTransactionsResponse.TransactionState described(
      String id, @Nullable Transaction known) {
    if (known == null) {
      return refused(id, ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
    }

    return new DescribeTransactionsResponse.TransactionState(
        ErrorCode.NONE.code(),
        id,
        known.state().kafkaName,
        known.timeoutMs(),
        known.startMs(),
        known.producer().id(),
        known.producer().epoch(),
        PartitionName.byTopic(
            markers.unmarked(id, known), DescribeTransactionsResponse.TopicData::new));
  }
}
