package barnabas.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.connect.ConnectFilesTest;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.harness.Setup;
import barnabas.harness.Ports;
import barnabas.harness.Program;
import barnabas.harness.Wait;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Breaks each background job of a real broker, and expects the same problem in `cluster`,
/// `doctor`, the console and the metrics.
final class HealthTest {
  private static final String PRIVATE_TEXT = "confidential";

  @TempDir Path folder;
  private final String http = "127.0.0.1:" + Ports.free();
  private final String metrics = "127.0.0.1:" + Ports.free();
  private final long startedMs = System.currentTimeMillis();
  private Cli cli;

  @Test
  @Tag("slow")
  void brokenJobsAreInEveryViewUntilTheyAreRepaired() throws Exception {
    Path store = mount("volume");
    String settings =
        """
        remote.log.storage.url=%s
        remote.log.state.interval.ms=0
        remote.log.manager.task.interval.ms=200
        iceberg.warehouse=%s
        log.retention.check.interval.ms=200
        ssl.keystore.location=%s
        ssl.keystore.password=secret
        """
            .formatted(store, folder.resolve("lake"), certificateWithFiveDaysLeft());
    try (Broker broker = start(List.of("SSL"), settings)) {
      cli = Cli.of(broker);
      String table = " --config iceberg.enable=true --config iceberg.commit.interval.ms=100";
      cli.run("topics create typed" + table, "--config", "iceberg.json.columns=n INT");
      cli.run("topics create malformed" + table, "--config", "iceberg.json.columns=n NOTYPE");
      cli.run(
          "topics create tiered --config remote.storage.enable=true --config local.retention.bytes=0");
      // Which of a hold's milder problems is shown depends on the disk's free space.
      cli.run(
          "topics create held --config retention.ms=1 --config retention.holds=nobody",
          "--config=retention.hold.max.ms=1");
      cli.runWithInput("{\"n\":\"" + PRIVATE_TEXT + "\"}\n", "produce typed");
      cli.runWithInput("1\n", "produce held");
      cli.run("configs set --all-brokers backup.max.age.ms=3600000");
      cli.run(
          "sql",
          "CREATE STREAM doomed (n INT) WITH (KAFKA_TOPIC='doomed', VALUE_FORMAT='JSON', PARTITIONS=1);"
              + " CREATE STREAM copy AS SELECT * FROM doomed;");
      cli.run("topics delete doomed --force");
      startJoinAndFilter();
      mount("empty");
      cli.runWithInput("1\n", "produce tiered");

      expectEverywhere(
          Map.of(
              "uploads_delayed", "store.id",
              "table_stopped", "NOTYPE",
              "table_rejecting", PRIVATE_TEXT,
              "query_failed", "doomed",
              "query_skipping", "is older than the table's",
              "hold_exceeded", "were removed before",
              "backup_overdue", "no backup",
              "certificate_expiring", "its validity ends"));
      Path bundle = folder.resolve("bundle.json");
      cli.attempt("doctor --bundle " + bundle);
      assertThat(bundle).content().contains("has rejected 1 record").doesNotContain(PRIVATE_TEXT);

      mount("volume");
      cli.run("sql", "TERMINATE ALL;");
      List.of("typed", "malformed").forEach(topic -> cli.run("tables delete " + topic));
      cli.run("configs delete --topic held retention.holds");
      cli.run("backup --unencrypted " + folder.resolve("backups"));
      expectEverywhere(Map.of("certificate_expiring", "its validity ends"));
    }
  }

  @Test
  @Tag("slow")
  void anUnreadableStoreAndAnUnfinishedImportAreInEveryView() throws Exception {
    Path store = mount("volume");
    String settings =
        """
        remote.log.storage.url=%s
        remote.log.state.interval.ms=0
        remote.log.manager.task.interval.ms=200
        log.retention.check.interval.ms=200
        log.initial.task.delay.ms=0
        """
            .formatted(store);
    try (Broker broker = start(List.of(), settings)) {
      cli = Cli.of(broker);
      cli.run(
          "topics create old --config remote.storage.enable=true --config local.retention.ms=1");
      cli.runWithInput("1\n", "produce old");
      Scenarios.await(
          "a record that is only in the store",
          () -> cli.run("topics describe old --json").matches("(?s).*\"onlyRemote\": *[1-9].*"));
      cli.run("topics create begun --config import.source=other/id");
      mount("empty");
      var consumed = CompletableFuture.supplyAsync(() -> cli.run("consume old"));

      expectEverywhere(Map.of("store_unreadable", "store.id", "import_unfinished", "interrupted"));

      mount("volume");
      cli.run("topics delete begun");
      assertThat(consumed.join()).contains("1");
      Scenarios.await("no problem", () -> cli.json("cluster").get("problems").isEmpty());
    }
  }

  @Test
  @Tag("long")
  void aFailedConnectorAndAMissingPluginAreInEveryView() throws Exception {
    try (Broker broker = start(List.of(), "")) {
      cli = Cli.of(broker);
      cli.runWithInput("1\n", "produce lines");

      cli.attempt(
          "connect add " + ConnectFilesTest.PLUGIN + " --class FileStreamSink --name out",
          "--set=topics=lines",
          "--set=file=" + folder.resolve("missing/out"));
      cli.run(
          "configs set --all-brokers",
          "connect.plugins=" + ConnectFilesTest.PLUGIN + ",org.apache.kafka:connect-file:0.0.0");

      expectEverywhere(Map.of("connector_failing", "missing/out", "plugin_missing", "0.0.0"));
    }
  }

