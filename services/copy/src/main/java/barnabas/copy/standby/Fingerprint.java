package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.admin.records.CheckedBatches;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.record.RecordBatch;
import barnabas.wire.Uuid;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// The fields that identify a batch in both clusters, without its bytes.
///
/// @param crc of the records' bytes; -1 if compaction has encoded them again
record Fingerprint(
    long baseOffset,
    long nextOffset,
    boolean isWhole,
    long timestampMs,
    long producerId,
    long crc) {

  static Fingerprint of(RecordBatch batch) {
    var crc = new CRC32C();
    crc.update(batch.recordBytes());
    return new Fingerprint(
        batch.baseOffset(),
        batch.nextOffset(),
        isWhole(batch),
        batch.maxTimestamp(),
        batch.producerId(),
        batch.hasDeleteHorizon() ? -1 : crc.getValue());
  }

  /// Whether compaction has removed none of the batch's records.
  static boolean isWhole(RecordBatch batch) {
    return batch.recordCount() == batch.nextOffset() - batch.baseOffset();
  }

  /// The last batch of each partition. A partition that retention has emptied meanwhile has none.
  ///
  /// @param ends of partitions that have records
  static Map<TopicPartition, Fingerprint> ofLastBatches(
      Endpoint cluster, Map<TopicPartition, Long> ends, Map<String, TopicDefinition> topics) {
    Map<TopicPartition, CopyAdmin.Position> missing = new TreeMap<>();
    ends.forEach(
        (partition, end) -> {
          Uuid id = requireNonNull(topics.get(partition.topic())).topicId();
          missing.put(partition, new CopyAdmin.Position(id, end - 1, -1));
        });
    Map<TopicPartition, Fingerprint> found = new TreeMap<>();
    var reads = new FetchLoop(cluster);
    while (!missing.isEmpty()) {
      reads
          .fetch(missing)
          .forEach(
              (partition, fetched) -> {
                long offset = requireNonNull(missing.get(partition)).offset();
                List<RecordBatch> batches = CheckedBatches.of(partition, offset, fetched).all();
                if (!batches.isEmpty()) {
                  found.put(partition, of(batches.getFirst()));
                }
                if (!batches.isEmpty() || fetched.isOutOfRange()) {
                  missing.remove(partition);
                }
              });
    }
    return found;
  }

  /// Whether two logs that have these batches are different logs. Each cluster compacts by itself,
  /// so a batch that lacks records contradicts nothing.
  boolean contradicts(Fingerprint other) {
    boolean overlaps = baseOffset < other.nextOffset && other.baseOffset < nextOffset;
    return overlaps && isWhole && other.isWhole && !matches(other);
  }

  /// Whether both are certainly the same batch.
  boolean matches(Fingerprint other) {
    return isWhole
        && other.isWhole
        && baseOffset == other.baseOffset
        && nextOffset == other.nextOffset
        && timestampMs == other.timestampMs
        && producerId == other.producerId
        && (crc == other.crc || crc < 0 || other.crc < 0);
  }
}
