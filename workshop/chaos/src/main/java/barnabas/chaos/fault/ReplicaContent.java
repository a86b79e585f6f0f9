package barnabas.chaos.fault;

import barnabas.record.Record;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The committed records in one replica's segments. Replicas compact at different times, so those
/// of a compacted topic must agree only on their common offsets and on each key's last value.
final class ReplicaContent {
  static final String PROMISE = "replicas are identical";
  private static final int BATCH_BYTES_MAX = 64 << 20;

  private final Replicas.Committed partition;
  private final String name;
  private final Map<Long, Stored> byOffset = new TreeMap<>();

  /// Without transactions, of which the aborted ones don't count.
  private final Map<ByteBuffer, Long> lastOfKey = new HashMap<>();

  private long end;

  private record Stored(int leaderEpoch, long producerId, long timestampMs, int contentHash) {}

  private ReplicaContent(Replicas.Committed partition, int node) {
    this.partition = partition;
    this.name = partition.name() + " on node " + node;
  }

  /// @throws Violation if committed records are missing or damaged
  static ReplicaContent read(Replicas.Committed partition, int node, Path folder)
      throws IOException {
    var content = new ReplicaContent(partition, node);

    try (Stream<Path> files = Files.list(folder)) {
      for (Path segment :
          files.filter(file -> FileCorrupter.segmentBase(file) >= 0).sorted().toList()) {
        RecordBatches.in(SegmentBytes.read(segment)).forEach(content::add);
      }
    }
    content.require(
        content.end >= partition.end(), "ends at " + content.end + ", before " + partition.end());
    long missing = partition.end() - partition.start() - content.count();
    content.require(partition.compacted() || missing == 0, "lacks " + missing + " records");
    return content;
  }

  private void add(RecordBatch batch) {
    require(batch.crcIsValid(), "is corrupt at " + batch.baseOffset());
    end = batch.nextOffset();
    for (Record record : batch.records(BATCH_BYTES_MAX)) {
      if (record.offset() >= partition.start() && record.offset() < partition.end()) {
        add(batch, record);
      }
    }
  }

  private void add(RecordBatch batch, Record record) {
    ByteBuffer key = record.key();
    int hash = Objects.hash(key, record.value());
    var stored =
        new Stored(batch.partitionLeaderEpoch(), batch.producerId(), record.timestampMs(), hash);
    require(byOffset.put(record.offset(), stored) == null, "repeats offset " + record.offset());
    if (partition.compacted() && key != null && !batch.isTransactional()) {
      ByteBuffer copy = ByteBuffer.allocate(key.remaining()).put(key.duplicate()).flip();
      if (record.value() == null) {
        lastOfKey.remove(copy);
      } else {
        lastOfKey.put(copy, record.offset());
      }
    }
  }

  int count() {
    return byOffset.size();
  }

  void requireSameAs(ReplicaContent other) {
    byOffset.forEach(
        (offset, here) -> {
          Stored there = other.byOffset.getOrDefault(offset, here);
          if (!here.equals(there)) {
            throw new Violation(
                PROMISE,
                "at %d, %s has %s and %s has %s".formatted(offset, name, here, other.name, there));
          }
        });
    require(lastOfKey.equals(other.lastOfKey), "has different latest values than " + other.name);
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new Violation(PROMISE, name + " " + otherwise);
    }
  }
}
