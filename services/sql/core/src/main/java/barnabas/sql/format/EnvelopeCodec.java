package barnabas.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.sql.type.Casts;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.Values;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/// The format CONNECT_JSON. A record is read with the schema in its [Envelope], whose fields are
/// matched to the columns by name. A record without a schema is read as in the format JSON.
///
/// The schema is most of a record and seldom changes. So a record that begins like a recent one is
/// parsed only from its payload on.
final class EnvelopeCodec implements Codec {
  private static final int RECENT_MAX = 8;

  private final List<Field> columns;
  private final boolean key;
  private final boolean wrapped;
  private final Conversion conversion;
  private final SchemalessReader plain;
  private volatile List<Known> recent = List.of();
  private volatile byte @Nullable [] writtenHead;

  /// @param head a record's bytes before its payload
  private record Known(ByteBuffer head, Function<ByteBuffer, @Nullable Object[]> reader) {}

  /// A key is always written as a struct, because sinks take the names of key columns from it.
  EnvelopeCodec(List<Field> columns, boolean wrapped, boolean key, Language language) {
    this.columns = List.copyOf(columns);
    this.key = key;
    this.wrapped = wrapped || columns.size() != 1;
    conversion = key ? Conversion.EXACT : Conversion.ofValues(true, language);
    plain = new SchemalessReader(columns, this.wrapped || key, conversion);
  }

  @Override
  public @Nullable Object[] read(ByteBuffer bytes) {
    for (Known known : recent) {
      int rest = bytes.remaining() - known.head.remaining();
      if (rest > 1
          && bytes.get(bytes.limit() - 1) == '}'
          && known.head.equals(bytes.slice(bytes.position(), known.head.remaining()))) {
        try {
          return known.reader.apply(bytes.slice(bytes.limit() - rest, rest - 1));
        } catch (SqlRefusal _) {
          // The result must not depend on earlier records, and this one may have further fields.
          break;
        }
      }
    }
    Envelope envelope = Envelope.of(bytes);
    if (envelope == null) {
      return plain.read(bytes);
    }
    Schema schema = EnvelopeSchemas.read(envelope.schema());
    Function<ByteBuffer, @Nullable Object[]> reader = schema == null ? plain::read : reader(schema);
    @Nullable Object[] values = reader.apply(envelope.payload());
    remember(bytes, envelope, reader);
    return values;
  }

  @Override
  public @Nullable ByteBuffer write(@Nullable Object[] values) {
    Object value = wrapped || key ? Arrays.asList(values) : values[0];
    if (value == null) {
      return null;
    }
    var bytes = new ByteArrayOutputStream(1024);
    try (JsonGenerator out = Json.FACTORY.createGenerator(bytes)) {
      bytes.writeBytes(head());
      write(out, value, type(wrapped || key));
      out.writeRaw('}');
    } catch (IOException e) {
      throw Json.refusal(e);
    }
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  /// Only for the layout of the JsonConverter: the schema first, and no blanks.
  private void remember(
      ByteBuffer bytes, Envelope envelope, Function<ByteBuffer, @Nullable Object[]> reader) {
    byte[] head = head(Values.bytes(envelope.schema()));
    var known = new Known(ByteBuffer.wrap(head), reader);
    if (head.length < bytes.remaining()
        && known.head.equals(bytes.slice(bytes.position(), head.length))) {
      recent = Stream.concat(Stream.of(known), recent.stream()).limit(RECENT_MAX).toList();
    }
  }

  /// A single unwrapped column may also be the field of that name, as in Debezium's keys.
  private Function<ByteBuffer, @Nullable Object[]> reader(Schema schema) {
    boolean inStruct =
        wrapped
            || (schema.type() == Schema.Type.STRUCT
                && ConnectTypes.field(schema, columns.getFirst().name()) != null);
    PayloadReader reader = PayloadReader.of(schema, type(inStruct), "Column", conversion);
    return payload -> {
      try (JsonParser in = Json.parser(payload)) {
        if (in.nextToken() == null) {
          throw SqlRefusal.invalid("Invalid JSON: the payload is empty.");
        }
        Object value = reader.read(in, new JsonReader.Budget());
        Json.end(in);
        if (!inStruct) {
          return new @Nullable Object[] {value};
        }
        return value instanceof List<?> row ? row.toArray() : new Object[columns.size()];
      } catch (IOException e) {
        throw Json.refusal(e);
      }
    };
  }

  private SqlType type(boolean inStruct) {
    return inStruct ? new SqlType.Struct(columns) : columns.getFirst().type();
  }

  private byte[] head() throws IOException {
    byte[] head = writtenHead;
    if (head == null) {
      var schema = new ByteArrayOutputStream();
      try (JsonGenerator out = Json.FACTORY.createGenerator(schema)) {
        String name = key ? "Key" : "Value";
        EnvelopeSchemas.write(out, ConnectTypes.schema(type(wrapped || key), name, false), null);
      }
      head = head(schema.toByteArray());
      writtenHead = head;
    }
    return head;
  }

  private static byte[] head(byte[] schema) {
    var head = new ByteArrayOutputStream();
    head.writeBytes("{\"schema\":".getBytes(UTF_8));
    head.writeBytes(schema);
    head.writeBytes(",\"payload\":".getBytes(UTF_8));
    return head.toByteArray();
  }

  /// As in the format JSON, except for decimals and for maps whose keys are not strings.
  private static void write(JsonGenerator out, @Nullable Object value, SqlType type)
      throws IOException {
    switch (value) {
      case BigDecimal number when type instanceof SqlType.Decimal decimal ->
          out.writeBinary(Casts.fit(number, decimal).unscaledValue().toByteArray());
      case List<?> list when type instanceof SqlType.Struct(List<Field> fields) -> {
        out.writeStartObject();
        for (int i = 0; i < fields.size(); i++) {
          out.writeFieldName(fields.get(i).name());
          write(out, list.get(i), fields.get(i).type());
        }
        out.writeEndObject();
      }
      case List<?> list when type instanceof SqlType.ArrayOf(SqlType element) -> {
        out.writeStartArray();
        for (Object each : list) {
          write(out, each, element);
        }
        out.writeEndArray();
      }
      case Map<?, ?> map when type instanceof SqlType.MapOf types -> writeMap(out, map, types);
      case null, default -> Json.write(out, value, type, Json.Times.NUMBERS);
    }
  }

  private static void writeMap(JsonGenerator out, Map<?, ?> map, SqlType.MapOf type)
      throws IOException {
    if (type.key() == SqlType.Simple.STRING) {
      out.writeStartObject();
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        out.writeFieldName(String.valueOf(entry.getKey()));
        write(out, entry.getValue(), type.value());
      }
      out.writeEndObject();
      return;
    }
    out.writeStartArray();
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      out.writeStartArray();
      write(out, entry.getKey(), type.key());
      write(out, entry.getValue(), type.value());
      out.writeEndArray();
    }
    out.writeEndArray();
  }
}
