package barnabas.sql.format;

import static java.util.Objects.requireNonNullElse;

import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.ArrayOf;
import barnabas.sql.type.SqlType.Simple;
import barnabas.sql.type.SqlType.Struct;
import barnabas.sql.type.Types;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Guesses columns from samples of JSON. The type NULL stands for what no sample has shown yet.
final class Inference {
  /// Also of a struct's fields.
  private static final int COLUMNS_MAX = 200;

  /// What lies deeper is a STRING.
  private static final int DEPTH_MAX = 10;

  private Inference() {}

  static List<Field> columns(List<ByteBuffer> samples) {
    SqlType row = new Struct(List.of());
    int objects = 0;
    for (ByteBuffer sample : samples) {
      if (tree(sample) instanceof JsonTree.Members object) {
        row = widen(row, typeOf(object, 0));
        objects++;
      }
    }
    return 2 * objects >= samples.size() && settle(row) instanceof Struct struct
        ? struct.fields()
        : List.of();
  }

  private static @Nullable JsonTree tree(ByteBuffer sample) {
    try (JsonParser in = Json.parser(sample)) {
      return Json.tree(in);
    } catch (IOException | SqlRefusal _) {
      return null;
    }
  }

  private static SqlType typeOf(JsonTree tree, int depth) {
    if (depth > DEPTH_MAX) {
      return Simple.STRING;
    }
    return switch (tree) {
      case JsonTree.Leaf(JsonToken token, String text) ->
          switch (token) {
            case VALUE_NULL -> Simple.NULL;
            case VALUE_TRUE, VALUE_FALSE -> Simple.BOOLEAN;
            case VALUE_NUMBER_FLOAT -> Simple.DOUBLE;
            case VALUE_NUMBER_INT ->
                new BigDecimal(text).toBigInteger().bitLength() < Long.SIZE
                    ? Simple.BIGINT
                    : Simple.DOUBLE;
            default -> Simple.STRING;
          };
      case JsonTree.Items(List<JsonTree> items) -> {
        SqlType element = Simple.NULL;
        for (JsonTree item : items) {
          element = widen(element, typeOf(item, depth + 1));
        }
        yield new ArrayOf(element);
      }
      case JsonTree.Members(Map<String, JsonTree> members) -> {
        List<Field> fields = new ArrayList<>();
        members.forEach(
            (name, value) ->
                fields.add(new Field(name.toUpperCase(Locale.ROOT), typeOf(value, depth + 1))));
        yield join(List.of(), fields);
      }
    };
  }

  private static SqlType widen(SqlType one, SqlType other) {
    if (one instanceof Struct a && other instanceof Struct b) {
      return join(a.fields(), b.fields());
    } else if (one instanceof ArrayOf a && other instanceof ArrayOf b) {
      return new ArrayOf(widen(a.element(), b.element()));
    }
    return requireNonNullElse(Types.common(one, other), Simple.STRING);
  }

  private static Struct join(List<Field> known, List<Field> more) {
    Map<String, Field> fields = new LinkedHashMap<>();
    for (List<Field> list : List.of(known, more)) {
      for (Field field : list) {
        Field twin = fields.get(field.name());
        if (twin != null) {
          fields.put(field.name(), new Field(field.name(), widen(twin.type(), field.type())));
        } else if (fields.size() < COLUMNS_MAX && !field.name().isEmpty()) {
          fields.put(field.name(), field);
        }
      }
    }
    return new Struct(List.copyOf(fields.values()));
  }

  /// What is still unknown becomes a STRING, which holds any JSON.
  private static SqlType settle(SqlType type) {
    return switch (type) {
      case Simple.NULL -> Simple.STRING;
      case ArrayOf(SqlType element) -> new ArrayOf(settle(element));
      case Struct(List<Field> fields) when fields.isEmpty() -> Simple.STRING;
      case Struct(List<Field> fields) ->
          new Struct(
              fields.stream().map(each -> new Field(each.name(), settle(each.type()))).toList());
      default -> type;
    };
  }
}
