package barnabas.sql.format;

import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.ArrayOf;
import barnabas.sql.type.SqlType.Decimal;
import barnabas.sql.type.SqlType.MapOf;
import barnabas.sql.type.SqlType.Simple;
import barnabas.sql.type.SqlType.Struct;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The JSON format: columns as the fields of an object, or a single unwrapped column as a bare
/// value.
final class JsonCodec implements Codec {
  private static final ThreadLocal<Writer> WRITERS = ThreadLocal.withInitial(Writer::new);

  private final List<Field> columns;
  private final boolean wrapped;
  private final SqlType type;
  private final JsonReader reader;
  private final @Nullable FlatJsonReader flat;
  private final @Nullable FlatJsonWriter flatWriter;

  JsonCodec(List<Field> columns, boolean wrapped, JsonReader.Rules rules) {
    for (Field column : columns) {
      if (!holds(column.type())) {
        throw Scalars.cannotHold("JSON", column, "A MAP's key can't be an ARRAY, MAP or STRUCT.");
      }
    }
    this.columns = List.copyOf(columns);
    this.wrapped = wrapped || columns.size() > 1;
    type = this.wrapped ? new Struct(this.columns) : columns.getFirst().type();
    reader = new JsonReader(type, rules);
    flat =
        this.wrapped && rules != JsonReader.Rules.GUESSED && FlatJsonReader.supports(columns)
            ? new FlatJsonReader(columns, reader)
            : null;
    flatWriter =
        this.wrapped && FlatJsonWriter.supports(columns) ? new FlatJsonWriter(columns) : null;
  }

  @Override
  public @Nullable Object[] read(ByteBuffer bytes) {
    @Nullable Object @Nullable [] values = flat == null ? null : flat.read(bytes);
    return values == null ? parse(bytes) : values;
  }

  @Nullable Object[] parse(ByteBuffer bytes) {
    return Json.read(bytes, in -> wrapped ? readWrapped(in, in.currentToken()) : readAlone(in));
  }

  @Override
  public @Nullable ByteBuffer write(@Nullable Object[] values) {
    ByteBuffer bytes = flatWriter == null ? null : flatWriter.write(values);
    return bytes == null ? generate(values) : bytes;
  }

  @Nullable ByteBuffer generate(@Nullable Object[] values) {
    Object value = wrapped ? Arrays.asList(values) : values[0];
    if (value == null) {
      return null;
    }
    try {
      return ByteBuffer.wrap(WRITERS.get().write(value, type));
    } catch (IOException e) {
      throw Json.refusal(e);
    }
  }

  private @Nullable Object[] readWrapped(JsonParser in, JsonToken first) throws IOException {
    return switch (first) {
      case START_OBJECT -> reader.fields(in, "Column", new JsonReader.Budget());
      case VALUE_NULL -> new Object[columns.size()];
      default -> throw JsonReader.mismatch(in, "a JSON object");
    };
  }

  private @Nullable Object[] readAlone(JsonParser in) throws IOException {
    try {
      return new @Nullable Object[] {reader.read(in, new JsonReader.Budget())};
    } catch (SqlRefusal reason) {
      throw Scalars.within("Column", columns.getFirst(), reason);
    }
  }

  private static boolean holds(SqlType type) {
    return switch (type) {
      case ArrayOf(SqlType element) -> holds(element);
      case MapOf(SqlType key, SqlType value) -> Scalars.isScalar(key) && holds(value);
      case Struct(List<Field> fields) -> fields.stream().allMatch(field -> holds(field.type()));
      case Simple _, Decimal _ -> true;
    };
  }

  /// Reuses a generator, which costs more to create than a usual record does to write.
  private static final class Writer {
    private static final int KEPT_BYTES_MAX = 16 << 10;

    private ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    /// Null before the first value, and after a large one or a failure.
    private @Nullable JsonGenerator idle;

    byte[] write(Object value, SqlType type) throws IOException {
      JsonGenerator out = idle;
      idle = null;
      if (out == null) {
        bytes = new ByteArrayOutputStream();
        out = Json.FACTORY.createGenerator(bytes).setRootValueSeparator(null);
      }
      bytes.reset();
      Json.write(out, value, type, Json.Times.NUMBERS);
      out.flush();
      byte[] written = bytes.toByteArray();
      if (written.length <= KEPT_BYTES_MAX) {
        idle = out;
      } else {
        out.close();
        bytes = new ByteArrayOutputStream();
      }
      return written;
    }
  }
}
