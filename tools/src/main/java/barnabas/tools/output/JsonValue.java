package barnabas.tools.output;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Null-safe navigation of parsed JSON. A missing value, or one of another type, reads as empty.
public record JsonValue(@Nullable Object value) {

  public static JsonValue of(String text) {
    return new JsonValue(text.isBlank() ? null : JsonText.read(text));
  }

  public JsonValue at(String field) {
    return new JsonValue(value instanceof Map<?, ?> object ? object.get(field) : null);
  }

  public List<JsonValue> elements() {
    return value instanceof List<?> list ? list.stream().map(JsonValue::new).toList() : List.of();
  }

  /// An object's non-null fields, as text.
  public SortedMap<String, String> texts() {
    SortedMap<String, String> texts = new TreeMap<>();
    if (value instanceof Map<?, ?> object) {
      object.forEach(
          (key, one) -> {
            if (one != null) {
              texts.put(key.toString(), new JsonValue(one).text());
            }
          });
    }
    return texts;
  }

  public String text() {
    return value == null ? "" : value instanceof String text ? text : Json.of(value);
  }

  public @Nullable Number number() {
    return value instanceof Number number ? number : null;
  }
}
