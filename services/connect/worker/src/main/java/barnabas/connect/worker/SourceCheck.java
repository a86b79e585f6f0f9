package barnabas.connect.worker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import barnabas.connect.worker.PostgresCatalogue.Table;
import java.net.URLEncoder;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorInfo;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorOffsets;
import org.apache.kafka.connect.util.FutureCallback;

/// Compares the settings of a source of Debezium with the database's catalogue. Thread-safe.
record SourceCheck(Herder herder) {
  private static final int FINDINGS_MAX = 10;
  private static final long OFFSETS_TIMEOUT_S = 20;
  private static final String UUID_COLUMNS =
      "SELECT table_schema, concat(table_schema, '.', table_name), column_name FROM information_schema.columns WHERE data_type = 'uuid'";

  /// The driver's option for those of Debezium's settings under `database.` that have other names.
  private static final Map<String, String> MARIADB_OPTIONS =
      Map.of(
          "ssl.mode", "sslMode",
          "ssl.truststore", "trustStore",
          "ssl.truststore.password", "trustStorePassword",
          "ssl.keystore", "keyStore",
          "ssl.keystore.password", "keyStorePassword");

  /// The [SourceFindings] for the settings that a connector has or would get; empty for other
  /// connectors, and for settings without a database, which Connect refuses itself.
  List<String> findings(String connector, Map<String, String> asked) {
    var raw = new DebeziumSettings(asked);
    if (raw.is("connector.class", "(io\\.debezium\\.connector\\.mariadb\\.)?MariaDb(Connector)?")
        && !raw.is("database.hostname", "")) {
      return ofMariaDb(new DebeziumSettings(PluginDatabase.resolve(herder, asked)));
    } else if (!raw.is(
            "connector.class", "(io\\.debezium\\.connector\\.postgresql\\.)?Postgres(Connector)?")
        || raw.is("database.hostname", "")
        || raw.is("database.dbname", "")) {
      return List.of();
    }
    var settings = new DebeziumSettings(PluginDatabase.resolve(herder, asked));
    String publication = settings.text("publication.name", "dbz_publication");
    var findings = new SourceFindings(settings, publication);
    try {
      try (PluginDatabase database = open(settings)) {
        var catalogue = PostgresCatalogue.read(database, publication);
        findings.check(catalogue);
        for (Table table : added(connector, settings, catalogue)) {
          if (!database.query("SELECT FROM " + table.quoted() + " LIMIT 1", _ -> true).isEmpty()) {
            findings.add(
                "no-snapshot",
                table.name(),
                "the present rows of %s would never arrive, since this connector has taken its snapshot; add another connector for that table, with its own slot.name and topic.prefix");
          }
        }
      } catch (SQLException | ExecutionException | TimeoutException e) {
        findings.add(
            "unchecked",
            raw.text("database.dbname", ""),
            "the tables of %s can't be checked: %s",
            Secrets.reason(e));
      }
    } catch (PatternSyntaxException e) {
      return invalid(e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return List.of("the check of the tables was interrupted");
    }
    return shown(findings);
  }

  private List<String> ofMariaDb(DebeziumSettings settings) {
    var findings = new SourceFindings(settings, "");
    String url =
        "jdbc:mariadb://%s:%s/"
            .formatted(
                settings.text("database.hostname", ""), settings.text("database.port", "3306"));
    Map<String, String> options = driverOptions(settings);
    options.putIfAbsent("socketTimeout", "20000");
    MARIADB_OPTIONS.forEach(
        (key, option) -> {
          if (settings.all().get("database." + key) instanceof String value) {
            options.put(option, value);
          }
        });
    try (var database = PluginDatabase.open(herder, settings.all(), url, options)) {
      database
          .query(UUID_COLUMNS, row -> List.of(row.getString(1), row.getString(2), row.getString(3)))
          .forEach(names -> findings.checkUuid(names.get(0), names.get(1), names.get(2)));
    } catch (SQLException e) {
      findings.add(
          "unchecked",
          settings.text("database.hostname", ""),
          "the tables on %s can't be checked: %s",
          Secrets.reason(e));
    } catch (PatternSyntaxException e) {
      return invalid(e);
    }
    return shown(findings);
  }

  private static List<String> invalid(PatternSyntaxException e) {
    return List.of("%s is no regular expression: %s".formatted(e.getPattern(), e.getDescription()));
  }

  private static List<String> shown(SourceFindings findings) {
    int more = findings.all().size() - FINDINGS_MAX;
    return Stream.concat(
            findings.all().stream().limit(FINDINGS_MAX).map(Secrets::hide),
            more > 0 ? Stream.of("and " + more + " more") : Stream.empty())
        .toList();
  }

  private static Map<String, String> driverOptions(DebeziumSettings settings) {
    Map<String, String> options = settings.under("database.");
    options.putAll(settings.under("driver."));
    options.keySet().removeAll(List.of("hostname", "port", "dbname"));
    return options;
  }

  private PluginDatabase open(DebeziumSettings settings) throws SQLException {
    Map<String, String> options = driverOptions(settings);
    String url =
        "jdbc:postgresql://%s:%s/%s"
            .formatted(
                settings.text("database.hostname", ""),
                settings.text("database.port", "5432"),
                URLEncoder.encode(settings.text("database.dbname", ""), UTF_8));
    return PluginDatabase.open(herder, settings.all(), url, options);
  }

  /// The tables that a change adds to a connector that will take no further snapshot.
  private List<Table> added(
      String connector, DebeziumSettings settings, PostgresCatalogue catalogue)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (!(herder.connectorInfo(connector) instanceof ConnectorInfo stored)
        || settings.is("snapshot.mode", "always")) {
      return List.of();
    }
    // A reference in another stored setting may no longer resolve.
    Map<String, String> lists = new TreeMap<>(stored.config());
    lists.keySet().removeIf(key -> !key.endsWith("clude.list"));
    var before = new DebeziumSettings(PluginDatabase.resolve(herder, lists));
    List<Table> added =
        catalogue.tables().stream()
            .filter(
                each ->
                    settings.captures(each)
                        && settings.takesSnapshotOf(each)
                        && !before.captures(each))
            .toList();
    if (added.isEmpty()) {
      return added;
    }
    var offsets = new FutureCallback<ConnectorOffsets>();
    herder.connectorOffsets(connector, offsets);
    return offsets.get(OFFSETS_TIMEOUT_S, SECONDS).offsets().isEmpty() ? List.of() : added;
  }
}
