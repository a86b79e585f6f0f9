package barnabas.record;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// A streaming reader of a batch's records. It retains none of them, so its memory does not depend
/// on their number or size. Not thread-safe.
public final class RecordReader implements AutoCloseable {

  private final BatchHeader batch;
  private final RecordInput input;
  private final int count;
  private int index;
  private long end;
  private int length;
  private long timestampDelta;
  private int offsetDelta;
  private int keyBytes;
  private int valueBytes;
  private boolean valueReached;

  RecordReader(BatchHeader batch, RecordInput input) {
    this.batch = batch;
    this.input = input;
    this.count = batch.recordCount();
    this.end = input.position();
  }

  /// The records of a stored batch.
  ///
  /// @param bytes the bytes after its header
  /// @throws MalformedBatchException here or later, if the batch is damaged
  public static RecordReader of(BatchHeader batch, ByteInput bytes) {
    return new RecordReader(batch, RecordInput.of(batch.compression(), bytes, Long.MAX_VALUE));
  }

  /// Advances to the next record; false if there is none.
  public boolean next() {
    skipTo(end);
    if (index >= count) {
      return false;
    }
    index++;
    length = input.varint();
    end = input.position() + length;
    input.int8();
    timestampDelta = input.varlong();
    offsetDelta = input.varint();
    keyBytes = input.varint();
    valueReached = false;
    return true;
  }

  /// The record's uncompressed size, without its length field.
  public int sizeBytes() {
    return length;
  }

  public long offset() {
    return batch.baseOffset() + offsetDelta;
  }

  /// The record's create time or log append time.
  public long timestampMs() {
    return batch.isLogAppendTime() ? batch.maxTimestamp() : batch.baseTimestamp() + timestampDelta;
  }

  public boolean hasKey() {
    return keyBytes != -1;
  }

  /// Passes the key to `pieces`, in slices that are valid only during the call. Call it at most
  /// once, before [#hasValue].
  public void key(Consumer<ByteBuffer> pieces) {
    int count = keyBytes;
    keyBytes = 0;
    input.show(count, pieces);
  }

  public boolean hasValue() {
    if (!valueReached) {
      input.skip(Math.max(0, keyBytes));
      valueBytes = input.varint();
      valueReached = true;
    }
    return valueBytes != -1;
  }

  private void skipTo(long position) {
    long left = position - input.position();
    if (left < 0 || left > Integer.MAX_VALUE) {
      throw new MalformedBatchException("a record's size does not match its length field");
    }
    input.skip((int) left);
  }

  @Override
  public void close() {
    input.close();
  }
}
