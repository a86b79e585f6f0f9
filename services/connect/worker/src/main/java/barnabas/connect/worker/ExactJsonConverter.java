package barnabas.connect.worker;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.json.JsonConverter;
import org.jspecify.annotations.Nullable;

/// The workers' default converter. It has the format and the settings of Kafka's converter, which
/// writes NaN and the infinities as text, and reads them and -0.0 as 0. It also applies
/// [ChangeCheck]. Owned by a task's thread.
public final class ExactJsonConverter extends JsonConverter {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final List<String> MISREAD = List.of("NaN\"", "Infinity\"", "-0.0");

  private final ChangeCheck check =
      new ChangeCheck(SinkSettings::ofThisThread, new RoundingCheck());

  @Override
  public SchemaAndValue toConnectData(String topic, byte @Nullable [] bytes) {
    SchemaAndValue read = super.toConnectData(topic, bytes);
    if (bytes == null || read.schema() == null) {
      return read;
    }
    check.apply(topic, read.value());
    if (MISREAD.stream().noneMatch(new String(bytes, ISO_8859_1)::contains)) {
      return read;
    }
    try {
      JsonNode json = JSON.readTree(bytes);
      // With the setting schema.content, a record has no envelope.
      JsonNode payload = json.has("schema") && json.has("payload") ? json.get("payload") : json;
      return new SchemaAndValue(read.schema(), withFloats(read.value(), payload));
    } catch (IOException e) {
      throw new DataException("the record is not JSON", e);
    }
  }

  private static @Nullable Object withFloats(@Nullable Object value, JsonNode json) {
    if (json.isNull() || json.isMissingNode()) {
      return value;
    }
    return switch (value) {
      case Double number when number == 0 -> Double.valueOf(json.asText());
      case Float number when number == 0 -> Float.valueOf(json.asText());
      case Struct struct -> {
        for (Field field : struct.schema().fields()) {
          if (struct.getWithoutDefault(field.name()) instanceof Object inner) {
            struct.put(field, withFloats(inner, json.path(field.name())));
          }
        }
        yield struct;
      }
      case List<?> list ->
          IntStream.range(0, list.size())
              .mapToObj(i -> withFloats(list.get(i), json.path(i)))
              .toList();
      case Map<?, ?> map -> withFloats(map, json);
      case null, default -> value;
    };
  }

  /// A map is an object if its keys are strings, and otherwise an array of pairs.
  private static Map<?, ?> withFloats(Map<?, ?> map, JsonNode json) {
    Map<Object, @Nullable Object> all = new HashMap<>(map);
    if (json.isObject()) {
      all.replaceAll((key, each) -> withFloats(each, json.path(String.valueOf(key))));
      return all;
    }
    Map<String, JsonNode> byKey = new HashMap<>();
    json.forEach(pair -> byKey.put(pair.path(0).asText(), pair.path(1)));
    all.replaceAll(
        (key, each) ->
            withFloats(each, byKey.getOrDefault(String.valueOf(key), JSON.missingNode())));
    return all;
  }
}
