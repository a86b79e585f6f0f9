package barnabas.sql.format;

import barnabas.schemas.client.RegistryException;
import barnabas.schemas.data.DataCodec;
import barnabas.schemas.data.DataOption;
import barnabas.schemas.format.InvalidPayloadException;
import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.SchemaType;
import barnabas.schemas.format.WireFormat;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.jspecify.annotations.Nullable;

/// The formats AVRO, DEBEZIUM_AVRO, JSON_SR, PROTOBUF and PROTOBUF_NOSR. A record is read with the
/// schema that it names, whose fields are matched to the columns by name. So schemas may evolve
/// under a query. Records are written with the schema of [Format#schemaId]; the codec registers
/// none.
///
/// A refusal of the kind UNAVAILABLE is no fault of the record.
public final class SchemaCodec implements Codec {
  public static final Set<DataOption> OPTIONS =
      Set.of(
          DataOption.KEEP_NULLS,
          DataOption.UNWRAP_FIELDS,
          DataOption.CLOSED_OBJECTS,
          DataOption.NUMERIC_DECIMALS,
          DataOption.EXACT_NUMBERS,
          DataOption.PLAIN_UNION_NAMES);

  private static final int SCHEMAS_MAX = 100;

  private final Format format;
  private final List<Field> columns;
  private final String subject;
  private final Supplier<Registry> registry;
  private final Conversion conversion;

  /// Protobuf reads a missing field as 0, false or empty, unless the field tracks its presence.
  private final boolean checksNulls;

  /// Weak keys are compared by identity, which is quick.
  private final Cache<Schema, ConnectValues.Reader> readers =
      Caffeine.newBuilder().weakKeys().maximumSize(SCHEMAS_MAX).executor(Runnable::run).build();

  private volatile @Nullable Writer writer;

  /// @param fitted the columns' types under the names of the target's fields
  private record Writer(Registry.Target target, Schema fitted, boolean wrapped) {}

  public SchemaCodec(
      Format format,
      List<Field> columns,
      String subject,
      Supplier<Registry> registry,
      Conversion conversion,
      Language language) {
    checksNulls = format.isProtobuf() && language.isAtLeast(Language.V6);
    this.conversion = conversion;
    this.format = format;
    this.columns = List.copyOf(columns);
    this.subject = subject;
    this.registry = registry;
  }

  /// The columns that a schema gives. Unless the format names the schema by its id, their names are
  /// in upper case.
  ///
  /// @param key whether it is the schema of keys, or else of values
  public static List<Field> columns(ParsedSchema schema, Format format, boolean key) {
    Schema data = Registry.target(schema, format).codec().schema();
    boolean upperCase = format.schemaId() == null;
    return format.columns(
        format.isDebezium()
            ? ConnectTypes.logicalType(data, upperCase, key)
            : ConnectTypes.sqlType(data, upperCase),
        key);
  }

  /// The schema for these columns.
  ///
  /// @param avroName the name of an Avro record, unless the format has one
  /// @throws SqlRefusal if the format can't hold the columns
  public ParsedSchema generate(@Nullable String avroName) {
    boolean avro = type(format) == SchemaType.AVRO;
    Set<DataOption> options = EnumSet.copyOf(OPTIONS);
    if (format.nullables() != null) {
      boolean wrappers = format.nullables().equals("WRAPPER");
      options.add(wrappers ? DataOption.GENERATE_WRAPPERS : DataOption.OPTIONAL_KEYWORD);
    } else if (checksNulls && format.usesRegistry()) {
      options.add(DataOption.OPTIONAL_KEYWORD);
    }
    String name = format.fullName() == null && avro ? avroName : format.fullName();
    try {
      return DataCodec.generate(
          type(format), ConnectTypes.schema(sqlType(isAlwaysWrapped()), name, avro), options);
    } catch (InvalidSchemaException e) {
      throw SqlRefusal.invalid(
          "The format %s can't hold these columns: %s.".formatted(format.name(), e.getMessage()));
    }
  }

  /// @throws SqlRefusal unless the columns can be written with a schema
  public void requireFits(ParsedSchema schema) {
    var _ = writer(Registry.target(schema, format));
  }

  /// Whether a schema holds the same values as the one from [#generate], under the same names.
  public boolean isEquivalent(ParsedSchema generated, ParsedSchema other) {
    return ConnectTypes.isEquivalent(
        Registry.target(generated, format).codec().schema(),
        Registry.target(other, format).codec().schema());
  }

  @Override
  public @Nullable Object[] read(ByteBuffer bytes) {
    return read(bytes, null);
  }

