package barnabas.tools.cluster;

import static java.util.function.Predicate.not;

import barnabas.admin.cluster.ClusterHealth;
import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.DiskSnapshot;
import barnabas.admin.facts.QuorumSnapshot;
import barnabas.admin.text.ToolFailure;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Names;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.metadata.command.TopicSettings;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Json;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.tools.transfer.Endpoints;
import barnabas.wire.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Checks a running cluster, and writes what it has learned to a support bundle.
@Command(
    name = "doctor",
    description = {
      "Lists a cluster's problems, and checks its releases, limits, disks, clocks, settings, remote store and tables.",
      "Exit code 1 if there is a warning."
    },
    footer = {"  ./barnabas doctor", "  ./barnabas doctor --bundle support.json"})
public final class DoctorCommand implements Callable<Integer> {
  private static final Predicate<Problem> OF_DISKS = each -> each.kind().word().startsWith("disk_");
  private static final Predicate<Problem> OF_TABLES =
      each -> each.kind().word().startsWith("table_") || each.subject().startsWith("iceberg");

  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  @Option(
      names = "--bundle",
      paramLabel = "FILE",
      description =
          "Also write the nodes' state and settings to a new file, without secrets and records.")
  @Nullable Path bundle;

  @Option(names = "--json", description = "As a JSON list.")
  boolean json;

