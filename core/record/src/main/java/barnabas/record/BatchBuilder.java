package barnabas.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds one record batch in a growing buffer. Not thread-safe.
///
/// Header fields (producer, base offset, codec) may be set at any time before [#build], which
/// compresses all records at once.
public final class BatchBuilder {

  private static final int FIRST_CAPACITY = 512;

  private final RecordOutput output;
  private CompressionChoice compression = CompressionChoice.NONE;
  private long baseOffset;
  private int leaderEpoch = RecordBatch.NONE;
  private int flags;
  private long producerId = RecordBatch.NONE;
  private short producerEpoch = RecordBatch.NONE;
  private int baseSequence = RecordBatch.NONE;
  private long baseTimestampMs = RecordBatch.NONE;
  private long maxTimestampMs = RecordBatch.NONE;
  private int lastOffsetDelta = -1;
  private int count;
  private boolean built;

  public BatchBuilder() {
    this(FIRST_CAPACITY);
  }

  /// @param capacity the initial size in bytes, header included
  public BatchBuilder(int capacity) {
    output = new RecordOutput(Math.max(capacity, RecordBatch.HEADER_BYTES));
    output.reserve(RecordBatch.HEADER_BYTES);
  }

  /// Sets the codec and level. The default is no compression.
  public BatchBuilder compression(CompressionChoice choice) {
    compression = choice;
    return this;
  }

  /// Sets the offset of the first record. The default is 0: a producer leaves it to the broker.
  public BatchBuilder baseOffset(long offset) {
    baseOffset = offset;
    return this;
  }

  /// Sets the leader epoch. The default is -1.
  public BatchBuilder leaderEpoch(int epoch) {
    leaderEpoch = epoch;
    return this;
  }

  /// Sets the producer and the sequence number of the first record. Each defaults to -1.
  public BatchBuilder producer(long id, short epoch, int firstSequence) {
    producerId = id;
    producerEpoch = epoch;
    baseSequence = firstSequence;
    return this;
  }

  /// Part of a transaction.
  public BatchBuilder transactional() {
    flags |= RecordBatch.TRANSACTIONAL_BIT;
    return this;
  }

  /// Markers that consumers never see; see [ControlMarker].
  public BatchBuilder control() {
    flags |= RecordBatch.CONTROL_BIT;
    return this;
  }

  /// Adds a record after the last one.
  ///
  /// @param timestampMs milliseconds since the epoch, -1 for none
  public BatchBuilder append(
      long timestampMs, @Nullable ByteBuffer key, @Nullable ByteBuffer value) {
    return append(lastOffsetDelta + 1, timestampMs, key, value, List.of());
  }

  /// Adds a record after the last one.
  ///
  /// @param timestampMs milliseconds since the epoch, -1 for none
  public BatchBuilder append(
      long timestampMs,
      @Nullable ByteBuffer key,
      @Nullable ByteBuffer value,
      List<Header> headers) {
    return append(lastOffsetDelta + 1, timestampMs, key, value, headers);
  }

  /// Adds a record with an explicit offset delta, which must exceed the previous one.
  public BatchBuilder append(
      int offsetDelta,
      long timestampMs,
      @Nullable ByteBuffer key,
      @Nullable ByteBuffer value,
      List<Header> headers) {
    if (offsetDelta <= lastOffsetDelta || built) {
      throw new IllegalStateException(
          "offset delta %d does not follow %d, or the batch is already built"
              .formatted(offsetDelta, lastOffsetDelta));
    }
    if (count == 0) {
      baseTimestampMs = timestampMs;
    }
    if ((flags & RecordBatch.LOG_APPEND_TIME_BIT) == 0) {
      maxTimestampMs = Math.max(maxTimestampMs, timestampMs);
    }
    long timestampDelta = timestampMs - baseTimestampMs;
    output.varint(bodyBytes(offsetDelta, timestampDelta, key, value, headers));
    output.int8(0);
    output.varlong(timestampDelta);
    output.varint(offsetDelta);
    nullable(key);
    nullable(value);
    output.varint(headers.size());
    for (int i = 0; i < headers.size(); i++) {
      Header header = headers.get(i);
      nullable(UTF_8.encode(header.key()));
      nullable(header.value());
    }
    lastOffsetDelta = offsetDelta;
    count++;
    return this;
  }

  /// Allocates space for a batch of this size, header included, and a little more.
  public void ensureCapacity(int bytes) {
    output.ensure(bytes + bytes / 64 - output.size());
  }

  /// Bytes so far, header included, before compression.
  public int sizeInBytes() {
    return output.size();
  }

  /// At most how many bytes a record adds before compression.
  public static int recordBytesMax(
      @Nullable ByteBuffer key, @Nullable ByteBuffer value, List<Header> headers) {
    int body = bodyBytes(Integer.MAX_VALUE, Long.MAX_VALUE, key, value, headers);
    return RecordOutput.varintBytes(body) + body;
  }

  /// Returns the batch in its own buffer. Call it once. Without records the batch is empty and its
  /// last offset is its base offset minus one, which no broker accepts.
  public RecordBatch build() {
    if (built) {
      throw new IllegalStateException("the batch is already built");
    }
    built = true;
    ByteBuffer plain = output.written();
    if (compression.type() == Compression.NONE) {
      return stamped(plain);
    }
    ByteBuffer records =
        plain.slice(RecordBatch.HEADER_BYTES, plain.limit() - RecordBatch.HEADER_BYTES);
    return stamped(compression.compress(records, RecordBatch.HEADER_BYTES));
  }

  /// Writes the header into the space reserved at the start of `batch`.
  private RecordBatch stamped(ByteBuffer batch) {
    batch.putInt(RecordBatch.LENGTH, batch.limit() - RecordBatch.PREFIX_BYTES);
    batch.put(RecordBatch.MAGIC, RecordBatch.CURRENT_MAGIC);
    batch.putShort(RecordBatch.ATTRIBUTES, (short) (flags | compression.type().id()));
    batch.putInt(RecordBatch.LAST_OFFSET_DELTA, lastOffsetDelta);
    batch.putLong(RecordBatch.BASE_TIMESTAMP, baseTimestampMs);
    batch.putLong(RecordBatch.MAX_TIMESTAMP, maxTimestampMs);
    batch.putInt(RecordBatch.RECORD_COUNT, count);
    RecordBatch made = RecordBatch.at(batch);
    made.assign(baseOffset, leaderEpoch);
    made.stampProducer(producerId, producerEpoch, baseSequence);
    return made;
  }

  private void nullable(@Nullable ByteBuffer bytes) {
    if (bytes == null) {
      output.varint(-1);
    } else {
      output.varint(bytes.remaining());
      output.bytes(bytes);
    }
  }

  private static int bodyBytes(
      int offsetDelta,
      long timestampDelta,
      @Nullable ByteBuffer key,
      @Nullable ByteBuffer value,
      List<Header> headers) {
    int bytes =
        1 + RecordOutput.varlongBytes(timestampDelta) + RecordOutput.varintBytes(offsetDelta);
    bytes += nullableBytes(key) + nullableBytes(value) + RecordOutput.varintBytes(headers.size());
    for (int i = 0; i < headers.size(); i++) {
      Header header = headers.get(i);
      int keyBytes = UTF_8.encode(header.key()).remaining();
      bytes += RecordOutput.varintBytes(keyBytes) + keyBytes + nullableBytes(header.value());
    }
    return bytes;
  }

  private static int nullableBytes(@Nullable ByteBuffer bytes) {
    int count = bytes == null ? 0 : bytes.remaining();
    return RecordOutput.varintBytes(bytes == null ? -1 : count) + count;
  }
}
