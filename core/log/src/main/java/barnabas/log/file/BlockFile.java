package barnabas.log.file;

import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.SharedSync;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// The block index file of a segment: append-only entries of 32 bytes, each with its own checksum
/// (see docs/format/log.md). Reading stops at the first corrupt entry, and the rest is rebuilt by
/// scanning the segment. For use inside a disk task.
public final class BlockFile {

  /// Bytes of an entry.
  public static final int ENTRY_BYTES = 32;

  private static final int COVERED_BYTES = ENTRY_BYTES - 4;
  private static final int BYTES_MAX = 64 << 20;

  private BlockFile() {}

  /// Reads a segment's blocks, up to the first invalid entry or the first that exceeds `sizeMax`
  /// bytes of the segment.
  public static BlockTable read(Folder folder, LogId log, long segmentBase, long sizeMax)
      throws IOException {
    BlockTable table = new BlockTable();
    ByteBuffer bytes = bytes(folder, LogFiles.blocks(log, segmentBase));
    while (bytes.remaining() >= ENTRY_BYTES) {
      int at = bytes.position();
      int crc = crc(log, segmentBase, bytes.slice(at, COVERED_BYTES));
      int position = bytes.getInt();
      int end = bytes.getInt();
      int offsetDelta = bytes.getInt();
      int nextDelta = bytes.getInt();
      long maxTimestamp = bytes.getLong();
      int checksum = bytes.getInt();
      boolean joined =
          position == table.endPosition()
              && offsetDelta == table.endDelta()
              && end > position
              && nextDelta > offsetDelta;
      if (bytes.getInt() != crc || !joined || end > sizeMax) {
        break;
      }
      table.add(end, nextDelta, maxTimestamp, checksum, false);
    }
    table.stored(table.count());
    return table;
  }

  /// The bytes of the entries that are not stored yet.
  public static ByteBuffer unstored(LogId log, long segmentBase, BlockTable table) {
    int from = table.storedCount();
    ByteBuffer bytes = ByteBuffer.allocate((table.count() - from) * ENTRY_BYTES);
    for (int block = from; block < table.count(); block++) {
      int at = bytes.position();
      bytes.putInt(table.position(block)).putInt(table.end(block));
      bytes.putInt(table.offsetDelta(block)).putInt(table.nextDelta(block));
      bytes.putLong(table.maxTimestamp(block)).putInt(table.checksum(block));
      bytes.putInt(crc(log, segmentBase, bytes.slice(at, COVERED_BYTES)));
    }
    return bytes.flip();
  }

  /// Writes entries after the first `storedCount`, and syncs.
  static void append(
      Folder folder,
      LogId log,
      long segmentBase,
      int storedCount,
      ByteBuffer bytes,
      SharedSync syncs)
      throws IOException {
    DiskFile file = folder.open(LogFiles.blocks(log, segmentBase));
    try {
      file.write((long) storedCount * ENTRY_BYTES, bytes);
      syncs.add(file);
    } finally {
      file.close();
    }
  }

  /// Truncates the file to `count` entries, if it exists and is longer.
  public static void cut(Folder folder, LogId log, long segmentBase, int count) throws IOException {
    String path = LogFiles.blocks(log, segmentBase);
    if (!folder.exists(path)) {
      return;
    }
    DiskFile file = folder.open(path);
    try {
      if (file.size() > (long) count * ENTRY_BYTES) {
        file.resize((long) count * ENTRY_BYTES);
        file.sync();
      }
    } finally {
      file.close();
    }
  }

  /// Truncates the file to the blocks within the first `size` bytes of the segment. Must precede
  /// the segment's truncation, so that recovery never finds entries for missing blocks.
  public static void cutAt(Folder folder, LogId log, long segmentBase, int size)
      throws IOException {
    cut(folder, log, segmentBase, read(folder, log, segmentBase, size).count());
  }

  private static ByteBuffer bytes(Folder folder, String path) throws IOException {
    if (!folder.exists(path)) {
      return ByteBuffer.allocate(0);
    }
    DiskFile file = folder.open(path);
    try {
      ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), BYTES_MAX));
      file.read(0, bytes);
      return bytes.flip();
    } finally {
      file.close();
    }
  }

  private static int crc(LogId log, long segmentBase, ByteBuffer entry) {
    CRC32C crc = new CRC32C();
    ByteBuffer identity =
        ByteBuffer.allocate(28)
            .putLong(log.topicId().high())
            .putLong(log.topicId().low())
            .putInt(log.partition())
            .putLong(segmentBase);
    crc.update(identity.flip());
    crc.update(entry);
    return (int) crc.getValue();
  }
}
