package barnabas.admin.records;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.FetchBuffer;
import barnabas.client.Murmur2;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.record.BoundedRecords;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import barnabas.sockets.ProcessHeap;
import barnabas.wire.ErrorCode;
import barnabas.world.HeapBudget;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Finds the keys of a compacted topic that have a value outside the partition of their hash.
/// Clients hash keys differently, and added partitions change the hash's partition. Compaction
/// works within a partition, so an update or a tombstone must go where the value is.
public final class KeyLocations {

  /// Leaves every record to the hash of its key.
  public static final KeyLocations NONE = new KeyLocations("", "");

  /// The heap of an entry, without its key's bytes.
  private static final int ENTRY_BYTES = 250;

  private static final long HEAP_BYTES_MAX = ProcessHeap.BYTES / 4;

  private final String topic;
  private final String remedy;
  private final Map<ByteBuffer, SortedSet<Integer>> partitions = new HashMap<>();
  private long heapBytes;

  /// Whether the user may not learn if the topic is compacted.
  private boolean isUnknown;

  private KeyLocations(String topic, String remedy) {
    this.topic = topic;
    this.remedy = remedy;
  }

  /// Whether a producer would choose the record's partition by its key.
  public static boolean isPlacedByKey(ProducerRecord record) {
    return record.key() != null && record.partition() == ProducerRecord.ANY;
  }

  /// Reads the topic if it is compacted and has several partitions.
  ///
  /// @param wanted selects the keys to find
  /// @param hasTime is asked before each fetch
  /// @param remedy ends the message of a refusal
  /// @throws ToolFailure if the topic can't be read within the time and the heap
  public static KeyLocations find(
      BlockingAdmin admin,
      String name,
      Predicate<ByteBuffer> wanted,
      BooleanSupplier hasTime,
      String remedy) {
    var keys = new KeyLocations(name, remedy);
    Topology.Topic topic = Lookups.topic(admin, name);
    if (topic == null || topic.partitions().size() <= 1) {
      return keys;
    }
    Retention retention = Retention.ifAllowed(admin, name);
    keys.isUnknown = retention == null;
    if (retention != null && retention.compacts()) {
      int count = topic.partitions().size();
      try {
        keys.scan(
            admin,
            topic,
            hasTime,
            (key, index) -> Murmur2.partition(key, count) != index && wanted.test(key));
        if (!keys.partitions.isEmpty()) {
          // A key may have a value in its hash's partition too. Asking only now saves the heap for
          // all keys that are only there.
          keys.scan(
              admin,
              topic,
              hasTime,
              (key, index) ->
                  Murmur2.partition(key, count) == index && keys.partitions.containsKey(key));
        }
      } catch (ToolFailure failure) {
        throw keys.refusal(failure.code(), String.valueOf(failure.getMessage()));
      }
    }
    return keys;
  }

  /// A copy of the record for each partition in which its key has a value, or else the record.
  ///
  /// @throws ToolFailure for a tombstone that may miss its key's value
  public List<ProducerRecord> place(ProducerRecord record) {
    if (!isPlacedByKey(record)) {
      return List.of(record);
    } else if (isUnknown && record.value() == null) {
      throw refusal(ErrorCode.TOPIC_AUTHORIZATION_FAILED, "this user may not read its configs");
    }
    SortedSet<Integer> found = partitions.isEmpty() ? null : partitions.get(record.key());
    return found == null
        ? List.of(record)
        : found.stream()
            .map(
                index ->
                    new ProducerRecord(
                        topic,
                        index,
                        record.timestampMs(),
                        record.key(),
                        record.value(),
                        record.headers()))
            .toList();
  }

  private ToolFailure refusal(ErrorCode code, String reason) {
    return new ToolFailure(
        code,
        "can't look up which partitions of %s have the keys: %s; %s"
            .formatted(topic, reason, remedy));
  }

  /// Reads open transactions too, since they may commit.
  private void scan(
      BlockingAdmin admin,
      Topology.Topic described,
      BooleanSupplier hasTime,
      BiPredicate<ByteBuffer, Integer> wanted) {
    var buffer = new FetchBuffer(ProcessHeap.bytes(HeapBudget.Share.LARGE_BATCH));
    Map<TopicPartition, Long> ends = Lookups.offsets(admin, described, Admin.LATEST);
    for (var start : Lookups.offsets(admin, described, Admin.EARLIEST).entrySet()) {
      int index = start.getKey().partition();
      var cursor =
          new PartitionCursor(
              PartitionCursor.Source.of(admin, start.getKey(), false, buffer),
              start.getValue(),
              ends.getOrDefault(start.getKey(), 0L));
      while (cursor.hasNext()) {
        if (!hasTime.getAsBoolean()) {
          throw new ToolFailure("reading the topic takes too long");
        }
        for (RecordBatch batch : cursor.next(TopicScan.FETCH_BYTES).visible()) {
          cursor.visit(
              batch,
              TopicScan.RECORD_BYTES_MAX,
              record -> {
                if (record.key() instanceof ByteBuffer key && wanted.test(key, index)) {
                  note(key, index, hasValue(batch, record));
                }
                return true;
              });
        }
      }
    }
  }

  /// A transaction's tombstone may be aborted, and a record that is too large is read without its
  /// value.
  private static boolean hasValue(RecordBatch batch, Record record) {
    return record.value() != null
        || batch.isTransactional()
        || BoundedRecords.skipReason(record.headers()) != null;
  }

  private void note(ByteBuffer key, int index, boolean hasValue) {
    SortedSet<Integer> known = partitions.get(key);
    if (known == null && hasValue) {
      heapBytes += ENTRY_BYTES + key.remaining();
      if (heapBytes > HEAP_BYTES_MAX) {
        throw new ToolFailure("the keys need a larger heap");
      }
      ByteBuffer copy = ByteBuffer.allocate(key.remaining()).put(key.duplicate()).flip();
      partitions.put(copy, new TreeSet<>(Set.of(index)));
    } else if (known != null && hasValue) {
      known.add(index);
    } else if (known != null && known.remove(index) && known.isEmpty()) {
      partitions.remove(key);
      heapBytes -= ENTRY_BYTES + key.remaining();
    }
  }
}
