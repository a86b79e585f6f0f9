package barnabas.record;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/// Makes a batch of another codec out of a batch, for topics with a `compression.type` of their
/// own.
public final class Recompression {

  private static final int FIRST_BYTES = 256 << 10;

  private Recompression() {}

  /// A batch in memory of its own with the same header but for codec, length and CRC, and the same
  /// records. Costs CPU: a large batch is work for `Work`, not for a loop.
  ///
  /// @throws OversizedBatchException if it would have more than `bytesMax`
  /// @throws MalformedBatchException if the records can't be decompressed or compressed
  public static RecordBatch recompressed(
      RecordBatch batch, CompressionChoice choice, int bytesMax) {
    RecordOutput output = new RecordOutput(Math.min(batch.sizeInBytes(), FIRST_BYTES), bytesMax);
    output.room(RecordBatch.HEADER_BYTES);
    ByteInput bytes = ByteInput.of(batch.recordBytes());
    try (InputStream plain = batch.compression().decompressing(bytes, Long.MAX_VALUE);
        OutputStream target = choice.compressing(output.asStream())) {
      plain.transferTo(target);
    } catch (IOException e) {
      throw new MalformedBatchException("compressed records are damaged: " + e.getMessage(), e);
    }
    ByteBuffer made = output.written();
    made.put(0, batch.bytes(), 0, RecordBatch.HEADER_BYTES);
    made.putInt(RecordBatch.LENGTH, made.limit() - RecordBatch.PREFIX_BYTES);
    int others = batch.attributes() & ~RecordBatch.COMPRESSION_MASK;
    made.putShort(RecordBatch.ATTRIBUTES, (short) (others | choice.type().id()));
    RecordBatch view = RecordBatch.at(made);
    view.stampCrc();
    return view;
  }
}
