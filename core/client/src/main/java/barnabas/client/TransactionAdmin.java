package barnabas.client;

import barnabas.wire.DescribeProducersResponse.ProducerState;
import barnabas.wire.DescribeTransactionsRequest;
import barnabas.wire.DescribeTransactionsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListTransactionsRequest;
import barnabas.wire.ListTransactionsResponse;
import barnabas.wire.WriteTxnMarkersRequest;
import barnabas.wire.WriteTxnMarkersResponse;
import java.util.ArrayList;
import java.util.List;

/// Lists, describes and aborts transactions (KIP-664). Owned by the admin's loop.
public final class TransactionAdmin {

  /// No transaction follows a fencing, and every broker allows this timeout.
  private static final int FENCE_TIMEOUT_MS = 1;

  private final Admin admin;

  TransactionAdmin(Admin admin) {
    this.admin = admin;
  }

  /// The transactional ids of all brokers. It lacks those whose coordinator is offline, or is just
  /// changing.
  ///
  /// @param states only those in these states, such as `Ongoing`; all if there are none
  /// @param producerIds only those of these producers; all if there are none
  public void list(
      List<String> states,
      List<Long> producerIds,
      Reply<List<ListTransactionsResponse.TransactionState>> outcome) {
    ListTransactionsRequest request =
        ListTransactionsRequest.DEFAULT.withStateFilters(states).withProducerIdFilters(producerIds);
    admin.everywhere(
        admin.call(request, ListTransactionsResponse.class),
        ListTransactionsResponse::transactionStates,
        outcome);
  }

  /// As [#list], but waits for such coordinators, and fails instead of lacking an id.
  public void listComplete(
      List<String> states,
      List<Long> producerIds,
      Reply<List<ListTransactionsResponse.TransactionState>> outcome) {
    new CoordinatorListing(admin, "__transaction_state")
        .complete(reply -> list(states, producerIds, reply), outcome);
  }

  /// State, producer and partitions of an id; TRANSACTIONAL_ID_NOT_FOUND if there is no such id.
  public void describe(String id, Reply<DescribeTransactionsResponse.TransactionState> outcome) {
    Call<DescribeTransactionsResponse> call =
        admin.call(
            DescribeTransactionsRequest.DEFAULT.withTransactionalIds(List.of(id)),
            DescribeTransactionsResponse.class);
    CoordinatorLink coordinator = CoordinatorLink.ofTransactions(admin.cluster(), id);
    Retrying.<DescribeTransactionsResponse>until(
        admin.cluster(),
        reply -> coordinator.send(call, TransactionAdmin::refusal, reply),
        outcome.after(response -> outcome.answered(response.transactionStates().getFirst())));
  }

  /// Fences the producer that has an id. Its transaction is aborted unless it was committed before.
  public void fence(String id, Reply<Transactions.Identity> outcome) {
    var settings = new ProducerSettings.Transactional(id, FENCE_TIMEOUT_MS, 0);
    new TransactionCalls(admin.cluster(), settings, admin.settings().apiTimeoutMs())
        .init(Transactions.Identity.NONE, outcome);
  }

  /// Writes an abort marker to one partition, bypassing the coordinator. Only for a hanging
  /// transaction that no coordinator knows: any other could still commit in its other partitions.
  ///
  /// @param producer as returned by [Admin#describeProducers]
  public void abortAt(
      TopicPartition partition, ProducerState producer, Reply<TopicPartition> outcome) {
    var topic =
        new WriteTxnMarkersRequest.WritableTxnMarkerTopic(
            partition.topic(), List.of(partition.partition()));
    var marker =
        WriteTxnMarkersRequest.WritableTxnMarker.DEFAULT
            .withProducerId(producer.producerId())
            .withProducerEpoch((short) producer.producerEpoch())
            .withCoordinatorEpoch(Math.max(0, producer.coordinatorEpoch()))
            .withTransactionResult(false)
            .withTopics(List.of(topic));
    Call<WriteTxnMarkersResponse> call =
        admin.call(
            WriteTxnMarkersRequest.DEFAULT.withMarkers(List.of(marker)),
            WriteTxnMarkersResponse.class);
    new LeaderRequest<>(admin.cluster(), _ -> call, TransactionAdmin::parts)
        .ask(List.of(partition), outcome.after(_ -> outcome.answered(partition)));
  }

  private static ErrorCode refusal(DescribeTransactionsResponse response) {
    return response.transactionStates().isEmpty()
        ? ErrorCode.NETWORK_EXCEPTION
        : ErrorCode.of(response.transactionStates().getFirst().errorCode());
  }

  private static List<LeaderRequest.Part<Long>> parts(WriteTxnMarkersResponse response) {
    List<LeaderRequest.Part<Long>> parts = new ArrayList<>();
    for (var marker : response.markers()) {
      for (var topic : marker.topics()) {
        for (var one : topic.partitions()) {
          var name = new TopicPartition(topic.name(), one.partitionIndex());
          parts.add(
              new LeaderRequest.Part<>(name, ErrorCode.of(one.errorCode()), marker.producerId()));
        }
      }
    }
    return parts;
  }
}
