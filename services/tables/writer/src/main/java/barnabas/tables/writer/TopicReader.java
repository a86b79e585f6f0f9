package barnabas.tables.writer;

import static java.util.Objects.requireNonNull;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.records.CheckedBatches;
import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.client.CopyAdmin;
import barnabas.client.FetchBuffer;
import barnabas.client.FormerIds;
import barnabas.client.TopicPartition;
import barnabas.record.BoundedRecords;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import barnabas.schemas.client.RegistryException;
import barnabas.wire.OwnTimestamps;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Reads a topic's committed records from a table's position on, and checks that none is missing.
/// Owned by one thread.
final class TopicReader {
  private static final int FETCH_BYTES = 1 << 20;
  private static final int FETCH_WAIT_MS = 200;
  private static final int NAMED_MAX = 5;

  /// A larger record is read without its bytes.
  private static final int RECORD_BYTES_MAX = 8 << 20;

  private final BlockingAdmin admin;
  private final TableConfig config;
  private final TopicBounds bounds;
  private final FormerIds formerIds;
  private final Losses losses;
  private final FetchBuffer buffer = new FetchBuffer(Runtime.getRuntime().maxMemory() / 5);
  private final long[] offsets;
  private final int[] epochs;
  private final Deque<TopicPartition> unfinished = new ArrayDeque<>();

  /// See [Position#compacted].
  private final long[] compacted;

  /// Null while gaps are no loss.
  private Layout.@Nullable Mode guarded;

  private FirstLoad firstLoad = new FirstLoad();
  private boolean rewound;

  private @Nullable RuntimeException failure;

  /// The first records of a partition, which another topic has too.
  ///
  /// @param isSameEpoch false if an election may have replaced the last ones in one of the topics
  private record Shared(long end, boolean isSameEpoch) {}

  /// Takes records, which are valid until it returns.
  interface Sink {
    void add(int partition, Record record);

    boolean isFull();
  }

  /// @throws Blocked if the topic lacks the records at the position
  TopicReader(
      BlockingAdmin admin, TableConfig config, TopicBounds bounds, Position from, Losses losses) {
    this.admin = admin;
    this.config = config;
    this.bounds = bounds;
    this.losses = losses;
    formerIds = FormerIds.parse(config.formerIds());
    offsets = new long[bounds.partitionCount()];
    compacted = new long[offsets.length];
    epochs = new int[offsets.length];
    Arrays.fill(epochs, -1);
    rewound = from.rewound();
    if (from.topicId().isEmpty()) {
      bounds.starts().forEach((partition, start) -> offsets[partition.partition()] = start);
      bounds.ends().forEach((partition, end) -> compacted[partition.partition()] = end);
    } else if (!from.topicId().equals(bounds.id().toString())) {
      continueInCopy(from);
    } else if (from.offsets().size() > offsets.length) {
      throw new ToolFailure("the broker does not know all partitions yet");
    } else {
      for (int i = 0; i < from.offsets().size(); i++) {
        seek(i, from.offsets().get(i), from.epochs().get(i));
        compacted[i] = from.compacted(i);
      }
    }
    requireUnreadRecords();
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

  /// Blocks from now on where compaction has removed what the table needs: any record of a table
  /// that appends, and a tombstone of a table with keys.
  ///
  /// @param hasRows false if no tombstone that is gone by now can concern the table
  void guardAgainstCompaction(Layout.Mode mode, boolean hasRows, FirstLoad load) {
    guarded = mode;
    firstLoad = load;
    if (!hasRows) {
      load.begin(config);
    }
    if (mode != Layout.Mode.APPEND) {
      notePurged(
          bounds.starts().keySet().stream()
              .filter(each -> !hasRows || (offsets[each.partition()] == 0 && !rewound))
              .toList());
    }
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
        errorFiles,
        Arrays.stream(compacted).boxed().toList(),
        config.formerIds(),
        rewound,
        List.of());
  }

  /// Continues in another topic with the same name, as far as both have the same records: one is a
  /// copy of the other, or both are copies of a third.
  private void continueInCopy(Position from) {
    FormerIds earlier = FormerIds.parse(from.formerIds());
    List<TopicPartition> unsure = new ArrayList<>();
    for (int i = 0; i < from.offsets().size(); i++) {
      var partition = new TopicPartition(config.topic(), i);
      long next = from.offsets().get(i);
      int epoch = from.epochs().get(i);
      var direct =
          new Shared(
              formerIds.stableEnd(from.topicId(), i).orElse(0),
              epoch < 0 || epoch == formerIds.lastEpoch(from.topicId(), i));
      Shared longest = followCommonSources(direct, earlier, i);
      long shared = longest.end;
      if (shared < next) {
        rewound = true;
        losses.blockUnlessAccepted(
            "restore",
            "the topic was created again, or restored to an earlier point; resuming keeps all rows, also those of the offsets %d to %d of %s, and adds those that the table lacks from offset %1$d on"
                .formatted(shared, next - 1, partition));
      } else if (!longest.isSameEpoch && next > bounds.starts().getOrDefault(partition, 0L)) {
        unsure.add(partition);
      }
      if (i < offsets.length) {
        offsets[i] = Math.min(shared, next);
        compacted[i] = Math.min(shared, from.compacted(i));
      }
    }
    if (!unsure.isEmpty()) {
      // Restored batches have new leader epochs, so a fetch no longer detects an unclean election.
      losses.blockUnlessAccepted(
          "epoch",
          "the backup of %s ends in another leader epoch than the table; if that election was unclean, resuming keeps the lost records' rows and skips their replacements"
              .formatted(Counts.some(unsure, NAMED_MAX)));
    }
  }

