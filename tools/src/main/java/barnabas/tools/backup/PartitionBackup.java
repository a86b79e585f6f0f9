package barnabas.tools.backup;

import static java.util.Objects.requireNonNull;

import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.record.ImportedBatches;
import barnabas.record.MalformedBatchException;
import barnabas.record.RecordBatch;
import barnabas.tools.output.ToolFailure;
import barnabas.tools.transfer.Endpoint;
import barnabas.tools.transfer.TopicDefinition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/// Extends a partition's stored records up to a [BackupPoint]. Owned by one thread.
final class PartitionBackup {
  private static final int WAIT_MS = 200;
  private static final int EMPTY_FETCHES_MAX = 600;

  /// A compacted partition is read again when its pieces have doubled, and grown by this much.
  private static final long GROWTH_BYTES_MIN = 64 << 20;

  final TopicPartition partition;
  final TopicDefinition topic;
  private final BackupPoint point;
  private final List<Manifest.Piece> pieces = new ArrayList<>();
  private long startOffset;
  private long endOffset;
  private int lastEpoch;
  private long copiedMs;
  private long fullBytes;

  /// @param before what an earlier backup has of it
  PartitionBackup(TopicPartition partition, BackupPoint point, Manifest.StoredPartition before) {
    this.partition = partition;
    this.point = point;
    topic = requireNonNull(point.topics().get(partition.topic()));
    long start = requireNonNull(point.starts().get(partition));
    restartAt(start);
    if (before.endOffset() > targetOffset()) {
      throw lostRecords();
    } else if (before.endOffset() > start && !isOutdated(before)) {
      before.pieces().stream().filter(each -> each.endOffset() > start).forEach(pieces::add);
      endOffset = before.endOffset();
      lastEpoch = before.lastEpoch();
      copiedMs = before.copiedMs();
      fullBytes = before.fullBytes();
    }
  }

  /// It fetches at least once, since the log may have diverged from the stored records.
  ///
  /// @param bytes counts those that were read
  void copy(Endpoint cluster, PackWriter packs, LongAdder bytes, BooleanSupplier stopped) {
    int empty = 0;
    boolean isChecked = pieces.isEmpty();
    while (endOffset < targetOffset() || !isChecked) {
      if (stopped.getAsBoolean()) {
        return;
      }
      CopyAdmin.Fetched fetched = fetch(cluster);
      isChecked = true;
      List<RecordBatch> batches = Endpoint.batchesOf(partition, fetched);
      if (fetched.hasDiverged() || fetched.isOutOfRange()) {
        long start = requireNonNull(cluster.startOffsets(List.of(partition)).get(partition));
        if (start <= endOffset && !pieces.isEmpty()) {
          throw lostRecords();
        }
        restartAt(start);
      } else if (!batches.isEmpty()) {
        ByteBuffer read = checked(Endpoint.bytesOf(batches, fetched));
        pieces.add(packs.add(this, batches, read));
        endOffset = batches.getLast().nextOffset();
        lastEpoch = batches.getLast().partitionLeaderEpoch();
        bytes.add(read.remaining());
        empty = 0;
      } else if (++empty > EMPTY_FETCHES_MAX) {
        throw new ToolFailure(partition + ": offset " + endOffset + " can't be read");
      }
    }
    copiedMs = point.timeMs();
    fullBytes = fullBytes == 0 ? stored().bytes() : fullBytes;
    packs.changed(this);
  }

  Manifest.StoredPartition stored() {
    return new Manifest.StoredPartition(
        startOffset,
        endOffset,
        lastEpoch,
        point.settled().getOrDefault(partition, 0L),
        copiedMs,
        fullBytes,
        List.copyOf(pieces));
  }

  /// Otherwise this backup would become the newest, and pruning would delete the only copy.
  private ToolFailure lostRecords() {
    return new ToolFailure(
        "%s has lost records that the last backup has, as after an unclean election; restore them first, or give --full to go on without them"
            .formatted(partition));
  }

  private long targetOffset() {
    return requireNonNull(point.ends().get(partition));
  }

  private CopyAdmin.Fetched fetch(Endpoint cluster) {
    var position = new CopyAdmin.Position(topic.topicId(), endOffset, lastEpoch);
    int waitMs = endOffset < targetOffset() ? WAIT_MS : 0;
    return requireNonNull(cluster.fetch(Map.of(partition, position), false, waitMs).get(partition));
  }

  /// A restore would refuse what fails here.
  private ByteBuffer checked(ByteBuffer batches) {
    try {
      return ImportedBatches.of(batches).bytes();
    } catch (MalformedBatchException e) {
      throw new ToolFailure(partition + ": " + e.getMessage());
    }
  }

  /// Whether compaction may have removed tombstones or markers that the stored records lack, or
  /// most of those records.
  private boolean isOutdated(Manifest.StoredPartition before) {
    return topic.hasPolicy("compact")
        && (point.timeMs() - before.copiedMs()
                >= Long.parseLong(topic.config("delete.retention.ms").strip())
            || (before.fullBytes() > 0
                && before.bytes() > 2 * before.fullBytes() + GROWTH_BYTES_MIN));
  }

  private void restartAt(long offset) {
    pieces.clear();
    startOffset = offset;
    endOffset = offset;
    lastEpoch = -1;
    copiedMs = point.timeMs();
    fullBytes = 0;
  }
}
