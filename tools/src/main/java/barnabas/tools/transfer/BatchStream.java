package barnabas.tools.transfer;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import barnabas.wire.ErrorCode;
import barnabas.wire.Uuid;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads the visible batches of a partition's range in order. Owned by one thread.
final class BatchStream {
  private static final int WAIT_MS = 200;

  /// A log that stays short of the range's end for this many fetches has been truncated.
  private static final int EMPTY_FETCHES_MAX = 100;

  private static final int DECOMPRESSED_BYTES_MAX = 1 << 30;

  private final Endpoint cluster;
  private final TopicPartition partition;
  private final Uuid topicId;
  private final Range range;
  private final ArrayDeque<RecordBatch> batches = new ArrayDeque<>();
  private final ArrayDeque<Record> records = new ArrayDeque<>();
  private long nextOffset;
  private boolean sawGap;

  /// The offsets from `from` to before `until`.
  record Range(long from, long until, boolean readCommitted) {}

  /// Retention has deleted the next records.
  static final class Deleted extends Exception {
    private static final long serialVersionUID = 1L;
  }

  BatchStream(Endpoint cluster, TopicPartition partition, Uuid topicId, Range range) {
    this.cluster = cluster;
    this.partition = partition;
    this.topicId = topicId;
    this.range = range;
    nextOffset = range.from();
  }

  /// The next batch, if none of its records was taken; else null. It may exceed the range.
  @Nullable RecordBatch wholeBatch() throws Deleted {
    return records.isEmpty() ? nextBatch() : null;
  }

  /// @return the number of its records in the range; at most that, if it has gaps
  long skipBatch() {
    RecordBatch batch = batches.remove();
    long offsets =
        Math.min(batch.nextOffset(), range.until()) - Math.max(batch.baseOffset(), range.from());
    return Math.clamp(offsets, 0, batch.recordCount());
  }

  /// The next record; null at the end.
  @Nullable Record record() throws Deleted {
    while (records.isEmpty() && nextBatch() != null) {
      for (Record record : batches.remove().records(DECOMPRESSED_BYTES_MAX)) {
        if (record.offset() >= range.from() && record.offset() < range.until()) {
          records.add(record);
        }
      }
    }
    return records.peek();
  }

  /// Reads on, and tells whether compaction has removed a record.
  boolean findGap() throws Deleted {
    while (!sawGap && nextBatch() != null) {
      batches.clear();
    }
    return sawGap;
  }

  /// Whether compaction has removed a record among those that were fetched.
  boolean sawGap() {
    return sawGap;
  }

  void skipRecord() {
    records.remove();
  }

  private @Nullable RecordBatch nextBatch() throws Deleted {
    for (int empty = 0; batches.isEmpty() && nextOffset < range.until(); ) {
      var position = new CopyAdmin.Position(topicId, nextOffset, -1);
      CopyAdmin.Fetched fetched =
          requireNonNull(
              cluster
                  .fetch(Map.of(partition, position), range.readCommitted(), WAIT_MS)
                  .get(partition));
      if (fetched.isOutOfRange()) {
        throw new Deleted();
      }
      List<RecordBatch> all = Endpoint.batchesOf(partition, fetched);
      if (!all.isEmpty()) {
        sawGap |= Endpoint.hasGap(nextOffset, all);
        nextOffset = all.getLast().nextOffset();
        batches.addAll(fetched.visibleBatches());
        empty = 0;
      } else if (++empty == EMPTY_FETCHES_MAX) {
        throw new ToolFailure(
            ErrorCode.OFFSET_NOT_AVAILABLE,
            partition + ": offset " + nextOffset + " can't be read");
      }
    }
    return batches.peek();
  }
}
