package barnabas.connect.converter;

import barnabas.connect.BrokerRegistry;
import barnabas.schemas.client.RegistryClient;
import barnabas.schemas.data.DataOption;
import barnabas.schemas.data.RegistrySettings;
import barnabas.schemas.format.SchemaType;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/// Reads a converter's settings, which have the keys of Confluent's converters. The defaults differ
/// where Confluent's would change a value. Each method may throw [ConfigException].
record ConverterSettings(SchemaType type, Map<String, String> values, boolean key) {

  /// A subject name strategy.
  enum Strategy {
    TOPIC,
    RECORD,
    TOPIC_RECORD
  }

  /// The broker's registry, unless the settings name one. The worker's credentials go only to the
  /// broker's.
  RegistryClient client() {
    var given = new RegistrySettings(values);
    try {
      if (!given.text(RegistrySettings.URL).isEmpty()) {
        return given.client();
      } else if (BrokerRegistry.settings().isEmpty()) {
        throw new ConfigException("set schema.registry.url: the broker has no schema registry");
      }
      Map<String, String> own =
          new TreeMap<>(new RegistrySettings(BrokerRegistry.settings()).resolved().values());
      if (!given.text(RegistrySettings.USER_INFO).isEmpty()) {
        own.put(RegistrySettings.CREDENTIALS_SOURCE, "USER_INFO");
        own.put(RegistrySettings.USER_INFO, given.text(RegistrySettings.USER_INFO));
      }
      return new RegistrySettings(own).client();
    } catch (IllegalArgumentException e) {
      throw new ConfigException(e.getMessage());
    }
  }

  Set<DataOption> options() {
    Set<DataOption> options = EnumSet.allOf(DataOption.class);
    options.removeIf(option -> !has(option));
    return options;
  }

  Strategy strategy() {
    String name = (key ? "key" : "value") + ".subject.name.strategy";
    String className = values.getOrDefault(name, "TopicNameStrategy").strip();
    return switch (className.substring(className.lastIndexOf('.') + 1)) {
      case "TopicNameStrategy" -> Strategy.TOPIC;
      case "RecordNameStrategy" -> Strategy.RECORD;
      case "TopicRecordNameStrategy" -> Strategy.TOPIC_RECORD;
      default ->
          throw new ConfigException(
              name,
              className,
              "must be TopicNameStrategy, RecordNameStrategy or TopicRecordNameStrategy");
    };
  }

  String topicSubject(String topic) {
    return topic + (key ? "-key" : "-value");
  }

  boolean flag(String name, boolean otherwise) {
    return (Boolean)
        ConfigDef.parseType(
            name, values.getOrDefault(name, "" + otherwise), ConfigDef.Type.BOOLEAN);
  }

  /// -1 if it is not set.
  int number(String name) {
    return (Integer) ConfigDef.parseType(name, values.getOrDefault(name, "-1"), ConfigDef.Type.INT);
  }

  /// Without the secrets.
  @Override
  public String toString() {
    return values.keySet().toString();
  }

  private boolean has(DataOption option) {
    return switch (option) {
      case NO_METADATA -> !flag("connect.meta.data", true);
      case FULL_NAMES ->
          flag("enhanced." + type.name().toLowerCase(Locale.ROOT) + ".schema.support", false);
      case SCRUB_NAMES -> flag("scrub.invalid.names", false);
      case KEEP_NULLS ->
          flag("ignore.default.for.nullables", false)
              || !flag("replace.null.with.default", !flag("ignore.default.for.nullables", true));
      case OPTIONAL_KEYWORD -> flag("optional.for.nullables", true);
      case REFUSE_LOST_NULLS ->
          flag("optional.for.nullables", true) && !flag("allow.null.as.empty", false);
      case REFUSE_NEGATIVE_UINT64 -> !flag("allow.negative.uint64", false);
      case GENERATE_WRAPPERS, UNWRAP_FIELDS -> flag("wrapper.for.nullables", false);
      case UNWRAP_RECORDS -> flag("wrapper.for.raw.primitives", true);
      case ENUM_NUMBERS -> flag("int.for.enums", false);
      case CLOSED_OBJECTS -> !flag("object.additional.properties", true);
      case NUMERIC_DECIMALS ->
          values.getOrDefault("decimal.format", "").strip().equalsIgnoreCase("NUMERIC");
      case EXACT_NUMBERS, REPORT_LOSSES -> false;
      case PLAIN_UNION_NAMES -> flag("generalized.sum.type.support", false);
    };
  }
}
