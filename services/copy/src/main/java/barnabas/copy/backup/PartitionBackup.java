package barnabas.copy.backup;

import static java.util.Objects.requireNonNull;

import barnabas.admin.records.CheckedBatches;
import barnabas.admin.records.PartitionCursor;
import barnabas.admin.text.ToolFailure;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.record.ImportedBatches;
import barnabas.record.MalformedBatchException;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.world.Invariant;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/// Extends a partition's stored records up to a [BackupPoint]. Owned by one thread.
final class PartitionBackup {
  private static final int WAIT_MS_MAX = 120_000;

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
    PartitionCursor cursor = cursor(cluster);
    while (cursor.hasNext()) {
      if (stopped.getAsBoolean()) {
        return;
      }
      CheckedBatches batches = cursor.next(cluster.fetchBytes());
      if (batches.response().hasDiverged() || batches.response().isOutOfRange()) {
        long start = requireNonNull(cluster.startOffsets(List.of(partition)).get(partition));
        if (start <= endOffset && !pieces.isEmpty()) {
          throw lostRecords(partition);
        }
        restartAt(start);
        cursor = cursor(cluster);
      } else if (continues && hasPurgedUnread(batches, cluster)) {
        restartAt(startOffset);
        cursor = cursor(cluster);
      } else if (!batches.all().isEmpty()) {
        ByteBuffer read = checked(batches.bytes());
        pieces.add(packs.add(this, batches.all(), read));
        batches.all().forEach(this::advance);
        bytes.add(read.remaining());
      }
    }
    Invariant.check(endOffset >= targetOffset(), "a backup ends before its point", partition);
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
    var cursor =
        new PartitionCursor(
            cluster.source(partition, _ -> last, false, WAIT_MS_MAX),
            last.offset(),
            before.endOffset());
    while (cursor.hasNext()) {
      CheckedBatches first = cursor.next(1);
      if (first.response().hasDiverged()) {
        return Continuity.DIVERGED;
      } else if (first.response().isOutOfRange()) {
        break;
      } else if (!first.all().isEmpty()) {
        RecordBatch present = first.all().getFirst();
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
  private boolean hasPurgedUnread(CheckedBatches batches, Endpoint cluster) {
    return batches.mayLackTombstone(
        before.endOffset(),
        () -> cluster.purgedOffsets(List.of(partition)).getOrDefault(partition, Long.MAX_VALUE));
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

  /// Continues after the pieces.
  private PartitionCursor cursor(Endpoint cluster) {
    LongFunction<CopyAdmin.Position> position =
        offset -> new CopyAdmin.Position(topic.topicId(), offset, lastEpoch);
    return new PartitionCursor(
        cluster.source(partition, position, false, WAIT_MS_MAX), endOffset, targetOffset());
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
