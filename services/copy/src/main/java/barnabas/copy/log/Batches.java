package barnabas.copy.log;

import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.StreamSupport;

/// Converts between batches and their bytes.
public final class Batches {
  private Batches() {}

  public static List<RecordBatch> in(ByteBuffer bytes) {
    return StreamSupport.stream(RecordBatches.in(bytes).spliterator(), false).toList();
  }

  /// A copy of their bytes in one buffer.
  public static ByteBuffer joined(List<RecordBatch> batches) {
    ByteBuffer all = ByteBuffer.allocate(batches.stream().mapToInt(RecordBatch::sizeInBytes).sum());
    batches.forEach(each -> all.put(each.bytes()));
    return all.flip();
  }
}
