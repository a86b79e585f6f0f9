package barnabas.broker.api.records;

import barnabas.broker.api.common.BrokerView;
import barnabas.broker.session.RequestContext;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.replica.model.ReadAnswer;
import barnabas.wire.ErrorCode;
import java.util.List;

/// The rack of a consumer that may read from followers (KIP-392). Immutable.
///
/// @param brokers the brokers in that rack that the consumer can use
/// @param ignoredRefusal whether the consumer was just redirected to a leader with an error, and
///   has come back
record FetchRack(int ownId, List<Integer> brokers, boolean ignoredRefusal) {

  /// Clients of later versions act on the error, and need it for the leader's epoch.
  private static final short IGNORING_VERSION = 11;

  static FetchRack of(int ownId, BrokerView view, String rack, RequestContext context) {
    return new FetchRack(
        ownId,
        view.registered().stream()
            .filter(broker -> !broker.fenced() && rack.equals(broker.rack()))
            .map(BrokerView.Entry::id)
            .toList(),
        context.version() == IGNORING_VERSION && context.session().redirects().wasFetchRefused());
  }

  /// Names the leader in the refusal of a follower. With the error alone, librdkafka stays with the
  /// follower for as long as the leader is the same.
  ///
  /// kafkajs reads nothing else of an answer with an error: it gets new metadata, rebalances its
  /// group, and asks the same follower again. So the second answer names the leader without one.
  ReadAnswer sendBack(ReadAnswer answer, Topic topic, int index) {
    if (answer.error() != ErrorCode.NOT_LEADER_OR_FOLLOWER
        && answer.error() != ErrorCode.KAFKA_STORAGE_ERROR) {
      return answer;
    }
    PartitionState partition = topic.partitions().get(index);
    if (partition.leaderless() || partition.leader() == ownId) {
      return answer;
    }
    ErrorCode error = ignoredRefusal ? ErrorCode.NONE : answer.error();
    return ReadAnswer.refused(error).preferring(partition.leader());
  }
}
