package barnabas.log.journal;

import barnabas.log.file.FrameHeader;
import barnabas.world.Folder;
import barnabas.world.Invariant;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// Assembles the frames of several loops into the buffers of one direct write. Owned by the
/// journal's loop, and by its disk task during the write.
///
/// A *run* is a sequence of adjacent frames from one loop. A short run is copied into the group's
/// own buffer. A long run is written straight from the memory in which its loop encoded it, which
/// saves the copy. A direct write needs aligned sectors, so a padding frame before a long run gives
/// the run the same sector alignment in the group as in that memory. Only the partial sectors at
/// the two ends of a long run are copied.
final class JournalGroup {
  /// A run is long from this fraction of the largest group on.
  private static final int LONG_RUNS_PER_GROUP = 32;

  private final ByteBuffer copies;
  private final int longRunBytes;
  private final CRC32C crc = new CRC32C();
  private final List<ByteBuffer> parts = new ArrayList<>();

  /// Where the copied bytes begin that are in no part yet.
  private int copiedFrom;

  private long position;
  private int length;
  private int batchBytes;
  private int frameCount;
  private int mask;

  JournalGroup(int bytesMax) {
    this.copies = Folder.alignedBuffer(bytesMax);
    this.longRunBytes = Math.max(2 * Folder.SECTOR_BYTES, bytesMax / LONG_RUNS_PER_GROUP);
  }

  /// Empties the group.
  void begin(long newPosition, int newMask) {
    position = newPosition;
    parts.clear();
    copies.clear().position(JournalFormat.GROUP_HEAD_BYTES);
    copiedFrom = 0;
    length = JournalFormat.GROUP_HEAD_BYTES;
    batchBytes = 0;
    frameCount = 0;
    mask = newMask;
  }

  /// A lower bound.
  int batchBytes() {
    return batchBytes;
  }

  boolean isEmpty() {
    return frameCount == 0;
  }

  /// The bytes of its header and frames.
  int length() {
    return length;
  }

  /// Adds as many of one loop's frames as fit, as far as they are adjacent in memory.
  ///
  /// @param bytesMax the limit on the group's length
  /// @return their number
  int add(List<Frame> frames, int bytesMax) {
    int padding = paddingBefore(frames.getFirst());
    int count = fitting(frames, bytesMax - length - padding);
    boolean inPlace = bytesOf(frames, count) >= longRunBytes;
    if (!inPlace) {
      count = fitting(frames, bytesMax - length);
    } else if (padding > 0) {
      JournalFormat.putPadding(crc, copies, padding, mask);
      length += padding;
      frameCount++;
    }
    if (count > 0) {
      Frame first = frames.getFirst();
      for (int i = 0; i < count; i++) {
        Frame frame = frames.get(i);
        frame.place(position + length + frame.chainPosition - first.chainPosition, mask);
      }
      for (ByteBuffer slice : first.link.slices(first.index, bytesOf(frames, count))) {
        add(slice, inPlace);
      }
      batchBytes +=
          bytesOf(frames, count) - count * (FrameHeader.BYTES + JournalFormat.FRAME_ALIGNMENT - 1);
      frameCount += count;
    }
    return count;
  }

  /// Completes the group, and returns its buffers: whole, aligned sectors.
  List<ByteBuffer> seal(long runId, long number, int overlapped, int fileBytes) {
    while (copies.position() % Folder.SECTOR_BYTES != 0) {
      copies.putLong(0);
    }
    endCopies();
    JournalFormat.putGroupHead(
        crc,
        copies,
        new JournalFormat.GroupHeader(
            runId, number, position, length, frameCount, overlapped, fileBytes));
    return parts;
  }

  /// The size of the padding frame that aligns a frame in the group as it is in its page, or 0.
  private int paddingBefore(Frame frame) {
    int gap = Math.floorMod(frame.index - length, Folder.SECTOR_BYTES);
    return gap == 0 || gap >= FrameHeader.BYTES ? gap : gap + Folder.SECTOR_BYTES;
  }

  private static int fitting(List<Frame> frames, int bytesMax) {
    int count = 0;
    int left = bytesMax;
    while (count < frames.size()
        && frames.get(count).bytes <= left
        && (count == 0 || frames.get(count).follows(frames.get(count - 1)))) {
      left -= frames.get(count++).bytes;
    }
    return count;
  }

  private static int bytesOf(List<Frame> frames, int count) {
    int bytes = 0;
    for (int i = 0; i < count; i++) {
      bytes += frames.get(i).bytes;
    }
    return bytes;
  }

  private void add(ByteBuffer slice, boolean inPlace) {
    int size = slice.remaining();
    int head = inPlace ? Math.min(size, Math.floorMod(-length, Folder.SECTOR_BYTES)) : size;
    int sectors = (size - head) & -Folder.SECTOR_BYTES;
    copy(slice, 0, head);
    if (sectors > 0) {
      endCopies();
      parts.add(sectors == size ? slice : slice.slice(head, sectors));
    }
    copy(slice, head + sectors, size - head - sectors);
    length += size;
  }

  private void copy(ByteBuffer source, int from, int count) {
    copies.put(copies.position(), source, from, count).position(copies.position() + count);
  }

  private void endCopies() {
    int end = copies.position();
    Invariant.equal(
        end % Folder.SECTOR_BYTES, 0, "a part must be whole sectors", "a journal group");
    if (end > copiedFrom) {
      parts.add(copies.slice(copiedFrom, end - copiedFrom));
      copiedFrom = end;
    }
  }
}
