package barnabas.metadata.config;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The result of validating a broker's static configuration before startup, with one line for each
/// problematic key.
///
/// @param faults invalid values: the broker must not start
/// @param unknown unknown keys
/// @param idle Kafka's keys that have no effect here
public record ConfigReview(
    SortedMap<String, String> faults,
    SortedMap<String, String> unknown,
    SortedMap<String, String> idle) {

  private static final String IDLE = " is an Apache Kafka key that has no effect here yet";
  private static final String NO_PLUG_IN =
      " has no effect: remote.log.storage.url replaces the plug-ins of tiered storage";

  /// Reviews a configuration.
  public static ConfigReview of(ConfigCatalogue catalogue, SortedMap<String, String> fixed) {
    SortedMap<String, String> faults = new TreeMap<>();
    SortedMap<String, String> unknown = new TreeMap<>();
    SortedMap<String, String> idle = new TreeMap<>();
    for (Map.Entry<String, String> each : fixed.entrySet()) {
      String name = each.getKey();
      ConfigKey key = catalogue.broker(name);
      String fault = key == null ? null : key.fault(each.getValue());
      String nothing = key == null ? idle(name) : idle(key);
      if (fault != null) {
        faults.put(name, fault);
      } else if (nothing != null) {
        idle.put(name, nothing);
      } else if (key == null && !name.startsWith("config.providers.")) {
        unknown.put(name, unknown(catalogue, name));
      }
    }
    return new ConfigReview(faults, unknown, idle);
  }

  /// The warnings to log.
  public SortedMap<String, String> warnings() {
    SortedMap<String, String> warnings = new TreeMap<>(unknown);
    warnings.putAll(idle);
    return warnings;
  }

  private static @Nullable String idle(ConfigKey key) {
    if (key.name().startsWith("remote.log.storage.manager.")) {
      return key.name() + NO_PLUG_IN;
    }
    return key.mark() == ConfigKey.SupportLevel.KNOWN
            || key.mark() == ConfigKey.SupportLevel.INTERNAL
        ? key.name() + IDLE
        : null;
  }

  /// The warning for a current or former Kafka key that is not in the catalogue; otherwise null.
  private static @Nullable String idle(String name) {
    if (name.startsWith("rsm.config.") || name.startsWith("rlmm.config.")) {
      return name + NO_PLUG_IN;
    }
    if (name.equals("create.topics")) { // of the image wurstmeister/kafka
      return name + " does nothing: run 'barnabas topics create' after the start";
    }
    boolean ofSecurity = name.contains(".ssl.") || name.contains(".sasl.");
    return name.startsWith(ConfigCatalogue.LISTENER_PREFIX) && !ofSecurity
        ? name + IDLE
        : RemovedKeys.message(name);
  }

  private static String unknown(ConfigCatalogue catalogue, String name) {
    ConfigKey topic = catalogue.topic(name);
    if (topic != null) {
      return topic.fallbacks().isEmpty()
          ? name + " is a topic config, not a broker config"
          : "%s is a topic config; the broker config is %s"
              .formatted(name, topic.fallbacks().getFirst().name());
    }
    return "unknown key "
        + ConfigRange.shortened(name)
        + NameSuggestion.question(catalogue.brokerNames(), name);
  }
}
