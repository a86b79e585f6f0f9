package barnabas.admin.records;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.client.Admin;
import barnabas.client.FetchBuffer;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import barnabas.sockets.ProcessHeap;
import barnabas.world.HeapBudget;
import java.util.SortedMap;

/// Reads a topic's committed records up to its present end, one partition after another.
public record TopicScan(BlockingAdmin admin) {
  static final int FETCH_BYTES = 1 << 20;

  /// The limit on a record's size. It depends on the heap, because in the console a scan shares the
  /// broker's heap.
  static final int RECORD_BYTES_MAX = Math.clamp(ProcessHeap.BYTES / 16, 8 << 20, 16 << 20);

  /// Receives records, which are valid until it returns.
  public interface Visitor {
    /// @return whether to continue
    boolean visit(TopicPartition partition, Record record);
  }

  /// @throws ToolFailure at an open transaction
  public void all(Topology.Topic topic, Visitor visitor) {
    until(topic, Lookups.offsets(admin, topic, Admin.LATEST), visitor);
  }

  /// Ends each partition before its first open transaction.
  public void stable(Topology.Topic topic, Visitor visitor) {
    until(topic, Lookups.stableOffsets(admin, topic), visitor);
  }

  private void until(Topology.Topic topic, SortedMap<TopicPartition, Long> ends, Visitor visitor) {
    for (var start : Lookups.offsets(admin, topic, Admin.EARLIEST).entrySet()) {
      if (!range(
          start.getKey(),
          start.getValue(),
          ends.getOrDefault(start.getKey(), 0L),
          Long.MAX_VALUE,
          visitor)) {
        return;
      }
    }
  }

  /// @param leaderEpochMax later batches are skipped
  /// @return false if the visitor has stopped it
  public boolean range(
      TopicPartition partition, long from, long until, long leaderEpochMax, Visitor visitor) {
    var buffer = new FetchBuffer(ProcessHeap.bytes(HeapBudget.Share.LARGE_BATCH));
    var cursor =
        new PartitionCursor(PartitionCursor.Source.of(admin, partition, true, buffer), from, until);
    while (cursor.hasNext()) {
      int bytesMax = (int) Math.min(FETCH_BYTES, (until - cursor.offset()) * 1_024);
      for (RecordBatch batch : cursor.next(bytesMax).visible()) {
        if (batch.partitionLeaderEpoch() <= leaderEpochMax
            && !cursor.visit(batch, RECORD_BYTES_MAX, record -> visitor.visit(partition, record))) {
          return false;
        }
      }
    }
    return true;
  }
}
