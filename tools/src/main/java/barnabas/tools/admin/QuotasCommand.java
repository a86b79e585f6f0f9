package barnabas.tools.admin;

import barnabas.admin.text.ToolFailure;
import barnabas.client.QuotaAdmin;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.Units;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.wire.AlterClientQuotasResponse;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows and changes client quotas.
@Command(
    name = "quotas",
    addMethodSubcommands = false,
    description = {
      "Shows and changes client quotas, by client id, user or address.",
      "Quotas: producer_byte_rate and consumer_byte_rate in bytes a second, request_percentage of"
          + " a thread's time, controller_mutation_rate in partitions a second; for addresses"
          + " connection_creation_rate in connections a second."
    },
    footer = {
      "  ./barnabas quotas describe",
      "  ./barnabas quotas set --client reports consumer_byte_rate=1048576",
      "  ./barnabas quotas delete --client reports consumer_byte_rate"
    })
public record QuotasCommand(Terminal terminal) {

  private static final String ANY_OTHER = "<default>";

  /// Options that select the quota entity.
  static final class EntityChoice {
    @Option(names = "--client", paramLabel = "ID", description = "The clients of this client.id.")
    @Nullable String client;

    @Option(names = "--default-client", description = "All clients without a quota of their own.")
    boolean anyClient;

    @Option(names = "--user", paramLabel = "NAME", description = "This user.")
    @Nullable String user;

    @Option(names = "--default-user", description = "All users without a quota of their own.")
    boolean anyUser;

    @Option(names = "--ip", paramLabel = "ADDRESS", description = "This address.")
    @Nullable String ip;

    @Option(names = "--default-ip", description = "All addresses without a quota of their own.")
    boolean anyIp;

    SortedMap<String, @Nullable String> parts() {
      var parts = new TreeMap<String, @Nullable String>();
      add(parts, "client-id", client, anyClient);
      add(parts, "user", user, anyUser);
      add(parts, "ip", ip, anyIp);
      return parts;
    }

    /// The parts of the one entity that is to be changed.
    SortedMap<String, @Nullable String> entity() {
      SortedMap<String, @Nullable String> parts = parts();
      if (parts.isEmpty()) {
        throw ToolFailure.usage(
            "give --client, --user or --ip, or one of --default-client, --default-user and"
                + " --default-ip");
      }
      return parts;
    }

    private static void add(
        SortedMap<String, @Nullable String> parts,
        String type,
        @Nullable String name,
        boolean any) {
      if (name != null && any) {
        throw ToolFailure.usage("give a name or the default, not both");
      }
      if (name != null || any) {
        parts.put(type, name);
      }
    }
  }

  @Command(
      description = "Shows the quotas that are set.",
      footer = {
        "  ./barnabas quotas describe",
        "  ./barnabas quotas describe --client reports --json"
      })
  void describe(
      @Mixin ConnectionOptions here,
      @Mixin EntityChoice whose,
      @Option(names = "--json", description = "As a JSON list.") boolean json) {
    SortedMap<String, @Nullable String> like = whose.parts();
    try (var admin = here.admin()) {
      List<QuotaAdmin.Quotas> found = admin.ask((one, reply) -> one.quotas().describe(like, reply));
      var table = new Table("CLIENT", "USER", "IP", "QUOTA", "VALUE");
      for (QuotaAdmin.Quotas quotas : found) {
        quotas
            .values()
            .forEach(
                (key, value) ->
                    table.add(
                        name(quotas, "client-id"),
                        name(quotas, "user"),
                        name(quotas, "ip"),
                        key,
                        plain(value)));
      }
      table.print(terminal.out(), json, "no quotas are set");
    }
  }

  @Command(
      description = "Sets quotas, at once and also for open connections.",
      footer = {
        "  ./barnabas quotas set --client reports consumer_byte_rate=1048576 request_percentage=50",
        "  ./barnabas quotas set --user alice producer_byte_rate=1048576",
        "  ./barnabas quotas set --default-client producer_byte_rate=10485760",
        "  ./barnabas quotas set --ip 10.0.0.7 connection_creation_rate=5"
      })
  void set(
      @Mixin ChangeOptions here,
      @Mixin EntityChoice whose,
      @Parameters(paramLabel = "QUOTA=VALUE", arity = "1..*", description = "The values to set.")
          Map<String, String> values) {
    var changes = new TreeMap<String, @Nullable Double>();
    Units.plain(values)
        .forEach(
            (key, value) -> {
              try {
                changes.put(key, Double.valueOf(value));
              } catch (NumberFormatException _) {
                throw ToolFailure.usage(
                    "%s: '%s' is not a double; byte rates may have a unit, as in 1M"
                        .formatted(key, value));
              }
            });
    alter(here, whose.entity(), changes);
  }

  @Command(
      description = "Removes quotas.",
      footer = {
        "  ./barnabas quotas delete --client reports consumer_byte_rate",
        "  ./barnabas quotas delete --default-client producer_byte_rate"
      })
  void delete(
      @Mixin ChangeOptions here,
      @Mixin EntityChoice whose,
      @Parameters(paramLabel = "QUOTA", arity = "1..*", description = "The quotas to remove.")
          List<String> keys) {
    var changes = new TreeMap<String, @Nullable Double>();
    keys.forEach(key -> changes.put(key, null));
    alter(here, whose.entity(), changes);
  }

  private void alter(
      ConnectionOptions here,
      SortedMap<String, @Nullable String> entity,
      SortedMap<String, @Nullable Double> changes) {
    try (var admin = here.admin()) {
      admin.<AlterClientQuotasResponse.EntryData>changeOrValidate(
          (one, reply) -> one.quotas().alter(entity, changes, reply));
      changes.forEach(
          (key, value) ->
              terminal.result(
                  value == null ? key + " is not set" : key + " is " + plain(value),
                  value == null
                      ? Map.of("quota", key)
                      : Map.of("quota", key, "value", plain(value))));
    }
  }

  /// Null where the entity has no such part.
  private static @Nullable String name(QuotaAdmin.Quotas quotas, String type) {
    if (!quotas.entity().containsKey(type)) {
      return null;
    }
    String name = quotas.entity().get(type);
    return name == null ? ANY_OTHER : name;
  }

  private static Number plain(double value) {
    long whole = Math.round(value);
    return value == whole ? (Number) whole : BigDecimal.valueOf(value);
  }
}
