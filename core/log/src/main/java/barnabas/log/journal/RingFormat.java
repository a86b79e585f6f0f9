package barnabas.log.journal;

import barnabas.log.file.FrameHeader;
import barnabas.log.file.SummaryFile;
import barnabas.record.BatchHeader;
import barnabas.record.Compression;
import barnabas.record.Lz4Block;
import barnabas.record.RecordBatches;
import barnabas.record.UnusableCodecException;
import barnabas.wire.Reader;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The journal of releases up to 0.5: a ring after the two headers in `journal.ring`. A start
/// replays it into the segments, and a stop leaves an empty one while the cluster can still be
/// rolled back.
///
/// Its frames have the length of their LZ4 block, or 0, where later ones have their number of
/// offsets.
record RingFormat(DiskFile file, JournalHeader head) implements GroupSource {
  /// The header version of release 0.2, and that of a directory with unloaded logs.
  static final int VERSION = 4;

  private static final int SUMMARIES_VERSION = 5;

  static final int GROUP_VERSION = 1;

  /// Turns the header of a journal that is stopped and has no files into that of an empty ring.
  static void create(Folder folder, DiskFile file, JournalHeader stopped, long ringBytes)
      throws IOException {
    JournalFormat.zeroFill(file, JournalFormat.HEADS_BYTES, JournalFormat.HEADS_BYTES + ringBytes);
    stopped
        .ofRing(folder.exists(SummaryFile.NAME) ? SUMMARIES_VERSION : VERSION, ringBytes)
        .write(file, Folder.alignedBuffer(Folder.SECTOR_BYTES));
  }

  @Override
  public String path() {
    return JournalFormat.FILE;
  }

  /// Bytes that the file has lost are read as zeros.
  @Override
  public int read(long position, ByteBuffer target) throws IOException {
    int count =
        Math.clamp(head.startPosition() + head.capacityBytes() - position, 0, target.remaining());
    for (int done = 0; done < count; ) {
      long at = offsetOf(position + done);
      var piece = ByteBuffer.allocate((int) Math.min(count - done, head.capacityBytes() - at));
      file.read(JournalFormat.HEADS_BYTES + at, piece);
      target.put(piece.clear());
      done += piece.capacity();
    }
    return count;
  }

  private long offsetOf(long position) {
    return Math.floorMod(position - head.basePosition(), head.capacityBytes());
  }

  @Override
  public long nextFile(long position) {
    return -1;
  }

  @Override
  public String place(long position) {
    return "byte %d of %s".formatted(JournalFormat.HEADS_BYTES + offsetOf(position), path());
  }

  @Override
  public int storedBytes(FrameHeader header) {
    return header.offsets() == 0 ? header.length() : header.offsets();
  }

  @Override
  public @Nullable ByteBuffer decode(FrameHeader header, ByteBuffer stored) throws IOException {
    if (header.offsets() == 0) {
      return stored;
    }
    try {
      Compression.LZ4.requireUsable();
    } catch (UnusableCodecException e) {
      throw new IOException(e.getMessage(), e);
    }
    return Lz4Block.decompress(stored, header.length());
  }

  @Override
  public JournalFrame describe(
      long group,
      long position,
      FrameHeader header,
      ByteBuffer bytes,
      boolean isIntact,
      boolean followsLoss) {
    // Such a frame may have only the last bytes of a batch, and nothing else tells the two apart.
    boolean mayBeRemainder =
        header.position() > 0
            && header.position() % Folder.SECTOR_BYTES == 0
            && header.length() < Folder.SECTOR_BYTES;
    boolean hasBatches = !mayBeRemainder && (isIntact || header.offsets() == 0);
    long offsets = offsetsIn(hasBatches ? bytes : Reader.NO_BYTES, header.length());
    return new JournalFrame(
        group,
        -1,
        header.log(),
        header.baseOffset(),
        header.baseOffset() + offsets,
        !mayBeRemainder,
        header.segmentBase(),
        header.position(),
        header.length(),
        header.durableEnd());
  }

  /// A batch's header has its number of offsets twice, so one damaged field loses none. If the
  /// batches can't be told apart, each byte counts as a record.
  private static long offsetsIn(ByteBuffer batches, int length) {
    long count = 0;
    int at = 0;
    while (batches.limit() - at >= BatchHeader.HEADER_BYTES
        && RecordBatches.declaredSize(batches, at) > 0
        && RecordBatches.declaredSize(batches, at) <= batches.limit() - at) {
      BatchHeader batch = BatchHeader.headerAt(batches, at);
      count += Math.max(1, Math.max(batch.lastOffsetDelta() + 1L, batch.recordCount()));
      at += batch.sizeInBytes();
    }
    return count + length - at;
  }

  @Override
  public void close() {
    file.close();
  }
}
