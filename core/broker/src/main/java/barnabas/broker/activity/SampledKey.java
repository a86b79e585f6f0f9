package barnabas.broker.activity;

import barnabas.broker.activity.SpaceSaving.Weighted;
import barnabas.record.BatchHeader;
import barnabas.record.ByteInput;
import barnabas.record.MalformedBatchException;
import barnabas.record.RecordReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A record's key in bounded memory.
///
/// @param prefix its first bytes, one per character
/// @param length in bytes; -1 for a record without a key
/// @param checksum of the bytes after the prefix, which tells long keys apart
record SampledKey(String prefix, int length, int checksum) {
  static final int PREFIX_BYTES = 100;

  private static final SampledKey ABSENT = new SampledKey("", -1, 0);
  private static final int CHECKED_BYTES_MAX = 16 << 10;
  private static final int RECORDS_MAX = 32;
  private static final int RECORD_BYTES_MAX = 256 << 10;

  /// The keys of a batch's first records, each with its record's size.
  ///
  /// @param batch a valid batch from position 0, whose end may be missing
  static List<Weighted<SampledKey>> firstOf(ByteBuffer batch) {
    List<Weighted<SampledKey>> keys = new ArrayList<>();
    ByteBuffer records =
        batch.slice(BatchHeader.HEADER_BYTES, batch.limit() - BatchHeader.HEADER_BYTES);
    try (RecordReader reader =
        RecordReader.of(BatchHeader.headerAt(batch, 0), ByteInput.of(records))) {
      Collector collector = new Collector();
      long bytes = 0;
      while (keys.size() < RECORDS_MAX && bytes < RECORD_BYTES_MAX && reader.next()) {
        keys.add(new Weighted<>(collector.keyOf(reader), Math.max(1, reader.sizeBytes())));
        bytes += reader.sizeBytes();
      }
      return keys;
    } catch (MalformedBatchException endIsMissing) {
      return keys;
    }
  }

  /// Its first bytes; null for a record without a key.
  @Nullable ByteBuffer bytes() {
    return length < 0 ? null : ByteBuffer.wrap(prefix.getBytes(StandardCharsets.ISO_8859_1));
  }

  // Written out, because the generated methods are slow to link on their first call.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SampledKey key
        && length == key.length
        && checksum == key.checksum
        && prefix.equals(key.prefix);
  }

  @Override
  public int hashCode() {
    return prefix.hashCode() + checksum;
  }

  /// Assembles keys from their pieces.
  private static final class Collector implements Consumer<ByteBuffer> {
    private final byte[] prefix = new byte[PREFIX_BYTES];
    private final CRC32C checksum = new CRC32C();
    private int length;

    SampledKey keyOf(RecordReader reader) {
      if (!reader.hasKey()) {
        return ABSENT;
      }
      length = 0;
      checksum.reset();
      reader.key(this);
      int kept = Math.min(length, PREFIX_BYTES);
      return new SampledKey(
          new String(prefix, 0, kept, StandardCharsets.ISO_8859_1),
          length,
          (int) checksum.getValue());
    }

    @Override
    public void accept(ByteBuffer piece) {
      int size = piece.remaining();
      int copied = Math.clamp(PREFIX_BYTES - length, 0, size);
      if (copied > 0) {
        piece.get(piece.position(), prefix, length, copied);
      }
      int checked = Math.clamp(CHECKED_BYTES_MAX - length, 0, size);
      if (checked > copied) {
        checksum.update(piece.slice(piece.position() + copied, checked - copied));
      }
      length += size;
    }
  }
}
