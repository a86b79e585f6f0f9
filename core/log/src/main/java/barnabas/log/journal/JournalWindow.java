package barnabas.log.journal;

import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A sliding read buffer over the stored groups. Owned by its replay.
final class JournalWindow {
  private static final int READ_AHEAD_BYTES = 1 << 20;

  private final GroupSource source;
  private final JournalHeader head;
  private final ByteBuffer buffer;
  private final CRC32C crc = new CRC32C();
  private long from;

  JournalWindow(GroupSource source, JournalHeader head) {
    this.source = source;
    this.head = head;
    this.buffer = Folder.alignedBuffer(head.groupBytesMax() + READ_AHEAD_BYTES).limit(0);
  }

  /// The header of the group that is expected at a position; null if it isn't there.
  JournalFormat.@Nullable GroupHeader groupHead(long position, long group) throws IOException {
    JournalFormat.GroupHeader found = groupHeadAt(position);
    return found != null && found.group() == group ? found : null;
  }

  /// The first valid header of a later group after a corrupt one; null if there is none.
  ///
  /// @param searchedBytes how far to search in each file, unless a later file has such a group
  JournalFormat.@Nullable GroupHeader laterGroup(long position, long group, long searchedBytes)
      throws IOException {
    JournalFormat.GroupHeader found = search(position, group, searchedBytes);
    long next = source.nextFile(position);
    if (found == null
        && next >= 0
        && laterGroup(next, group, searchedBytes) instanceof JournalFormat.GroupHeader later) {
      return Objects.requireNonNullElse(search(position, group, next - position), later);
    }
    return found;
  }

  private JournalFormat.@Nullable GroupHeader search(long position, long group, long bytes)
      throws IOException {
    for (long at = position;
        at <= position + bytes && bytes(at, 1).hasRemaining();
        at += Folder.SECTOR_BYTES) {
      JournalFormat.GroupHeader found = groupHeadAt(at);
      if (found != null && found.group() > group) {
        return found;
      }
    }
    return null;
  }

  /// Bytes from a position on; fewer if their file ends earlier.
  ByteBuffer bytes(long position, int length) throws IOException {
    if (position < from || position + length > from + buffer.limit()) {
      boolean overlaps =
          position >= from
              && position < from + buffer.limit()
              && buffer.limit() == buffer.capacity();
      buffer.position(overlaps ? (int) (position - from) : buffer.limit()).compact();
      from = position;
      // The next file's addresses may follow at once, but no group continues there.
      if (!overlaps || source.nextFile(position) != position + buffer.position()) {
        source.read(position + buffer.position(), buffer);
      }
      buffer.flip();
    }
    int index = (int) (position - from);
    return buffer.slice(index, Math.min(length, buffer.limit() - index));
  }

  private JournalFormat.@Nullable GroupHeader groupHeadAt(long position) throws IOException {
    ByteBuffer bytes = bytes(position, JournalFormat.GROUP_HEAD_BYTES);
    JournalFormat.GroupHeader found =
        bytes.limit() < JournalFormat.GROUP_HEAD_BYTES
            ? null
            : JournalFormat.groupHead(crc, bytes, 0);
    boolean belongsHere =
        found != null
            && found.runId() == head.runId()
            && found.position() == position
            && found.length() >= JournalFormat.GROUP_HEAD_BYTES
            && found.length() <= head.groupBytesMax();
    return belongsHere ? found : null;
  }
}
