package barnabas.copy.log;

import static java.util.Objects.requireNonNull;

import barnabas.client.TopicPartition;
import barnabas.copy.cluster.BatchStream;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.wire.Uuid;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// The offsets of a partition at one moment, and a way to read its records.
///
/// @param stableOffset before it, aborted transactions can be told from committed ones
public record LogView(
    long startOffset,
    long stableOffset,
    long endOffset,
    Function<BatchStream.Range, BatchStream> reader) {
  /// Those of some partitions of a cluster.
  public static Map<TopicPartition, LogView> of(
      Endpoint cluster,
      Map<String, TopicDefinition> topics,
      Collection<TopicPartition> partitions) {
    Map<TopicPartition, Long> starts = cluster.startOffsets(partitions);
    Map<TopicPartition, Long> stable = cluster.stableOffsets(partitions);
    Map<TopicPartition, LogView> all = new TreeMap<>();
    cluster
        .endOffsets(partitions)
        .forEach(
            (partition, end) -> {
              Uuid id = requireNonNull(topics.get(partition.topic())).topicId();
              all.put(
                  partition,
                  new LogView(
                      requireNonNull(starts.get(partition)),
                      requireNonNull(stable.get(partition)),
                      end,
                      range -> new BatchStream(cluster, partition, id, range)));
            });
    return all;
  }

  public static LogView of(Endpoint cluster, TopicDefinition topic, TopicPartition partition) {
    return requireNonNull(
        of(cluster, Map.of(partition.topic(), topic), List.of(partition)).get(partition));
  }

  BatchStream read(long from, long until, boolean readCommitted) {
    return reader.apply(new BatchStream.Range(from, until, readCommitted));
  }
}
