package barnabas.log.file;

import barnabas.record.BatchHeader;
import barnabas.record.ByteInput;
import barnabas.record.RecordBatches;
import barnabas.world.DiskFile;
import barnabas.world.ReadableFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A sliding read buffer over a segment file. A large batch is streamed through it in chunks, so
/// memory use does not depend on batch size; a chunk that is read again must match the checksum it
/// had when the batch was verified. For use inside a disk task.
public final class FileWindow {

  private static final int WINDOW_BYTES = 256 << 10;

  /// Larger, because nothing reads ahead.
  private static final int UNCACHED_WINDOW_BYTES = 1 << 20;

  /// Batches up to this size are held in the window whole, growing it if necessary. Topics accept
  /// larger ones only if `max.message.bytes` is raised.
  private static final int WHOLE_BYTES_MAX = (1 << 20) + BatchHeader.PREFIX_BYTES;

  private final ReadableFile file;
  private final int size;
  private ByteBuffer window;
  private final CRC32C crc = new CRC32C();
  private long windowStart;

  /// The header of a batch that does not stay in the window.
  private final ByteBuffer header = ByteBuffer.allocate(BatchHeader.HEADER_BYTES);

  /// The position of the last batch found.
  private int batchPosition;

  private int batchBytes;

  /// The checksums of a large batch's chunks, and the verified chunk that is now in the window.
  private int[] pieces = {};

  private int soundPiece = -1;

  /// @param size bytes of the file that count
  public FileWindow(ReadableFile file, int size) {
    this(file, size, WINDOW_BYTES);
  }

  private FileWindow(ReadableFile file, int size, int windowBytes) {
    this.file = file;
    this.size = size;
    int capacity = Math.clamp(size, BatchHeader.HEADER_BYTES, windowBytes);
    this.window = ByteBuffer.allocate(capacity).limit(0);
  }

  /// A window that reads large pieces past the page cache.
  ///
  /// @param size bytes of the file that count
  public static FileWindow uncached(DiskFile file, int size) {
    return new FileWindow(new UncachedReads(file), size, UNCACHED_WINDOW_BYTES);
  }

  /// The batch at `position` if it is complete and its CRC matches, otherwise null. Valid until the
  /// next call.
  public @Nullable BatchHeader batchAt(int position) throws IOException {
    int left = size - position;
    if (left < BatchHeader.HEADER_BYTES) {
      return null;
    }
    int index = fill(position, BatchHeader.HEADER_BYTES);
    int declared = RecordBatches.declaredSize(window, index);
    if (declared < 0 || declared > left) {
      return null;
    }
    batchPosition = position;
    batchBytes = declared;
    BatchHeader batch = isLarge() ? headerCopied(index) : headerInPlace();
    boolean sound =
        batch.magic() == BatchHeader.CURRENT_MAGIC
            && batch.lastOffsetDelta() >= 0
            && crcIsValid(batch);
    return sound ? batch : null;
  }

  /// Whether all bytes from a position on are batches whose CRCs match, and whose offsets lead up
  /// to `nextOffset` without a gap.
  public boolean areValidFrom(int position, long nextOffset) throws IOException {
    int next = position;
    long offset = -1;
    while (batchAt(next) instanceof BatchHeader batch
        && (offset < 0 || batch.baseOffset() == offset)) {
      next += batch.sizeInBytes();
      offset = batch.nextOffset();
    }
    return next == size && offset == nextOffset;
  }

  private BatchHeader headerCopied(int index) {
    return BatchHeader.headerAt(header.put(0, window, index, BatchHeader.HEADER_BYTES), 0);
  }

  private BatchHeader headerInPlace() throws IOException {
    int index = fill(batchPosition, batchBytes);
    return BatchHeader.headerAt(window, index);
  }

  private boolean crcIsValid(BatchHeader batch) throws IOException {
    return batch.crc() == (isLarge() ? crcInPieces() : crcAtOnce());
  }

  private boolean isLarge() {
    return batchBytes > WHOLE_BYTES_MAX;
  }

  private int crcAtOnce() {
    int index = (int) (batchPosition - windowStart);
    return crcOf(index + BatchHeader.CRC_START, batchBytes - BatchHeader.CRC_START);
  }

