package barnabas.record;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One record of a batch. Key and value each span the buffer's position to its limit.
///
/// @param offset its offset in the partition
/// @param timestampMs the create time or log append time, in milliseconds since the epoch; -1 if
///   the producer set none
public record Record(
    long offset,
    long timestampMs,
    @Nullable ByteBuffer key,
    @Nullable ByteBuffer value,
    List<Header> headers) {

  /// The heap overhead of a record or header, in addition to its bytes.
  public static final int HEAP_OVERHEAD_BYTES = 192;

  /// Bytes of key and value.
  public int payloadBytes() {
    return (key == null ? 0 : key.remaining()) + (value == null ? 0 : value.remaining());
  }
}
