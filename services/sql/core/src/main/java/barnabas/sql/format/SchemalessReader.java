package barnabas.sql.format;

import barnabas.sql.type.Casts;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/// Reads a payload without a schema as in the format JSON, but with a [Conversion]. The scalars
/// that the conversion decides on are first read as text. Thread-safe.
final class SchemalessReader {
  private static final SqlType WHOLE = new SqlType.Decimal(19, 0);

  private final List<Field> columns;
  private final Conversion conversion;
  private final JsonCodec texts;

  SchemalessReader(List<Field> columns, boolean wrapped, Conversion conversion) {
    this.columns = List.copyOf(columns);
    this.conversion = conversion;
    texts = new JsonCodec(withTexts(columns), wrapped, conversion.jsonRules());
  }

  @Nullable Object[] read(ByteBuffer bytes) {
    return convert(texts.read(bytes), columns, "Column");
  }

  private boolean isReadAsText(SqlType type) {
    return type.isTime()
        || type instanceof SqlType.Decimal
        || (type.isNumber() && conversion == Conversion.EXACT);
  }

  private List<Field> withTexts(List<Field> fields) {
    return fields.stream().map(each -> new Field(each.name(), withTexts(each.type()))).toList();
  }

  private SqlType withTexts(SqlType type) {
    return switch (type) {
      case SqlType.Struct struct -> new SqlType.Struct(withTexts(struct.fields()));
      case SqlType.ArrayOf array -> new SqlType.ArrayOf(withTexts(array.element()));
      case SqlType.MapOf map -> new SqlType.MapOf(map.key(), withTexts(map.value()));
      case Simple _, SqlType.Decimal _ -> isReadAsText(type) ? Simple.STRING : type;
    };
  }

  private @Nullable Object[] convert(@Nullable Object[] values, List<Field> fields, String what) {
    for (int i = 0; i < values.length; i++) {
      try {
        values[i] = convert(values[i], fields.get(i).type());
      } catch (SqlRefusal reason) {
        throw Scalars.within(what, fields.get(i), reason);
      }
    }
    return values;
  }

  private @Nullable Object convert(@Nullable Object value, SqlType type) {
    return switch (value) {
      case List<?> list when type instanceof SqlType.Struct struct ->
          Arrays.asList(convert(list.toArray(), struct.fields(), "Field"));
      case List<?> list when type instanceof SqlType.ArrayOf array ->
          list.stream().map(each -> convert(each, array.element())).toList();
      case Map<?, ?> map when type instanceof SqlType.MapOf types -> {
        Map<Object, @Nullable Object> converted = new LinkedHashMap<>();
        map.forEach((key, each) -> converted.put(key, convert(each, types.value())));
        yield converted;
      }
      case String text when type == Simple.INTEGER || type == Simple.BIGINT ->
          Casts.cast(conversion.scalar(text, Schema.STRING_SCHEMA, WHOLE), WHOLE, type);
      case String text -> conversion.scalar(text, Schema.STRING_SCHEMA, type);
      case null, default -> value;
    };
  }
}