  private int crcInPieces() throws IOException {
    int count = (batchBytes - 1) / window.capacity() + 1;
    if (pieces.length < count) {
      pieces = new int[count];
    }
    CRC32C whole = new CRC32C();
    for (int piece = 0; piece < count; piece++) {
      int index = fill(pieceStart(piece), pieceBytes(piece));
      int before = piece == 0 ? BatchHeader.CRC_START : 0;
      whole.update(window.array(), index + before, pieceBytes(piece) - before);
      pieces[piece] = crcOf(index, pieceBytes(piece));
      soundPiece = piece;
    }
    return (int) whole.getValue();
  }

  private int pieceStart(int piece) {
    return batchPosition + piece * window.capacity();
  }

  private int pieceBytes(int piece) {
    return Math.min(window.capacity(), batchPosition + batchBytes - pieceStart(piece));
  }

  private int crcOf(int index, int count) {
    crc.reset();
    crc.update(window.array(), index, count);
    return (int) crc.getValue();
  }

  /// The bytes after the header of the batch that was found last.
  public ByteInput recordBytes() {
    if (isLarge()) {
      return ByteInput.of(new LargeBatch(BatchHeader.HEADER_BYTES));
    }
    int index = (int) (batchPosition - windowStart) + BatchHeader.HEADER_BYTES;
    return ByteInput.of(window.slice(index, batchBytes - BatchHeader.HEADER_BYTES));
  }

  /// Writes the whole batch that was found last to `sink`.
  public void copyBatch(OutputStream sink) throws IOException {
    if (isLarge()) {
      new LargeBatch(0).transferTo(sink);
    } else {
      sink.write(window.array(), (int) (batchPosition - windowStart), batchBytes);
    }
  }

  /// The next position after `position` at which there is a valid batch with a base offset from
  /// `offsetMin` to `offsetMax`; -1 if there is none.
  public int next(int position, long offsetMin, long offsetMax) throws IOException {
    for (int at = position + 1; at <= size - BatchHeader.HEADER_BYTES; at++) {
      int index = fill(at, BatchHeader.HEADER_BYTES);
      long offset = window.getLong(index);
      if (offset >= offsetMin && offset <= offsetMax && batchAt(at) != null) {
        return at;
      }
    }
    return -1;
  }

  /// Ensures that `bytes` from `position` are in the window, and returns their index in it. May
  /// replace the window's buffer.
  private int fill(int position, int bytes) throws IOException {
    boolean there = position >= windowStart && position + bytes <= windowStart + window.limit();
    if (!there) {
      soundPiece = -1;
      boolean overlaps = position >= windowStart && position < windowStart + window.limit();
      window.position(overlaps ? (int) (position - windowStart) : window.limit());
      window =
          window.capacity() < bytes
              ? ByteBuffer.allocate(Math.min(size, WHOLE_BYTES_MAX)).put(window)
              : window.compact();
      int kept = window.position();
      windowStart = position;
      ByteBuffer rest = window.slice(kept, Math.min(window.capacity(), size - position) - kept);
      window.flip();
      int read = kept + file.read(position + kept, rest);
      window.limit(read);
      if (read < bytes) {
        throw new IOException(
            file.path()
                + " ends at byte "
                + (position + read)
                + ", but its expected size is "
                + size);
      }
    }
    return (int) (position - windowStart);
  }

  private record UncachedReads(DiskFile file) implements ReadableFile {
    @Override
    public String path() {
      return file.path();
    }

    @Override
    public int read(long position, ByteBuffer target) throws IOException {
      return file.readUncached(position, target);
    }
  }

  /// The bytes of a batch that is larger than the window.
  private final class LargeBatch extends InputStream {
    private int at;

    /// @param at where in the batch to begin
    private LargeBatch(int at) {
      this.at = at;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int from, int count) throws IOException {
      if (at == batchBytes) {
        return -1;
      }
      int piece = at / window.capacity();
      int index = fill(pieceStart(piece), pieceBytes(piece));
      if (piece != soundPiece && crcOf(index, pieceBytes(piece)) != pieces[piece]) {
        throw new IOException(file.path() + " changed between two reads, at batch position " + at);
      }
      soundPiece = piece;
      int begun = at % window.capacity();
      int available = Math.min(count, pieceBytes(piece) - begun);
      window.get(index + begun, target, from, available);
      at += available;
      return available;
    }
  }
}
