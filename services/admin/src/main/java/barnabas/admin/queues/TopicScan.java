package barnabas.admin.queues;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.BatchReader;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.record.BoundedRecords;
import barnabas.record.MalformedBatchException;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import barnabas.record.UnusableCodecException;
import barnabas.world.HeapBudget;
import java.util.SortedMap;

/// Reads a topic's committed records up to its present end, one partition after another.
record TopicScan(BlockingAdmin admin) {
  private static final int FETCH_BYTES = 1 << 20;

  /// In the console, this is the broker's heap.
  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  private static final int RECORD_BYTES_MAX = Math.clamp(HEAP_BYTES / 16, 8 << 20, 16 << 20);

  /// Receives records, which are valid until it returns.
  interface Visitor {
    /// @return whether to continue
    boolean visit(TopicPartition partition, Record record);
  }

  void all(Topology.Topic topic, Visitor visitor) {
    SortedMap<TopicPartition, Long> ends = Lookups.offsets(admin, topic, Admin.LATEST);
    for (var start : Lookups.offsets(admin, topic, Admin.EARLIEST).entrySet()) {
      if (!range(
          start.getKey(), start.getValue(), ends.getOrDefault(start.getKey(), 0L), visitor)) {
        return;
      }
    }
  }

  /// @return false if the visitor has stopped it
  boolean range(TopicPartition partition, long from, long until, Visitor visitor) {
    var batches = new BatchReader(true, HeapBudget.Share.LARGE_BATCH.of(HEAP_BYTES));
    for (long next = from; next < until; ) {
      long offset = next;
      BatchReader.Fetched fetched =
          admin.ask(
              (one, reply) ->
                  batches.fetch(
                      one,
                      partition,
                      offset,
                      (int) Math.min(FETCH_BYTES, (until - offset) * 1_024),
                      reply));
      for (RecordBatch batch : fetched.batches()) {
        next = Math.max(next, batch.nextOffset());
        if (fetched.isVisible(batch) && !visit(partition, batch, offset, until, visitor)) {
          return false;
        }
      }
      if (next == offset) {
        throw new ToolFailure(
            "%s can't be read beyond offset %d: a transaction is open, or its leader has just changed; try again"
                .formatted(partition, offset));
      }
    }
    return true;
  }

  private static boolean visit(
      TopicPartition partition, RecordBatch batch, long from, long until, Visitor visitor) {
    try (var records = new BoundedRecords(batch, RECORD_BYTES_MAX)) {
      while (records.hasNext()) {
        Record record = records.next();
        if (record.offset() >= from
            && record.offset() < until
            && !visitor.visit(partition, record)) {
          return false;
        }
      }
      return true;
    } catch (MalformedBatchException | UnusableCodecException e) {
      throw new ToolFailure(
          "the batch at offset %d of %s can't be read: %s"
              .formatted(batch.baseOffset(), partition, e.getMessage()));
    }
  }
}
