package barnabas.record;

import static java.lang.Math.addExact;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// A view of the header of a v2 record batch in a heap or direct buffer. The records need not be in
/// memory. Owned by the buffer's owner.
public sealed class BatchHeader permits RecordBatch {

  static final int BASE_OFFSET = 0;
  static final int LENGTH = 8;
  static final int LEADER_EPOCH = 12;
  static final int MAGIC = 16;
  static final int CRC = 17;
  static final int ATTRIBUTES = 21;
  static final int LAST_OFFSET_DELTA = 23;
  static final int BASE_TIMESTAMP = 27;
  static final int MAX_TIMESTAMP = 35;
  static final int PRODUCER_ID = 43;
  static final int PRODUCER_EPOCH = 51;
  static final int BASE_SEQUENCE = 53;
  static final int RECORD_COUNT = 57;

  /// Bytes before the first record.
  public static final int HEADER_BYTES = 61;

  /// The bytes that the length field does not count: the base offset and the length itself.
  public static final int PREFIX_BYTES = 12;

  /// The leading bytes that the CRC does not cover: base offset, length, leader epoch and magic.
  /// The CRC comes next and covers everything after it.
  public static final int BEFORE_CRC_BYTES = CRC;

  /// The position of the first byte that the CRC covers.
  public static final int CRC_START = ATTRIBUTES;

  /// The only format that is read and written here.
  public static final byte CURRENT_MAGIC = 2;

  /// A producer id, timestamp or leader epoch that is not given.
  public static final int NONE = -1;

  static final int COMPRESSION_MASK = 0x07;
  static final int LOG_APPEND_TIME_BIT = 0x08;
  static final int TRANSACTIONAL_BIT = 0x10;
  static final int CONTROL_BIT = 0x20;
  static final int DELETE_HORIZON_BIT = 0x40;

  final ByteBuffer buffer;
  final int start;
  private final int sizeInBytes;

  BatchHeader(ByteBuffer buffer, int start, int sizeInBytes) {
    this.buffer = buffer;
    this.start = start;
    this.sizeInBytes = sizeInBytes;
  }

  /// The header that begins at an index of a buffer.
  ///
  /// @throws MalformedBatchException if its length field is invalid
  public static BatchHeader headerAt(ByteBuffer buffer, int start) {
    int size = RecordBatches.declaredSize(buffer, start);
    if (size < 0 || buffer.order() != ByteOrder.BIG_ENDIAN) {
      throw new MalformedBatchException("invalid record batch header");
    }
    return new BatchHeader(buffer, start, size);
  }

  /// The offset of the first record, even if compaction has removed that record.
  public final long baseOffset() {
    return buffer.getLong(start + BASE_OFFSET);
  }

  /// The whole batch in bytes, prefix and header included.
  public final int sizeInBytes() {
    return sizeInBytes;
  }

  /// The epoch of the leader that appended it, or -1.
  public final int partitionLeaderEpoch() {
    return buffer.getInt(start + LEADER_EPOCH);
  }

  public final byte magic() {
    return buffer.get(start + MAGIC);
  }

  /// The CRC-32C that the batch carries.
  public final int crc() {
    return buffer.getInt(start + CRC);
  }

  /// The attribute bits, as drawn in docs/format/record-batch.md.
  public final short attributes() {
    return buffer.getShort(start + ATTRIBUTES);
  }

  /// The last record's offset less the base offset.
  public final int lastOffsetDelta() {
    return buffer.getInt(start + LAST_OFFSET_DELTA);
  }

  public final long lastOffset() {
    return addExact(baseOffset(), lastOffsetDelta());
  }

  /// The offset after the last record.
  public final long nextOffset() {
    return addExact(lastOffset(), 1);
  }

  /// The base of the records' timestamp deltas; also the delete horizon if [#hasDeleteHorizon].
  public final long baseTimestamp() {
    return buffer.getLong(start + BASE_TIMESTAMP);
  }

  /// The largest timestamp of the records; with log append time, the timestamp of all of them.
  public final long maxTimestamp() {
    return buffer.getLong(start + MAX_TIMESTAMP);
  }

  /// The producer id, or -1.
  public final long producerId() {
    return buffer.getLong(start + PRODUCER_ID);
  }

  public final short producerEpoch() {
    return buffer.getShort(start + PRODUCER_EPOCH);
  }

  /// The sequence number of the first record, or -1.
  public final int baseSequence() {
    return buffer.getInt(start + BASE_SEQUENCE);
  }

  /// The sequence number of the last record; wraps to 0 after 2^31 - 1.
  public final int lastSequence() {
    int base = baseSequence();
    return base == NONE ? NONE : (base + lastOffsetDelta()) & Integer.MAX_VALUE;
  }

  /// How many records the header declares. A batch that compaction emptied has 0.
  public final int recordCount() {
    return buffer.getInt(start + RECORD_COUNT);
  }

  /// The number in the attributes that names the codec: 0 to 7, of which 0 to 4 are known.
  public final int compressionId() {
    return attributes() & COMPRESSION_MASK;
  }

  /// @throws MalformedBatchException if the codec is unknown
  public final Compression compression() {
    return Compression.of(compressionId());
  }

  /// Whether the timestamps are those of the append.
  public final boolean isLogAppendTime() {
    return (attributes() & LOG_APPEND_TIME_BIT) != 0;
  }

  public final boolean isTransactional() {
    return (attributes() & TRANSACTIONAL_BIT) != 0;
  }

  /// Whether its records are markers that consumers never see.
  public final boolean isControl() {
    return (attributes() & CONTROL_BIT) != 0;
  }

  /// Whether the base timestamp is the time from which tombstones may go (KIP-534).
  public final boolean hasDeleteHorizon() {
    return (attributes() & DELETE_HORIZON_BIT) != 0;
  }

  public final boolean hasProducerId() {
    return producerId() > NONE;
  }

  /// The header's bytes as a slice.
  public final ByteBuffer headerBytes() {
    return buffer.slice(start, HEADER_BYTES);
  }

  @Override
  public final String toString() {
    return "RecordBatch[offsets=%d..%d, records=%d, bytes=%d, epoch=%d, producer=%d/%d/%d]"
        .formatted(
            baseOffset(),
            baseOffset() + lastOffsetDelta(),
            recordCount(),
            sizeInBytes,
            partitionLeaderEpoch(),
            producerId(),
            producerEpoch(),
            baseSequence());
  }
}