  public DoctorCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    String options = connecting.asTyped();
    try (var admin = connecting.admin()) {
      ClusterSnapshot cluster = ClusterSnapshot.of(admin, QuorumSnapshot.of(admin));
      ClusterHealth health =
          StatusCommand.health(admin, cluster, DiskSnapshot.remeasured(admin, cluster));
      List<String> unchecked = new ArrayList<>();
      List<BrokerFacts> brokers = brokers(admin, cluster, unchecked);
      var diagnosis = new Diagnosis(brokers);
      Map<String, List<String>> warnings = new LinkedHashMap<>();
      warnings.put("health", lines(health.problems().stream(), unchecked));
      warnings.put("releases", diagnosis.ofReleases());
      warnings.put("limits", diagnosis.ofLimits());
      warnings.put(
          "disks",
          Stream.concat(summaries(health, OF_DISKS).stream(), diagnosis.ofDisks().stream())
              .toList());
      warnings.put("clocks", diagnosis.ofClocks());
      warnings.put("settings", diagnosis.ofSettings());
      List<String> unreadable = new ArrayList<>();
      Collection<TopicDefinition> topics = topics(unreadable);
      warnings.put("imports", unreadable.isEmpty() ? unfinishedImports(topics) : unreadable);
      if (brokers.stream().anyMatch(StoreDiagnosis::hasStore)
          || topics.stream().anyMatch(TopicDefinition::isTiered)) {
        warnings.put("store", StoreDiagnosis.warnings(admin, cluster, brokers));
      }
      Set<String> incomplete = new HashSet<>();
      if (topics.stream()
          .anyMatch(each -> Boolean.parseBoolean(each.configs().get(TopicSettings.TABLE)))) {
        warnings.put("tables", summaries(health, OF_TABLES));
        if (!unchecked.isEmpty() || brokers.stream().anyMatch(BrokerFacts::reportsNoTables)) {
          incomplete.add("tables");
        }
      }
      UnaryOperator<String> passed =
          check -> brokers.isEmpty() || incomplete.contains(check) ? "unchecked" : "ok";
      Map<String, String> measured =
          json ? Map.of() : diagnosis.measurements(cluster.partitions().size());
      table(warnings, health, passed, measured).print(terminal.out(), json);
      if (!json) {
        ProblemReport.remind(
            terminal.out(),
            options,
            Stream.concat(
                warnings.values().stream().flatMap(List::stream), health.hints().stream()));
      }
      if (bundle instanceof Path file) {
        warnings.put(
            "health",
            lines(
                health.problems().stream()
                    .map(each -> each.kind().quotesRecords() ? each.withoutCause() : each),
                unchecked));
        write(file, cluster, brokers, table(warnings, health, passed, measured));
      }
      return warnings.values().stream().allMatch(List::isEmpty) ? 0 : ToolFailure.REFUSED;
    }
  }

  private static List<String> lines(Stream<Problem> problems, List<String> unchecked) {
    long nowMs = System.currentTimeMillis();
    return Stream.concat(problems.map(each -> ProblemReport.line(each, nowMs)), unchecked.stream())
        .toList();
  }

  /// The check `health` has all problems. A script may look only at the check of one feature, so
  /// that check names them again.
  private static List<String> summaries(ClusterHealth health, Predicate<Problem> which) {
    return health.problems().stream().filter(which).map(each -> each.what() + ".").toList();
  }

  /// @param passed gives the result of a check that has found nothing
  static Table table(
      Map<String, List<String>> warnings,
      ClusterHealth health,
      UnaryOperator<String> passed,
      Map<String, String> measured) {
    var table = new Table("CHECK", "RESULT", "DETAIL");
    List<String> diskHints = health.diskHints();
    warnings.forEach(
        (check, lines) -> {
          List<String> hints = check.equals("disks") ? diskHints : List.of();
          lines.forEach(line -> table.add(check, "warning", line));
          hints.forEach(line -> table.add(check, "hint", line));
          if (lines.isEmpty() && hints.isEmpty()) {
            table.add(check, passed.apply(check), measured.get(check));
          }
        });
    health.hints().stream()
        .filter(not(diskHints::contains))
        .forEach(line -> table.add("health", "hint", line));
    return table;
  }

  /// @param unreadable gets a line if the topics can't be described
  private Collection<TopicDefinition> topics(List<String> unreadable) {
    try (Endpoint cluster = Endpoints.of(connecting, "", terminal::message)) {
      return TopicDefinition.of(cluster, cluster.describe(), _ -> true).values();
    } catch (ToolFailure failure) {
      unreadable.add("The topics can't be checked: " + failure.getMessage());
      return List.of();
    }
  }

  private static List<String> unfinishedImports(Collection<TopicDefinition> topics) {
    List<String> closed = TopicDefinition.importing(topics);
    return closed.isEmpty()
        ? List.of()
        : List.of(
            "These topics refuse producers until their import, restore or rebuild is finished: %s."
                .formatted(Names.list(closed)));
  }

  /// @param unchecked gets a line for each broker that is up, but can't be asked
  private static List<BrokerFacts> brokers(
      BlockingAdmin admin, ClusterSnapshot cluster, List<String> unchecked) {
    List<BrokerFacts> brokers = new ArrayList<>();
    for (int id : cluster.brokers().keySet()) {
      try {
        if (cluster.state(id) == ClusterSnapshot.State.UP) {
          brokers.add(BrokerFacts.of(admin, cluster, id));
        }
      } catch (ToolFailure failure) {
        unchecked.add("Broker %d can't be checked: %s".formatted(id, failure.getMessage()));
      }
    }
    return brokers;
  }

  private void write(Path file, ClusterSnapshot cluster, List<BrokerFacts> brokers, Table checks)
      throws IOException {
    var object = new LinkedHashMap<String, @Nullable Object>();
    object.put("time", Instant.now().toString());
    object.put("cluster", cluster.id());
    object.put("checks", checks.objects());
    object.put("nodes", StatusCommand.nodes(cluster).objects());
    object.put("brokers", brokers.stream().map(BrokerFacts::object).toList());
    object.put("partitions", StatusCommand.table(cluster.partitions()).objects());
    Files.writeString(file, Json.of(object) + "\n", StandardOpenOption.CREATE_NEW);
    terminal.out().flush();
    terminal.message("doctor: wrote " + file + "; it names hosts, paths, users and topics");
  }
}
