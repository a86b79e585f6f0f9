package barnabas.broker.api;

import barnabas.metadata.PartitionState;
import barnabas.metadata.Topic;
import barnabas.replica.ReadAnswer;
import barnabas.wire.ErrorCode;
import java.util.List;

/// The rack of a consumer that may read from followers (KIP-392). A value.
///
/// @param brokers those in it that the consumer can use
record FetchRack(int ownId, List<Integer> brokers) {

  static FetchRack of(int ownId, BrokerView view, String rack) {
    return new FetchRack(
        ownId,
        view.registered().stream()
            .filter(broker -> !broker.fenced() && rack.equals(broker.rack()))
            .map(BrokerView.Entry::id)
            .toList());
  }

  /// Names the leader in the refusal of a follower. With the error alone, librdkafka stays with the
  /// follower for as long as the leader is the same.
  ReadAnswer sendBack(ReadAnswer answer, Topic topic, int index) {
    if (answer.error() != ErrorCode.NOT_LEADER_OR_FOLLOWER
        && answer.error() != ErrorCode.KAFKA_STORAGE_ERROR) {
      return answer;
    }
    PartitionState partition = topic.partitions().get(index);
    return partition.leaderless() || partition.leader() == ownId
        ? answer
        : answer.preferring(partition.leader());
  }
}
