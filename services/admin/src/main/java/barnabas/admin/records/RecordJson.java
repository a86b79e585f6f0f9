package barnabas.admin.records;

import barnabas.admin.text.Utf8;
import barnabas.auth.Bytes;
import barnabas.client.TopicPartition;
import barnabas.record.BoundedRecords;
import barnabas.record.Header;
import barnabas.record.Record;
import barnabas.schemas.format.RecordDecoder.Decoded;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The export format: a record as the JSON object that `consume --json` and the console write, and
/// from which `produce --json` gets the same bytes, unless they are decoded.
public final class RecordJson {
  /// The only field of an object that stands for bytes.
  public static final String BASE64 = "base64";

  /// Why the record is incomplete.
  public static final String PROBLEM = "exportProblem";

  /// The fields of a key or value. The id is present only if it is decoded.
  public record Part(String name, String schemaId) {
    public static final Part KEY = new Part("key", "keySchemaId");
    public static final Part VALUE = new Part("value", "valueSchemaId");
  }

  private RecordJson() {}

  /// @param verbatim wraps JSON, so that the caller's writer copies it
  public static Map<String, @Nullable Object> of(
      TopicPartition partition,
      Record record,
      @Nullable Decoded key,
      @Nullable Decoded value,
      Function<String, Object> verbatim) {
    var object = new LinkedHashMap<String, @Nullable Object>();
    object.put("topic", partition.topic());
    object.put("partition", partition.partition());
    object.putAll(of(record));
    replace(object, Part.KEY, key, verbatim);
    replace(object, Part.VALUE, value, verbatim);
    return object;
  }

  /// Without its partition, and not decoded.
  public static Map<String, @Nullable Object> of(Record record) {
    var object = new LinkedHashMap<String, @Nullable Object>();
    object.put("offset", record.offset());
    object.put("timestamp", record.timestampMs());
    var headers = new ArrayList<Map<String, @Nullable Object>>();
    object.put("headers", headers);
    object.put("key", shown(record.key()));
    object.put("value", shown(record.value()));
    if (BoundedRecords.skipReason(record.headers()) instanceof String reason) {
      object.put(PROBLEM, reason);
      return object;
    }
    for (Header header : record.headers()) {
      var one = new LinkedHashMap<String, @Nullable Object>();
      one.put("name", header.key());
      one.put("value", shown(header.value()));
      headers.add(one);
    }
    return object;
  }

  private static void replace(
      Map<String, @Nullable Object> object,
      Part part,
      @Nullable Decoded decoded,
      Function<String, Object> verbatim) {
    if (decoded != null) {
      object.put(part.name, verbatim.apply(decoded.json()));
      object.put(part.schemaId, SchemaFraming.shown(decoded.id()));
    }
  }

  private static @Nullable Object shown(@Nullable ByteBuffer bytes) {
    if (bytes == null) {
      return null;
    }
    return Utf8.text(bytes) instanceof String text ? text : binary(bytes);
  }

  private static Object binary(ByteBuffer bytes) {
    return Map.of(BASE64, Base64.getEncoder().encodeToString(Bytes.copy(bytes)));
  }
}
