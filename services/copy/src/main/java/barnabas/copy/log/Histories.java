package barnabas.copy.log;

import static java.util.Objects.requireNonNull;

import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.record.RecordBatch;
import barnabas.wire.OffsetForLeaderEpochResponse.EpochEndOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.zip.CRC32C;

/// Finds out whether a source still has the history of its copy (ADR 28). The evidence, from the
/// cheapest on:
///
/// 1. The mark of an earlier point shows that the source's metadata was not put back. So the source
///    has used no leader epoch twice.
/// 2. Then the end of a leader epoch shows up to where a log has kept the records of that epoch.
/// 3. For the rest, and for sources without marks, the last records are compared.
public final class Histories {

  private Histories() {}

  /// One side of a comparison.
  public record Side(Endpoint cluster, Map<String, TopicDefinition> topics) {}

  /// The offsets of a partition that are compared.
  ///
  /// @param provenEnd the histories are known to be equal before it
  public record Tail(long provenEnd, long end) {}

  /// Checks the followers whose source has got another leader epoch, or that are new. Afterwards
  /// each is verified or has a [PartitionFollower#fault].
  ///
  /// @param byRecords compares what the leader epochs do not prove
  public static void verify(
      Endpoint source,
      Collection<PartitionFollower> followers,
      Function<Map<TopicPartition, Tail>, Map<TopicPartition, Comparison>> byRecords) {
    List<PartitionFollower> due = followers.stream().filter(PartitionFollower::needsProof).toList();
    Map<TopicPartition, Integer> epochs = new TreeMap<>();
    due.stream()
        .filter(each -> each.provenEpoch() >= 0)
        .forEach(each -> epochs.put(each.partition, each.provenEpoch()));
    SortedMap<TopicPartition, EpochEndOffset> ends = source.epochEnds(epochs);
    Map<TopicPartition, Tail> tails = new TreeMap<>();
    for (PartitionFollower each : due) {
      // Without an end, the source has deleted all records of that epoch.
      long end =
          Math.max(
              each.goal().startOffset(),
              ends.getOrDefault(each.partition, EpochEndOffset.DEFAULT).endOffset());
      if (end >= each.endOffset()) {
        each.compared(Comparison.equal(each.endOffset()));
      } else if (end < each.provenEnd()) {
        each.compared(
            Comparison.different(
                end,
                "it has lost the records from offset %d on, as in an unclean election"
                    .formatted(end)));
      } else {
        tails.put(each.partition, new Tail(each.provenEnd(), each.endOffset()));
      }
    }
    Map<TopicPartition, Comparison> compared = tails.isEmpty() ? Map.of() : byRecords.apply(tails);
    due.stream()
        .filter(each -> tails.containsKey(each.partition))
        .forEach(each -> each.compared(requireNonNull(compared.get(each.partition))));
  }

  /// Compares the last records of partitions in two clusters. Nearly all end in the same batch,
  /// which a few fetches show for many partitions.
  public static Map<TopicPartition, Comparison> compare(
      Side source, Side copy, Map<TopicPartition, Tail> tails) {
    Map<TopicPartition, LastBatch> there = lastBatches(source, tails);
    Map<TopicPartition, LastBatch> here = lastBatches(copy, tails);
    Map<TopicPartition, Comparison> all = new TreeMap<>();
    Map<TopicPartition, Tail> shorter = new TreeMap<>();
    List<TopicPartition> rest = new ArrayList<>();
    tails.forEach(
        (partition, tail) -> {
          LastBatch own = here.get(partition);
          LastBatch other = there.get(partition);
          if (own != null && other != null && own.isEmpty && other.isEmpty) {
            // A search backwards through the gap of a promotion would read the whole log.
            shorter.put(
                partition, new Tail(tail.provenEnd, Math.max(own.baseOffset, other.baseOffset)));
          } else if (tail.end <= tail.provenEnd || (own != null && own.equals(other))) {
            all.put(partition, Comparison.equal(tail.end));
          } else {
            rest.add(partition);
          }
        });
    if (!shorter.isEmpty()) {
      compare(source, copy, shorter)
          .forEach(
              (partition, each) ->
                  all.put(
                      partition,
                      each.isEqual()
                          ? Comparison.equal(requireNonNull(tails.get(partition)).end)
                          : each));
    }
    Map<TopicPartition, LogView> copies = LogView.of(copy.cluster, copy.topics, rest);
    LogView.of(source.cluster, source.topics, rest)
        .forEach(
            (partition, original) -> {
              Tail tail = requireNonNull(tails.get(partition));
              all.put(
                  partition,
                  new RecordComparison(original, requireNonNull(copies.get(partition)))
                      .ofLast(tail.provenEnd, tail.end));
            });
    return all;
  }

  /// The fields that identify a batch in both clusters.
  private record LastBatch(
      long baseOffset, boolean isEmpty, long timestampMs, long producerId, long crc) {}

  private static Map<TopicPartition, LastBatch> lastBatches(
      Side side, Map<TopicPartition, Tail> tails) {
    Map<TopicPartition, CopyAdmin.Position> positions = new TreeMap<>();
    tails.forEach(
        (partition, tail) -> {
          if (tail.end > tail.provenEnd) {
            positions.put(
                partition,
                new CopyAdmin.Position(
                    requireNonNull(side.topics.get(partition.topic())).topicId(),
                    tail.end - 1,
                    -1));
          }
        });
    Map<TopicPartition, LastBatch> found = new HashMap<>();
    FetchLoop.peek(
        side.cluster,
        positions,
        (partition, batches) -> {
          RecordBatch last = batches.getFirst();
          long end = requireNonNull(tails.get(partition)).end;
          if (last.recordCount() == 0 ? last.baseOffset() < end : last.nextOffset() == end) {
            var crc = new CRC32C();
            crc.update(last.recordBytes());
            found.put(
                partition,
                new LastBatch(
                    last.baseOffset(),
                    last.recordCount() == 0,
                    last.maxTimestamp(),
                    last.producerId(),
                    crc.getValue()));
          }
        });
    return found;
  }
}
