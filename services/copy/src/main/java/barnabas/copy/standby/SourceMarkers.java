package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.client.Admin;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.BatchStream;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Report;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.log.FetchLoop;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Finds how the source has ended the transactions that were open where its logs part from this
/// cluster's. Owned by the command's thread.
///
/// A promotion writes its markers directly at those offsets. So a few fetches of many partitions
/// find nearly all, and only the rest costs round trips for each partition.
public final class SourceMarkers {

  /// A promotion writes one marker for each open transaction.
  private static final int SCANNED_OFFSETS_MAX = 100_000;

  private final Endpoint source;
  private final Report report;

  /// Whether each producer's first marker is a commit.
  private final Map<TopicPartition, Map<Long, Boolean>> outcomes = new HashMap<>();

  private final Set<TopicPartition> scanned = new HashSet<>();

  public SourceMarkers(Endpoint source, Report report, List<TopicDivergence> topics) {
    this.source = source;
    this.report = report;
    Map<TopicPartition, CopyAdmin.Position> ends = new TreeMap<>();
    for (TopicDivergence each : topics) {
      for (TopicPartition partition : each.topic().partitions()) {
        long commonEnd = each.commonEnds().get(partition.partition());
        if (each.stableEnds().get(partition.partition()) < commonEnd
            && each.atSource() instanceof TopicDefinition original) {
          ends.put(partition, new CopyAdmin.Position(original.topicId(), commonEnd, -1));
        }
      }
    }
    FetchLoop.peek(
        source,
        ends,
        (partition, batches) ->
            batches.stream()
                .filter(
                    batch ->
                        batch.baseOffset()
                            < requireNonNull(ends.get(partition)).offset() + SCANNED_OFFSETS_MAX)
                .forEach(batch -> note(partition, batch)));
  }

  /// Whether the source has committed a producer's transaction that was open at the common end.
  boolean hasCommitted(TopicDivergence topic, TopicPartition partition, long producerId) {
    if (!of(partition).containsKey(producerId) && scanned.add(partition)) {
      scan(topic, partition);
    }
    return of(partition).getOrDefault(producerId, false);
  }

  private void scan(TopicDivergence topic, TopicPartition partition) {
    long commonEnd = topic.commonEnds().get(partition.partition());
    long start = source.offsetAt(partition, Admin.EARLIEST);
    long end = source.offsetAt(partition, Admin.LATEST);
    if (start > commonEnd) {
      report.note(
          "the source has deleted its records of %s since the promotion, so the saved records may repeat a transaction that it had committed"
              .formatted(partition));
      return;
    }
    var range =
        new BatchStream.Range(commonEnd, Math.min(end, commonEnd + SCANNED_OFFSETS_MAX), false);
    BatchStream.scan(
        source,
        requireNonNull(topic.atSource()),
        partition,
        range,
        batch -> note(partition, batch));
  }

  private void note(TopicPartition partition, RecordBatch batch) {
    if (batch.isControl()) {
      ControlMarker.in(batch)
          .ifPresent(marker -> of(partition).putIfAbsent(batch.producerId(), marker.committed()));
    }
  }

  private Map<Long, Boolean> of(TopicPartition partition) {
    return outcomes.computeIfAbsent(partition, _ -> new HashMap<>());
  }
}
