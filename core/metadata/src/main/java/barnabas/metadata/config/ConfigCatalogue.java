package barnabas.metadata.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The catalogue of all topic, group and broker config keys, loaded from a resource. Immutable.
/// Topic and group keys are parsed at once; the roughly 400 broker keys are parsed on first use, to
/// keep startup fast.
public final class ConfigCatalogue {
  /// The prefix of listener-specific keys.
  public static final String LISTENER_PREFIX = "listener.name.";

  private static final String TABLE = "config.keys";

  private final SortedMap<String, ConfigKey> topicKeys;
  private final SortedMap<String, ConfigKey> groupKeys;
  private final SortedMap<String, ConfigKey> subscriptionKeys;
  private final SortedMap<String, String> brokerLines;

  private ConfigCatalogue(
      SortedMap<String, ConfigKey> topicKeys,
      SortedMap<String, ConfigKey> groupKeys,
      SortedMap<String, ConfigKey> subscriptionKeys,
      SortedMap<String, String> brokerLines) {
    this.subscriptionKeys = Collections.unmodifiableSortedMap(subscriptionKeys);
    this.topicKeys = Collections.unmodifiableSortedMap(topicKeys);
    this.groupKeys = Collections.unmodifiableSortedMap(groupKeys);
    this.brokerLines = Collections.unmodifiableSortedMap(brokerLines);
  }

  /// Reads the table.
  public static ConfigCatalogue load() {
    SortedMap<String, ConfigKey> topics = new TreeMap<>();
    SortedMap<String, ConfigKey> groups = new TreeMap<>();
    SortedMap<String, ConfigKey> subscriptions = new TreeMap<>();
    SortedMap<String, String> brokers = new TreeMap<>();
    for (String line : table().split("\n")) {
      if (line.startsWith("topic|")) {
        ConfigKey key = ConfigKey.parse(line);
        topics.put(key.name(), key);
      } else if (line.startsWith("group|")) {
        ConfigKey key = ConfigKey.parse(line);
        groups.put(key.name(), key);
      } else if (line.startsWith("client_metrics|")) {
        ConfigKey key = ConfigKey.parse(line);
        subscriptions.put(key.name(), key);
      } else if (line.startsWith("broker|")) {
        brokers.put(line.substring(7, line.indexOf('|', 7)), line);
      }
    }
    return new ConfigCatalogue(topics, groups, subscriptions, brokers);
  }

  private static String table() {
    try (InputStream in =
        Objects.requireNonNull(ConfigCatalogue.class.getResourceAsStream(TABLE), TABLE)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("the table of configs is missing from this build", e);
    }
  }

  /// A topic's key, or null if there is none of that name.
  public @Nullable ConfigKey topic(String name) {
    return topicKeys.get(name);
  }

  /// A broker key, or null if there is none of that name. Security and connection keys are also
  /// recognized after the lower-case prefixes `listener.name.NAME.` and
  /// `listener.name.NAME.MECHANISM.`.
  public @Nullable ConfigKey broker(String name) {
    String line = brokerLines.get(name);
    if (line != null) {
      return ConfigKey.parse(line);
    }
    return name.startsWith(LISTENER_PREFIX) && name.equals(name.toLowerCase(Locale.ROOT))
        ? ofListener(name)
        : null;
  }

  /// Whether a stored dynamic config of brokers counts as not set. A release that does not know a
  /// key stores it unchecked, usually with an empty value, and a later release may know the key.
  public boolean ignores(String name, String value) {
    ConfigKey key = broker(name);
    return key != null && (key.scope() == ConfigKey.Scope.FIXED || key.fault(value) != null);
  }

  private @Nullable ConfigKey ofListener(String name) {
    for (var each : brokerLines.entrySet()) {
      if (isOfListeners(each.getKey()) && name.endsWith("." + each.getKey())) {
        return ConfigKey.parse(each.getValue()).named(name);
      }
    }
    return null;
  }

  private static boolean isOfListeners(String name) {
    return name.startsWith("ssl.")
        || name.startsWith("sasl.")
        || name.equals("connections.max.reauth.ms")
        || name.equals("max.connections")
        || name.equals("max.connection.creation.rate")
        || name.equals("num.network.threads")
        || name.equals("principal.builder.class");
  }

  /// The keys of TLS and SASL among a broker's dynamic configs.
  public SortedMap<String, String> dynamicSecurity(Map<String, String> dynamic) {
    SortedMap<String, String> security = new TreeMap<>(dynamic);
    security.keySet().removeIf(key -> !isDynamicSecurity(key));
    return security;
  }

  /// Whether a key is one of TLS or SASL that can be changed while a broker runs.
  public boolean isDynamicSecurity(String name) {
    ConfigKey key = broker(name);
    return key != null && key.scope() == ConfigKey.Scope.BROKER;
  }

  /// A key of resources of that kind, or null if there is none of that name.
  public @Nullable ConfigKey key(ConfigResource.Kind kind, String name) {
    return switch (kind) {
      case TOPIC -> topic(name);
      case BROKER -> broker(name);
      case GROUP -> groupKeys.get(name);
      case CLIENT_METRICS -> subscriptionKeys.get(name);
    };
  }

  /// All keys of groups, by name.
  public SortedMap<String, ConfigKey> groupKeys() {
    return groupKeys;
  }

  /// All keys of subscriptions to client metrics, by name.
  public SortedMap<String, ConfigKey> subscriptionKeys() {
    return subscriptionKeys;
  }

  /// All keys of topics, by name.
  public SortedMap<String, ConfigKey> topicKeys() {
    return topicKeys;
  }

  /// The names of all keys of brokers, in order.
  public Set<String> brokerNames() {
    return brokerLines.keySet();
  }

  /// All keys of brokers, by name.
  public List<ConfigKey> brokerKeys() {
    List<ConfigKey> keys = new ArrayList<>(brokerLines.size());
    brokerLines.values().forEach(line -> keys.add(ConfigKey.parse(line)));
    return keys;
  }
}
