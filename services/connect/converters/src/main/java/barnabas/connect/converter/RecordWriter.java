package barnabas.connect.converter;

import barnabas.schemas.client.RegistryClient;
import barnabas.schemas.client.RegistryEndpoint;
import barnabas.schemas.data.DataCodec;
import barnabas.schemas.data.DataOption;
import barnabas.schemas.data.FieldNumbers;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.PayloadCodec;
import barnabas.schemas.format.SchemaId;
import barnabas.schemas.format.WireFormat;
import barnabas.schemas.protobuf.ProtobufSchema;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.DataException;

/// Chooses the registered schema for each Connect schema, and writes values with it. Thread-safe.
final class RecordWriter {
  private static final int CACHED_MAX = 1_000;

  private final ConverterSettings settings;
  private final RegistryClient registry;
  private final Set<DataOption> options;
  private final ConverterSettings.Strategy strategy;
  private final Cache<TopicSchema, Target> targets;

  private record TopicSchema(String topic, Schema schema) {}

  private record Target(int id, PayloadCodec record, DataCodec codec) {}

  RecordWriter(ConverterSettings settings, RegistryClient registry) {
    this.settings = settings;
    this.registry = registry;
    options = settings.options();
    strategy = settings.strategy();
    Caffeine<Object, Object> cache =
        Caffeine.newBuilder().maximumSize(CACHED_MAX).executor(Runnable::run);
    int ttlSeconds = settings.number("latest.cache.ttl.sec");
    targets =
        (ttlSeconds < 0 ? cache : cache.expireAfterWrite(Duration.ofSeconds(ttlSeconds))).build();
  }

  byte[] write(String topic, Schema schema, Object value) {
    // A connector may pass a builder, which is equal only to itself.
    Target target = targets.get(new TopicSchema(topic, schema.schema()), this::choose);
    return WireFormat.write(target.id, target.record.messageIndexes(), target.codec.write(value));
  }

  private Target choose(TopicSchema wanted) {
    ParsedSchema generated = DataCodec.generate(settings.type(), wanted.schema, options);
    String subject = subject(wanted.topic, generated);
    Target target = choose(wanted, generated, subject);
    if (!settings.flag("ignore.rules", false)) {
      refuseRules(target.id, subject);
    }
    return target;
  }

  /// This converter executes no rules, so it would write a field in clear text that a rule
  /// encrypts.
  private void refuseRules(int id, String subject) {
    String path = "/schemas/ids/" + id + "?subject=" + RegistryEndpoint.escape(subject);
    for (JsonNode rules : registry.endpoint().get(path).path("ruleSet")) {
      for (JsonNode rule : rules) {
        if (rule.path("mode").asText().startsWith("WRITE") && !rule.path("disabled").asBoolean()) {
          throw new DataException(
              "the schema with the id %d has the rule %s, which this converter can't execute; ignore.rules=true writes without it"
                  .formatted(id, rule.path("name").asText()));
        }
      }
    }
  }

  private Target choose(TopicSchema wanted, ParsedSchema generated, String subject) {
    boolean normalize = settings.flag("normalize.schemas", false);
    int id = settings.number("use.schema.id");
    if (settings.flag("auto.register.schemas", true)) {
      ParsedSchema own = withStableNumbers(generated, subject);
      return target(registry.register(subject, request(own), normalize), own, generated);
    } else if (id >= 0) {
      ParsedSchema named = registry.schema(new SchemaId.Numeric(id), subject);
      return checked(id, named, generated, wanted.schema, "id.compatibility.strict");
    } else if (settings.flag("use.latest.version", false)) {
      RegistryClient.Version latest = registry.version(subject, "latest");
      if (latest == null) {
        throw new DataException("use.latest.version is set, but there is no subject " + subject);
      }
      return checked(
          latest.id(), latest.schema(), generated, wanted.schema, "latest.compatibility.strict");
    }
    String path = "/subjects/" + RegistryEndpoint.escape(subject) + "?normalize=" + normalize;
    return target(
        registry.endpoint().send("POST", path, request(generated)).path("id").asInt(),
        generated,
        generated);
  }

  private static ObjectNode request(ParsedSchema schema) {
    return RegistryClient.request(schema.type(), schema.canonicalText(), List.of());
  }

  private String subject(String topic, ParsedSchema generated) {
    String record = generated.codec(null).recordName();
    if (strategy == ConverterSettings.Strategy.TOPIC) {
      return settings.topicSubject(topic);
    } else if (record == null) {
      throw new DataException("the subject name strategy needs a record with a name");
    }
    return strategy == ConverterSettings.Strategy.RECORD ? record : topic + "-" + record;
  }

  /// Consumers with generated classes know fields by their numbers.
  private ParsedSchema withStableNumbers(ParsedSchema generated, String subject) {
    return generated instanceof ProtobufSchema file
            && registry.version(subject, "latest") instanceof RegistryClient.Version latest
            && latest.schema() instanceof ProtobufSchema earlier
        ? FieldNumbers.keep(earlier, file)
        : generated;
  }

  private Target checked(
      int id, ParsedSchema schema, ParsedSchema generated, Schema given, String strict) {
    if (schema.type() != settings.type()) {
      throw new DataException(
          "the schema with the id %d is %s, not %s".formatted(id, schema.type(), settings.type()));
    }
    Target target = target(id, schema, generated);
    String mismatch =
        settings.flag(strict, true) ? target.codec.mismatchWith(given, options) : null;
    if (mismatch != null) {
      throw new DataException(
          "the schema with the id %d can't hold the connector's records: %s; %s=false writes the fields that it has"
              .formatted(id, mismatch, strict));
    }
    return target;
  }

  /// Of several Protobuf messages it takes the one with the generated name, or else the first.
  private Target target(int id, ParsedSchema schema, ParsedSchema generated) {
    String name = generated.codec(null).recordName();
    boolean hasName =
        schema instanceof ProtobufSchema file
            && file.descriptor().getMessageTypes().stream()
                .anyMatch(message -> message.getFullName().equals(name));
    PayloadCodec record = schema.codec(hasName ? name : null);
    return new Target(id, record, DataCodec.of(schema, record, options));
  }
}
