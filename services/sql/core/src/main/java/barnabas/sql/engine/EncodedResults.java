package barnabas.sql.engine;

import barnabas.sql.type.PackedReader;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Objects;
import java.util.RandomAccess;

/// The results of [ResultBatch]es. Each access decodes one, whose buffers are views of its batch.
/// So the garbage collector has little to copy while results wait. Readable by any thread once
/// filled.
public final class EncodedResults extends AbstractList<Result> implements RandomAccess {
  private byte[][] batches = new byte[16][];

  /// The position of each result in its batch, after its length.
  private int[] starts = new int[16];

  private int size;

  /// @param batch of [ResultBatch#take]
  public EncodedResults append(byte[] batch) {
    ByteBuffer in = ByteBuffer.wrap(batch);
    for (int at = 0; at < batch.length; at += Integer.BYTES + in.getInt(at)) {
      if (size == starts.length) {
        batches = Arrays.copyOf(batches, 4 * size);
        starts = Arrays.copyOf(starts, 4 * size);
      }
      batches[size] = batch;
      starts[size++] = at + Integer.BYTES;
    }
    return this;
  }

  @Override
  public Result get(int index) {
    Objects.checkIndex(index, size);
    return Result.of(new PackedReader(batches[index], starts[index]));
  }

  /// Whether a result is a [Result.Write] that is no dead letter. It is not decoded for that.
  public boolean isWrittenRow(int index) {
    byte[] batch = batches[index];
    int start = starts[index];
    var in = new PackedReader(batch, start);
    in.list();
    // The flag of a dead letter is the last byte.
    int end = start + ByteBuffer.wrap(batch).getInt(start - Integer.BYTES);
    return in.integer() == Result.WRITE && !new PackedReader(batch, end - 1).truth();
  }

  @Override
  public int size() {
    return size;
  }
}
