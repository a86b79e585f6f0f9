package barnabas.copy.standby;

import barnabas.admin.text.ToolFailure;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Names;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// A series of fetches of records that exist. It gives up when a partition is deleted or loses its
/// leader, or when no records come for a long time. Owned by one thread.
final class FetchLoop {

  /// A leader answers without records while it downloads them from remote storage.
  private static final int WAIT_MS = 200;

  private static final int EMPTY_FETCHES_MAX = 50;

  private final Endpoint cluster;
  private int emptyFetches;

  FetchLoop(Endpoint cluster) {
    this.cluster = cluster;
  }

  SortedMap<TopicPartition, CopyAdmin.Fetched> fetch(
      Map<TopicPartition, CopyAdmin.Position> wanted) {
    if (emptyFetches >= EMPTY_FETCHES_MAX) {
      throw new ToolFailure(
          ErrorCode.REQUEST_TIMED_OUT,
          "the leaders of %s send no records; './barnabas doctor' tests their disks and remote storage"
              .formatted(Names.list(wanted.keySet())));
    }
    Map<TopicPartition, CopyAdmin.Position> positions = new TreeMap<>(wanted);
    List<String> topics =
        positions.keySet().stream().map(TopicPartition::topic).distinct().toList();
    SortedMap<TopicPartition, CopyAdmin.Fetched> fetched =
        cluster
            .abandoningIf(topics, topology -> lacksAny(topology, positions))
            .fetch(positions, false, emptyFetches == 0 ? 0 : WAIT_MS);
    boolean isEmpty = fetched.values().stream().noneMatch(each -> each.bytes().hasRemaining());
    emptyFetches = isEmpty ? emptyFetches + 1 : 0;
    return fetched;
  }

  private static boolean lacksAny(
      Topology topology, Map<TopicPartition, CopyAdmin.Position> positions) {
    return positions.entrySet().stream()
        .anyMatch(
            each ->
                !(topology.topic(each.getKey().topic()) instanceof Topology.Topic topic)
                    || !topic.id().equals(each.getValue().topicId())
                    || topology.leader(each.getKey()) == Topology.NO_LEADER);
  }
}
