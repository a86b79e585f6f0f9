package barnabas.console.api;

import static java.util.Objects.requireNonNullElse;

import barnabas.admin.connection.Configs;
import barnabas.admin.deletion.ConfigChange;
import barnabas.admin.queues.QueueSettings;
import barnabas.client.ConfigAdmin;
import barnabas.client.QueueSetup;
import barnabas.console.http.Call;
import barnabas.console.http.Routes;
import barnabas.console.user.ApiError;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigEntry.Source;
import barnabas.metadata.config.ConfigKey;
import barnabas.metadata.config.ConfigResource.Kind;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResourceResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The routes for the settings of topics, brokers and queues. The brokers check the permissions.
final class SettingRoutes {
  record Settings(List<Setting> settings) {}

  /// @param changed whether the topic, broker or queue has its own value
  /// @param defaultValue what applies without its own value
  /// @param choices empty unless only these values are valid
  /// @param effective false for a key of Kafka's that does nothing here
  /// @param editable false for a secret, and for a key that needs a restart
  record Setting(
      String name,
      @Nullable String value,
      boolean changed,
      @Nullable String defaultValue,
      String source,
      String type,
      List<String> choices,
      String meaning,
      boolean effective,
      boolean editable) {}

  /// @param settings null restores a default
  /// @param force whether the settings may delete existing records
  record SettingChanges(Map<String, @Nullable String> settings, @Nullable Boolean force) {}

  private SettingRoutes() {}

  static void addTo(Routes routes) {
    routes.reads(
        "GET topics/{topic}/settings",
        "Lists a topic's settings.",
        Settings.class,
        call ->
            new Settings(
                list(
                    call,
                    ConfigAdmin.Resource.topic(call.path("topic")),
                    Kind.TOPIC,
                    Source.TOPIC)));
    routes.reads(
        "GET brokers/settings",
        "Lists the settings that can be changed for all brokers.",
        Settings.class,
        SettingRoutes::ofAllBrokers);
    routes.changes(
        "PATCH brokers/settings",
        "Changes settings of all brokers. A broker keeps a value of its own.",
        SettingChanges.class,
        (call, changes) -> alter(call, ConfigAdmin.Resource.allBrokers(), changes));
    routes.reads(
        "GET brokers/{broker}/settings",
        "Lists a broker's settings.",
        Settings.class,
        call -> new Settings(list(call, broker(call), Kind.BROKER, Source.BROKER)));
    routes.changes(
        "PATCH brokers/{broker}/settings",
        "Changes settings of one running broker.",
        SettingChanges.class,
        (call, changes) -> alter(call, broker(call), changes));
    routes.reads(
        "GET queues/{group}/settings",
        "Lists a share group's settings.",
        Settings.class,
        call ->
            new Settings(
                list(call, group(call), Kind.GROUP, Source.GROUP).stream()
                    .filter(one -> QueueSettings.isKey(one.name))
                    .toList()));
    routes.changes(
        "PATCH queues/{group}/settings",
        "Changes a share group's settings.",
        SettingChanges.class,
        SettingRoutes::alterQueue);
  }

  private static ConfigAdmin.Resource group(Call call) {
    return ConfigAdmin.Resource.group(call.path("group"));
  }

  private static ConfigAdmin.Resource broker(Call call) {
    String id = call.path("broker");
    if (!id.matches("\\d{1,9}")
        || !call.user().image().brokers().containsKey(Integer.parseInt(id))) {
      throw new ApiError(404, "There is no broker " + id + ".");
    }
    return ConfigAdmin.Resource.broker(Integer.parseInt(id));
  }

  private static void alter(Call call, ConfigAdmin.Resource resource, SettingChanges changes) {
    alter(call, resource, changes.settings, changes.force);
  }

  static void alter(
      Call call,
      ConfigAdmin.Resource resource,
      Map<String, @Nullable String> settings,
      @Nullable Boolean force) {
    var changes = new TreeMap<String, @Nullable String>(settings);
    ApiError.requireForce(force, new ConfigChange(call.admin(), resource, changes)::losses);
    call.admin().alterConfigs(resource, changes);
  }

  /// The first settings create a queue, which then gets the defaults of a new one.
  private static void alterQueue(Call call, SettingChanges changes) {
    alter(call, group(call), changes);
    if (changes.settings.keySet().stream().anyMatch(QueueSettings::isKey)) {
      call.admin()
          .<Boolean>change((one, reply) -> new QueueSetup(one).prepare(call.path("group"), reply));
    }
  }

