package barnabas.log.file;

import barnabas.wire.Uuid;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// The header of a *frame*: one append in the journal, or a piece of a large one (see
/// docs/format/journal.md).
///
/// @param checksum of the bytes after the header
/// @param baseOffset of the append's first record
/// @param offsets how many the whole append covers
/// @param position where in the segment the frame's bytes belong
/// @param durableEnd the log's synced offset when the append was handed over
/// @param flags [#CONTINUES] and [#IS_CONTINUED]
public record FrameHeader(
    int checksum,
    LogId log,
    long baseOffset,
    long segmentBase,
    int offsets,
    int position,
    long durableEnd,
    int flags,
    int length) {
  public static final int BYTES = 64;

  /// The append has an earlier piece.
  public static final int CONTINUES = 1;

  /// The append has a later piece.
  public static final int IS_CONTINUED = 2;

  /// The flags are the highest byte of the length.
  private static final int LENGTH_BITS = 24;

  /// Decodes a header without checking it.
  public static FrameHeader read(ByteBuffer buffer, int at) {
    var topicId = new Uuid(buffer.getLong(at + 8), buffer.getLong(at + 16));
    return new FrameHeader(
        buffer.getInt(at + 4),
        new LogId(topicId, buffer.getInt(at + 56)),
        buffer.getLong(at + 24),
        buffer.getLong(at + 32),
        buffer.getInt(at + 40),
        buffer.getInt(at + 44),
        buffer.getLong(at + 48),
        buffer.getInt(at + 60) >>> LENGTH_BITS,
        buffer.getInt(at + 60) & ((1 << LENGTH_BITS) - 1));
  }

  /// Encodes the header with its own checksum, which the journal masks afterwards.
  public void write(CRC32C crc, ByteBuffer buffer, int at) {
    buffer.putInt(at + 4, checksum);
    buffer.putLong(at + 8, log.topicId().high());
    buffer.putLong(at + 16, log.topicId().low());
    buffer.putLong(at + 24, baseOffset);
    buffer.putLong(at + 32, segmentBase);
    buffer.putInt(at + 40, offsets);
    buffer.putInt(at + 44, position);
    buffer.putLong(at + 48, durableEnd);
    buffer.putInt(at + 56, log.partition());
    buffer.putInt(at + 60, flags << LENGTH_BITS | length);
    buffer.putInt(at, ownChecksum(crc, buffer, at));
  }

  /// The checksum of an encoded header.
  public static int ownChecksum(CRC32C crc, ByteBuffer buffer, int at) {
    return checksum(crc, buffer, at + 4, BYTES - 4);
  }

  /// The CRC-32C of a range. It allocates nothing, and so changes the buffer's position meanwhile.
  public static int checksum(CRC32C crc, ByteBuffer buffer, int from, int length) {
    int limit = buffer.limit();
    int position = buffer.position();
    crc.reset();
    crc.update(buffer.limit(from + length).position(from));
    buffer.limit(limit).position(position);
    return (int) crc.getValue();
  }

  /// The position in the segment after the frame's bytes.
  public int end() {
    return position + length;
  }
}
