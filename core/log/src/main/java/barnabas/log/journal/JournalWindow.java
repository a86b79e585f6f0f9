package barnabas.log.journal;

import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A sliding read buffer over the journal's ring. Owned by its replay.
final class JournalWindow {
  private static final int READ_AHEAD_BYTES = 1 << 20;

  private final DiskFile file;
  private final JournalHeader head;
  private final ByteBuffer buffer;
  private final CRC32C crc = new CRC32C();
  private long from;
  private long to;

  JournalWindow(DiskFile file, JournalHeader head) {
    this.file = file;
    this.head = head;
    this.buffer = Folder.alignedBuffer(head.groupBytesMax() + READ_AHEAD_BYTES);
    this.from = head.startPosition();
    this.to = from;
  }

  /// The head of the group that is expected at a position; null if it isn't there.
  JournalFormat.@Nullable GroupHeader groupHead(long position, long group) throws IOException {
    JournalFormat.GroupHeader found = groupHeadAt(position);
    return found != null && found.group() == group ? found : null;
  }

  /// The first valid header of a later group within this many bytes after a corrupt one; null if
  /// there is none.
  JournalFormat.@Nullable GroupHeader laterGroup(long position, long group, long searchedBytes)
      throws IOException {
    long searchEnd = position + searchedBytes;
    for (long at = position + Folder.SECTOR_BYTES; at <= searchEnd; at += Folder.SECTOR_BYTES) {
      JournalFormat.GroupHeader found = groupHeadAt(at);
      if (found != null && found.group() > group) {
        return found;
      }
    }
    return null;
  }

  /// The bytes of a group.
  ByteBuffer bytes(long position, int length) throws IOException {
    require(position, length);
    return buffer.slice((int) (position - from), length);
  }

  private JournalFormat.@Nullable GroupHeader groupHeadAt(long position) throws IOException {
    if (position - head.startPosition() + Folder.SECTOR_BYTES > head.capacityBytes()) {
      return null;
    }
    require(position, Folder.SECTOR_BYTES);
    JournalFormat.GroupHeader found = JournalFormat.groupHead(crc, buffer, (int) (position - from));
    boolean belongsHere =
        found != null
            && found.runId() == head.runId()
            && found.position() == position
            && found.length() >= JournalFormat.GROUP_HEAD_BYTES
            && found.length() <= head.groupBytesMax()
            && JournalFormat.roundUpToSectors(found.length())
                <= head.capacityBytes() - (position - head.startPosition());
    return belongsHere ? found : null;
  }

  /// Makes sure that a piece of the stream is in the buffer.
  private void require(long position, int length) throws IOException {
    if (position >= from && position + length <= to) {
      return;
    }
    keepFrom(position);
    long ringEnd = head.startPosition() + head.capacityBytes();
    while (to < Math.min(from + buffer.capacity(), ringEnd)) {
      long space = Math.min(from + buffer.capacity(), ringEnd) - to;
      int count = (int) Math.min(space, head.bytesToRingEnd(to));
      int start = (int) (to - from);
      buffer.limit(start + count).position(start);
      if (file.read(head.filePosition(to), buffer) < count) {
        throw new IOException(file.path() + " is shorter than the ring's capacity");
      }
      buffer.clear();
      to += count;
    }
  }

  /// Drops the bytes before `position` and moves the rest to the beginning of the buffer.
  private void keepFrom(long position) {
    if (position >= from && position < to) {
      int start = (int) (position - from);
      int length = (int) (to - position);
      buffer.put(0, buffer, start, length);
      from = position;
    } else {
      from = position;
      to = position;
    }
  }
}
