package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.auth.Bytes;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.metadata.schema.StagedPoint;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.wire.DescribeProducersResponse.ProducerState;
import barnabas.wire.Uuid;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The transactions that are open in the partitions of a fenced standby, with the outcomes that the
/// last point gives them. Immutable.
///
/// @param topics those of the partitions, by name
record OpenTransactions(Map<String, TopicDefinition> topics, Map<TopicPartition, List<Open>> open) {

  private static final int NO_COORDINATOR = -1;

  /// @param committedMs -1 unless the source had committed it at the point
  record Open(long producerId, long firstOffset, long committedMs) {
    boolean commits() {
      return committedMs >= 0;
    }
  }

  private record Key(TopicPartition partition, long producerId) {}

  /// @param point one that is applied
  static OpenTransactions of(
      Endpoint standby, Collection<TopicDefinition> topics, StagedPoint point) {
    Map<Uuid, TopicDefinition> byId = PointReplay.byId(topics);
    Map<String, List<Long>> pointEnds = new HashMap<>();
    Map<Key, Long> commits = new HashMap<>();
    for (StagedPoint.CoveredTopic each : point.topics()) {
      if (byId.get(each.topicId()) instanceof TopicDefinition topic) {
        pointEnds.put(topic.name(), each.endOffsets());
      }
    }
    for (StagedPoint.DecidedCommit each : point.commits()) {
      if (byId.get(each.topicId()) instanceof TopicDefinition topic) {
        commits.put(
            new Key(new TopicPartition(topic.name(), each.partition()), each.producerId()),
            each.decidedMs());
      }
    }
    SortedMap<TopicPartition, List<ProducerState>> producers =
        standby.ask(
            (one, reply) -> one.describeProducers(TopicDefinition.partitionsOf(topics), reply));
    Map<TopicPartition, List<Open>> open = new TreeMap<>();
    producers.forEach(
        (partition, all) -> {
          for (ProducerState each : all) {
            long first = each.currentTxnStartOffset();
            long committedMs = commits.getOrDefault(new Key(partition, each.producerId()), -1L);
            if (committedMs >= 0 && isNextOfProducer(first, partition, pointEnds)) {
              committedMs = -1;
            }
            if (first >= 0) {
              open.computeIfAbsent(partition, _ -> new ArrayList<>())
                  .add(new Open(each.producerId(), first, committedMs));
            }
          }
        });
    return new OpenTransactions(
        topics.stream().collect(Collectors.toMap(TopicDefinition::name, each -> each)), open);
  }

  /// A transaction that begins after the point is not the one that the point has committed.
  private static boolean isNextOfProducer(
      long firstOffset, TopicPartition partition, Map<String, List<Long>> pointEnds) {
    return firstOffset
        >= requireNonNull(pointEnds.get(partition.topic())).get(partition.partition());
  }

  /// The first offset of the partition's first transaction that will be aborted.
  OptionalLong firstAborted(TopicPartition partition) {
    return open.getOrDefault(partition, List.of()).stream()
        .filter(each -> !each.commits())
        .mapToLong(Open::firstOffset)
        .min();
  }

  long partitionsWithAborts() {
    return open.keySet().stream().filter(each -> firstAborted(each).isPresent()).count();
  }

  /// Appends their markers.
  void end(Endpoint standby, Map<TopicPartition, Long> ends) {
    long nowMs = standby.wallMs();
    var appends = new Appends(standby);
    open.forEach(
        (partition, transactions) -> {
          long end = requireNonNull(ends.get(partition));
          var markers = new ByteArrayOutputStream();
          for (int i = 0; i < transactions.size(); i++) {
            Open each = transactions.get(i);
            RecordBatch marker =
                new ControlMarker(each.commits(), NO_COORDINATOR)
                    .batch(
                        each.producerId,
                        (short) RecordBatch.NONE,
                        each.commits() ? each.committedMs : nowMs);
            marker.assign(end + i, RecordBatch.NONE);
            markers.writeBytes(Bytes.copy(marker.bytes()));
          }
          Uuid id = requireNonNull(topics.get(partition.topic())).topicId();
          appends.add(
              partition, new CopyAdmin.Batches(id, end, 0, ByteBuffer.wrap(markers.toByteArray())));
        });
    appends.flush();
  }
}
