package barnabas.log.compaction;

import barnabas.world.DiskFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;

/// An output stream to a new segment file, which is written in aligned pieces past the page cache.
/// Passed between a pass's loop and its disk tasks.
final class SegmentOutput extends OutputStream {

  private static final int GATHERED_BYTES_MIN = 16 << 10;
  private static final int GATHERED_BYTES_MAX = 1 << 20;

  private final DiskFile file;
  private ByteBuffer gathered = ByteBuffer.allocate(GATHERED_BYTES_MIN);
  private int written;
  private int synced;

  SegmentOutput(DiskFile file) {
    this.file = file;
  }

  /// Bytes so far.
  int size() {
    return written + gathered.position();
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] source, int from, int count) throws IOException {
    if (count > Integer.MAX_VALUE - size()) {
      throw new SegmentDamaged(file.path() + " would grow beyond 2 GiB");
    }
    int left = count;
    while (left > 0) {
      if (gathered.position() == GATHERED_BYTES_MAX) {
        flush();
      } else if (!gathered.hasRemaining()) {
        gathered = ByteBuffer.allocate(GATHERED_BYTES_MAX).put(gathered.flip());
      }
      int piece = Math.min(left, gathered.remaining());
      gathered.put(source, from + count - left, piece);
      left -= piece;
    }
  }

  /// Writes over bytes that were written before.
  void overwrite(int position, ByteBuffer bytes) throws IOException {
    int inFile = Math.clamp(written - position, 0, bytes.remaining());
    if (inFile > 0) {
      file.write(position, bytes.slice(bytes.position(), inFile));
    }
    int index = Math.max(0, position - written);
    gathered.put(index, bytes, bytes.position() + inFile, bytes.remaining() - inFile);
  }

  @Override
  public void flush() throws IOException {
    gathered.flip();
    int count = gathered.remaining();
    file.writeUncached(written, List.of(gathered));
    written += count;
    gathered.clear();
  }

  /// Syncs the file, if it has grown by this much since the last sync.
  void syncEvery(int bytes) throws IOException {
    if (written - synced >= bytes) {
      file.sync();
      synced = written;
    }
  }

  /// Makes all of it durable.
  void finish() throws IOException {
    flush();
    file.sync();
  }

  @Override
  public void close() {
    file.close();
  }
}
