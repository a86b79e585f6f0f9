package barnabas.client;

import barnabas.record.Header;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record to produce.
///
/// @param partition the partition, or [#ANY]
/// @param timestampMs its create time in milliseconds since the epoch, or [#NOW]
public record ProducerRecord(
    String topic,
    int partition,
    long timestampMs,
    @Nullable ByteBuffer key,
    @Nullable ByteBuffer value,
    List<Header> headers) {

  /// The partition is chosen by the key, or by the producer if there is no key.
  public static final int ANY = -1;

  /// The timestamp is the time of the send.
  public static final long NOW = -1;

  /// A record with the current time and no explicit partition.
  public static ProducerRecord of(
      String topic, @Nullable ByteBuffer key, @Nullable ByteBuffer value) {
    return new ProducerRecord(topic, ANY, NOW, key, value, List.of());
  }
}
