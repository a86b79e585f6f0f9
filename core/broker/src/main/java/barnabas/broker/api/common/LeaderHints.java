package barnabas.broker.api.common;

import barnabas.broker.session.RequestContext;
import barnabas.broker.session.Session;
import barnabas.broker.shard.Shard;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchResponse;
import barnabas.wire.FetchResponse.FetchableTopicResponse;
import barnabas.wire.FetchResponse.PartitionData;
import barnabas.wire.ProduceResponse;
import barnabas.wire.ProduceResponse.PartitionProduceResponse;
import barnabas.wire.ProduceResponse.TopicProduceResponse;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Adds the current partition leaders to a response that reports a leader change, so that the
/// client retries without a backoff (KIP-951). Used for one response.
public final class LeaderHints {
  private final BrokerView brokers;
  private final Session session;
  private final int ownId;
  private final SortedMap<Integer, BrokerView.Entry> named = new TreeMap<>();

  public LeaderHints(Shard shard, RequestContext context) {
    brokers = BrokerView.of(shard, context);
    session = context.session();
    ownId = shard.links().nodeId();
  }

  /// Whether a hint goes with this error.
  public static boolean helpWith(ErrorCode error) {
    return error == ErrorCode.NOT_LEADER_OR_FOLLOWER || error == ErrorCode.FENCED_LEADER_EPOCH;
  }

  public ProduceResponse addTo(ProduceResponse response) {
    return response
        .withResponses(response.responses().stream().map(this::hinted).toList())
        .withNodeEndpoints(
            named.values().stream()
                .map(
                    each ->
                        new ProduceResponse.NodeEndpoint(
                            each.id(), each.host(), each.port(), each.rack()))
                .toList());
  }

  public FetchResponse addTo(FetchResponse response) {
    return response
        .withResponses(response.responses().stream().map(this::hinted).toList())
        .withNodeEndpoints(
            named.values().stream()
                .map(
                    each ->
                        new FetchResponse.NodeEndpoint(
                            each.id(), each.host(), each.port(), each.rack()))
                .toList());
  }

  /// The leaders of the hints so far.
  public Collection<BrokerView.Entry> named() {
    return named.values();
  }

  private TopicProduceResponse hinted(TopicProduceResponse topic) {
    List<PartitionProduceResponse> partitions = new ArrayList<>();
    for (PartitionProduceResponse each : topic.partitionResponses()) {
      PartitionState now = hint(topic.name(), topic.topicId(), each.index(), each.errorCode());
      partitions.add(
          now == null
              ? each
              : each.withCurrentLeader(
                  new ProduceResponse.LeaderIdAndEpoch(now.leader(), now.leaderEpoch())));
    }
    return topic.withPartitionResponses(partitions);
  }

  private FetchableTopicResponse hinted(FetchableTopicResponse topic) {
    List<PartitionData> partitions = new ArrayList<>();
    for (PartitionData each : topic.partitions()) {
      PartitionState now =
          hint(topic.topic(), topic.topicId(), each.partitionIndex(), each.errorCode());
      partitions.add(
          now == null
              ? each
              : each.withCurrentLeader(
                  new FetchResponse.LeaderIdAndEpoch(now.leader(), now.leaderEpoch())));
    }
    return topic.withPartitions(partitions);
  }

  /// The partition, if it needs a hint and has a leader. That leader's address goes into the
  /// answer.
  public @Nullable PartitionState hint(String name, Uuid id, int index, short errorCode) {
    Topic topic = id.isZero() ? brokers.image().topic(name) : brokers.image().topic(id);
    if (topic == null || !helpWith(ErrorCode.of(errorCode))) {
      return null;
    }
    PartitionState partition = brokers.image().partition(new PartitionId(topic.id(), index));
    BrokerView.Entry leader = partition == null ? null : brokers.live(partition.leader());
    if (leader == null) {
      return null;
    }
    if (leader.id() == ownId && errorCode == ErrorCode.NOT_LEADER_OR_FOLLOWER.code()) {
      session.redirects().turnedAway(true);
    }
    named.put(leader.id(), leader);
    return partition;
  }
}
