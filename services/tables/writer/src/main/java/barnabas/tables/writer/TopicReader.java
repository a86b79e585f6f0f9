package barnabas.tables.writer;

import static java.util.Objects.requireNonNull;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.records.CheckedBatches;
import barnabas.admin.text.ToolFailure;
import barnabas.client.CopyAdmin;
import barnabas.client.FetchBuffer;
import barnabas.client.FormerIds;
import barnabas.client.TopicPartition;
import barnabas.record.BoundedRecords;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import barnabas.schemas.client.RegistryException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads a topic's committed records from a table's position on, and checks that none is missing.
/// Owned by one thread.
final class TopicReader {
  private static final Logger LOG = LoggerFactory.getLogger(TopicReader.class);
  private static final int FETCH_BYTES = 1 << 20;
  private static final int FETCH_WAIT_MS = 200;

  /// A larger record is read without its bytes.
  private static final int RECORD_BYTES_MAX = 8 << 20;

  private final BlockingAdmin admin;
  private final TableConfig config;
  private final TopicBounds bounds;
  private final Position from;
  private final FetchBuffer buffer = new FetchBuffer(Runtime.getRuntime().maxMemory() / 5);
  private final long[] offsets;
  private final int[] epochs;
  private final Deque<TopicPartition> unfinished = new ArrayDeque<>();
  private boolean refusesGaps;
  private boolean hasWarned;
  private @Nullable RuntimeException failure;

  /// Takes records, which are valid until it returns.
  interface Sink {
    void add(int partition, Record record);

    boolean isFull();
  }

  /// @throws Blocked if the topic lacks the records at the position
  TopicReader(BlockingAdmin admin, TableConfig config, TopicBounds bounds, Position from) {
    this.admin = admin;
    this.config = config;
    this.bounds = bounds;
    this.from = from;
    offsets = new long[bounds.partitionCount()];
    epochs = new int[offsets.length];
    Arrays.fill(epochs, -1);
    boolean same = from.topicId().equals(bounds.id().toString());
    if (same && from.offsets().size() > offsets.length) {
      throw new ToolFailure("the broker does not know all partitions yet");
    }
    FormerIds formerIds = config.formerIds();
    for (int i = 0; i < from.offsets().size(); i++) {
      long next = from.offsets().get(i);
      long shared = same ? next : formerIds.stableEnd(from.topicId(), i).orElse(0);
      if (shared < next) {
        blockUnlessResumed("the topic was created again, or restored to an earlier point");
      } else if (!same) {
        checkRestoredEpoch(new TopicPartition(config.topic(), i), formerIds);
      }
      if (i < offsets.length) {
        offsets[i] = Math.min(shared, next);
        epochs[i] = same ? from.epochs().get(i) : -1;
      }
    }
    List<TopicPartition> online = new ArrayList<>(bounds.starts().keySet());
    // A round may end before it has reached all.
    Collections.shuffle(online);
    online.forEach(this::begin);
    if (online.size() < offsets.length) {
      failure = new ToolFailure("a partition of the topic is offline");
    }
  }

  /// Leaves out the partitions without new records, whose leaders an earlier round has checked.
  void skipIdle() {
    unfinished.removeIf(each -> offsets[each.partition()] == end(each));
  }

  /// Blocks at a gap from now on, because compaction may have removed a tombstone there.
  void refuseGaps() {
    refusesGaps = true;
  }

  /// Reads up to the bounds, or until the sink is full or the time is over. It fetches at least
  /// once.
  void readInto(Sink sink, BooleanSupplier hasTime) {
    for (boolean first = true;
        !unfinished.isEmpty() && !sink.isFull() && (first || hasTime.getAsBoolean());
        first = false) {
      TopicPartition partition = unfinished.removeFirst();
      try {
        fetch(partition, sink, hasTime);
        if (offsets[partition.partition()] < end(partition)) {
          unfinished.addLast(partition);
        }
      } catch (ToolFailure | RegistryException e) {
        failure = e;
      }
    }
  }

  /// Throws why a partition could not be read. The records before that are worth a commit.
  void requireNoFailure() {
    if (failure != null) {
      throw failure;
    }
  }

  boolean isAtEnd() {
    return unfinished.isEmpty() && failure == null;
  }

  Position position(long completeMs, Map<String, Long> errorFiles) {
    return new Position(
        Position.FORMAT,
        bounds.id().toString(),
        Arrays.stream(offsets).boxed().toList(),
        Arrays.stream(epochs).boxed().toList(),
        completeMs,
        errorFiles);
  }

