package barnabas.tools.admin;

import static barnabas.metadata.config.ConfigCatalogue.LISTENER_PREFIX;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Configs;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ConfigAdmin;
import barnabas.client.Topology;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigReview;
import barnabas.metadata.config.NameSuggestion;
import barnabas.security.options.Options;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Warnings about dynamic broker configs that are stored but have no effect. They are based on
/// DescribeConfigs, which does not show the contents of a JAAS file.
///
/// @param configs those that have a value on one broker. Secret values are empty
record ConfigWarnings(ConfigCatalogue catalogue, Map<String, String> configs) {
  private static final String NO_EFFECT = "stored without effect: ";
  private static final String MECHANISMS = "sasl.enabled.mechanisms";

  /// @param typed the keys that were just set, as the user wrote them
  static List<String> of(
      BlockingAdmin admin,
      ConfigCatalogue catalogue,
      ConfigAdmin.Resource resource,
      Map<String, String> typed) {
    var stored = new TreeMap<String, String>();
    typed.forEach(
        (key, value) -> stored.put(key.startsWith(LISTENER_PREFIX) ? lower(key) : key, value));
    SortedMap<String, String> reviewed = ConfigReview.of(catalogue, stored).warnings();
    var lines = new ArrayList<String>();
    var ofListeners = new ArrayList<String>();
    for (String key : stored.keySet()) {
      if (key.startsWith(LISTENER_PREFIX) && catalogue.broker(key) == null) {
        lines.add(NO_EFFECT + "unknown key " + key);
      } else if (reviewed.containsKey(key)) {
        lines.add(NO_EFFECT + reviewed.get(key));
      } else if (key.startsWith(LISTENER_PREFIX) || catalogue.isDynamicSecurity(key)) {
        ofListeners.add(key);
      }
    }
    try {
      List<ConfigWarnings> brokers =
          ofListeners.isEmpty() ? List.of() : describe(admin, catalogue, resource, stored);
      for (String key : ofListeners) {
        // A cluster-wide key is effective if at least one broker applies it.
        List<String> each = brokers.stream().map(broker -> broker.warning(key)).toList();
        if (!each.isEmpty() && !each.contains("")) {
          lines.add(each.getFirst());
        }
      }
    } catch (ToolFailure undescribed) {
      lines.add("stored, but the listeners could not be checked: " + undescribed.getMessage());
    }
    return lines;
  }

  /// @param stored overrides the described values, since a broker learns of a change with a delay
  private static List<ConfigWarnings> describe(
      BlockingAdmin admin,
      ConfigCatalogue catalogue,
      ConfigAdmin.Resource resource,
      Map<String, String> stored) {
    List<ConfigAdmin.Resource> brokers = List.of(resource);
    if (resource.equals(ConfigAdmin.Resource.allBrokers())) {
      Topology cluster = admin.ask((one, reply) -> one.brokers().list(reply));
      brokers = cluster.brokers().keySet().stream().map(ConfigAdmin.Resource::broker).toList();
    }
    var described = new ArrayList<ConfigWarnings>();
    for (ConfigAdmin.Resource broker : brokers) {
      var configs = new HashMap<String, String>();
      Configs.describe(admin, broker)
          .forEach(one -> configs.put(one.name(), Objects.requireNonNullElse(one.value(), "")));
      configs.putAll(stored);
      described.add(new ConfigWarnings(catalogue, configs));
    }
    return described;
  }

  /// Empty if this broker applies the key.
  private String warning(String key) {
    if (!key.startsWith(LISTENER_PREFIX)) {
      return overridden(key, key, listeners());
    }
    String rest = key.substring(LISTENER_PREFIX.length());
    String listener =
        listeners().stream()
            .filter(name -> rest.startsWith(name + "."))
            .max(Comparator.comparingInt(String::length))
            .orElse(null);
    if (listener == null) {
      return NO_EFFECT
          + key
          + ": the broker has no listener of that name"
          + NameSuggestion.question(listeners(), rest.substring(0, rest.indexOf('.')));
    }
    String name = rest.substring(listener.length() + 1);
    String mechanism = catalogue.broker(name) == null ? name.substring(0, name.indexOf('.')) : null;
    if (!uses(listener, mechanism == null ? name : MECHANISMS)) {
      return NO_EFFECT + "%s: the listener %s is %s".formatted(key, listener, protocol(listener));
    }
    if (mechanism == null) {
      return overridden(key, name, List.of(listener));
    }
    return mechanisms(listener).contains(mechanism) || isOutboundOnly(listener)
        ? ""
        : NO_EFFECT + "%s: the listener does not enable the mechanism %s".formatted(key, mechanism);
  }

  /// Compares a key with the most specific one of each listener and mechanism.
  ///
  /// @param name the key without its prefix
  private String overridden(String key, String name, List<String> listeners) {
    List<String> effective =
        listeners.stream()
            .filter(listener -> uses(listener, name))
            .flatMap(listener -> effectiveKeys(listener, name))
            .distinct()
            .toList();
    List<String> others = effective.stream().filter(other -> !other.equals(key)).toList();
    if (others.isEmpty()) {
      return "";
    }
    String by = String.join(", ", others);
    return effective.contains(key)
        ? key + " is partly overridden by " + by
        : NO_EFFECT + key + " is overridden by " + by;
  }

  private Stream<String> effectiveKeys(String listener, String name) {
    String prefix = LISTENER_PREFIX + listener + ".";
    String inherited = configs.containsKey(prefix + name) ? prefix + name : name;
    if (!name.startsWith("sasl.")) {
      return Stream.of(inherited);
    }
    return mechanisms(listener).stream()
        .map(mechanism -> prefix + mechanism + "." + name)
        .map(own -> configs.containsKey(own) ? own : inherited);
  }

  /// Whether a key applies to a listener's protocol; true if the protocol is unknown.
  private boolean uses(String listener, String name) {
    String protocol = protocol(listener);
    return protocol == null
        || ((!name.startsWith("ssl.") || protocol.endsWith("SSL"))
            && (!name.startsWith("sasl.") || protocol.startsWith("SASL")));
  }

  private @Nullable String protocol(String listener) {
    return elements("listener.security.protocol.map")
        .filter(pair -> pair.startsWith(listener + ":"))
        .map(pair -> pair.substring(listener.length() + 1).strip().toUpperCase(Locale.ROOT))
        .findFirst()
        .orElse(null);
  }

  private List<String> mechanisms(String listener) {
    String own = LISTENER_PREFIX + listener + "." + MECHANISMS;
    return elements(configs.containsKey(own) ? own : MECHANISMS).toList();
  }

  /// A broker that is not a controller also has settings for the controller listener.
  private boolean isOutboundOnly(String listener) {
    return elements("listeners").noneMatch(address -> address.startsWith(listener + ":"));
  }

  private List<String> listeners() {
    return Stream.concat(elements("listeners"), elements("controller.listener.names"))
        .map(address -> address.replaceFirst(":.*", ""))
        .distinct()
        .toList();
  }

  private Stream<String> elements(String key) {
    return Options.elements(lower(configs.getOrDefault(key, ""))).stream();
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
