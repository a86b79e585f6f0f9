package barnabas.sql.format;

import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A serialization format with its options.
///
/// @param name in upper case, such as `JSON`
/// @param delimiter used by DELIMITED
/// @param wrapped whether a single column is wrapped in an object, a record or a message
/// @param schemaId the registered schema that records are written with
/// @param fullName the name of the Avro record or the Protobuf message
/// @param nullables how Protobuf keeps NULL: `OPTIONAL` or `WRAPPER`; null if it does not
public record Format(
    String name,
    char delimiter,
    boolean wrapped,
    @Nullable Integer schemaId,
    @Nullable String fullName,
    @Nullable String nullables) {

  public Format(String name, char delimiter, boolean wrapped) {
    this(name, delimiter, wrapped, null, null, null);
  }

  /// Whether each record names its schema.
  public boolean usesRegistry() {
    return isAvro() || name.equals("PROTOBUF") || name.equals("JSON_SR");
  }

  public boolean isAvro() {
    return name.equals("AVRO") || name.equals("DEBEZIUM_AVRO");
  }

  /// Whether each record has its schema in an [Envelope].
  public boolean hasEnvelope() {
    return name.equals("CONNECT_JSON") || name.equals("DEBEZIUM_JSON");
  }

  public boolean isDebezium() {
    return name.equals("DEBEZIUM_JSON") || name.equals("DEBEZIUM_AVRO");
  }

  /// The format that a query on this one writes.
  public Format ofResults() {
    return isDebezium() ? new Format(isAvro() ? "AVRO" : "CONNECT_JSON", ',', wrapped) : this;
  }

  public Format unwrapped() {
    return new Format(name, delimiter, false, schemaId, fullName, nullables);
  }

  public void requireWritable() {
    if (isDebezium()) {
      throw SqlRefusal.invalid(
          "The format %s can only be read. Write %s.".formatted(name, ofResults().name));
    }
  }

  /// The columns for keys or values of a type.
  public List<Field> columns(SqlType type, boolean key) {
    boolean hasFields = wrapped || isProtobuf() || (key && (hasEnvelope() || isDebezium()));
    if (hasFields && type instanceof SqlType.Struct(List<Field> fields)) {
      return fields;
    } else if (!wrapped && !isProtobuf()) {
      return List.of(new Field(key ? "ROWKEY" : "ROWVAL", type));
    }
    throw SqlRefusal.invalid(
        "The schema is a single " + type + ", without fields. Add WRAP_SINGLE_VALUE=false.");
  }

  /// Whether WRAP_SINGLE_VALUE changes what is read and written.
  public boolean hasOptionalWrapper() {
    return List.of("JSON", "JSON_SR", "AVRO", "CONNECT_JSON").contains(name);
  }

  public boolean isProtobuf() {
    return name.equals("PROTOBUF") || name.equals("PROTOBUF_NOSR");
  }

  /// Whether it is a format of [SchemaCodec].
  public boolean hasSchema() {
    return usesRegistry() || isProtobuf();
  }

  public Format withSchemaId(@Nullable Integer id) {
    return new Format(name, delimiter, wrapped, id, fullName, nullables);
  }

  public Format withFullName(@Nullable String other) {
    return new Format(name, delimiter, wrapped, schemaId, other, nullables);
  }
}
