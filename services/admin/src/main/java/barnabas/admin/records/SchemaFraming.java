package barnabas.admin.records;

import barnabas.admin.text.Utf8;
import barnabas.record.Header;
import barnabas.record.Record;
import barnabas.schemas.format.RecordDecoder;
import barnabas.schemas.format.SchemaId;
import barnabas.schemas.format.WireFormat;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the schema id of a record's key or value, and passes it to a [RecordDecoder].
public final class SchemaFraming {
  private SchemaFraming() {}

  /// Null if the key or value names no schema.
  public static RecordDecoder.@Nullable Result decode(
      RecordDecoder decoder, String topic, Record record, boolean key) {
    return decoder.decode(
        subject(topic, key), key ? record.key() : record.value(), header(record, key));
  }

  /// The key or value as JSON if it can be decoded, and else as it is.
  public static @Nullable ByteBuffer readable(
      RecordDecoder decoder, String topic, Record record, boolean key) {
    if (decode(decoder, topic, record, key) instanceof RecordDecoder.Decoded decoded) {
      return Utf8.bytes(decoded.json());
    }
    return key ? record.key() : record.value();
  }

  /// The last header with a schema id.
  public static @Nullable ByteBuffer header(Record record, boolean key) {
    List<Header> headers = record.headers();
    for (int i = headers.size() - 1; i >= 0; i--) {
      if (headers.get(i).key().equals(key ? WireFormat.KEY_HEADER : WireFormat.VALUE_HEADER)) {
        return headers.get(i).value();
      }
    }
    return null;
  }

  /// The subject by the topic name strategy.
  public static String subject(String topic, boolean key) {
    return topic + (key ? "-key" : "-value");
  }

  /// The number or GUID, as output shows it.
  public static Object shown(SchemaId id) {
    return switch (id) {
      case SchemaId.Numeric numeric -> numeric.id();
      case SchemaId.Guid guid -> guid.guid();
    };
  }
}
