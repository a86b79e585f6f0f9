package barnabas.tools.admin;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Configs;
import barnabas.admin.deletion.ConfigChange;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ConfigAdmin;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigKey;
import barnabas.metadata.image.TierConfigs;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.ForceOption;
import barnabas.tools.connection.Units;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResourceResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows and changes configurations of topics, brokers and groups.
@Command(
    name = "configs",
    addMethodSubcommands = false,
    description = "Shows and changes configurations of topics, brokers and groups.",
    footer = {
      "  ./barnabas configs describe --topic flights",
      "  ./barnabas configs describe --broker 1 --all",
      "  ./barnabas configs set --topic flights retention.ms=86400000",
      "  ./barnabas configs delete --all-brokers log.retention.ms"
    })
public record ConfigsCommand(Terminal terminal) {

  /// The options that select the resource; exactly one is given.
  static final class ResourceChoice {
    @Option(names = "--topic", paramLabel = "TOPIC", description = "A topic's configuration.")
    @Nullable String topic;

    @Option(names = "--broker", paramLabel = "ID", description = "A broker's configuration.")
    @Nullable Integer broker;

    @Option(names = "--all-brokers", description = "The cluster-wide defaults for brokers.")
    boolean allBrokers;

    @Option(names = "--group", paramLabel = "GROUP", description = "A group's configuration.")
    @Nullable String group;

    @Option(
        names = "--loggers",
        paramLabel = "ID",
        description = "A broker's log levels, until it restarts.")
    @Nullable Integer loggers;

    @Option(
        names = "--client-metrics",
        paramLabel = "NAME",
        description = "A subscription to the metrics of clients.")
    @Nullable String subscription;

    ConfigAdmin.Resource resource() {
      if (subscription != null) {
        return ConfigAdmin.Resource.clientMetrics(subscription);
      }
      if (topic != null) {
        return ConfigAdmin.Resource.topic(topic);
      }
      if (group != null) {
        return ConfigAdmin.Resource.group(group);
      }
      if (loggers != null) {
        return ConfigAdmin.Resource.loggers(loggers);
      }
      return broker == null
          ? ConfigAdmin.Resource.allBrokers()
          : ConfigAdmin.Resource.broker(broker);
    }
  }

  @Command(
      description = "Shows overridden values, or all values, with the source of each.",
      footer = {
        "  ./barnabas configs describe --topic flights --all",
        "  ./barnabas configs describe --broker 1 --key log.retention.ms --doc"
      })
  void describe(
      @Mixin ConnectionOptions here,
      @ArgGroup(exclusive = true, multiplicity = "1") ResourceChoice whose,
      @Option(names = "--all", description = "Include static settings and defaults.") boolean all,
      @Option(names = "--key", paramLabel = "KEY", description = "Only this one. May be repeated.")
          @Nullable List<String> keys,
      @Option(
              names = "--doc",
              description = "Include each key's documentation and fallback values.")
          boolean doc,
      @Option(names = "--json", description = "As a JSON list.") boolean json) {
    try (var admin = here.admin()) {
      Table table = new Table("CONFIG", "VALUE", "SOURCE", "OTHERWISE", "READ ONLY", "MEANING");
      Table brief = new Table("CONFIG", "VALUE", "SOURCE");
      for (DescribeConfigsResourceResult one : Configs.describe(admin, whose.resource())) {
        boolean wanted = keys == null ? all || Configs.changed(one) : keys.contains(one.name());
        if (wanted) {
          String source = Configs.source(one.configSource());
          Object otherwise = otherwise(one, json);
          table.add(one.name(), shown(one), source, otherwise, one.readOnly(), one.documentation());
          brief.add(one.name(), shown(one), source);
        }
      }
      if (keys != null && table.isEmpty()) {
        throw new ToolFailure("there is no configuration " + String.join(", ", keys));
      }
      String ifEmpty = "nothing was changed; --all shows all values and their sources";
      (doc || json ? table : brief).print(terminal.out(), json, ifEmpty);
    }
  }

  @Command(
      description = "Sets values, which take effect at once.",
      footer = {
        "  ./barnabas configs set --topic flights retention.ms=-1 segment.ms=60000",
        "  ./barnabas configs set --all-brokers log.retention.ms=86400000",
        "  ./barnabas configs set --loggers 1 barnabas.log=DEBUG"
      })
  void set(
      @Mixin ChangeOptions here,
      @Mixin ForceOption force,
      @ArgGroup(exclusive = true, multiplicity = "1") ResourceChoice whose,
      @Parameters(paramLabel = "KEY=VALUE", arity = "1..*", description = "The values to set.")
          Map<String, String> values) {
    change(here, force, whose.resource(), changes(values, null));
  }

