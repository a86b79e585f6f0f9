package barnabas.copy.log;

import static java.util.Objects.requireNonNull;

import barnabas.admin.records.CheckedBatches;
import barnabas.admin.text.ToolFailure;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Names;
import barnabas.record.RecordBatch;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Gatherers;

/// A series of fetches of records that exist. It gives up when a partition is deleted or loses its
/// leader, or when no records come for a long time. Owned by one thread.
public final class FetchLoop {
  private static final int PEEKED_PARTITIONS = 250;
  private static final int PEEKED_BYTES = 16 << 10;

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
          "the leaders of %s send no records; a disk or remote storage may have failed"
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
    var first = fetched.firstEntry();
    long offset = requireNonNull(positions.get(first.getKey())).offset();
    if (isEmpty && first.getValue().isDelayed(offset, false)) {
      cluster.explainDelay(first.getKey(), offset, emptyFetches);
    }
    return fetched;
  }

  /// Visits the first few batches from a position on, in many partitions at once. It leaves out the
  /// partitions that have no batch there at the moment.
  public static void peek(
      Endpoint cluster,
      Map<TopicPartition, CopyAdmin.Position> positions,
      BiConsumer<TopicPartition, List<RecordBatch>> visitor) {
    var limits = new CopyAdmin.Limits(false, 0, PEEKED_PARTITIONS * PEEKED_BYTES, 0, PEEKED_BYTES);
    for (var part :
        positions.keySet().stream().gather(Gatherers.windowFixed(PEEKED_PARTITIONS)).toList()) {
      Map<TopicPartition, CopyAdmin.Position> left = new TreeMap<>();
      part.forEach(each -> left.put(each, requireNonNull(positions.get(each))));
      // Only the first batch of a response may exceed the limit.
      for (int before = -1; before != left.size() && !left.isEmpty(); ) {
        before = left.size();
        Map<TopicPartition, CopyAdmin.Position> asked = new TreeMap<>(left);
        cluster
            .<SortedMap<TopicPartition, CopyAdmin.Fetched>>ask(
                (one, reply) -> new CopyAdmin(one).fetch(asked, limits, reply))
            .forEach(
                (partition, fetched) -> {
                  List<RecordBatch> batches =
                      CheckedBatches.of(
                              partition, requireNonNull(asked.get(partition)).offset(), fetched)
                          .all();
                  if (!batches.isEmpty()) {
                    left.remove(partition);
                    visitor.accept(partition, batches);
                  }
                });
      }
    }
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