  @Override
  public @Nullable Object[] read(ByteBuffer bytes, @Nullable ByteBuffer schemaHeader) {
    SchemaAndValue read;
    try {
      if (format.usesRegistry()) {
        read = registry.get().reader().read(type(format), bytes, schemaHeader, subject);
      } else {
        DataCodec own = writer().target.codec();
        read = new SchemaAndValue(own.schema(), own.read(bytes));
      }
    } catch (InvalidPayloadException e) {
      throw SqlRefusal.invalid("Invalid " + format.name() + ": " + e.getMessage());
    } catch (RegistryException e) {
      throw Registry.unavailable(e);
    }
    return readers.get(read.schema(), this::reader).read(read.value()) instanceof List<?> row
        ? row.toArray()
        : new Object[columns.size()];
  }

  @Override
  public @Nullable ByteBuffer write(@Nullable Object[] values) {
    Writer with = writer();
    Object value =
        ConnectValues.toConnect(with.wrapped ? Arrays.asList(values) : values[0], with.fitted);
    if (value == null) {
      return null;
    }
    try {
      byte[] payload = with.target.codec().write(value);
      if (checksNulls && hasNull(Arrays.asList(values))) {
        requireNulls(values, with.target.codec(), payload);
      }
      Integer id = format.schemaId();
      return ByteBuffer.wrap(
          id == null
              ? payload
              : WireFormat.write(id, with.target.record().messageIndexes(), payload));
    } catch (InvalidPayloadException e) {
      throw SqlRefusal.invalid("The schema of " + subject + " refuses it: " + e.getMessage());
    }
  }

  static SchemaType type(Format format) {
    return format.isProtobuf()
        ? SchemaType.PROTOBUF
        : format.isAvro() ? SchemaType.AVRO : SchemaType.JSON;
  }

  private void requireNulls(@Nullable Object[] values, DataCodec codec, byte[] payload) {
    var read =
        (List<?>)
            Objects.requireNonNull(
                readers
                    .get(codec.schema(), this::reader)
                    .read(codec.read(ByteBuffer.wrap(payload))));
    for (int i = 0; i < values.length; i++) {
      if (!keepsNulls(values[i], read.get(i))) {
        throw Scalars.within(
            "Column",
            columns.get(i),
            SqlRefusal.invalid(
                "The Protobuf schema of %s can't hold a NULL here. COALESCE gives it a value."
                    .formatted(subject)));
      }
    }
  }

  private static boolean hasNull(@Nullable Object value) {
    return switch (value) {
      case null -> true;
      case List<?> list -> list.stream().anyMatch(SchemaCodec::hasNull);
      case Map<?, ?> map -> map.values().stream().anyMatch(SchemaCodec::hasNull);
      default -> false;
    };
  }

  private static boolean keepsNulls(@Nullable Object written, @Nullable Object read) {
    return switch (written) {
      case null -> read == null;
      case List<?> list when read instanceof List<?> other ->
          list.size() == other.size()
              && IntStream.range(0, list.size())
                  .allMatch(i -> keepsNulls(list.get(i), other.get(i)));
      case Map<?, ?> map when read instanceof Map<?, ?> other ->
          map.entrySet().stream()
              .allMatch(
                  each ->
                      other.containsKey(each.getKey())
                          && keepsNulls(each.getValue(), other.get(each.getKey())));
      default -> true;
    };
  }

  /// Its results are lists with a value for each column.
  private ConnectValues.Reader reader(Schema schema) {
    boolean wrapped = isWrapped(schema);
    ConnectValues.Reader reader =
        ConnectValues.reader(schema, sqlType(wrapped), "Column", conversion);
    return wrapped ? reader : value -> Arrays.asList(new Object[] {reader.read(value)});
  }

  private Writer writer() {
    Writer known = writer;
    if (known == null) {
      try {
        known =
            writer(
                format.usesRegistry()
                    ? registry
                        .get()
                        .target(Objects.requireNonNull(format.schemaId()), subject, format)
                    : Registry.target(generate(null), format));
      } catch (SqlRefusal e) {
        throw SqlRefusal.unavailable(
            "No record of " + subject + " can be written. " + e.getMessage());
      }
      writer = known;
    }
    return known;
  }

  private Writer writer(Registry.Target target) {
    Schema schema = target.codec().schema();
    boolean wrapped = isWrapped(schema);
    return new Writer(target, ConnectTypes.fitted(sqlType(wrapped), schema, "Column"), wrapped);
  }

  private boolean isAlwaysWrapped() {
    return format.wrapped() || format.isProtobuf() || columns.size() != 1;
  }

  /// A single unwrapped column may also be the field of that name, as in Debezium's keys.
  private boolean isWrapped(Schema schema) {
    return isAlwaysWrapped()
        || (schema.type() == Schema.Type.STRUCT
            && !(columns.getFirst().type() instanceof SqlType.Struct)
            && ConnectTypes.field(schema, columns.getFirst().name()) != null);
  }

  private SqlType sqlType(boolean wrapped) {
    return wrapped ? new SqlType.Struct(columns) : columns.getFirst().type();
  }
}