  private static List<Setting> list(
      Call call, ConfigAdmin.Resource resource, Kind kind, Source own) {
    return settings(call, Configs.describe(call.admin(), resource), kind, own);
  }

  /// The brokers describe only the keys that were changed for all of them. So this is the list of
  /// the broker that answers, without the values that were changed for that broker alone.
  private static Settings ofAllBrokers(Call call) {
    ConfigCatalogue catalogue = call.user().clients().configs().catalogue();
    var broker = ConfigAdmin.Resource.broker(call.user().clients().nodeId());
    List<DescribeConfigsResourceResult> shared = new ArrayList<>();
    for (var one : Configs.describe(call.admin(), broker)) {
      if (catalogue.broker(one.name()) instanceof ConfigKey key) {
        var others =
            one.synonyms().stream().filter(each -> each.source() != Source.BROKER.code()).toList();
        var next = others.stream().filter(each -> each.name().equals(one.name())).findFirst();
        shared.add(
            one.withSynonyms(others)
                .withValue(next.isPresent() ? next.get().value() : key.defaultValue())
                .withConfigSource(next.isPresent() ? next.get().source() : Source.DEFAULT.code()));
      }
    }
    return new Settings(
        settings(call, shared, Kind.BROKER, Source.ALL_BROKERS).stream()
            .filter(
                one ->
                    catalogue.broker(one.name) instanceof ConfigKey key
                        && key.scope() == ConfigKey.Scope.CLUSTER)
            .toList());
  }

  private static List<Setting> settings(
      Call call, List<DescribeConfigsResourceResult> described, Kind kind, Source own) {
    ConfigCatalogue catalogue = call.user().clients().configs().catalogue();
    Map<String, @Nullable String> values = new HashMap<>();
    described.forEach(one -> values.put(one.name(), one.value()));
    List<Setting> settings = new ArrayList<>();
    for (var one : described) {
      ConfigKey key =
          requireNonNullElse(catalogue.key(kind, one.name()), ConfigKey.unknown(one.name()));
      String usual =
          one.configSource() == own.code() ? fallback(one, key, own.code()) : one.value();
      settings.add(
          setting(
              one,
              key,
              own.code(),
              usual == null && kind == Kind.BROKER ? inOtherUnit(key, values, catalogue) : usual));
    }
    return settings;
  }

  /// The value that applies while a broker's key has none. For example, `log.retention.hours` gives
  /// that of `log.retention.ms`.
  private static @Nullable String inOtherUnit(
      ConfigKey key, Map<String, @Nullable String> values, ConfigCatalogue catalogue) {
    for (ConfigKey ofTopic : catalogue.topicKeys().values()) {
      List<ConfigKey.Fallback> chain = ofTopic.fallbacks();
      if (!chain.isEmpty() && chain.getFirst().name().equals(key.name())) {
        for (ConfigKey.Fallback next : chain.subList(1, chain.size())) {
          if (next.convert(values.get(next.name())) instanceof String value) {
            return value;
          }
        }
      }
    }
    return null;
  }

  private static Setting setting(
      DescribeConfigsResourceResult one,
      ConfigKey key,
      byte ownSource,
      @Nullable String defaultValue) {
    boolean changed = one.configSource() == ownSource;
    String valid = key.valid();
    return new Setting(
        one.name(),
        one.value(),
        changed,
        defaultValue,
        Configs.source(one.configSource()),
        key.type().name().toLowerCase(Locale.ROOT),
        valid.startsWith("{")
            ? List.of(valid.substring(1, valid.length() - 1).split(",", -1))
            : List.of(),
        requireNonNullElse(one.documentation(), ""),
        key.mark() == ConfigKey.SupportLevel.SERVED || key.mark() == ConfigKey.SupportLevel.HIDDEN,
        !one.readOnly() && !one.isSensitive());
  }

  /// A broker's key may have another unit than the topic's.
  private static @Nullable String fallback(
      DescribeConfigsResourceResult one, ConfigKey key, byte ownSource) {
    for (var synonym : one.synonyms()) {
      if (synonym.source() != ownSource && synonym.name().equals(one.name())) {
        return synonym.value();
      }
      for (ConfigKey.Fallback fallback : key.fallbacks()) {
        if (synonym.source() != ownSource && fallback.name().equals(synonym.name())) {
          return fallback.convert(synonym.value());
        }
      }
    }
    return key.defaultValue();
  }
}
