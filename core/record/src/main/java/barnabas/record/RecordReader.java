package barnabas.record;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// Reads the records of a batch one after another and keeps none of them, so that neither their
/// number nor their size matters. Owned by whoever made it.
public final class RecordReader implements AutoCloseable {

  private final BatchHeader batch;
  private final RecordInput input;
  private final int count;
  private int index;
  private long end;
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
  /// @param bytes those behind its header
  /// @throws MalformedBatchException here or later, if the batch is damaged
  public static RecordReader of(BatchHeader batch, ByteInput bytes) {
    return new RecordReader(batch, RecordInput.of(batch.compression(), bytes, Long.MAX_VALUE));
  }

  /// Goes to the next record; false if there is none.
  public boolean next() {
    skipTo(end);
    if (index >= count) {
      return false;
    }
    index++;
    int length = input.varint();
    end = input.position() + length;
    input.int8();
    timestampDelta = input.varlong();
    offsetDelta = input.varint();
    keyBytes = input.varint();
    valueReached = false;
    return true;
  }

  public long offset() {
    return batch.baseOffset() + offsetDelta;
  }

  /// When it was made or, in a batch of log append time, when it was appended.
  public long timestampMs() {
    return batch.isLogAppendTime() ? batch.maxTimestamp() : batch.baseTimestamp() + timestampDelta;
  }

  public boolean hasKey() {
    return keyBytes != -1;
  }

  /// Shows the key, in pieces that are good during the call only. Called at most once, before
  /// [#hasValue].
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
      throw new MalformedBatchException("a record does not end where it declares");
    }
    input.skip((int) left);
  }

  @Override
  public void close() {
    input.close();
  }
}
