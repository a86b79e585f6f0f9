package barnabas.sql.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.application.Received;
import barnabas.client.TopicPartition;
import barnabas.sql.engine.QueryCounters;
import barnabas.sql.topic.TableStore.Entry;
import barnabas.sql.topic.TableStore.Stale;
import barnabas.sql.type.Packed;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.Values;
import barnabas.wire.OwnTimestamps;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The offsets that a [TableStore] has applied from its topic. Decides whether a view may resume
/// from there. The layout is in docs/format/sql.md. Owned by the view's thread.
final class TableProgress {
  private static final byte[] TOPIC = {0, 0};
  private static final byte[] COMPLETE = {0, 1};
  private static final byte[] SKIPPED = {0, 2};
  private static final byte[] PURGED = {0, 3};
  private static final byte[] PARTITION = {0, 4};

  /// The interval for storing the time at which the table was last up to date, while it is idle.
  private static final long IDLE_WRITE_INTERVAL_MS = 600_000;

  /// The heap decides which records are too large to read.
  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  private final Topics topics;
  private final Topics.Topic topic;
  private final Map<TopicPartition, Mark> marks = new HashMap<>();
  private final Map<TopicPartition, Received> latest = new HashMap<>();

  /// The partitions whose last applied record has not been read again yet.
  private final Set<TopicPartition> unverified = new HashSet<>();

  private QueryCounters skipped = QueryCounters.NONE;
  private boolean skippedMore;

  private boolean isCompacted;

  /// For the partitions that were read from their start: the purged offsets before that.
  private final Map<TopicPartition, Long> purgedBefore = new HashMap<>();

  private final long beganNanos = System.nanoTime();

  /// The lowest `delete.retention.ms` that was seen during the first load; 0 outside of it.
  private long loadRetentionMs;

  /// The numbers of the records since the last changes.
  private final Map<TopicPartition, Long> counts = new HashMap<>();

  /// The rows reflect all that was committed before this time. Only release 0.4 reads it.
  private long completeMs;

  private long storedCompleteMs;

  /// The sum of the log start offsets when hidden rows were last removed.
  private long purgedOffsets;

  /// A partition's next offset, and the last record that was applied.
  ///
  /// @param lastOffset -1 without such a record
  private record Mark(long nextOffset, long lastOffset, int lastChecksum) {
    static final Mark NONE = new Mark(0, -1, 0);
  }

  private TableProgress(Topics topics, Topics.Topic topic) {
    this.topics = topics;
    this.topic = topic;
  }

  /// Reads the progress of a store, or begins it in an empty one.
  ///
  /// @param starts the log start offsets
  /// @throws Stale if the store can't be continued
  static TableProgress of(
      TableStore store, Topics topics, Topics.Topic topic, Map<TopicPartition, Long> starts) {
    var progress = new TableProgress(topics, topic);
    byte[] id = topic.id().getBytes(UTF_8);
    byte[] storedId = store.get(TOPIC);
    if (storedId == null) {
      progress.completeMs = System.currentTimeMillis();
      progress.loadRetentionMs = topics.deleteRetentionMs(topic.name());
      store.write(List.of(new Entry(TOPIC, id), progress.completeEntry(), progress.purged(starts)));
    } else if (Arrays.equals(id, storedId)) {
      progress.read(store);
      progress.resume(starts);
    } else {
      throw recreated();
    }
    progress.notePurged();
    return progress;
  }

  QueryCounters skipped() {
    return skipped;
  }

  /// The offset to resume at; null for the start. The last applied record is read again, to compare
  /// it.
  ///
  /// @throws Stale if the topic is no longer the one that was described
  @Nullable Long startOffset(Topics.Topic now, TopicPartition partition) {
    if (!now.id().equals(topic.id())) {
      throw recreated();
    }
    Mark mark = marks.get(partition);
    if (mark == null) {
      return null;
    }
    return unverified.contains(partition) ? mark.lastOffset : mark.nextOffset;
  }

