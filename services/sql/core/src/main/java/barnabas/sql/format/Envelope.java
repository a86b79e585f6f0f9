package barnabas.sql.format;

import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/// The two parts of `{"schema":…,"payload":…}`, which Kafka Connect's JsonConverter writes. Both
/// share the record's memory.
public record Envelope(ByteBuffer schema, ByteBuffer payload) {

  /// @return null unless the bytes are a JSON object with exactly these two fields
  public static @Nullable Envelope of(ByteBuffer bytes) {
    ByteBuffer schema = null;
    ByteBuffer payload = null;
    try (JsonParser in = Json.parser(bytes)) {
      if (in.nextToken() != JsonToken.START_OBJECT) {
        return null;
      }
      for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
        switch (name) {
          case "schema" -> schema = nextValue(in, bytes);
          case "payload" -> payload = nextValue(in, bytes);
          default -> {
            return null;
          }
        }
      }
      Json.end(in);
    } catch (IOException | SqlRefusal _) {
      return null;
    }
    return schema == null || payload == null ? null : new Envelope(schema, payload);
  }

  /// The payload's type, with names in upper case. Null if the schema is null or not valid.
  public @Nullable SqlType type() {
    try {
      return columnsType(false);
    } catch (SqlRefusal _) {
      return null;
    }
  }

  /// Null for the JSON `null`.
  ///
  /// @throws SqlRefusal if the schema is not valid
  public @Nullable Schema connectSchema() {
    return EnvelopeSchemas.read(schema);
  }

  /// As [#type], for the columns of a key or a value.
  ///
  /// @throws SqlRefusal if the schema is not valid
  public @Nullable SqlType columnsType(boolean key) {
    Schema read = EnvelopeSchemas.read(schema);
    return read == null ? null : ConnectTypes.logicalType(read, true, key);
  }

  /// Null for UTF-16 and UTF-32, whose parser does not count bytes.
  private static @Nullable ByteBuffer nextValue(JsonParser in, ByteBuffer bytes)
      throws IOException {
    in.nextToken();
    int start = (int) in.currentTokenLocation().getByteOffset();
    in.skipChildren().finishToken();
    int end = (int) in.currentLocation().getByteOffset();
    return start < 0 ? null : bytes.slice(bytes.position() + start, end - start);
  }
}
