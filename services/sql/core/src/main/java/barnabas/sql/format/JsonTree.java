package barnabas.sql.format;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;

/// A parsed JSON value without a SQL type. Numbers keep their original digits.
public sealed interface JsonTree {

  /// The value as compact JSON.
  default String json() {
    var text = new StringWriter();
    try (JsonGenerator out = Json.FACTORY.createGenerator(text)) {
      write(out, this);
    } catch (IOException e) {
      throw Json.refusal(e);
    }
    return text.toString();
  }

  private static void write(JsonGenerator out, JsonTree tree) throws IOException {
    switch (tree) {
      case Leaf leaf when leaf.token == JsonToken.VALUE_STRING -> out.writeString(leaf.text);
      case Leaf leaf -> out.writeRawValue(leaf.text);
      case Items(List<JsonTree> items) -> {
        out.writeStartArray();
        for (JsonTree item : items) {
          write(out, item);
        }
        out.writeEndArray();
      }
      case Members(Map<String, JsonTree> members) -> {
        out.writeStartObject();
        for (Map.Entry<String, JsonTree> member : members.entrySet()) {
          out.writeFieldName(member.getKey());
          write(out, member.getValue());
        }
        out.writeEndObject();
      }
    }
  }

  /// A string without its quotes, a number, `true`, `false` or `null`.
  record Leaf(JsonToken token, String text) implements JsonTree {}

  /// An array.
  record Items(List<JsonTree> items) implements JsonTree {}

  /// An object, in the order of its names.
  record Members(Map<String, JsonTree> members) implements JsonTree {}
}
