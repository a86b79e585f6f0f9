package barnabas.record;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/// A view of one v2 record batch in a heap or direct buffer. Owned by the buffer's owner:
/// [#assign], [#stampLogAppendTime] and [#stampCrc] modify the buffer.
///
/// Creating the view checks only the length. [#crcIsValid] checks the CRC, and the records are
/// checked against the header as they are read.
public final class RecordBatch extends BatchHeader {

  private RecordBatch(ByteBuffer buffer, int start, int sizeInBytes) {
    super(buffer, start, sizeInBytes);
  }

  /// The batch that begins at the buffer's position. Neither position nor limit is changed.
  ///
  /// @throws MalformedBatchException if no whole batch is there
  public static RecordBatch at(ByteBuffer buffer) {
    return at(buffer, buffer.position());
  }

  /// The batch that begins at an index of the buffer, before its limit.
  static RecordBatch at(ByteBuffer buffer, int start) {
    int available = buffer.limit() - start;
    int size = available < HEADER_BYTES ? 0 : RecordBatches.declaredSize(buffer, start);
    if (size < HEADER_BYTES || size > available) {
      throw new MalformedBatchException(
          "no complete batch in " + available + " bytes, declared size " + size);
    }
    ByteBuffer view = buffer.order() == ByteOrder.BIG_ENDIAN ? buffer : buffer.duplicate();
    return new RecordBatch(view, start, size);
  }

  /// Reads a whole batch into a new buffer.
  ///
  /// @throws MalformedBatchException if it can't be read
  public static RecordBatch of(BatchHeader header, RecordSource bytes) {
    int size = header.sizeInBytes();
    ByteBuffer whole = ByteBuffer.allocate(size).put(header.headerBytes());
    try {
      int read = bytes.open().readNBytes(whole.array(), HEADER_BYTES, size - HEADER_BYTES);
      return at(whole.clear().limit(HEADER_BYTES + read));
    } catch (IOException e) {
      throw new MalformedBatchException("the batch can't be read: " + e.getMessage(), e);
    }
  }

  /// Whether the bytes begin with the header of a batch that belongs to a transaction. Accepts
  /// arbitrary bytes.
  public static boolean isTransactional(ByteBuffer bytes) {
    int start = bytes.position();
    return bytes.remaining() >= HEADER_BYTES
        && bytes.get(start + MAGIC) == CURRENT_MAGIC
        && (bytes.getShort(start + ATTRIBUTES) & TRANSACTIONAL_BIT) != 0;
  }

  /// The codec id in the batch header at the start of `bytes`; that of [Compression#NONE] if there
  /// is no valid header. Accepts arbitrary bytes.
  public static int compressionId(ByteBuffer bytes) {
    int start = bytes.position();
    return bytes.remaining() >= HEADER_BYTES && bytes.get(start + MAGIC) == CURRENT_MAGIC
        ? bytes.getShort(start + ATTRIBUTES) & COMPRESSION_MASK
        : Compression.NONE.id();
  }

  /// The first record's timestamp according to the batch header at the start of `bytes`; [#NONE] if
  /// there is no valid header. Accepts arbitrary bytes.
  public static long firstTimestamp(ByteBuffer bytes) {
    int start = bytes.position();
    if (bytes.remaining() < HEADER_BYTES || bytes.get(start + MAGIC) != CURRENT_MAGIC) {
      return NONE;
    }
    int attributes = bytes.getShort(start + ATTRIBUTES);
    boolean latest = (attributes & (LOG_APPEND_TIME_BIT | DELETE_HORIZON_BIT)) != 0;
    return bytes.getLong(start + (latest ? MAX_TIMESTAMP : BASE_TIMESTAMP));
  }

  /// Whether the CRC that the batch carries is that of its bytes.
  public boolean crcIsValid() {
    return crc() == computedCrc();
  }

  /// The whole batch as a slice of the buffer, from position 0.
  public ByteBuffer bytes() {
    return buffer.slice(start, sizeInBytes());
  }

  /// The bytes from this batch to the end of a later one in the same buffer, as a slice.
  public ByteBuffer bytesThrough(RecordBatch last) {
    return buffer.slice(start, last.start + last.sizeInBytes() - start);
  }

  /// The bytes after the header as a slice: records, compressed if the attributes say so.
  public ByteBuffer recordBytes() {
    return buffer.slice(start + HEADER_BYTES, sizeInBytes() - HEADER_BYTES);
  }

  /// Whether the other batch differs at most in its epochs and its sequence numbers.
  public boolean hasSameContent(RecordBatch other) {
    return baseOffset() == other.baseOffset()
        && sizeInBytes() == other.sizeInBytes()
        && hasSameBytes(other, ATTRIBUTES, PRODUCER_EPOCH)
        && hasSameBytes(other, RECORD_COUNT, sizeInBytes());
  }

  private boolean hasSameBytes(RecordBatch other, int from, int to) {
    return buffer
        .slice(start + from, to - from)
        .equals(other.buffer.slice(other.start + from, to - from));
  }

  /// The records in order of their offsets. A compressed batch is decompressed as a whole before
  /// the first one; the records' buffers are slices of the result or of this batch.
  ///
  /// @param decompressedBytesMax how far decompression may go
  /// @throws MalformedBatchException here or while iterating, if the batch is damaged or its
  ///   records are larger than that
  public Iterable<Record> records(int decompressedBytesMax) {
    ByteBuffer plain = compression().decompress(recordBytes(), decompressedBytesMax);
    return () -> new RecordIterator(this, plain.duplicate());
  }

  /// Writes the offset of the first record and the leader's epoch, which the CRC does not cover.
  public void assign(long baseOffset, int leaderEpoch) {
    buffer.putLong(start + BASE_OFFSET, baseOffset);
    buffer.putInt(start + LEADER_EPOCH, leaderEpoch);
  }

  /// Switches the batch to log append time, clears the delete horizon, and recomputes the CRC.
  public void stampLogAppendTime(long timestampMs) {
    int others = attributes() & ~DELETE_HORIZON_BIT;
    buffer.putShort(start + ATTRIBUTES, (short) (others | LOG_APPEND_TIME_BIT));
    buffer.putLong(start + MAX_TIMESTAMP, timestampMs);
    stampCrc();
  }

  /// Switches the batch to create time with the given maximum timestamp, and clears the delete
  /// horizon. Writes nothing if nothing changes.
  public void stampCreateTime(long maxTimestampMs) {
    int others = attributes() & ~(LOG_APPEND_TIME_BIT | DELETE_HORIZON_BIT);
    if (attributes() != others || maxTimestamp() != maxTimestampMs) {
      buffer.putShort(start + ATTRIBUTES, (short) others);
      buffer.putLong(start + MAX_TIMESTAMP, maxTimestampMs);
      stampCrc();
    }
  }

  /// Sets the producer id, epoch and base sequence, and recomputes the CRC.
  public void stampProducer(long producerId, short producerEpoch, int baseSequence) {
    buffer.putLong(start + PRODUCER_ID, producerId);
    buffer.putShort(start + PRODUCER_EPOCH, producerEpoch);
    buffer.putInt(start + BASE_SEQUENCE, baseSequence);
    stampCrc();
  }

  /// Writes the CRC of the batch's bytes.
  void stampCrc() {
    buffer.putInt(start + CRC, computedCrc());
  }

  private int computedCrc() {
    CRC32C crc = new CRC32C();
    crc.update(buffer.slice(start + ATTRIBUTES, sizeInBytes() - ATTRIBUTES));
    return (int) crc.getValue();
  }
}
