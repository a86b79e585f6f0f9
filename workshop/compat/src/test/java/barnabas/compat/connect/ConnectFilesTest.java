package barnabas.compat.connect;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Scenarios;
import barnabas.harness.Ports;
import barnabas.harness.Program;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Kafka Connect as the built broker runs it, with Kafka's file connectors. It is one story, since
/// each start of a worker takes seconds.
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
public class ConnectFilesTest {
  public static final String PLUGIN = "org.apache.kafka:connect-file:4.3.1";

  @TempDir Path folder;
  private final int metricsPort = Ports.free();
  private final String console = "http://127.0.0.1:" + Ports.free();
  private Cli cli;

  @Test
  void linesGoThroughATopicIntoAFileWhateverFails() throws Exception {
    try (Broker broker =
        Broker.start("metrics.listener=" + metricsPort, "schema.registry.listener=" + console)) {
      cli = Cli.of(broker);
      ProcessHandle process = ProcessHandle.of(broker.node().pid()).orElseThrow();
      assertThat(cli.run("connect list")).isEqualTo("there are no connectors\n");
      assertThat(cli.attempt("connect add file-source --dry-run").output())
          .contains("a dry run installs nothing");
      assertThat(process.children()).isEmpty();

      aSourceStartsByOneCommand();
      mistakesAreRefusedInWords();
      aSinkMayBeNamedLikeItsTopicsButNeedsRoomForDeadLetters();
      aSinkThatFailsIsRestartedUntilItWorks();
      aRecordThatCantBeReadBecomesADeadLetter();
      theRestApiIsKafkas();
      releasedJsonFieldsStay();
      oversizedSettingsAndNamesAreRefused();
      aKilledWorkerGoesOnWhereItWas();
      theLargestRecordBecomesADeadLetterToo();

      aSinkThatSkipsMostRecordsIsAProblem();
      cli.run("connect remove lines");
      aRemovedConnectorsOffsetsNeedAChoice();
      assertThat(cli.attempt("connect plugins remove " + PLUGIN).output())
          .contains("out uses this plugin");
      cli.run("connect remove out");
      cli.run("connect plugins remove " + PLUGIN);
      Scenarios.await("the worker to end", () -> process.children().findAny().isEmpty());
    }
  }

  private void aSourceStartsByOneCommand() throws IOException {
    Path in = Files.writeString(folder.resolve("in"), "one\ntwo\n");

    String said =
        cli.run(
            "connect add " + PLUGIN + " --class FileStreamSource --name lines --set topic=lines",
            "--set",
            "file=" + in);

    assertThat(said).endsWith("added lines: RUNNING, 1 task\n");
  }

  private void mistakesAreRefusedInWords() {
    assertThat(cli.attempt("connect upgrade lines " + PLUGIN + " --without a:b --dry-run").output())
        .contains("would have to replace the libraries");
    assertThat(cli.attempt("connect add " + PLUGIN).output())
        .contains("choose by --class: FileStreamSinkConnector, FileStreamSourceConnector");
    assertThat(cli.attempt("connect add --class FileStreamSource --set topik=t").output())
        .contains("did you mean topic?", "topic: Missing required", "nothing was changed");
    assertThat(cli.attempt("connect set lines topic=${env:THERE_IS_NONE}").output())
        .contains("no variable THERE_IS_NONE");
  }

  private void aSinkMayBeNamedLikeItsTopicsButNeedsRoomForDeadLetters() {
    String sink = "connect add --class FileStreamSink --set topics.regex=.*shop.* --name ";
    cli.run("topics create dead-letters.small");

    cli.run(sink + "shop-archive --dry-run");
    cli.run(sink + "shop-archive --dry-run --dead-letters");
    assertThat(cli.attempt(sink + "small --dead-letters").output())
        .contains("too large for dead-letters.small");
  }

  private void aSinkThatFailsIsRestartedUntilItWorks() throws IOException {
    Program.Ended added =
        cli.attempt(
            "connect add --class FileStreamSink --name out --dead-letters --set topics=lines",
            "--set",
            "file=" + out());
    assertThat(added.code()).isOne();
    assertThat(added.output()).contains("it has failed", "Couldn't find or create file");

    // As in a status topic that was copied from another cluster.
    cli.runWithInput(
        "status-task-out-0\t{\"state\":\"RUNNING\",\"worker_id\":\"old:1\",\"generation\":999}\n",
        "produce barnabas-connect-status --fields key,value");
    Scenarios.await(
        "the task's own status",
        () -> cli.run("connect describe out").contains("Couldn't find or create file"));

    Files.createDirectory(out().getParent());

    awaitLines(out(), "one", "two");
    assertThat(cli.json("connect describe out").get("restarts").asInt()).isPositive();
  }

  private void aRecordThatCantBeReadBecomesADeadLetter() {
    cli.feed("no JSON\n", "produce lines");

    Scenarios.await(
        "a dead letter",
        () -> get(metrics()).contains("barnabas_connect_dead_letters{connector=\"out\"} 1"));

    assertThat(get(console + "/console/api/v1/connectors/out/figures"))
        .containsPattern("\"recordsPerSecond\":\\d.*\"lag\":\\d.*\"deadLetters\":1,");
    assertThat(cli.run("consume dead-letters.out --json"))
        .contains("no JSON", "__connect.errors.exception.message");
    assertThat(get(metrics()))
        .contains("barnabas_connect_worker_up 1")
        .contains("barnabas_connect_records_total{connector=\"lines\",task=\"0\"} 2")
        .contains("barnabas_connect_state{connector=\"out\",state=\"running\",task=\"0\"} 1");
  }

