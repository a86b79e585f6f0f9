package barnabas.record;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Looks into one batch after another without creating their records, so that a search can skip
/// most of them. Not thread-safe.
public final class BatchPeek {
  private static final int DECOMPRESSED_BYTES_MAX = 2 << 20;
  private static final int NO_BYTE = 256;

  private byte[] decompressed = {};
  private int lowestFirstByte;
  private boolean hasHeaders;

  /// Returns the bytes of all records, which are valid until the next call. Null if they are
  /// compressed and large.
  ///
  /// @throws MalformedBatchException if the batch is damaged
  public @Nullable ByteBuffer read(RecordBatch batch) {
    ByteBuffer plain =
        batch.compression() == Compression.NONE ? batch.recordBytes() : decompress(batch);
    if (plain == null) {
      return null;
    }
    lowestFirstByte = NO_BYTE;
    hasHeaders = false;
    RecordInput input = RecordInput.of(plain);
    for (int left = batch.recordCount(); left > 0; left--) {
      int length = input.varint();
      long end = input.position() + length;
      input.int8();
      input.varlong();
      input.varint();
      skipField(input);
      skipField(input);
      hasHeaders |= input.varint() > 0;
      input.skip((int) (end - input.position()));
    }
    return plain;
  }

  /// Of the last batch's keys and values, from 0 to 255; 256 if all are null or empty.
  public int lowestFirstByte() {
    return lowestFirstByte;
  }

  /// Whether a record of the last batch has one.
  public boolean hasHeaders() {
    return hasHeaders;
  }

  private void skipField(RecordInput input) {
    int length = input.varint();
    if (length > 0) {
      lowestFirstByte = Math.min(lowestFirstByte, Byte.toUnsignedInt(input.int8()));
      input.skip(length - 1);
    }
  }

  private @Nullable ByteBuffer decompress(RecordBatch batch) {
    int size = 0;
    try (InputStream in =
        batch.compression().decompressing(ByteInput.of(batch.recordBytes()), Long.MAX_VALUE)) {
      while (size < DECOMPRESSED_BYTES_MAX) {
        if (size == decompressed.length) {
          decompressed = Arrays.copyOf(decompressed, Math.max(Compression.PIECE_BYTES, 2 * size));
        }
        int count = in.read(decompressed, size, decompressed.length - size);
        if (count <= 0) {
          return ByteBuffer.wrap(decompressed, 0, size);
        }
        size += count;
      }
      return null;
    } catch (IOException e) {
      throw new MalformedBatchException("cannot decompress the records: " + e.getMessage(), e);
    }
  }
}
