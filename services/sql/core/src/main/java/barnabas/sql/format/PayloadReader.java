package barnabas.sql.format;

import barnabas.sql.format.JsonReader.Budget;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/// Reads the payloads of one [Envelope] schema as values of one SQL type. Fields that the type
/// lacks are skipped without being decoded. Thread-safe.
interface PayloadReader {
  /// Reads the value that begins with the current token, which is not `null`, and stops at its
  /// last.
  @Nullable Object readPresent(JsonParser in, Budget budget) throws IOException;

  default @Nullable Object readNext(JsonParser in, Budget budget) throws IOException {
    if (in.nextToken().isStructEnd()) {
      throw JsonReader.mismatch(in, "a value");
    }
    return read(in, budget);
  }

  default @Nullable Object read(JsonParser in, Budget budget) throws IOException {
    return in.hasToken(JsonToken.VALUE_NULL) ? null : readPresent(in, budget);
  }

  /// @param what `Column` or `Field`
  static PayloadReader of(Schema from, SqlType to, String what, Conversion conversion) {
    return switch (to) {
      case SqlType.Struct(List<Field> fields) when from.type() == Schema.Type.STRUCT ->
          struct(from, fields, what, conversion);
      case SqlType.ArrayOf(SqlType element) when from.type() == Schema.Type.ARRAY ->
          array(of(from.valueSchema(), element, "Field", conversion));
      case SqlType.MapOf(SqlType key, SqlType value) when from.type() == Schema.Type.MAP ->
          map(
              key,
              of(from.keySchema(), key, "Field", conversion),
              of(from.valueSchema(), value, "Field", conversion));
      default -> scalar(from, to, conversion);
    };
  }

  private static PayloadReader struct(
      Schema from, List<Field> fields, String what, Conversion conversion) {
    record Target(int index, PayloadReader reader) {}
    Map<String, Target> targets = new HashMap<>();
    for (int i = 0; i < fields.size(); i++) {
      Field field = fields.get(i);
      var match = ConnectTypes.field(from, field.name());
      if (match != null
          && (match.name().equals(field.name()) || !targets.containsKey(match.name()))) {
        targets.put(
            match.name(), new Target(i, of(match.schema(), field.type(), "Field", conversion)));
      }
    }
    return (in, budget) -> {
      require(in, JsonToken.START_OBJECT, "an object");
      budget.take(fields.size());
      @Nullable Object[] values = new Object[fields.size()];
      for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
        Target target = targets.get(name);
        in.nextToken();
        if (target == null) {
          in.skipChildren();
          continue;
        }
        try {
          values[target.index] = target.reader.read(in, budget);
        } catch (SqlRefusal reason) {
          throw Scalars.within(what, fields.get(target.index), reason);
        }
      }
      return Arrays.asList(values);
    };
  }

  private static PayloadReader array(PayloadReader element) {
    return (in, budget) -> {
      require(in, JsonToken.START_ARRAY, "an array");
      List<@Nullable Object> list = new ArrayList<>();
      while (in.nextToken() != JsonToken.END_ARRAY) {
        budget.take(1);
        list.add(element.read(in, budget));
      }
      return list;
    };
  }

  /// A map is an object if its keys are strings, and else an array of pairs.
  private static PayloadReader map(SqlType keyType, PayloadReader key, PayloadReader value) {
    return (in, budget) -> {
      boolean pairs = !in.hasToken(JsonToken.START_OBJECT);
      require(in, pairs ? JsonToken.START_ARRAY : JsonToken.START_OBJECT, "a map");
      Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
      while (!in.nextToken().isStructEnd()) {
        budget.take(2);
        if (pairs) {
          require(in, JsonToken.START_ARRAY, "a pair");
          map.put(key.readNext(in, budget), value.readNext(in, budget));
          in.nextToken();
          require(in, JsonToken.END_ARRAY, "the end of a pair");
        } else {
          map.put(Scalars.ofText(in.currentName(), keyType), value.readNext(in, budget));
        }
      }
      return map;
    };
  }

  private static PayloadReader scalar(Schema from, SqlType to, Conversion conversion) {
    if (!from.type().isPrimitive() && !ConnectTypes.hasOwnScale(from)) {
      return (in, _) -> {
        if (to != Simple.STRING) {
          throw ConnectValues.mismatch(from.type(), to);
        }
        return Json.source(in);
      };
    }
    PayloadReader connect = connectValue(from);
    return (in, budget) -> {
      Object value = connect.read(in, budget);
      return value == null ? null : conversion.scalar(value, from, to);
    };
  }

  /// Its results are Connect's values.
  private static PayloadReader connectValue(Schema from) {
    if (ConnectTypes.hasOwnScale(from)) {
      var parts = List.of(new Field("scale", Simple.INTEGER), new Field("value", Simple.BYTES));
      var reader = new JsonReader(new SqlType.Struct(parts), JsonReader.Rules.TRUNCATING);
      return (in, budget) ->
          reader.read(in, budget) instanceof List<?> both
              ? ConnectValues.decimal(both.get(1), both.get(0))
              : null;
    }
    SqlType type = ConnectTypes.sqlType(from, false);
    if (type == Simple.TIME) {
      // The conversion decides on a time outside the day.
      var number = new JsonReader(Simple.BIGINT, JsonReader.Rules.TRUNCATING);
      return (in, budget) -> number.read(in, budget) instanceof Long ms ? new Date(ms) : null;
    }
    int scale = type instanceof SqlType.Decimal ? ConnectTypes.scale(from) : 0;
    var reader = new JsonReader(type, JsonReader.Rules.TRUNCATING);
    var bytes = new JsonReader(Simple.BYTES, JsonReader.Rules.TRUNCATING);
    return (in, budget) -> {
      if (type instanceof SqlType.Decimal && in.hasToken(JsonToken.VALUE_STRING)) {
        return ConnectValues.decimal(bytes.read(in, budget), scale);
      }
      Object value = reader.read(in, budget);
      return value instanceof ByteBuffer buffer
          ? buffer.array()
          : value != null && type.isTime() ? ConnectValues.toConnect(value, from) : value;
    };
  }

  private static void require(JsonParser in, JsonToken token, String expected) throws IOException {
    if (!in.hasToken(token)) {
      throw JsonReader.mismatch(in, expected);
    }
  }
}
