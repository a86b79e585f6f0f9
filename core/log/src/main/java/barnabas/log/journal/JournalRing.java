package barnabas.log.journal;

import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The journal's ring file during writing: the next group, the header and the stream position.
/// Owned by the journal's loop; the blocking methods run in disk tasks that the loop waits for.
public final class JournalRing {
  /// Shared and never changed: direct memory is freed only by a collection.
  private static final ByteBuffer ZEROS = Folder.alignedBuffer(512 << 10);

  private final DiskFile file;

  private final ByteBuffer block = Folder.alignedBuffer(Folder.BLOCK_BYTES);
  private final JournalGroup group;

  private JournalHeader head;
  private long nextGroup;
  private long endPosition;

  JournalRing(DiskFile file, JournalHeader head) {
    this.file = file;
    this.head = head;
    this.group = new JournalGroup(head.groupBytesMax());
    this.nextGroup = head.tailGroup();
    this.endPosition = head.tailPosition();
    beginGroup();
  }

  JournalHeader head() {
    return head;
  }

  DiskFile file() {
    return file;
  }

  /// The number that the group being gathered has.
  long nextGroup() {
    return nextGroup;
  }

  /// The stream position after the last group that was written.
  long endPosition() {
    return endPosition;
  }

  /// The size of the live data, from the tail to the end.
  long liveBytes() {
    return endPosition - head.tailPosition();
  }

  boolean groupIsEmpty() {
    return group.isEmpty();
  }

  /// Bytes of the group that is being gathered.
  int groupBytes() {
    return group.length();
  }

  /// Adds one loop's consecutive frames to the current group, as far as the group and the ring have
  /// space, and returns their number.
  int gather(List<FrameBuffer.Frame> frames) {
    return group.add(
        frames, (int) Math.min(head.groupBytesMax(), head.capacityBytes() - liveBytes()));
  }

  /// Writes the gathered group; durable on return. Blocks. The part with the group's header is
  /// written last.
  void writeGroup() throws IOException {
    long beforeWrap = head.bytesToRingEnd(endPosition);
    List<ByteBuffer> first = new ArrayList<>();
    List<ByteBuffer> wrapped = new ArrayList<>();
    long at = 0;
    for (ByteBuffer part : group.seal(head.runId(), nextGroup, endPosition)) {
      int size = part.remaining();
      int fitting = Math.clamp(beforeWrap - at, 0, size);
      if (fitting < size) {
        wrapped.add(part.slice(fitting, size - fitting));
      }
      if (fitting > 0) {
        first.add(part.limit(fitting));
      }
      at += size;
    }
    if (!wrapped.isEmpty()) {
      file.write(head.filePosition(endPosition + beforeWrap), wrapped);
    }
    file.write(head.filePosition(endPosition), first);
  }

  /// Advances past the group that was written.
  void groupWritten() {
    endPosition += JournalFormat.blocks(group.length());
    nextGroup++;
    beginGroup();
  }

  /// Writes a head, both copies; durable on return. Blocks.
  public void writeHead(JournalHeader newHead) throws IOException {
    writeHead(file, block, newHead);
  }

  /// The same for a ring that is not in use.
  ///
  /// @param block an aligned buffer of a block
  public static void writeHead(DiskFile file, ByteBuffer block, JournalHeader head)
      throws IOException {
    JournalFormat.putHead(block, head);
    file.write(0, block.position(0));
    file.write(Folder.BLOCK_BYTES, block.position(0));
  }

  /// Adopts a header that has been written.
  void headWritten(JournalHeader newHead) {
    head = newHead;
  }

  /// Whether the live data from this tail on does not wrap around the ring's end.
  boolean isContiguousFrom(long tailPosition) {
    return endPosition - tailPosition <= head.bytesToRingEnd(tailPosition);
  }

  /// Writes zeros into a piece of the file that is to become part of the ring. Blocks.
  ///
  /// @return bytes written, a multiple of a block, at most up to `toBytes` of ring
  static long zeroFill(DiskFile file, long fromBytes, long toBytes) throws IOException {

    int count = (int) Math.min(ZEROS.capacity(), toBytes - fromBytes);
    file.write(JournalFormat.HEADS_BYTES + fromBytes, ZEROS.slice(0, count));
    return count;
  }

  private void beginGroup() {
    group.begin(JournalFormat.mask(head.runId(), nextGroup));
  }
}
