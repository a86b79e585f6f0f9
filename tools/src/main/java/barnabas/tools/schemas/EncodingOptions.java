package barnabas.tools.schemas;

import barnabas.admin.text.ToolFailure;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import barnabas.tools.schemas.PayloadEncoder.Choice;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Options of `produce` that select the schemas of keys and values.
public final class EncodingOptions {

  @Option(
      names = "--value-schema",
      paramLabel = "FILE",
      description =
          "Values are JSON, and are written with this .avsc, .proto or .json schema. It is"
              + " registered under --value-subject, by default TOPIC-value.")
  @Nullable Path valueFile;

  @Option(
      names = "--value-subject",
      paramLabel = "SUBJECT",
      description = "The same with the latest version of this subject.")
  @Nullable String valueSubject;

  @Option(
      names = "--value-schema-id",
      paramLabel = "ID",
      description = "The same with the schema that has this id.")
  @Nullable Integer valueId;

  @Option(
      names = "--value-message",
      paramLabel = "NAME",
      description = "The Protobuf message of values (default: the schema's first).")
  @Nullable String valueMessage;

  @Option(names = "--key-schema", paramLabel = "FILE", description = "As --value-schema, for keys.")
  @Nullable Path keyFile;

  @Option(
      names = "--key-subject",
      paramLabel = "SUBJECT",
      description = "As --value-subject, for keys.")
  @Nullable String keySubject;

  @Option(
      names = "--key-schema-id",
      paramLabel = "ID",
      description = "As --value-schema-id, for keys.")
  @Nullable Integer keyId;

  @Option(
      names = "--key-message",
      paramLabel = "NAME",
      description = "As --value-message, for keys.")
  @Nullable String keyMessage;

  @Option(
      names = "--avro-json",
      description =
          "The input is in Avro's own JSON encoding: a string for a decimal holds its bytes.")
  boolean avroJson;

  @Mixin FileOptions reading = new FileOptions();

  @Mixin RegistryOptions where = new RegistryOptions();

  /// The encoders of a run; null for a part without a schema.
  public record Encoders(@Nullable PayloadEncoder key, @Nullable PayloadEncoder value) {}

  public boolean hasKeySchema() {
    return keyFile != null || keySubject != null || keyId != null;
  }

  public boolean hasValueSchema() {
    return valueFile != null || valueSubject != null || valueId != null;
  }

  public boolean areGiven() {
    return hasKeySchema() || hasValueSchema();
  }

  /// @throws ToolFailure if the options contradict each other, or one would have no effect
  public void check() {
    where.check();
    check("key", keyFile != null && keyId != null, keyMessage != null && !hasKeySchema());
    check(
        "value",
        valueFile != null && valueId != null,
        !hasValueSchema()
            && (valueMessage != null || ((where.url != null || avroJson) && !hasKeySchema())));
  }

  /// Fetches or registers the schemas.
  public Encoders encoders(String topic, ConnectionOptions connecting, Terminal terminal) {
    Registry registry = where.connect(connecting);
    var key =
        new Choice(
            keySubject == null ? topic + "-key" : keySubject, keyFile, keyId, keyMessage, avroJson);
    var value =
        new Choice(
            valueSubject == null ? topic + "-value" : valueSubject,
            valueFile,
            valueId,
            valueMessage,
            avroJson);
    return new Encoders(
        hasKeySchema() ? PayloadEncoder.of(key, registry, reading, terminal) : null,
        hasValueSchema() ? PayloadEncoder.of(value, registry, reading, terminal) : null);
  }

  private static void check(String part, boolean twoSchemas, boolean lacksSchema) {
    if (twoSchemas) {
      throw ToolFailure.usage("--%s-schema, --%1$s-schema-id: give one of them".formatted(part));
    }
    if (lacksSchema) {
      throw ToolFailure.usage(
          "a schema is missing: give --%s-schema, --%1$s-subject or --%1$s-schema-id"
              .formatted(part));
    }
  }
}
