package barnabas.schemas.avro;

import barnabas.schemas.format.Incompatibility;
import barnabas.schemas.format.InvalidPayloadException;
import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.JsonText;
import barnabas.schemas.format.Limits;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.PayloadCodec;
import barnabas.schemas.format.PayloadLimits;
import barnabas.schemas.format.SchemaSource;
import barnabas.schemas.format.SchemaType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/// An Avro schema.
public final class AvroSchema implements ParsedSchema {
  private final Schema schema;
  private final String canonicalText;
  private final AvroCodec codec;

  AvroSchema(Schema schema, String canonicalText) {
    this.schema = schema;
    this.canonicalText = canonicalText;
    this.codec = new AvroCodec(schema);
  }

  /// Parses a schema. A default need not match its field's type.
  ///
  /// @throws InvalidSchemaException if the schema is malformed, or exceeds a limit
  public static AvroSchema parse(SchemaSource source) {
    Limits.checkSize(source);
    return new AvroParser().parse(source);
  }

  /// The schema with the types of its references. Callers must not add properties to it.
  public Schema avro() {
    return schema;
  }

  /// Its text with the types of its references in place of their names.
  public String resolvedText() {
    return schema.toString();
  }

  /// Its invalid namespaces and defaults, for which Avro's own parser refuses it.
  public List<String> violations() {
    return new AvroViolations().find(schema);
  }

  /// A part of what [#read] returns, as JSON.
  public static String toJson(Schema type, Object datum) {
    return JsonText.withoutExponents(DatumToJson.convert(type, datum), PayloadLimits.WIDEST);
  }

  /// Reads a payload as a generic datum, without conversions of logical types. Strings and the keys
  /// of maps are [String]s.
  ///
  /// @return null for Avro's null
  /// @throws InvalidPayloadException if the payload does not match the schema
  public @Nullable Object read(ByteBuffer payload) {
    return codec.read(payload);
  }

  public @Nullable Object read(ByteBuffer payload, PayloadLimits limits) {
    return new AvroCodec(schema, limits).read(payload);
  }

  @Override
  public SchemaType type() {
    return SchemaType.AVRO;
  }

  @Override
  public String canonicalText() {
    return canonicalText;
  }

  @Override
  public String normalizedText() {
    return JsonText.sorted(JsonText.readSchema(canonicalText));
  }

  @Override
  public List<Incompatibility> problemsReading(ParsedSchema writer) {
    return new AvroCompatibility().check(schema, ((AvroSchema) writer).schema);
  }

  @Override
  public Set<String> topLevelFields() {
    return schema.getType() == Schema.Type.RECORD
        ? schema.getFields().stream().map(Schema.Field::name).collect(Collectors.toSet())
        : Set.of();
  }

  @Override
  public PayloadCodec codecAt(ByteBuffer indexes) {
    return codec;
  }

  @Override
  public PayloadCodec codec(@Nullable String message) {
    return codec;
  }
}
