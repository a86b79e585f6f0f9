package barnabas.coordinator.engine;

import barnabas.wire.StoredRecord;
import barnabas.wire.Writer;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Converts the events of a state machine to and from log records.
public interface RecordCodec<E> {

  /// An event as a record.
  KeyValue encode(E event);

  /// The event that a record holds, or null if it is of a kind that is not known here.
  ///
  /// @throws RuntimeException of the codec's own kind if the bytes are malformed
  @Nullable E decode(ByteBuffer key, @Nullable ByteBuffer value);

  /// Encodes a key or value, prefixed with its version.
  static ByteBuffer bytes(short version, StoredRecord body) {
    return bytes(version, version, body);
  }

  /// Encodes it with another prefix, such as the type of a key.
  static ByteBuffer bytes(short prefix, short version, StoredRecord body) {
    Writer out = new Writer();
    out.int16(prefix);
    body.write(out, version);
    return out.toBuffer();
  }

  /// A record's key and value; a null value is a tombstone.
  record KeyValue(ByteBuffer key, @Nullable ByteBuffer value) {}
}
