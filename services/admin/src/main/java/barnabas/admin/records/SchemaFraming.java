package barnabas.admin.records;

import barnabas.record.Header;
import barnabas.record.Record;
import barnabas.schemas.format.SchemaId;
import barnabas.schemas.format.WireFormat;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the schema id of a record's key or value.
public final class SchemaFraming {
  private SchemaFraming() {}

  /// Splits a key or value that may also be plain data. Null if it names no schema.
  public static @Nullable WireFormat read(Record record, boolean key) {
    ByteBuffer bytes = key ? record.key() : record.value();
    WireFormat wire = bytes == null ? null : WireFormat.read(bytes, header(record, key));
    // Small numbers in 8 bytes begin with zeros, and ids begin at 1.
    return wire != null && wire.id() instanceof SchemaId.Numeric(int id) && id < 1 ? null : wire;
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
