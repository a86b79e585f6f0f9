package barnabas.admin.records;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.facts.Activity;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds the keys of a compacted topic that have a value outside the partition of their hash.
/// Clients hash keys differently, and added partitions change the hash's partition. Compaction
/// works within a partition, so an update or a tombstone must go where the value is.
public final class KeyLocations {

  /// Leaves every record to the hash of its key.
  public static final KeyLocations NONE = new KeyLocations("", 0);

  /// The heap of an entry, without its key's bytes.
  private static final int ENTRY_BYTES = 250;

  private static final long HEAP_BYTES_MAX = ProcessHeap.BYTES / 4;

  /// The size of the largest topic that is read.
  private static final long TOPIC_BYTES_MAX = 1L << 30;

  private final String topic;
  private final int partitionCount;
  private final Map<ByteBuffer, SortedSet<Integer>> partitions = new HashMap<>();
  private final Map<ByteBuffer, CopyTimes> copyTimes = new HashMap<>();
  private long heapBytes;

  /// The refusal of tombstones, if the topic may be compacted but can't be read.
  private @Nullable ToolFailure unknown;

  /// The timestamps of a key's latest copies.
  ///
  /// @param firstMs that of the first copy; each further one has a millisecond more
  /// @param lastMs that of the last copy
  private record CopyTimes(long firstMs, long lastMs) {}

  private KeyLocations(String topic, int partitionCount) {
    this.topic = topic;
    this.partitionCount = partitionCount;
  }

  /// Whether a producer would choose the record's partition by its key.
  public static boolean isPlacedByKey(ProducerRecord record) {
    return record.key() != null && record.partition() == ProducerRecord.ANY;
  }

  /// Reads the topic if it is compacted and has several partitions, and else returns [#NONE].
  ///
  /// @param wanted selects the keys to find
  /// @param hasTime is asked before each fetch
  /// @param remedy ends the message of a refusal
  /// @throws ToolFailure if the topic can't be read within the limits
  public static KeyLocations find(
      BlockingAdmin admin,
      String name,
      Predicate<ByteBuffer> wanted,
      BooleanSupplier hasTime,
      String remedy) {
    return find(admin, name, wanted, hasTime, remedy, TOPIC_BYTES_MAX);
  }

  /// The same with another limit on the topic's size.
  public static KeyLocations find(
      BlockingAdmin admin,
      String name,
      Predicate<ByteBuffer> wanted,
      BooleanSupplier hasTime,
      String remedy,
      long bytesMax) {
    Topology.Topic topic = Lookups.topic(admin, name);
    if (topic == null || topic.partitions().size() <= 1) {
      return NONE;
    }
    Retention retention = Retention.ifAllowed(admin, name);
    if (retention == null ? isEmpty(admin, topic) : !retention.compacts()) {
      return NONE;
    }
    int count = topic.partitions().size();
    var keys = new KeyLocations(name, count);
    if (retention == null) {
      keys.unknown =
          new ToolFailure(
              ErrorCode.TOPIC_AUTHORIZATION_FAILED,
              "can't read the configs of %s, so a tombstone may miss its key's partition; %s"
                  .formatted(name, remedy));
      return keys;
    }
    try {
      requireWithin(bytesMax, sampledBytes(admin, topic));
      keys.scan(
          admin,
          topic,
          hasTime,
          bytesMax,
          (key, index) -> Murmur2.partition(key, count) != index && wanted.test(key));
      if (!keys.partitions.isEmpty()) {
        // A key may have a value in its hash's partition too. Asking only now saves the heap for
        // all keys that are only there.
        keys.scan(
            admin,
            topic,
            hasTime,
            bytesMax,
            (key, index) ->
                Murmur2.partition(key, count) == index && keys.partitions.containsKey(key));
      }
    } catch (ToolFailure failure) {
      throw new ToolFailure(
          failure.code(),
          "can't look up which partitions of %s have the keys: %s; %s"
              .formatted(name, failure.getMessage(), remedy));
    }
    return keys;
  }