  @Test
  @Tag("slow")
  void aStandbyWhoseCopierHasEndedIsInEveryViewAlsoAfterARestart() throws Exception {
    try (Broker primary = Broker.start();
        Broker standby = start(List.of(), "")) {
      cli = Cli.of(standby);
      cli.run("configs set --all-brokers standby.max.point.age.ms=1");

      cli.run("standby follow --once --from " + primary.address());
      long pointMs = cli.json("standby status").get("pointTimeMs").asLong();
      assertThat(pointMs).isBetween(startedMs, System.currentTimeMillis());
      standby.killAndRestart();

      expectEverywhere(Map.of("standby_behind", "standby.max.point.age.ms"));
      assertThat(cli.json("standby status").get("pointTimeMs").asLong()).isEqualTo(pointMs);
      assertThat(cli.run("cluster")).contains("is a standby of " + primary.address());
      assertThat(get(metrics + "/metrics"))
          .contains(
              "barnabas_standby_role{role=\"standby\"} 1", "\nbarnabas_standby_point_age_seconds ");

      cli.run("standby promote --execute");
      Scenarios.await("no problem", () -> cli.json("cluster").get("problems").isEmpty());
      assertThat(cli.json("standby status").get("role").asText()).isEqualTo("primary");
    }
  }

  /// Both queries give no row, but only the join fails to use its records.
  private void startJoinAndFilter() {
    cli.runWithInput("a:{\"at\":1}\n".repeat(20), "produce early --key-separator :");
    cli.runWithInput("a:{}\n", "produce names --key-separator :");
    cli.run(
        "sql",
        """
          CREATE STREAM early (k STRING KEY, at BIGINT) WITH (KAFKA_TOPIC='early', VALUE_FORMAT='JSON', TIMESTAMP='at');
          CREATE TABLE names (k STRING PRIMARY KEY, name STRING) WITH (KAFKA_TOPIC='names', VALUE_FORMAT='JSON');
          CREATE STREAM named AS SELECT early.k, name FROM early JOIN names ON early.k = names.k;
          CREATE STREAM filtered AS SELECT * FROM early WHERE at < 0;""");
  }

  private Broker start(List<String> listeners, String settings) throws IOException {
    String usual =
        """
        schema.registry.listener=%s
        metrics.listener=%s
        iceberg.jvm.options=-XX:TieredStopAtLevel=1
        group.initial.rebalance.delay.ms=0
        """
            .formatted(http, metrics);
    return Broker.start(Setup.of(listeners, usual + settings, List.of()));
  }

  private Path certificateWithFiveDaysLeft() {
    Path file = folder.resolve("key.p12");
    String command =
        "-genkeypair -keyalg EC -dname CN=localhost -startdate -85d -validity 90 -storepass secret -keystore";
    List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
    words.addFirst(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    words.add(file.toString());
    assertThat(Program.run(folder, "", words).code()).isZero();
    return file;
  }

  /// @param causes a part of the cause of each kind of problem
  private void expectEverywhere(Map<String, String> causes) throws IOException {
    Map<String, JsonNode> shown = new TreeMap<>();
    Set<String> exported = new TreeSet<>();
    boolean isInBoth =
        Wait.poll(
            Duration.ofSeconds(Scenarios.RECOVERY_S),
            Duration.ofMillis(200),
            () -> {
              // A problem has its lasting start only once it is in the metrics, so they come first.
              exported.clear();
              exported.addAll(kindsInMetrics());
              shown.clear();
              shown.putAll(byKind(Cli.JSON.readTree(get(http + "/console/api/v1/overview"))));
              return shown.keySet().equals(causes.keySet()) && exported.equals(causes.keySet());
            });
    assertThat(isInBoth)
        .as("expected %s; the metrics have %s, and the console %s", causes, exported, shown)
        .isTrue();

    // The exit code says only whether the partitions are available.
    Map<String, JsonNode> listed = byKind(cli.json("cluster"));
    Program.Ended doctor = cli.attempt("doctor");
    assertThat(listed.keySet()).isEqualTo(causes.keySet());
    assertThat(doctor.code()).isOne();
    causes.forEach(
        (kind, cause) -> {
          JsonNode problem = listed.get(kind);
          assertThat(problem.get("cause").asText()).contains(cause);
          assertThat(problem.get("remedy").asText()).contains("barnabas ");
          assertThat(problem.get("sinceMs").asLong())
              .isBetween(startedMs, System.currentTimeMillis())
              .isEqualTo(shown.get(kind).get("sinceMs").asLong());
          assertThat(doctor.output()).contains(problem.get("remedy").asText());
        });
  }

  private static Map<String, JsonNode> byKind(JsonNode health) {
    Map<String, JsonNode> problems = new TreeMap<>();
    health.get("problems").forEach(each -> problems.put(each.get("kind").asText(), each));
    return problems;
  }

  private Set<String> kindsInMetrics() throws IOException {
    return Pattern.compile("barnabas_problem_start_timestamp_seconds\\{kind=\"(\\w+)\"")
        .matcher(get(metrics + "/metrics"))
        .results()
        .map(each -> each.group(1))
        .collect(Collectors.toSet());
  }

  private static String get(String url) throws IOException {
    try (var answer = URI.create("http://" + url).toURL().openStream()) {
      return new String(answer.readAllBytes(), UTF_8);
    }
  }

  /// Points the store at a folder in one step, so that no write of the broker comes in between.
  private Path mount(String name) throws IOException {
    Path link =
        Files.createSymbolicLink(
            folder.resolve("next"), Files.createDirectories(folder.resolve(name)));
    return Files.move(link, folder.resolve("store"), StandardCopyOption.ATOMIC_MOVE);
  }
}