  @Command(
      description = "Removes values, so that the defaults apply again.",
      footer = {
        "  ./barnabas configs delete --topic flights retention.ms",
        "  ./barnabas configs delete --broker 1 log.retention.ms"
      })
  void delete(
      @Mixin ChangeOptions here,
      @Mixin ForceOption force,
      @ArgGroup(exclusive = true, multiplicity = "1") ResourceChoice whose,
      @Parameters(paramLabel = "KEY", arity = "1..*", description = "The keys to reset.")
          List<String> keys) {
    change(here, force, whose.resource(), changes(null, keys));
  }

  private void change(
      ChangeOptions here,
      ForceOption force,
      ConfigAdmin.Resource resource,
      SortedMap<String, @Nullable String> changes) {
    try (var admin = here.admin()) {
      force.check(terminal, here.dryRun, new ConfigChange(admin, resource, changes)::losses);
      alter(terminal, admin, resource, changes);
    }
  }

  /// New values by key; null deletes a value.
  static SortedMap<String, @Nullable String> changes(
      @Nullable Map<String, String> set, @Nullable List<String> deleted) {
    var changes = new TreeMap<String, @Nullable String>();
    if (set != null) {
      changes.putAll(Units.plain(set));
    }
    if (deleted != null) {
      deleted.forEach(key -> changes.put(key, null));
    }
    return changes;
  }

  /// Applies the changes and prints the result.
  static void alter(
      Terminal terminal,
      BlockingAdmin admin,
      ConfigAdmin.Resource resource,
      SortedMap<String, @Nullable String> changes) {
    boolean endsTiering =
        resource.kind() == ConfigAdmin.Kind.TOPIC
            && changes.containsKey(TierConfigs.ENABLE)
            && !Boolean.parseBoolean(String.valueOf(changes.get(TierConfigs.ENABLE)).strip());
    TierReport deleted = endsTiering ? TierReport.of(admin, resource.name()) : null;
    Configs.alter(admin, resource, changes);
    if (deleted != null) {
      terminal.message(
          resource.name() + ": " + deleted.deletion() + (admin.isDryRun() ? " (dry run)" : ""));
    }
    ConfigCatalogue catalogue = ConfigCatalogue.load();
    var ofBrokers = new TreeMap<String, String>();
    changes.forEach(
        (key, value) -> {
          String shown = value;
          if (value != null && resource.kind() == ConfigAdmin.Kind.BROKER) {
            ConfigKey known = catalogue.broker(key.toLowerCase(Locale.ROOT));
            shown = known == null || known.sensitive() ? "set" : value;
            ofBrokers.put(key, value);
          }
          terminal.result(
              shown == null
                  ? key + " is the default again"
                  : key + " is " + (shown.isEmpty() ? "empty" : shown),
              shown == null ? Map.of("config", key) : Map.of("config", key, "value", shown));
        });
    ConfigWarnings.of(admin, catalogue, resource, ofBrokers)
        .forEach(line -> terminal.message("configs: " + line));
  }

  /// A resource's overridden configs, or all of them.
  ///
  /// @param source the config source that counts as an override
  static Table table(BlockingAdmin admin, ConfigAdmin.Resource resource, boolean all, byte source) {
    var table = new Table("CONFIG", "VALUE", "SOURCE");
    for (DescribeConfigsResourceResult one : Configs.describe(admin, resource)) {
      if (all || one.configSource() == source) {
        table.add(one.name(), shown(one), Configs.source(one.configSource()));
      }
    }
    return table;
  }

  /// The fallback values in order of precedence: Kafka's synonyms.
  private static @Nullable Object otherwise(DescribeConfigsResourceResult one, boolean json) {
    var table = new Table("CONFIG", "VALUE", "SOURCE");
    var message = new ArrayList<String>();
    one.synonyms().stream()
        .skip(1) // the value itself
        .forEach(
            each -> {
              String source = Configs.source(each.source());
              table.add(each.name(), each.value(), source);
              message.add("%s=%s (%s)".formatted(each.name(), each.value(), source));
            });
    if (json) {
      return table.objects();
    }
    return message.isEmpty() ? null : String.join(", ", message);
  }

  private static @Nullable String shown(DescribeConfigsResourceResult one) {
    return one.isSensitive() ? "(hidden)" : one.value();
  }
}
