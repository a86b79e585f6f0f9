package barnabas.tools.schemas;

import barnabas.admin.text.ToolFailure;
import barnabas.schemas.client.RegistryException;
import barnabas.schemas.format.FieldType;
import barnabas.schemas.format.InvalidPayloadException;
import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.PayloadCodec;
import barnabas.schemas.format.SchemaId;
import barnabas.schemas.format.WireFormat;
import barnabas.tools.output.Terminal;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Converts JSON to keys or values of one schema, in the wire format. Thread-safe.
public final class PayloadEncoder {
  private final int id;
  private final PayloadCodec codec;
  private final boolean avroJson;

  /// Selects a schema: the file's, else the id's, else the subject's latest.
  ///
  /// @param message a Protobuf message; null for the first
  /// @param avroJson whether the input is in Avro's own JSON encoding
  record Choice(
      String subject,
      @Nullable Path file,
      @Nullable Integer id,
      @Nullable String message,
      boolean avroJson) {}

  private PayloadEncoder(int id, PayloadCodec codec, Choice choice) {
    this.id = id;
    this.codec = codec;
    this.avroJson = choice.avroJson();
  }

  /// Registers the schema of a file unless the subject has it.
  static PayloadEncoder of(
      Choice choice, Registry registry, FileOptions reading, Terminal terminal) {
    Path file = choice.file();
    Integer id = choice.id();
    if (file != null) {
      SchemaFile schema = reading.read(file);
      PayloadCodec codec = codec(schema.parsed(), choice);
      var registration = new Registration(registry, choice.subject(), schema, false);
      return new PayloadEncoder(registration.register(one -> report(one, terminal)), codec, choice);
    }
    if (id != null) {
      return new PayloadEncoder(id, codec(fetch(registry, id, choice.subject()), choice), choice);
    }
    SchemaVersion latest = registry.version(choice.subject(), Registry.LATEST);
    return new PayloadEncoder(latest.id(), codec(registry.parse(latest), choice), choice);
  }

  /// @throws ToolFailure with the field that does not match the schema
  public ByteBuffer encode(String json) {
    try {
      byte[] payload = avroJson ? codec.fromAvroJson(json) : codec.fromJson(json);
      return ByteBuffer.wrap(WireFormat.write(id, codec.messageIndexes(), payload));
    } catch (InvalidPayloadException e) {
      throw new ToolFailure(String.valueOf(e.getMessage()));
    }
  }

  /// The type of a top-level field.
  public FieldType fieldType(String name) {
    return codec.fieldType(name);
  }

  private static void report(Registration.Outcome outcome, Terminal terminal) {
    if (outcome.added()) {
      terminal.message(
          "produce: registered %s as %s version %d, id %d"
              .formatted(outcome.file(), outcome.subject(), outcome.version(), outcome.id()));
    }
  }

  private static ParsedSchema fetch(Registry registry, int id, String subject) {
    try {
      return registry.client().schema(new SchemaId.Numeric(id), subject);
    } catch (RegistryException e) {
      throw Registry.isAbsent(e)
          ? new ToolFailure("there is no schema with the id " + id)
          : registry.failure(e);
    } catch (InvalidSchemaException e) {
      throw new ToolFailure("the schema with the id " + id + ": " + e.getMessage());
    }
  }

  private static PayloadCodec codec(ParsedSchema schema, Choice choice) {
    try {
      return schema.codec(choice.message());
    } catch (InvalidSchemaException e) {
      throw new ToolFailure(choice.subject() + ": " + e.getMessage());
    }
  }
}
