package barnabas.copy.imports;

import barnabas.admin.records.CheckedBatches;
import barnabas.admin.text.ToolFailure;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Report;
import barnabas.record.RecordBatch;
import barnabas.wire.Uuid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The progress of one partition's import. Owned by one [RecordCopier] at a time; any thread may
/// read [#copiedOffset] and [#sourceEndOffset].
final class PartitionCopy {
  final TopicPartition partition;
  final Uuid targetId;
  private final Uuid sourceId;
  private final Runnable beforeGap;

  /// The target's committed end.
  volatile long copiedOffset;

  volatile long sourceEndOffset;

  /// The target's end after the batches that were handed out.
  private long endOffset;

  /// Beyond [#endOffset] if the source has deleted the records there.
  private long fetchOffset;

  private int lastEpoch = -1;
  private long startOffset;

  /// @param beforeGap runs before batches with a gap are taken
  PartitionCopy(
      TopicPartition partition, Uuid sourceId, Uuid targetId, long endOffset, Runnable beforeGap) {
    this.beforeGap = beforeGap;
    this.partition = partition;
    this.sourceId = sourceId;
    this.targetId = targetId;
    this.copiedOffset = endOffset;
    this.endOffset = endOffset;
    this.fetchOffset = endOffset;
  }

  static ToolFailure diverged(TopicPartition partition, String detail) {
    return new ToolFailure(
        "%s: the source no longer has the records that were copied (%s), as after an unclean election or a long interruption; delete the topic here to import it again"
            .formatted(partition, detail));
  }

  CopyAdmin.Position position() {
    return new CopyAdmin.Position(sourceId, fetchOffset, lastEpoch);
  }

  /// Advances beyond what was fetched.
  ///
  /// @return null if the target needs no change
  CopyAdmin.@Nullable Batches take(CopyAdmin.Fetched fetched) {
    if (fetched.hasDiverged()) {
      throw diverged(partition, "from offset " + fetched.data().divergingEpoch().endOffset());
    }
    sourceEndOffset = fetched.data().highWatermark();
    var checked = CheckedBatches.of(partition, fetchOffset, fetched);
    List<RecordBatch> batches = checked.all();
    if (checked.hasGap()) {
      beforeGap.run();
    }
    long before = endOffset;
    long start = fetched.data().logStartOffset();
    if (!batches.isEmpty()) {
      endOffset = Math.max(endOffset, batches.getLast().nextOffset());
      lastEpoch = batches.getLast().partitionLeaderEpoch();
    } else if (start > endOffset && start >= sourceEndOffset) {
      endOffset = start;
      lastEpoch = -1;
    }
    fetchOffset = Math.max(fetchOffset, endOffset);
    // A later start may lie within a batch that is still to come.
    start = Math.min(start, endOffset);
    if (batches.isEmpty() && start <= startOffset) {
      return null;
    }
    startOffset = start;
    return new CopyAdmin.Batches(targetId, before, start, checked.bytes());
  }

  /// Continues after the source has refused the position.
  void reposition(long sourceStart, long sourceEnd, Report report) {
    if (fetchOffset > sourceEnd) {
      throw diverged(partition, "it ends at offset " + sourceEnd);
    } else if (fetchOffset < sourceStart && endOffset > 0) {
      report.note(partition + ": the source has deleted records before they were copied");
    }
    fetchOffset = Math.max(fetchOffset, sourceStart);
    lastEpoch = -1;
  }
}
