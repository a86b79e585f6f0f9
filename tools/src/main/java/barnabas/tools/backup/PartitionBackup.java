package barnabas.tools.backup;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.record.ImportedBatches;
import barnabas.record.MalformedBatchException;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.tools.transfer.Endpoint;
import barnabas.tools.transfer.TopicDefinition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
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
  private final Manifest.StoredPartition before;
  private final NavigableMap<Integer, Long> epochStarts = new TreeMap<>();
  private final List<Manifest.Piece> pieces = new ArrayList<>();
  private long startOffset;
  private long endOffset;
  private int lastEpoch;
  private int lastCrc;
  private long copiedMs;
  private long fullBytes;
  private long purgedOffset;
  private boolean hasBegun;

  /// Whether the pieces begin with those of the earlier backup.
  private boolean continues;

  /// @param before what an earlier backup has of it
  PartitionBackup(
      TopicDefinition topic,
      TopicPartition partition,
      BackupPoint point,
      Manifest.StoredPartition before) {
    this.topic = topic;
    this.partition = partition;
    this.point = point;
    this.before = before;
    if (before.endOffset() > targetOffset()) {
      throw lostRecords(partition);
    }
  }

  /// @param bytes counts those that were read
  void copy(
      Endpoint cluster,
      Repository repository,
      PackWriter packs,
      LongAdder bytes,
      BooleanSupplier stopped) {
    begin(cluster, repository);
    int empty = 0;
    while (endOffset < targetOffset()) {
      if (stopped.getAsBoolean()) {
        return;
      }
      CopyAdmin.Fetched fetched = fetch(cluster);
      List<RecordBatch> batches = Endpoint.batchesOf(partition, fetched);
      if (fetched.hasDiverged() || fetched.isOutOfRange()) {
        long start = requireNonNull(cluster.startOffsets(List.of(partition)).get(partition));
        if (start <= endOffset && !pieces.isEmpty()) {
          throw lostRecords(partition);
        }
        restartAt(start);
      } else if (continues && Endpoint.hasGap(endOffset, batches) && hasPurgedUnread(cluster)) {
        restartAt(startOffset);
      } else if (!batches.isEmpty()) {
        ByteBuffer read = checked(Endpoint.bytesOf(batches, fetched));
        pieces.add(packs.add(this, batches, read));
        batches.forEach(this::advance);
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
    if (!hasBegun) {
      return before;
    }
    return new Manifest.StoredPartition(
        startOffset,
        endOffset,
        lastEpoch,
        point.settled().getOrDefault(partition, 0L),
        copiedMs,
        fullBytes,
        lastCrc,
        purgedOffset,
        new TreeMap<>(epochStarts),
        List.copyOf(pieces));
  }

  /// Otherwise this backup would become the newest, and pruning would delete the only copy.
  static ToolFailure lostRecords(TopicPartition partition) {
    return new ToolFailure(
        "%s has lost records that the last backup has, as after an unclean election or a rollback; restore them first, or give --full to go on without them"
            .formatted(partition));
  }

  /// Takes over the earlier backup's pieces if they are still right.
  private void begin(Endpoint cluster, Repository repository) {
    restartAt(requireNonNull(point.starts().get(partition)));
    hasBegun = true;
    if (before.endOffset() <= startOffset || before.pieces().isEmpty()) {
      return;
    }
    Continuity continuity = continuity(cluster, repository);
    refuseIfDiverged(continuity);
    continues = continuity == Continuity.SAME && !isOutdated();
    if (continues) {
      before.pieces().stream().filter(each -> each.endOffset() > startOffset).forEach(pieces::add);
      epochStarts.putAll(requireNonNull(before.epochStarts()));
      endOffset = before.endOffset();
      lastEpoch = before.lastEpoch();
      lastCrc = before.lastCrc();
      copiedMs = before.copiedMs();
      fullBytes = before.fullBytes();
      purgedOffset = before.purgedOffset();
    }
  }

  private void refuseIfDiverged(Continuity continuity) {
    if (continuity == Continuity.DIVERGED) {
      throw lostRecords(partition);
    }
  }

  private Continuity continuity(Endpoint cluster, Repository repository) {
    var last = new CopyAdmin.Position(topic.topicId(), before.endOffset() - 1, before.lastEpoch());
    for (int empty = 0; empty < EMPTY_FETCHES_MAX; empty++) {
      CopyAdmin.Fetched fetched = cluster.fetchFirst(partition, last, WAIT_MS);
      List<RecordBatch> batches = Endpoint.batchesOf(partition, fetched);
      if (fetched.hasDiverged()) {
        return Continuity.DIVERGED;
      } else if (fetched.isOutOfRange()) {
        break;
      } else if (!batches.isEmpty()) {
        RecordBatch present = batches.getFirst();
        return present.crc() == before.lastCrc() && present.nextOffset() == before.endOffset()
            ? Continuity.SAME
            : Continuity.of(lastStoredBatch(repository), present);
      }
    }
    return Continuity.UNKNOWN;
  }

  private RecordBatch lastStoredBatch(Repository repository) {
    List<RecordBatch> batches = new ArrayList<>();
    try {
      RecordBatches.in(repository.batches(before.pieces().getLast())).forEach(batches::add);
    } catch (ToolFailure damaged) {
      throw new ToolFailure(damaged.getMessage() + "; --full reads everything again");
    }
    return batches.getLast();
  }

  /// Whether compaction may have removed a tombstone or marker that the earlier backup lacks.
  private boolean hasPurgedUnread(Endpoint cluster) {
    return cluster.purgedOffsets(List.of(partition)).getOrDefault(partition, Long.MAX_VALUE)
        > before.endOffset();
  }

  private void advance(RecordBatch batch) {
    epochStarts.putIfAbsent(batch.partitionLeaderEpoch(), batch.baseOffset());
    endOffset = batch.nextOffset();
    lastEpoch = batch.partitionLeaderEpoch();
    lastCrc = batch.crc();
  }

  private long targetOffset() {
    return requireNonNull(point.ends().get(partition));
  }

  private CopyAdmin.Fetched fetch(Endpoint cluster) {
    var position = new CopyAdmin.Position(topic.topicId(), endOffset, lastEpoch);

    return requireNonNull(
        cluster.fetch(Map.of(partition, position), false, WAIT_MS).get(partition));
  }

  /// A restore would refuse what fails here.
  private ByteBuffer checked(ByteBuffer batches) {
    try {
      return ImportedBatches.of(batches).bytes();
    } catch (MalformedBatchException e) {
      throw new ToolFailure(partition + ": " + e.getMessage());
    }
  }

  /// A rollback can undo a deletion of the first records. And the copy of a topic that is no longer
  /// compacted would keep the values of deleted keys.
  private boolean isOutdated() {
    if (before.isUnverified() || before.startOffset() > startOffset) {
      return true;
    }
    return topic.hasPolicy("compact")
        ? before.fullBytes() > 0 && before.bytes() > 2 * before.fullBytes() + GROWTH_BYTES_MIN
        : purgedOffset > before.purgedOffset();
  }

  private void restartAt(long offset) {
    continues = false;
    pieces.clear();
    epochStarts.clear();
    purgedOffset = point.purged().getOrDefault(partition, 0L);
    startOffset = offset;
    endOffset = offset;
    lastEpoch = -1;
    copiedMs = point.timeMs();
    fullBytes = 0;
  }
}