  private void releasedJsonFieldsStay() {
    String summary =
        "name type version state tasks records rate lag lagMs deadLetters restarts reason";
    JsonNode described = cli.json("connect describe out");

    assertHasFields(cli.json("connect list").get(0), summary);
    assertHasFields(described, summary + " parts settings");
    assertHasFields(described.at("/parts/0"), "task state worker records rate restarts reason");
    assertHasFields(cli.json("connect workers").get(0), "node state url pid reason");
    assertHasFields(cli.json("connect plugins list").get(0), "node plugin checksum reason");
  }

  private static void assertHasFields(JsonNode object, String names) {
    assertThat(object.fieldNames()).toIterable().contains(names.split(" "));
  }

  private void theRestApiIsKafkas() throws IOException {
    String url = cli.json("connect workers").get(0).get("url").asText();

    JsonNode connectors = Cli.JSON.readTree(get(url + "/connectors?expand=status"));

    assertThat(connectors.at("/lines/status/tasks/0/state").asText()).isEqualTo("RUNNING");
    assertThat(get(url + "/admin/loggers")).contains("\"root\"");
    assertThat(askAs("page.example", url)).contains("\"error_code\":403");
    assertThat(askAs("localhost", url)).contains("kafka_cluster_id");
    assertThat(get(url + "/connectors/none")).contains("\"error_code\":404");
  }

  private void oversizedSettingsAndNamesAreRefused() {
    String url = cli.json("connect workers").get(0).get("url").asText() + "/connectors/";
    String settings =
        "{\"connector.class\":\"FileStreamSource\",\"topic\":\"t\",\"file\":\"f\",\"note\":\"%s\"}";

    assertThat(put(url + "large/config", settings.formatted("x".repeat((1 << 20) - 100))))
        .contains("\"error_code\":413");
    assertThat(put(url + "n".repeat(600) + "/config", settings.formatted("")))
        .contains("at most 500 characters");
  }

  private void aKilledWorkerGoesOnWhereItWas() throws IOException {
    cli.killWorker();
    Files.writeString(folder.resolve("in"), "three\n", APPEND);

    Scenarios.await("the third line", Scenarios.RECOVERY_S, () -> lines(out()).contains("three"));
    Scenarios.await(
        "no lag", () -> get(metrics()).contains("connect_lag_records{connector=\"out\"} 0"));

    assertThat(cli.run("consume lines --isolation-level read_committed").lines())
        .as(this::storedRecords)
        .hasSize(4);
    assertThat(get(metrics())).contains("barnabas_connect_worker_restarts_total 1");
  }

  /// Shows whether a duplicate comes from a source offset that is missing, aborted or ignored.
  private String storedRecords() {
    String topics = "consume lines barnabas-connect-offsets --json --isolation-level ";
    return "all:%n%s%ncommitted:%n%s"
        .formatted(cli.run(topics + "read_uncommitted"), cli.run(topics + "read_committed"));
  }

  private void theLargestRecordBecomesADeadLetterToo() {
    cli.feed("x".repeat(1_048_000) + "\n", "produce lines");

    Scenarios.await(
        "a large dead letter",
        () -> cli.run("consume dead-letters.out").lines().anyMatch(line -> line.startsWith("xxx")));
  }

  private void aSinkThatSkipsMostRecordsIsAProblem() {
    assertThat(cli.attempt("cluster --json").output()).doesNotContain("connector_skipping");

    cli.feed("no JSON\n".repeat(10), "produce lines");

    Scenarios.await(
        "the problem", () -> cli.attempt("cluster --json").output().contains("connector_skipping"));
  }

  private void aRemovedConnectorsOffsetsNeedAChoice() {
    String add =
        "connect add --class FileStreamSource --name lines --set topic=again --set file="
            + folder.resolve("in");

    assertThat(cli.attempt(add).output()).contains("has left offsets", "--resume");
    String connectors = console + "/console/api/v1/connectors/";
    String source =
        "{\"settings\":{\"connector.class\":\"FileStreamSource\",\"topic\":\"fresh\",\"file\":\"%s\"}}"
            .formatted(folder.resolve("in"));
    assertThat(put(connectors + "lines", source)).contains("has left offsets");
    assertThat(put(connectors + "fresh", source)).doesNotContain("error");
    Scenarios.await(
        "the console's connector", () -> cli.attempt("consume fresh").output().contains("one"));
    cli.run("connect remove fresh");
    cli.run(add + " --reset-offsets");

    Scenarios.await("the first line", () -> cli.attempt("consume again").output().contains("one"));
    cli.run("connect remove lines");
  }

  /// As a browser does whose page has pointed its own name at this machine.
  private String askAs(String host, String url) {
    return Program.run(
            folder,
            "",
            List.of(
                "curl", "-sS", "--noproxy", "*", "-A", "Mozilla/5.0", "-H", "Host: " + host, url))
        .output();
  }

  private Path out() {
    return folder.resolve("later/out");
  }

  private String metrics() {
    return "http://127.0.0.1:" + metricsPort + "/metrics";
  }

  static void awaitLines(Path file, String... lines) {
    Scenarios.await(
        List.of(lines) + " in " + file,
        Scenarios.RECOVERY_S,
        () -> lines(file).containsAll(List.of(lines)));
  }

  private static List<String> lines(Path file) {
    try {
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String get(String url) {
    return send(HttpRequest.newBuilder(URI.create(url)));
  }

  private static String put(String url, String json) {
    return send(
        HttpRequest.newBuilder(URI.create(url))
            .header("Content-Type", "application/json")
            .PUT(HttpRequest.BodyPublishers.ofString(json)));
  }

  private static String send(HttpRequest.Builder request) {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join().body();
    }
  }
}
