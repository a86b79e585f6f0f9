package barnabas.record;

import static barnabas.record.Record.HEAP_OVERHEAD_BYTES;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads the records of a batch one at a time, so the batch may be larger than the heap. A record
/// above a limit is replaced by a placeholder: no value, the key only if it is small, and only the
/// header [#SKIPPED_HEADER]. Not thread-safe.
public final class BoundedRecords implements AutoCloseable {
  /// The header's value is the reason for skipping the record.
  public static final String SKIPPED_HEADER = "__barnabas.skipped";

  public static final int PLACEHOLDER_KEY_BYTES_MAX = 4 << 10;

  private final RecordBatch batch;
  private final RecordInput input;
  private final int recordBytesMax;
  private int index;
  private long end;
  private long heapBytes;

  /// @param recordBytesMax of a decompressed record, with some bytes more for each header
  /// @throws MalformedBatchException here or later, if the batch is damaged
  public BoundedRecords(RecordBatch batch, int recordBytesMax) {
    this.batch = batch;
    this.recordBytesMax = recordBytesMax;
    input = RecordInput.of(batch.compression(), ByteInput.of(batch.recordBytes()), Long.MAX_VALUE);
  }

  /// Why the record with these headers is a placeholder; null if it is not one. A producer can send
  /// a header of the same name, so the type of the list decides.
  public static @Nullable String skipReason(List<Header> headers) {
    return headers instanceof PlaceholderHeaders placeholder ? placeholder.reason : null;
  }

  public boolean hasNext() {
    return index < batch.recordCount();
  }

  /// The approximate heap size of all records read so far.
  public long heapBytes() {
    return heapBytes;
  }

  public Record next() {
    index++;
    int length = input.varint();
    end = input.position() + length;
    input.int8();
    long createdMs = batch.baseTimestamp() + input.varlong();
    long timestampMs = batch.isLogAppendTime() ? batch.maxTimestamp() : createdMs;
    long offset = batch.baseOffset() + input.varint();
    int keyLength = input.varint();
    boolean smallKey = keyLength <= PLACEHOLDER_KEY_BYTES_MAX;
    if (length > recordBytesMax) {
      return skip(offset, timestampMs, smallKey ? nullable(keyLength) : null, length + " bytes");
    }
    ByteBuffer key = nullable(keyLength);
    ByteBuffer value = nullable(input.varint());
    int headerCount = input.varint();
    long bytes = length + (long) HEAP_OVERHEAD_BYTES * headerCount;
    if (bytes > recordBytesMax) {
      String size = length + " bytes and " + headerCount + " headers";
      return skip(offset, timestampMs, smallKey ? key : null, size);
    }
    List<Header> headers = headerCount == 0 ? List.of() : new ArrayList<>();
    for (int i = 0; i < headerCount; i++) {
      String name = UTF_8.decode(take(input.varint())).toString();
      headers.add(new Header(name, nullable(input.varint())));
    }
    if (headerCount < 0 || input.position() != end) {
      throw new MalformedBatchException("a record's size does not match its length field");
    }
    heapBytes += bytes + HEAP_OVERHEAD_BYTES;
    return new Record(offset, timestampMs, key, value, headers);
  }

  /// Frees the native memory of the codec.
  @Override
  public void close() {
    input.close();
  }

  private Record skip(long offset, long timestampMs, @Nullable ByteBuffer key, String size) {
    input.skip((int) (end - input.position()));
    heapBytes += 3 * HEAP_OVERHEAD_BYTES + (key == null ? 0 : key.remaining());
    String reason =
        "The record has " + size + ", and this reader's limit is " + recordBytesMax + " bytes.";
    return new Record(offset, timestampMs, key, null, new PlaceholderHeaders(reason));
  }

  private @Nullable ByteBuffer nullable(int length) {
    return length == -1 ? null : take(length);
  }

  private ByteBuffer take(int length) {
    if (length < 0 || length > end - input.position()) {
      throw new MalformedBatchException("a field of " + length + " bytes does not fit its record");
    }
    ByteBuffer bytes = ByteBuffer.allocate(length);
    input.show(length, bytes::put);
    return bytes.flip();
  }

  private static final class PlaceholderHeaders extends AbstractList<Header> {
    private final String reason;

    PlaceholderHeaders(String reason) {
      this.reason = reason;
    }

    @Override
    public Header get(int index) {
      Objects.checkIndex(index, 1);
      return new Header(SKIPPED_HEADER, UTF_8.encode(reason));
    }

    @Override
    public int size() {
      return 1;
    }
  }
}