  /// Notes a record that was read.
  ///
  /// @return false if the store already reflects it
  /// @throws Stale if it is not the record that the store reflects
  boolean advance(TableView.Change change) {
    Received record = change.record();
    Mark mark = marks.getOrDefault(record.partition(), Mark.NONE);
    if (record.offset() < mark.nextOffset) {
      if (!unverified.remove(record.partition())
          || record.offset() != mark.lastOffset
          || checksum(record) != mark.lastChecksum) {
        throw truncated(record.partition());
      }
      return false;
    }
    latest.put(record.partition(), record);
    counts.merge(record.partition(), 1L, Long::sum);
    if (change instanceof TableView.Skip skip) {
      skipped = skipped.with(skip.problem());
      skippedMore = true;
    }
    return true;
  }

  /// Checks a resumed store against the ends of the partitions, before anything is read.
  ///
  /// @throws Stale if the store can't be continued
  void verify(Map<TopicPartition, Long> ends) {
    marks.forEach(
        (partition, mark) -> {
          if (mark.nextOffset > ends.getOrDefault(partition, 0L)) {
            throw truncated(partition);
          }
        });
  }

  /// Notes that the rows reflect all that was committed before a time.
  void complete(long timeMs) {
    completeMs = timeMs;
    loadRetentionMs = 0;
  }

  /// The entries to write together with the rows of the records that were noted since the last
  /// call.
  ///
  /// @param positions the next offset of each partition
  /// @throws Stale if the store can't be continued
  List<Entry> changes(Map<TopicPartition, Long> positions) {
    requireTombstones(positions);
    List<Entry> changes = new ArrayList<>();
    positions.forEach((partition, position) -> move(partition, position, changes));
    latest.clear();
    counts.clear();
    if (skippedMore) {
      skippedMore = false;
      changes.add(new Entry(SKIPPED, Packed.of(HEAP_BYTES, ByteBuffer.wrap(skipped.bytes()))));
    }
    if (!changes.isEmpty() || completeMs - storedCompleteMs > IDLE_WRITE_INTERVAL_MS) {
      changes.add(completeEntry());
    }
    return changes;
  }

  /// Whether a quarter of the records that the rows came from were deleted. So the cost of reading
  /// all rows is spread over many records.
  boolean needsPurge(Map<TopicPartition, Long> starts) {
    long nextOffsets = marks.values().stream().mapToLong(Mark::nextOffset).sum();
    long deleted = sum(starts) - purgedOffsets;
    return deleted > 0 && 4 * deleted > nextOffsets - purgedOffsets;
  }

  /// The entry that notes that no row is older than these log start offsets.
  Entry purged(Map<TopicPartition, Long> starts) {
    purgedOffsets = sum(starts);
    return new Entry(PURGED, Packed.of(purgedOffsets));
  }

  private void read(TableStore store) {
    completeMs = number(store.get(COMPLETE));
    storedCompleteMs = completeMs;
    purgedOffsets = number(store.get(PURGED));
    for (TopicPartition partition : topic.partitions()) {
      if (store.get(key(partition)) instanceof byte[] stored) {
        @Nullable Object[] all = Packed.values(stored);
        marks.put(
            partition,
            new Mark(
                Packed.at(all, 0, Long.class),
                Packed.at(all, 1, Long.class),
                Packed.at(all, 2, Integer.class)));
      }
    }
    if (store.get(SKIPPED) instanceof byte[] stored) {
      @Nullable Object[] all = Packed.values(stored);
      skipped = QueryCounters.of(Values.bytes(Packed.at(all, 1, ByteBuffer.class)));
      if (skipped.unreadable() > 0 && Packed.at(all, 0, Long.class) < HEAP_BYTES) {
        throw new Stale("records were unreadable, and the heap is larger now");
      }
    }
  }

