package barnabas.copy.backup;

import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/// Collects the pieces of any partitions into packs, so that small ones need no object of their
/// own. Owned by one thread.
final class PackWriter {
  private static final int PACK_BYTES = 16 << 20;

  /// A pack is deleted only when all its pieces are, so a large topic does not share one.
  private static final int SHARED_PACK_BYTES_MAX = 1 << 20;

  private final Repository repository;
  private final String backupId;

  private final Set<PartitionBackup> unstored = new LinkedHashSet<>();
  private ByteBuffer pack = ByteBuffer.allocate(PACK_BYTES);
  private String name;

  /// The only topic in the pack; empty if it has several.
  private String topic = "";

  PackWriter(Repository repository, String backupId) {
    this.repository = repository;
    this.backupId = backupId;

    name = newName();
  }

  /// Adds consecutive batches.
  ///
  /// @param bytes those of `batches`
  Manifest.Piece add(PartitionBackup partition, List<RecordBatch> batches, ByteBuffer bytes) {
    ByteBuffer sealed = repository.seal(bytes);
    int length = sealed.remaining();
    boolean isOtherTopic = !partition.partition.topic().equals(topic);
    if (length > pack.remaining()
        || (isOtherTopic && length > SHARED_PACK_BYTES_MAX - pack.position())) {
      flush();
    }
    if (length > pack.capacity()) {
      pack = ByteBuffer.allocate(length);
    }
    long timestampMaxMs = -1;
    long firstCommitMs = Long.MAX_VALUE;
    for (RecordBatch batch : batches) {
      if (ControlMarker.isCommit(batch)) {
        firstCommitMs = Math.min(firstCommitMs, batch.maxTimestamp());
      } else if (!batch.isControl() && batch.recordCount() > 0) {
        timestampMaxMs = Math.max(timestampMaxMs, batch.maxTimestamp());
      }
    }
    var piece =
        new Manifest.Piece(
            name,
            pack.position(),
            length,
            Repository.sha256(sealed),
            batches.getLast().nextOffset(),
            timestampMaxMs,
            firstCommitMs);
    topic = isOtherTopic && pack.position() > 0 ? "" : partition.partition.topic();
    pack.put(sealed);
    changed(partition);
    return piece;
  }

  /// Tells the partition when the next flush has stored its pieces.
  void changed(PartitionBackup partition) {
    unstored.add(partition);
  }

  void flush() {
    if (pack.position() > 0) {
      repository.putPack(name, pack.flip());
      pack.clear();
      name = newName();
    }
    unstored.forEach(PartitionBackup::stored);
    unstored.clear();
  }

  private String newName() {
    return backupId + "-" + UUID.randomUUID();
  }
}