  /// The longest run of records that this topic and an earlier one both have from a third.
  private Shared followCommonSources(Shared direct, FormerIds earlier, int partition) {
    Shared longest = direct;
    for (String id : earlier.ends().keySet()) {
      long end =
          Math.min(
              earlier.stableEnd(id, partition).orElse(0),
              formerIds.stableEnd(id, partition).orElse(0));
      if (FormerIds.isId(id) && end > longest.end) {
        longest =
            new Shared(end, earlier.lastEpoch(id, partition) == formerIds.lastEpoch(id, partition));
      }
    }
    return longest;
  }

  private void requireUnreadRecords() {
    List<String> lost = new ArrayList<>();
    bounds
        .starts()
        .forEach(
            (partition, start) -> {
              long next = offsets[partition.partition()];
              if (next < start) {
                lost.add("%d to %d of %s".formatted(next, start - 1, partition));
              }
            });
    if (!lost.isEmpty()) {
      losses.blockUnlessAccepted(
          "retention",
          "the offsets "
              + Counts.some(lost, NAMED_MAX)
              + " were deleted before the table had them");
    }
  }

  /// Only the log can tell, since the topic's configs may have changed since a compaction. The
  /// leader must be asked for its purges after the fetch.
  private void requireUncompacted(TopicPartition partition, CheckedBatches batches) {
    int index = partition.partition();
    long known = Math.max(offsets[index], compacted[index]);
    if (guarded == Layout.Mode.APPEND && batches.lacksRecordFrom(known, formerIds, index)) {
      losses.blockUnlessAccepted(
          "compaction",
          "compaction has removed records before the table had them, from offset %d of %s on; to prevent that, set min.compaction.lag.ms well above the commit interval"
              .formatted(known, partition));
      bounds.ends().forEach((each, end) -> compacted[each.partition()] = end);
      compacted[index] = Math.max(compacted[index], batches.nextOffset());
    } else if (guarded != null
        && guarded != Layout.Mode.APPEND
        && batches.lacksRecordFrom(offsets[index], formerIds, index)
        && requireNonNull(purged(List.of(partition)).get(partition)) > known) {
      if (!firstLoad.outrunsPurges()) {
        losses.blockUnlessAccepted(
            "compaction",
            "compaction may have removed tombstones before the table had them, from offset %d of %s on, so resuming may keep the rows of deleted keys; to prevent that, raise delete.retention.ms"
                .formatted(known, partition));
      }
      notePurged(bounds.starts().keySet());
    }
  }

  private void notePurged(Collection<TopicPartition> partitions) {
    if (!partitions.isEmpty()) {
      purged(partitions).forEach((each, offset) -> compacted[each.partition()] = offset);
    }
  }

  /// The offsets before which tombstones may be gone.
  private Map<TopicPartition, Long> purged(Collection<TopicPartition> partitions) {
    Map<TopicPartition, Long> asked = new TreeMap<>();
    partitions.forEach(each -> asked.put(each, OwnTimestamps.PURGED));
    SortedMap<TopicPartition, Long> answer =
        admin.ask((one, reply) -> one.listOffsets(asked, reply));
    Map<TopicPartition, Long> purged = new TreeMap<>(answer);
    purged.replaceAll((each, offset) -> Math.max(offset, formerIds.copiedEnd(each.partition())));
    return purged;
  }

  private void begin(TopicPartition partition) {
    int index = partition.partition();
    long start = requireNonNull(bounds.starts().get(partition));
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
      losses.blockUnlessAccepted(
          "election " + partition,
          partition + " has lost records that the table has, as after an unclean election");
      rewound = true;
      seek(
          index,
          Math.min(
              offsets[index],
              fetched.hasDiverged() ? fetched.data().divergingEpoch().endOffset() : end(partition)),
          -1);
      compacted[index] = Math.min(compacted[index], offsets[index]);
      return;
    } else if (fetched.isOutOfRange()) {
      throw new ToolFailure(partition + " no longer has offset " + offsets[index]);
    }
    var batches = CheckedBatches.of(partition, offsets[index], fetched);
    requireUncompacted(partition, batches);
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