  /// @throws Blocked unless the operator has accepted the loss
  void blockUnlessResumed(String loss) {
    blockUnlessResumed(loss, from.token());
  }

  private void blockUnlessResumed(String loss, String token) {
    if (!List.of(token, from.token()).contains(config.resumeToken())) {
      throw new Blocked(loss, token);
    } else if (!hasWarned) {
      hasWarned = true;
      LOG.warn("the table of {} continues by iceberg.resume, although {}", config.topic(), loss);
    }
  }

  /// Restored batches have new leader epochs, so a fetch no longer detects an unclean election.
  private void checkRestoredEpoch(TopicPartition partition, FormerIds formerIds) {
    int index = partition.partition();
    int epoch = from.epochs().get(index);
    // The election was probably clean, so this token accepts no other loss.
    String token = "epoch-" + from.token();
    if (epoch >= 0
        && epoch != formerIds.lastEpoch(from.topicId(), index)
        && from.offsets().get(index) > bounds.starts().getOrDefault(partition, 0L)) {
      blockUnlessResumed(
          "the backup of %s ends in another leader epoch than the table; if that election was unclean, resuming keeps the lost records' rows and skips their replacements"
              .formatted(partition),
          token);
    }
  }

  private void begin(TopicPartition partition) {
    int index = partition.partition();
    long start = requireNonNull(bounds.starts().get(partition));
    if (offsets[index] < start && !from.topicId().isEmpty()) {
      blockUnlessResumed(
          "the offsets %d to %d of %s were deleted before the table had them"
              .formatted(offsets[index], start - 1, partition));
    }
    if (offsets[index] <= start) {
      seek(index, start, -1);
    }
    // Only a fetch tells whether a new leader has the last record.
    if (offsets[index] != end(partition)
        || (epochs[index] >= 0 && epochs[index] != bounds.epochs().get(index))) {
      unfinished.add(partition);
    }
  }

  private void fetch(TopicPartition partition, Sink sink, BooleanSupplier hasTime) {
    int index = partition.partition();
    int waitMs = offsets[index] < end(partition) ? FETCH_WAIT_MS : 0;
    var position = new CopyAdmin.Position(bounds.id(), offsets[index], epochs[index]);
    SortedMap<TopicPartition, CopyAdmin.Fetched> all =
        admin.ask(
            (one, reply) ->
                new CopyAdmin(one)
                    .fetch(
                        partition,
                        position,
                        new CopyAdmin.Limits(true, waitMs, FETCH_BYTES, 0),
                        buffer,
                        reply));
    CopyAdmin.Fetched fetched = requireNonNull(all.get(partition));
    if (fetched.hasDiverged() || (fetched.isOutOfRange() && offsets[index] > end(partition))) {
      blockUnlessResumed(
          partition + " has lost records that the table has, as after an unclean election");
      seek(
          index,
          Math.min(
              offsets[index],
              fetched.hasDiverged() ? fetched.data().divergingEpoch().endOffset() : end(partition)),
          -1);
      return;
    } else if (fetched.isOutOfRange()) {
      throw new ToolFailure(partition + " no longer has offset " + offsets[index]);
    }
    var batches = CheckedBatches.of(partition, offsets[index], fetched);
    if (refusesGaps && batches.hasGap()) {
      blockUnlessResumed(
          "the table was behind for longer than delete.retention.ms, so it may keep rows whose tombstones are gone");
    }
    for (RecordBatch batch : batches.visible()) {
      if (!read(index, batch, sink, hasTime)) {
        return;
      }
    }
    if (batches.nextOffset() > offsets[index]) {
      seek(index, batches.nextOffset(), batches.all().getLast().partitionLeaderEpoch());
    }
  }

  /// @return false if the sink is full, or the time is over
  private boolean read(int index, RecordBatch batch, Sink sink, BooleanSupplier hasTime) {
    try (var records = new BoundedRecords(batch, RECORD_BYTES_MAX)) {
      while (records.hasNext()) {
        Record record = records.next();
        if (record.offset() >= offsets[index]) {
          sink.add(index, record);
          seek(index, record.offset() + 1, batch.partitionLeaderEpoch());
          if (sink.isFull() || !hasTime.getAsBoolean()) {
            return false;
          }
        }
      }
      return true;
    }
  }

  private void seek(int index, long offset, int epoch) {
    offsets[index] = offset;
    epochs[index] = epoch;
  }

  private long end(TopicPartition partition) {
    return requireNonNull(bounds.ends().get(partition));
  }
}