  private void resume(Map<TopicPartition, Long> starts) {
    try {
      isCompacted = topics.isCompacted(topic.name());
    } catch (SqlRefusal e) {
      if (e.kind() != SqlRefusal.Kind.FORBIDDEN) {
        throw e;
      }
      throw new Stale("the SQL server's own user lacks DESCRIBE_CONFIGS on the topic");
    }
    marks.forEach(
        (partition, mark) -> {
          long start = starts.getOrDefault(partition, 0L);
          if (start > mark.nextOffset) {
            throw new Stale(
                "records of partition %d were deleted before they were read"
                    .formatted(partition.partition()));
          } else if (start <= mark.lastOffset) {
            unverified.add(partition);
          }
        });
    skipped =
        skipped.withLatest(
            skipped.latest().stream()
                .filter(
                    each ->
                        each.offset()
                            >= starts.getOrDefault(
                                new TopicPartition(topic.name(), each.partition()), 0L))
                .toList());
  }

  private void move(TopicPartition partition, long position, List<Entry> changes) {
    Mark before = marks.getOrDefault(partition, Mark.NONE);
    if (position >= before.nextOffset && unverified.remove(partition) && !isCompacted) {
      // Only compaction removes a record from the middle of a log.
      throw truncated(partition);
    } else if (position > before.nextOffset) {
      Received record = latest.get(partition);
      Mark mark =
          record == null
              ? new Mark(position, before.lastOffset, before.lastChecksum)
              : new Mark(position, record.offset(), checksum(record));
      marks.put(partition, mark);
      changes.add(
          new Entry(
              key(partition), Packed.of(mark.nextOffset, mark.lastOffset, mark.lastChecksum)));
    }
  }

  /// No tombstone that is gone by now concerns a partition without rows.
  private void notePurged() {
    List<TopicPartition> unread =
        topic.partitions().stream().filter(each -> next(each) == 0).toList();
    if (!unread.isEmpty()) {
      purgedBefore.putAll(topics.purged(unread));
    }
  }

  /// The rule of backups and Iceberg tables: at a gap, the log tells whether compaction has removed
  /// a tombstone that was not read.
  private void requireTombstones(Map<TopicPartition, Long> positions) {
    List<TopicPartition> gaps =
        positions.entrySet().stream()
            .filter(
                each ->
                    each.getValue() - next(each.getKey()) > counts.getOrDefault(each.getKey(), 0L))
            .map(Map.Entry::getKey)
            .toList();
    if (!gaps.isEmpty()) {
      topics
          .purged(gaps)
          .forEach(
              (partition, offset) -> {
                if (offset > Math.max(next(partition), purgedBefore.getOrDefault(partition, 0L))) {
                  if (!outrunsPurges()) {
                    throw new Stale("compaction may have removed tombstones before they were read");
                  }
                  purgedBefore.put(partition, offset);
                }
              });
    }
  }

  private boolean outrunsPurges() {
    if (loadRetentionMs > 0) {
      loadRetentionMs = Math.min(loadRetentionMs, topics.deleteRetentionMs(topic.name()));
    }
    return OwnTimestamps.outrunsPurges(
        Duration.ofNanos(System.nanoTime() - beganNanos), loadRetentionMs);
  }

  private long next(TopicPartition partition) {
    return marks.getOrDefault(partition, Mark.NONE).nextOffset;
  }

  private Entry completeEntry() {
    storedCompleteMs = completeMs;
    return new Entry(COMPLETE, Packed.of(completeMs));
  }

  private static Stale recreated() {
    return new Stale("the topic was deleted and created again");
  }

  private static Stale truncated(TopicPartition partition) {
    return new Stale("partition " + partition.partition() + " was truncated");
  }

  private static byte[] key(TopicPartition partition) {
    return ByteBuffer.allocate(PARTITION.length + Integer.BYTES)
        .put(PARTITION)
        .putInt(partition.partition())
        .array();
  }

  private static long number(byte @Nullable [] stored) {
    return stored == null ? 0 : Packed.at(Packed.values(stored), 0, Long.class);
  }

  private static long sum(Map<TopicPartition, Long> offsets) {
    return offsets.values().stream().mapToLong(Long::longValue).sum();
  }

  private static int checksum(Received record) {
    var checksum = new CRC32C();
    checksum.update(Packed.of(record.timestampMs(), record.key()));
    if (record.value() instanceof ByteBuffer value) {
      checksum.update(value.duplicate());
    }
    return (int) checksum.getValue();
  }
}
