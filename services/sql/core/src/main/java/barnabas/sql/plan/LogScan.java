package barnabas.sql.plan;

import static java.util.Objects.requireNonNull;

import barnabas.client.Murmur2;
import barnabas.client.TopicPartition;
import barnabas.sql.expression.Records;
import barnabas.sql.expression.Source;
import barnabas.sql.topic.Ending;
import barnabas.sql.topic.TimestampMerge;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.SqlType;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Scans a stream up to the end offsets at the start of the query. Constraints on offsets,
/// partitions and a minimum ROWTIME use the log's indexes. A key constraint only moves the
/// partitions that Kafka's Java client would choose to the front, because other clients partition
/// differently.
final class LogScan implements Scan {
  private static final int STEP_RECORDS_MAX = 1_000;

  private final Topics topics;
  private final Records records;
  private final boolean endsEarly;
  private final Map<TopicPartition, Long> ends = new TreeMap<>();
  private final ArrayDeque<Map<TopicPartition, Long>> turns = new ArrayDeque<>();
  private @Nullable TimestampMerge<Records.Read> merge;

  /// @param endsEarly whether the query may end before the last record, and so has inferred its
  ///   columns from a sample
  LogScan(Topics topics, Records records, Bounds bounds, boolean endsEarly) {
    this.endsEarly = endsEarly;
    this.topics = topics;
    this.records = records;
    Source source = records.source();
    List<TopicPartition> all = topics.require(source.topic()).partitions();
    Set<Object> wanted = bounds.values("ROWPARTITION", SqlType.Simple.INTEGER);
    List<TopicPartition> partitions =
        all.stream().filter(each -> wanted == null || wanted.contains(each.partition())).toList();
    long highest = bounds.highest("ROWOFFSET");
    Topics.await(topics.ends(partitions))
        .forEach((partition, end) -> ends.put(partition, Math.min(end, highest + 1)));
    long fromMs = source.timestamp() == null ? bounds.lowest("ROWTIME") : 0;
    Map<TopicPartition, Long> starts =
        fromMs > 0 ? topics.at(partitions, fromMs) : topics.starts(partitions);
    starts.values().removeIf(offset -> offset < 0);
    long lowest = bounds.lowest("ROWOFFSET");
    starts.replaceAll((_, offset) -> Math.max(offset, lowest));
    starts.entrySet().removeIf(each -> each.getValue() >= ends.getOrDefault(each.getKey(), 0L));
    Map<TopicPartition, Long> likely = new TreeMap<>();
    // The bytes of a key with a schema depend on the schema that its producer used.
    boolean knowsBytes =
        source.window() == null
            && !source.keyFormat().hasSchema()
            && !source.keyFormat().hasEnvelope();
    for (List<@Nullable Object> key :
        Objects.requireNonNullElse(
            knowsBytes ? bounds.keys(source.fields(Source.Place.KEY)) : null,
            List.<List<@Nullable Object>>of())) {
      TopicPartition partition =
          all.get(Murmur2.partition(requireNonNull(records.keyBytes(key)), all.size()));
      if (starts.containsKey(partition)) {
        likely.put(partition, starts.remove(partition));
      }
    }
    Stream.of(likely, starts).filter(turn -> !turn.isEmpty()).forEach(turns::add);
  }

  @Override
  public boolean step(Rows rows) {
    if (merge == null) {
      Map<TopicPartition, Long> starts = turns.poll();
      if (starts == null) {
        return false;
      }
      Map<TopicPartition, Long> own = new TreeMap<>(ends);
      own.keySet().retainAll(starts.keySet());
      merge = new TimestampMerge<>(topics, starts, own, Ending.STOPS, records::read);
    }
    for (int count = 0; count < STEP_RECORDS_MAX && !rows.isFull(); count++) {
      Records.Read read = merge.await();
      if (read == null) {
        close();
        break;
      } else if (read.problem() != null) {
        if (endsEarly) {
          records.requireFitsGuess(read);
        }
        rows.add(read.problem());
      } else if (read.row() != null && !rows.add(read.row())) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void close() {
    if (merge != null) {
      merge.close();
      merge = null;
    }
  }
}
