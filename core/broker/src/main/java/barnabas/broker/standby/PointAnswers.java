package barnabas.broker.standby;

import barnabas.broker.peer.DecisionsPaused.PausedCoordinator;
import barnabas.broker.peer.LogEndsFound.LogEnd;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.RecoveredImage;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.StandbyState.Order;
import barnabas.metadata.image.Topic;
import barnabas.wire.TakeStandbyPointResponse;
import barnabas.wire.TakeStandbyPointResponse.PointCommit;
import barnabas.wire.TakeStandbyPointResponse.PointPartition;
import barnabas.wire.TakeStandbyPointResponse.PointTopic;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// The brokers' answers in the steps of a [PointTaker]. Immutable.
///
/// @param obstacle empty if all brokers have answered
/// @param topicIds those of the topics before the first step
public record PointAnswers(
    String obstacle,
    List<Uuid> topicIds,
    List<LogEnd> starts,
    Map<Order, List<LogEnd>> ends,
    List<PausedCoordinator> paused,
    List<PausedCoordinator> resumed) {

  /// For a point without steps, in which no partition has an end.
  public static final PointAnswers NONE =
      new PointAnswers("", List.of(), List.of(), Map.of(), List.of(), List.of());

  /// Builds the point. An answer counts only if its sender is still the leader in the same epoch: a
  /// deposed leader does not know what its successor has committed.
  ///
  /// @param image read from the quorum after the last answer
  public TakeStandbyPointResponse point(ClusterImage image, long imageIndex) {
    Map<PartitionId, LogEnd> first = ofLeaders(starts, image);
    Map<Order, Map<PartitionId, LogEnd>> last = new EnumMap<>(Order.class);
    ends.forEach((order, all) -> last.put(order, ofLeaders(all, image)));
    int defaultsHash =
        image.configs(ConfigResource.ALL_BROKERS).entrySet().stream()
            .filter(each -> !Configs.isClusterState(each.getKey()))
            .mapToInt(Map.Entry::hashCode)
            .sum();
    List<PointTopic> topics = new ArrayList<>();
    for (Topic topic : image.topics().values()) {
      topics.add(
          new PointTopic(
              topic.name(),
              topic.id(),
              31 * defaultsHash + image.configs(ConfigResource.topic(topic.name())).hashCode(),
              topic.partitions().stream().mapToInt(each -> each.target().size()).min().orElse(0),
              partitions(topic, first, last.getOrDefault(Order.of(topic.name()), Map.of()))));
    }
    return TakeStandbyPointResponse.DEFAULT
        .withObstacle(obstacleIn(image))
        .withState(StandbyState.of(image).text())
        .withMetadataIndex(imageIndex)
        .withIncarnations(
            image.brokers().values().stream()
                .filter(each -> !each.fenced())
                .map(each -> (long) each.incarnationId().hashCode())
                .toList())
        .withNextProducerId(image.nextProducerId())
        .withTopics(topics)
        .withCommits(commits());
  }

  private String obstacleIn(ClusterImage image) {
    if (!obstacle.isEmpty() || equals(NONE)) {
      return obstacle;
    }
    // The ends may lack the last results that were made of such a topic.
    return topicIds.stream().anyMatch(id -> image.topic(id) == null)
        ? "a topic was deleted while the ends were read"
        : unpausedCoordinator(image);
  }

  private static List<PointPartition> partitions(
      Topic topic, Map<PartitionId, LogEnd> first, Map<PartitionId, LogEnd> last) {
    List<PointPartition> partitions = new ArrayList<>();
    for (PartitionState state : topic.partitions()) {
      var id = new PartitionId(topic.id(), partitions.size());
      partitions.add(
          first.get(id) instanceof LogEnd before && last.get(id) instanceof LogEnd after
              ? new PointPartition(
                  before.startOffset(),
                  after.endOffset(),
                  before.purgedOffset(),
                  state.leaderEpoch(),
                  replacedBeforeEpoch(state),
                  before.lowWatermark())
              : PointPartition.DEFAULT);
    }
    return partitions;
  }

  private static int replacedBeforeEpoch(PartitionState state) {
    return Math.max(RecoveredImage.firstEpochOfRecovery(state.leaderEpoch()), state.uncleanEpoch());
  }

  private static Map<PartitionId, LogEnd> ofLeaders(List<LogEnd> all, ClusterImage image) {
    Map<PartitionId, LogEnd> current = new HashMap<>();
    for (LogEnd each : all) {
      var id = new PartitionId(each.topicId(), each.partition());
      if (!isDeposed(image, id, each.leaderEpoch())) {
        current.put(id, each);
      }
    }
    return current;
  }

  private static boolean isDeposed(ClusterImage image, PartitionId id, int leaderEpoch) {
    return !(image.partition(id) instanceof PartitionState state)
        || state.leaderEpoch() != leaderEpoch;
  }

  /// Empty if all coordinators have paused throughout.
  private String unpausedCoordinator(ClusterImage image) {
    if (!(image.topic(InternalTopic.TRANSACTION_STATE.topicName()) instanceof Topic topic)) {
      return "";
    }
    return IntStream.range(0, topic.partitions().size())
        .mapToObj(index -> new PartitionId(topic.id(), index))
        .filter(id -> lacks(paused, image, id) || lacks(resumed, image, id))
        .map(
            id ->
                "the coordinator of %s-%d %s"
                    .formatted(
                        topic.name(),
                        id.index(),
                        lacks(paused, image, id)
                            ? "is loading, or busy with the point of another standby"
                            : "has not stayed paused while the ends were read; its broker is overloaded, or can't commit"))
        .findFirst()
        .orElse("");
  }

  private static boolean lacks(List<PausedCoordinator> all, ClusterImage image, PartitionId id) {
    return all.stream()
        .noneMatch(
            each -> each.partition() == id.index() && !isDeposed(image, id, each.leaderEpoch()));
  }

  private List<PointCommit> commits() {
    return resumed.stream()
        .flatMap(each -> each.commits().stream())
        .map(
            each ->
                new PointCommit(
                    each.topic(), each.partition(), each.producerId(), each.decidedMs()))
        .toList();
  }
}
