package barnabas.copy.log;

import static java.util.Objects.requireNonNull;

import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.wire.DescribeProducersResponse.ProducerState;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongBiFunction;

/// The transactions that are open at the end of copied partitions, with their outcomes. No
/// coordinator knows them. Immutable.
///
/// @param topics those of the partitions, by name
public record OpenTransactions(
    Map<String, TopicDefinition> topics, Map<TopicPartition, List<Open>> open) {

  private static final int NO_COORDINATOR = -1;

  /// @param committedMs -1 unless the source had committed it at the point
  public record Open(long producerId, long firstOffset, long committedMs) {
    boolean commits() {
      return committedMs >= 0;
    }
  }

  /// @param committedMs gives the time of a transaction's commit, or -1 to abort it
  public static OpenTransactions of(
      Endpoint cluster,
      Map<String, TopicDefinition> topics,
      Collection<TopicPartition> partitions,
      ToLongBiFunction<TopicPartition, ProducerState> committedMs) {
    SortedMap<TopicPartition, List<ProducerState>> producers =
        cluster.ask((one, reply) -> one.describeProducers(List.copyOf(partitions), reply));
    Map<TopicPartition, List<Open>> open = new TreeMap<>();
    producers.forEach(
        (partition, all) -> {
          for (ProducerState each : all) {
            if (each.currentTxnStartOffset() >= 0) {
              open.computeIfAbsent(partition, _ -> new ArrayList<>())
                  .add(
                      new Open(
                          each.producerId(),
                          each.currentTxnStartOffset(),
                          committedMs.applyAsLong(partition, each)));
            }
          }
        });
    return new OpenTransactions(topics, open);
  }

  /// The marker of a transaction that has no coordinator.
  public static RecordBatch marker(boolean commits, long producerId, long timeMs, long offset) {
    RecordBatch marker =
        new ControlMarker(commits, NO_COORDINATOR)
            .batch(producerId, (short) RecordBatch.NONE, timeMs);
    marker.assign(offset, RecordBatch.NONE);
    return marker;
  }

  /// The first offset of the partition's first transaction that will be aborted.
  public OptionalLong firstAborted(TopicPartition partition) {
    return open.getOrDefault(partition, List.of()).stream()
        .filter(each -> !each.commits())
        .mapToLong(Open::firstOffset)
        .min();
  }

  public long partitionsWithAborts() {
    return open.keySet().stream().filter(each -> firstAborted(each).isPresent()).count();
  }

  /// Appends their markers.
  ///
  /// @param abortedMs the timestamp of the abort markers
  /// @return the partitions' end offsets afterwards
  public SortedMap<TopicPartition, Long> end(
      Endpoint cluster, Map<TopicPartition, Long> ends, long abortedMs) {
    SortedMap<TopicPartition, Long> after = new TreeMap<>(ends);
    var appends = new Appends(cluster);
    open.forEach(
        (partition, transactions) -> {
          long end = requireNonNull(ends.get(partition));
          addMarkers(appends, partition, end, abortedMs);
          after.put(partition, end + transactions.size());
        });
    appends.flush();
    return after;
  }

  private void addMarkers(Appends appends, TopicPartition partition, long end, long abortedMs) {
    List<RecordBatch> markers = new ArrayList<>();
    for (Open each : requireNonNull(open.get(partition))) {
      markers.add(
          marker(
              each.commits(),
              each.producerId,
              each.commits() ? each.committedMs : abortedMs,
              end + markers.size()));
    }
    Uuid id = requireNonNull(topics.get(partition.topic())).topicId();
    appends.add(partition, new CopyAdmin.Batches(id, end, 0, Batches.joined(markers)));
  }
}
