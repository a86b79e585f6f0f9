package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.client.TopicPartition;
import barnabas.copy.cluster.BatchStream;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.record.ControlMarker;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// Finds the committed records of a diverged topic that the source lacks.
///
/// Those are the records after the common end, and the earlier records of transactions that were
/// committed here after that end and aborted by the promotion.
public record UnsentRecords(Site site, SourceMarkers atSource, TopicDivergence divergence) {

  private static final int DECOMPRESSED_BYTES_MAX = 1 << 30;

  public long count() {
    return visit((_, _) -> {});
  }

  /// @return the number of records
  public long visit(BiConsumer<TopicPartition, Record> visitor) {
    TopicDefinition topic = divergence.topic();
    Map<TopicPartition, Long> starts = site.endpoint().startOffsets(topic.partitions());
    Map<TopicPartition, Long> ends = site.endpoint().endOffsets(topic.partitions());
    var count = new AtomicLong();
    for (TopicPartition partition : topic.partitions()) {
      int index = partition.partition();
      long from =
          Math.max(requireNonNull(starts.get(partition)), divergence.stableEnds().get(index));
      var range = new BatchStream.Range(from, requireNonNull(ends.get(partition)), false);
      Predicate<RecordBatch> isUnsent = unsent(partition, range);
      BatchStream.scan(
          site.endpoint(),
          topic,
          partition,
          range,
          batch -> {
            if (!batch.isControl() && isUnsent.test(batch)) {
              for (Record record : batch.records(DECOMPRESSED_BYTES_MAX)) {
                if (record.offset() >= from) {
                  visitor.accept(partition, record);
                  count.incrementAndGet();
                }
              }
            }
          });
    }
    return count.get();
  }

  private Predicate<RecordBatch> unsent(TopicPartition partition, BatchStream.Range range) {
    long commonEnd = divergence.commonEnds().get(partition.partition());
    Map<Long, NavigableMap<Long, ControlMarker>> markers = markers(partition, range);
    return batch -> {
      if (!batch.isTransactional()) {
        return batch.baseOffset() >= commonEnd;
      }
      Map.Entry<Long, ControlMarker> end =
          markers.getOrDefault(batch.producerId(), new TreeMap<>()).higherEntry(batch.baseOffset());
      return end != null
          && end.getValue().committed()
          && end.getKey() >= commonEnd
          && !(batch.baseOffset() < commonEnd
              && atSource.hasCommitted(divergence, partition, batch.producerId()));
    };
  }

  /// By producer and offset.
  private Map<Long, NavigableMap<Long, ControlMarker>> markers(
      TopicPartition partition, BatchStream.Range range) {
    Map<Long, NavigableMap<Long, ControlMarker>> all = new HashMap<>();
    BatchStream.scan(
        site.endpoint(),
        divergence.topic(),
        partition,
        range,
        batch -> {
          if (batch.isControl()) {
            ControlMarker.in(batch)
                .ifPresent(
                    marker ->
                        all.computeIfAbsent(batch.producerId(), _ -> new TreeMap<>())
                            .put(batch.baseOffset(), marker));
          }
        });
    return all;
  }
}
