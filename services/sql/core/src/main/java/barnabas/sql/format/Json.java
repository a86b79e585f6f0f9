package barnabas.sql.format;

import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.ArrayOf;
import barnabas.sql.type.SqlType.Decimal;
import barnabas.sql.type.SqlType.MapOf;
import barnabas.sql.type.SqlType.Struct;
import barnabas.sql.type.Values;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Writes SQL values as JSON, and parses JSON without a SQL type.
public final class Json {
  private static final int DEPTH_MAX = 200;
  private static final int DOCUMENT_BYTES_MAX = 64 << 20;
  private static final int REASON_LETTERS_MAX = 160;

  static final JsonFactory FACTORY =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(DEPTH_MAX)
                  .maxNumberLength(2 * Decimal.PRECISION_MAX)
                  .maxStringLength(DOCUMENT_BYTES_MAX)
                  .build())
          .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .enable(StreamReadFeature.USE_FAST_DOUBLE_PARSER)
          .build();

  private Json() {}

  /// Writes a value as ksqlDB's REST API shows it: times as ISO text, and structs as objects.
  public static void write(JsonGenerator out, @Nullable Object value, SqlType type)
      throws IOException {
    write(out, value, type, Times.TEXT);
  }

  /// The output of [#write] as a string.
  public static String text(@Nullable Object value, SqlType type) {
    var text = new StringWriter();
    try (JsonGenerator out = FACTORY.createGenerator(text)) {
      write(out, value, type);
    } catch (IOException e) {
      throw refusal(e);
    }
    return text.toString();
  }

  /// The names at the top level of an object, in their order.
  ///
  /// @throws SqlRefusal if it is no JSON object
  public static Set<String> fieldNames(String json) {
    if (!(tree(json) instanceof JsonTree.Members(Map<String, JsonTree> members))) {
      throw SqlRefusal.invalid("Expected a JSON object, but found " + Scalars.shown(json) + ".");
    }
    return members.keySet();
  }

  /// Reads one value of any kind.
  ///
  /// @throws SqlRefusal if it is no JSON
  public static JsonTree tree(String json) {
    try (JsonParser in = FACTORY.createParser(json)) {
      return tree(in);
    } catch (IOException e) {
      throw refusal(e);
    }
  }

  /// Like [#tree], but ignores the text after the first value.
  public static JsonTree leadingTree(String json) {
    try (JsonParser in = FACTORY.createParser(json)) {
      return leadingTree(in);
    } catch (IOException e) {
      throw refusal(e);
    }
  }

  /// Reads the bytes of a record. SQL and tables both do so, and therefore accept the same syntax.
  ///
  /// @throws SqlRefusal unless the bytes are exactly one JSON value
  public static <T extends @Nullable Object> T read(ByteBuffer bytes, ValueReader<T> reader) {
    try (JsonParser in = parser(bytes)) {
      if (in.nextToken() == null) {
        throw SqlRefusal.invalid("Invalid JSON: it is empty.");
      }
      T value = reader.read(in);
      end(in);
      return value;
    } catch (IOException e) {
      throw refusal(e);
    }
  }

  public static boolean isObject(ByteBuffer bytes) {
    try {
      return read(bytes, in -> in.skipChildren().currentToken() == JsonToken.END_OBJECT);
    } catch (SqlRefusal _) {
      return false;
    }
  }

  /// Reads the value at the current token. A name that an object repeats has its last value.
  ///
  /// @param onRepeatedName runs for each such name
  public static JsonTree branch(JsonParser in, Runnable onRepeatedName) throws IOException {
    return switch (in.currentToken()) {
      case START_OBJECT -> {
        Map<String, JsonTree> members = new LinkedHashMap<>();
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
          in.nextToken();
          if (members.put(name, branch(in, onRepeatedName)) != null) {
            onRepeatedName.run();
          }
        }
        yield new JsonTree.Members(members);
      }
      case START_ARRAY -> {
        List<JsonTree> items = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
          items.add(branch(in, onRepeatedName));
        }
        yield new JsonTree.Items(items);
      }
      default -> new JsonTree.Leaf(in.currentToken(), in.getText());
    };
  }

  static JsonTree tree(JsonParser in) throws IOException {
    JsonTree tree = leadingTree(in);
    end(in);
    return tree;
  }

  private static JsonTree leadingTree(JsonParser in) throws IOException {
    if (in.nextToken() == null) {
      throw SqlRefusal.invalid("Invalid JSON: it is empty.");
    }
    return branch(in, () -> {});
  }

  /// Detects UTF-8, UTF-16 or UTF-32 from the first bytes, and skips a byte order mark.
  static JsonParser parser(ByteBuffer bytes) throws IOException {
    if (bytes.remaining() > DOCUMENT_BYTES_MAX) {
      throw SqlRefusal.limit("A JSON value can have at most " + DOCUMENT_BYTES_MAX + " bytes.");
    }
    return bytes.hasArray()
        ? FACTORY.createParser(
            bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining())
        : FACTORY.createParser(Values.bytes(bytes));
  }

  static void end(JsonParser in) throws IOException {
    if (in.nextToken() != null) {
      throw SqlRefusal.invalid("Invalid JSON: unexpected content after the first value.");
    }
  }

  /// The value at the current token as JSON without blanks. Numbers keep their digits.
  static String source(JsonParser in) throws IOException {
    return branch(in, () -> {}).json();
  }

  /// The parser's reason without its hints for programmers.
  static SqlRefusal refusal(IOException e) {
    String reason =
        String.valueOf(
                e instanceof JsonProcessingException json
                    ? json.getOriginalMessage()
                    : e.getMessage())
            .replaceFirst(
                "(?s)(: was expecting \\(| \\((start marker|for \\w+ starting)|: enable `).*", "")
            .replaceFirst(", from `[^`]*`", "");
    return SqlRefusal.invalid(
        "Invalid JSON: "
            + reason.substring(0, Math.min(reason.length(), REASON_LETTERS_MAX))
            + ".");
  }

  static void write(JsonGenerator out, @Nullable Object value, SqlType type, Times times)
      throws IOException {
    // A switch over types is too slow for the usual values.
    if (value == null) {
      out.writeNull();
    } else if (value instanceof String text) {
      out.writeString(text);
    } else if (value instanceof Long number) {
      out.writeNumber(number.longValue());
    } else if (value instanceof Integer number) {
      out.writeNumber(number.intValue());
    } else if (type instanceof Struct struct && value instanceof List<?> list) {
      out.writeStartObject();
      for (int i = 0; i < struct.fields().size(); i++) {
        Field field = struct.fields().get(i);
        out.writeFieldName(field.name());
        write(out, list.get(i), field.type(), times);
      }
      out.writeEndObject();
    } else {
      writeOther(out, value, type, times);
    }
  }

  private static void writeOther(JsonGenerator out, Object value, SqlType type, Times times)
      throws IOException {
    switch (value) {
      case Double number -> out.writeNumber(number.doubleValue());
      case Boolean truth -> out.writeBoolean(truth);
      case BigDecimal number -> out.writeNumber(number.toPlainString());
      case List<?> list -> {
        out.writeStartArray();
        for (Object each : list) {
          write(out, each, ((ArrayOf) type).element(), times);
        }
        out.writeEndArray();
      }
      case Map<?, ?> map -> {
        out.writeStartObject();
        for (Map.Entry<?, ?> entry : map.entrySet()) {
          out.writeFieldName(Values.text(entry.getKey(), ((MapOf) type).key()));
          write(out, entry.getValue(), ((MapOf) type).value(), times);
        }
        out.writeEndObject();
      }
      default -> {
        if (times == Times.NUMBERS && type.isTime()) {
          out.writeNumber(Scalars.timeAsNumber(value));
        } else {
          out.writeString(Values.text(value, type));
        }
      }
    }
  }

  /// Reads the value that begins with the current token, and stops at its last token.
  public interface ValueReader<T extends @Nullable Object> {
    T read(JsonParser in) throws IOException;
  }

  /// The encoding of TIMESTAMP, DATE and TIME.
  enum Times {
    TEXT,
    NUMBERS
  }
}
