package barnabas.compat.answers;

import barnabas.wire.Payload;
import barnabas.wire.RequestMessage;
import barnabas.wire.Uuid;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Reads requests that are written as text: the API's name and its fields, as `Metadata topics:
/// [{name: flights}], allowAutoTopicCreation: false`. Fields that are left out have the schema's
/// defaults. A word may be in quotes, `$name` is a variable, and `0x…` is bytes.
final class RequestText {
  private static final String ENDS = ",]}";

  private final String text;
  private final Map<String, Object> variables;
  private int at;

  private RequestText(String text, Map<String, Object> variables) {
    this.text = text.strip();
    this.variables = variables;
  }

  static RequestMessage read(String text, Map<String, Object> variables) {
    var reader = new RequestText(text, variables);
    String api = reader.name(' ');
    try {
      Class<?> type = Class.forName("barnabas.wire." + api + "Request");
      Object request = reader.fields(type);
      reader.need(reader.at == reader.text.length(), "the end");
      return (RequestMessage) request;
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException(text, e);
    }
  }

  private Object fields(Class<?> type) throws ReflectiveOperationException {
    RecordComponent[] components = type.getRecordComponents();
    Object[] values = new Object[components.length];
    Object defaults = type.getField("DEFAULT").get(null);
    for (int i = 0; i < values.length; i++) {
      values[i] = components[i].getAccessor().invoke(defaults);
    }
    while (at < text.length() && text.charAt(at) != '}') {
      String name = name(':');
      int index = Stream.of(components).map(RecordComponent::getName).toList().indexOf(name);
      need(index >= 0, "a field of " + type.getSimpleName() + ", not " + name);
      values[index] = value(components[index].getGenericType());
      skip(',');
    }
    Class<?>[] types = Stream.of(components).map(RecordComponent::getType).toArray(Class[]::new);
    return type.getDeclaredConstructor(types).newInstance(values);
  }

  private Object value(Type type) throws ReflectiveOperationException {
    if (text.startsWith("null", at) && isEnd(at + 4)) {
      at += 4;
      return null;
    }
    if (type instanceof ParameterizedType list && text.charAt(at) == '[') {
      skip('[');
      var elements = new ArrayList<>();
      while (text.charAt(at) != ']') {
        elements.add(value(list.getActualTypeArguments()[0]));
        skip(',');
      }
      skip(']');
      return List.copyOf(elements);
    }
    if (text.charAt(at) == '{') {
      skip('{');
      Object struct = fields((Class<?>) type);
      skip('}');
      return struct;
    }
    return plain(type, word());
  }

  private Object plain(Type type, String word) {
    Object given = word.startsWith("$") ? variables.getOrDefault(word.substring(1), word) : word;
    String value = given.toString().replace("$v", variables.get("v").toString());
    return switch (type.getTypeName()) {
      case "boolean" -> Boolean.valueOf(value);
      case "byte", "java.lang.Byte" -> Byte.valueOf(value);
      case "short" -> Short.valueOf(value);
      case "int", "java.lang.Integer" -> Integer.valueOf(value);
      case "long", "java.lang.Long" -> Long.valueOf(value);
      case "double" -> Double.valueOf(value);
      case "barnabas.wire.Uuid" -> given instanceof Uuid id ? id : Uuid.parse(value);
      case "java.nio.ByteBuffer" -> bytes(given);
      case "barnabas.wire.Payload" -> Payload.of(bytes(given));
      default -> value;
    };
  }

  private static ByteBuffer bytes(Object given) {
    if (given instanceof ByteBuffer buffer) {
      return buffer;
    }
    String word = (String) given;
    return ByteBuffer.wrap(
        word.startsWith("0x")
            ? HexFormat.of().parseHex(word.substring(2))
            : word.getBytes(StandardCharsets.UTF_8));
  }

  private String word() {
    if (text.charAt(at) == '\'') {
      int end = text.indexOf('\'', at + 1);
      String word = text.substring(at + 1, end);
      at = end + 1;
      return word;
    }
    int start = at;
    while (!isEnd(at)) {
      at++;
    }
    return text.substring(start, at).strip();
  }

  private boolean isEnd(int index) {
    return index >= text.length() || ENDS.indexOf(text.charAt(index)) >= 0;
  }

  private String name(char end) {
    int start = at;
    while (at < text.length() && text.charAt(at) != end) {
      at++;
    }
    String name = text.substring(start, at).strip();
    skip(end);
    return name;
  }

  /// Passes over a character, if it is there, and the spaces behind it.
  private void skip(char character) {
    if (at < text.length() && text.charAt(at) == character) {
      at++;
    }
    while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
      at++;
    }
  }

  private void need(boolean holds, String expected) {
    if (!holds) {
      throw new IllegalArgumentException(
          "expected %s in '%s' before '%s'".formatted(expected, text, text.substring(at)));
    }
  }
}