  /// Refuses a tombstone of a user who may not read the topic's configs. Other records go by their
  /// hash then, since the role of a producer has no such permission, and most topics are not
  /// compacted.
  public void requirePlace(ProducerRecord record) {
    if (unknown != null && isPlacedByKey(record) && record.value() == null) {
      throw unknown;
    }
  }

  /// A copy of the record for each partition in which its key has a value, or else the record.
  ///
  /// An Iceberg table orders a key's records in different partitions by their timestamps, and is
  /// blocked by equal ones. So the last copy has the record's time, and the others earlier ones. It
  /// goes to the hash's partition, if that has a value.
  public List<ProducerRecord> place(ProducerRecord record) {
    requirePlace(record);
    if (!isPlacedByKey(record)
        || !(record.key() instanceof ByteBuffer key)
        || !(partitions.get(key) instanceof SortedSet<Integer> found)) {
      return List.of(record);
    } else if (found.size() == 1) {
      return List.of(copy(record, found.first(), record.timestampMs()));
    }
    List<Integer> order = new ArrayList<>(found);
    Integer ofHash = Murmur2.partition(key, partitionCount);
    if (order.remove(ofHash)) {
      order.add(ofHash);
    }
    int others = order.size() - 1;
    long ownMs =
        record.timestampMs() == ProducerRecord.NOW
            ? System.currentTimeMillis()
            : record.timestampMs();
    long lastMs = Math.max(ownMs, others);
    long firstMs = lastMs - others;
    if (copyTimes.get(key) instanceof CopyTimes before && firstMs <= before.lastMs()) {
      // Otherwise a copy could have the time of the previous record's copy in another partition.
      firstMs = Math.min(firstMs, before.firstMs());
    }
    copyTimes.put(key.duplicate(), new CopyTimes(firstMs, lastMs));
    List<ProducerRecord> copies = new ArrayList<>();
    for (int i = 0; i <= others; i++) {
      copies.add(copy(record, order.get(i), i == others ? lastMs : firstMs + i));
    }
    return copies;
  }

  private ProducerRecord copy(ProducerRecord record, int partition, long timestampMs) {
    return new ProducerRecord(
        topic, partition, timestampMs, record.key(), record.value(), record.headers());
  }

  private static boolean isEmpty(BlockingAdmin admin, Topology.Topic topic) {
    return Lookups.offsets(admin, topic, Admin.EARLIEST)
        .equals(Lookups.offsets(admin, topic, Admin.LATEST));
  }

  /// The brokers' sample lacks the newest records, so a scan also counts what it reads.
  private static long sampledBytes(BlockingAdmin admin, Topology.Topic topic) {
    Topology cluster = admin.ask((one, reply) -> one.brokers().list(reply));
    return new Activity(admin, cluster.brokers().keySet())
        .topic(topic.name(), Long.MAX_VALUE).partitions().stream()
            .mapToLong(each -> each.sizeBytes())
            .sum();
  }

  private static void requireWithin(long bytesMax, long bytes) {
    if (bytes > bytesMax) {
      throw new ToolFailure("the topic has more than %d MiB".formatted(bytesMax >> 20));
    }
  }

  /// Reads open transactions too, since they may commit.
  private void scan(
      BlockingAdmin admin,
      Topology.Topic described,
      BooleanSupplier hasTime,
      long bytesMax,
      BiPredicate<ByteBuffer, Integer> wanted) {
    var buffer = new FetchBuffer(ProcessHeap.bytes(HeapBudget.Share.LARGE_BATCH));
    long bytes = 0;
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
          bytes += batch.sizeInBytes();
          requireWithin(bytesMax, bytes);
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
        throw new ToolFailure("the keys need a larger heap, which -Xmx in BARNABAS_OPTS gives");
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
