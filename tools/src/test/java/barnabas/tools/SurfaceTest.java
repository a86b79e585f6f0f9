package barnabas.tools;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.application.Cluster;
import barnabas.host.Server;
import barnabas.host.config.StartRefused;
import barnabas.tools.admin.GroupsCommandTest;
import barnabas.tools.admin.TransactionsCommandTest;
import barnabas.tools.output.JsonText;
import barnabas.tools.output.Terminal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/// Tests that the interfaces used by scripts and dashboards stay: commands and their options,
/// `--json` fields, configuration keys, and metrics with their labels. `src/test/resources/surface`
/// lists the released ones, one per line. The test fails if any is missing.
///
/// Additions pass, and belong in the lists from the next release on. At a release, run this test
/// with `-Dsurface.write=true`, which never removes a line.
@Tag("slow")
class SurfaceTest {
  private static final Path LISTS = Path.of("src/test/resources/surface");
  private static final Pattern SAMPLE =
      Pattern.compile("^([a-z_0-9]+)(?:\\{(.*)})? [^ ]+$", Pattern.MULTILINE);
  private static final Pattern LABEL = Pattern.compile("([a-z_]+)=\"(?:[^\"\\\\]|\\\\.)*\"");
  private static final Pattern METRIC_ROW =
      Pattern.compile("(?m)^\\| `(barnabas_\\w+)` \\((\\w+)\\) \\| ([^|]*) \\|");

  @TempDir static Path folder;

  @AutoClose("stop")
  private static Server server;

  private static String address;

  @BeforeAll
  static void start() throws StartRefused {
    Map<String, String> keys =
        Map.of(
            "listeners",
            "PLAINTEXT://127.0.0.1:0",
            "metrics.listener",
            "127.0.0.1:0",
            "log.dirs",
            folder.resolve("data").toString(),
            "transaction.state.log.num.partitions",
            "1",
            "offsets.topic.num.partitions",
            "1");
    server = Server.start(new TreeMap<>(keys), reason -> {});
    address = server.listeners().getFirst().replaceFirst(".*//", "");
    run("topics create flights --partitions 2 --config cleanup.policy=compact,delete");
    input("k\tv\nk\tw\n", "produce", "flights", "--fields", "key,value", "-H", "a=b");
    run("consume flights --group readers");
    run("topics create t --partitions 1");
    input("read\nunread\n", "produce", "t");
    run("consume t --group behind --count 1");
    run("quotas set --client loader producer_byte_rate=1000000");
    run("configs set --topic flights retention.ms=86400000");
  }

  @Test
  void commandsAndOptionsStay() {
    SortedSet<String> found = new TreeSet<>();
    collect(Main.commands(Terminal.standard()).getCommandSpec(), "", found);

    holds("commands.txt", found);
  }

  @Test
  void fieldsOfJsonStay() {
    SortedSet<String> found = new TreeSet<>();
    for (String command :
        List.of(
            "topics list",
            "topics list --internal",
            "topics describe flights",
            "topics trim flights --to-latest",
            "topics producers flights",
            "consume flights",
            "groups list",
            "groups describe readers",
            "groups describe readers --trend 1",
            "groups reset readers --all-topics --to-earliest",
            "configs describe --topic flights",
            "configs describe --broker 1 --all",
            "quotas describe",
            "cluster status",
            "cluster fill",
            "cluster describe",
            "cluster apis",
            "cluster features",
            "cluster quorum",
            "cluster releases",
            "cluster disks")) {
      CommandResult ran = run(command + " --json");
      String name = command.replaceAll(" (flights|readers|1|--.*)", "");
      ran.out().lines().forEach(line -> found.addAll(fields(name, line)));
    }
    try (var _ = new GroupsCommandTest.Member(address, "busy", "consumer")) {
      found.addAll(fields("groups describe", run("groups describe busy --json").out()));
    }
    try (var cluster = Cluster.at(address);
        var _ = TransactionsCommandTest.open(cluster, "open", "t", "v")) {
      for (String command : List.of("list", "describe open", "abort open --dry-run")) {
        String json = run("transactions " + command + " --json").out();
        found.addAll(fields("transactions " + command.replaceAll(" .*", ""), json));
      }
    }

    holds("json.txt", found);
  }

  @Test
  void fieldsOfJsonAboutFilesStay() throws StartRefused, IOException {
    Path own = folder.resolve("stopped");
    try (Broker broker = new Broker(own)) {
      broker.run("topics", "create", "flights", "--partitions", "1").done();
      // Enough to close a block of the index.
      String lines = ("k\t" + "v".repeat(100_000) + "\n").repeat(6);
      broker.input(lines, "produce", "flights", "--fields", "key,value", "-H", "a=b").done();
    }
    String log =
        String.valueOf(
            ((Map<?, ?>)
                    ((List<?>)
                            JsonText.read(
                                CommandResult.of("", "log", "list", own.toString(), "--json")
                                    .out()))
                        .getFirst())
                .get("log"));
    SortedSet<String> found = new TreeSet<>();
    for (String[] arguments :
        List.of(
            new String[] {"log", "list", own.toString(), "--json"},
            new String[] {"log", "verify", own.toString(), "--json"},
            new String[] {"log", "dump", own.toString(), log, "--json"},
            new String[] {"log", "dump", own.toString(), log, "--index", "--json"},
            new String[] {"log", "dump", own.toString(), log, "--records", "--json"})) {
      String name = arguments[0] + " " + arguments[1];
      CommandResult.of("", arguments)
          .out()
          .lines()
          .forEach(line -> found.addAll(fields(name, line)));
    }
    damage(own.resolve(log));
    found.addAll(
        fields(
            "log verify", CommandResult.of("", "log", "verify", own.toString(), "--json").out()));

    holds("json-files.txt", found);
  }

  @Test
  void fieldsOfJsonAboutSecurityStay() throws StartRefused {
    Map<String, String> settings =
        Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:ANONYMOUS");
    SortedSet<String> found = new TreeSet<>();
    try (Broker broker = new Broker(folder.resolve("secured"), settings)) {
      broker.run("users", "add", "ann", "--generate").done();
      for (String command :
          List.of(
              "users list",
              "acls add --user ann --operation read --topic t",
              "acls list",
              "acls check --user ann --operation read --topic t",
              "acls who --topic t",
              "acls remove --user ann")) {
        String json = String.join("\n", broker.run((command + " --json").split(" ")).done());
        found.addAll(fields(command.replaceAll(" --.*", ""), json));
      }
    }
    String authority = folder.resolve("authority").toString();
    CommandResult.of("", "secure", "node", "one", "--host", "localhost", "--dir", authority).done();
    String certificates =
        CommandResult.of("", "secure", "list", "--dir", authority, "--json").out();
    found.addAll(fields("secure list", certificates));

    holds("json-security.txt", found);
  }

  @Test
  void fieldsOfJsonAboutSchemasQueuesAndBackupsStay() throws StartRefused, IOException {
    Map<String, String> settings =
        Map.of(
            "schema.registry.listener",
            "127.0.0.1:0",
            "offsets.topic.num.partitions",
            "1",
            "num.partitions",
            "1");
    Path first = Files.writeString(folder.resolve("first.avsc"), "\"int\"");
    Path second = Files.writeString(folder.resolve("second.avsc"), "\"long\"");
    String backups = folder.resolve("backups").toString();
    SortedSet<String> found = new TreeSet<>();
    try (Broker broker = new Broker(folder.resolve("services"), settings)) {
      broker.input("1\n2\n", "produce", "t", "-k", "k", "--value-schema", first.toString()).done();
      broker.run("queues set q --backoff 1h --dead-letters --from earliest".split(" ")).done();
      broker.run("consume t --queue q -n 1 --reject".split(" ")).done();
      broker.run("consume q.dlq --follow -n 1".split(" ")).done();
      broker.run("backup", backups).done();
      for (String command :
          List.of(
              "consume t --decode -n 1",
              "consume t --queue q -n 1 --release",
              "queues list",
              "queues describe q",
              "queues dead q",
              "schemas check t-value " + second,
              "schemas register t-value " + second,
              "schemas list",
              "schemas list t-value",
              "schemas show t-value",
              "schemas diff t-value",
              "schemas compatibility",
              "schemas mode",
              "cluster balance --seconds 1",
              "bench --records 10 --partitions 1")) {
        String json = String.join("\n", broker.run((command + " --json").split(" ")).done());
        found.addAll(fields(command.replaceAll(" (t|q|--).*", ""), json));
      }
      // Its exit code depends on the machine.
      found.addAll(fields("doctor", broker.run("doctor", "--json").out()));
    }
    found.addAll(
        fields("backup list", CommandResult.of("", "backup", "list", backups, "--json").out()));

    holds("json-services.txt", found);
  }

  /// Also the metrics of clusters, TLS, Connect and SQL, which this broker does not show.
  /// `MonitoringDocsTest` checks that the page has what the code declares.
  @Test
  void typesAndLabelsOfAllMetricsStay() throws IOException {
    SortedSet<String> found = new TreeSet<>();
    Matcher row = METRIC_ROW.matcher(Files.readString(Path.of("../docs/reference/metrics.md")));
    while (row.find()) {
      found.add((row.group(1) + " " + row.group(2) + " " + row.group(3).replace("`", "")).strip());
    }

    holds("metric-types.txt", found);
  }

  @Test
  void configurationKeysStay() {
    SortedSet<String> found = new TreeSet<>();
    try (var lines =
        Files.lines(
            Path.of("../core/metadata/src/main/resources/barnabas/metadata/config/config.keys"))) {
      lines
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.split("\\|", -1))
          .filter(parts -> List.of("served", "accepted", "hidden").contains(parts[6]))
          .forEach(
              parts -> found.add(String.join(" ", parts[0], parts[1], parts[2], "=", parts[3])));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }

    holds("settings.txt", found);
  }

  @Test
  void metricsAndTheirLabelsStay() throws IOException, InterruptedException {
    // The JVM reports its allocations only after a collection that follows the first scrape.
    for (int i = 0;
        i < 100 && !scrape().contains("jvm_memory_pool_allocated_bytes_total pool");
        i++) {
      System.gc();
    }

    holds("metrics.txt", scrape());
  }

  /// Each metric's name, with the names of its labels.
  private SortedSet<String> scrape() throws IOException, InterruptedException {
    String endpoint = String.valueOf(server.metricsPage());
    HttpResponse<String> page =
        HttpClient.newHttpClient()
            .send(
                HttpRequest.newBuilder(URI.create(endpoint)).build(),
                HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
    SortedSet<String> found = new TreeSet<>();
    Matcher sample = SAMPLE.matcher(page.body());
    while (sample.find()) {
      SortedSet<String> labels = new TreeSet<>();
      Matcher label = LABEL.matcher(sample.group(2) == null ? "" : sample.group(2));
      while (label.find()) {
        labels.add(label.group(1));
      }
      found.add(sample.group(1) + " " + String.join(",", labels));
    }
    return found;
  }

  private static void damage(Path log) throws IOException {
    try (var segments = Files.newDirectoryStream(log, "*.log")) {
      Path segment = segments.iterator().next();
      byte[] bytes = Files.readAllBytes(segment);
      bytes[100] ^= 1;
      Files.write(segment, bytes);
    }
  }

  private static void collect(CommandSpec command, String path, SortedSet<String> found) {
    for (ArgSpec argument : command.args()) {
      String name =
          argument instanceof CommandLine.Model.OptionSpec option
              ? String.join(", ", option.names())
              : argument.paramLabel();
      found.add(
          "%s: %s takes %s%s"
              .formatted(
                  path, name, argument.arity(), argument.required() ? ", must be there" : ""));
      if (argument.isPositional()
          && List.of("0..1", "1..*").contains(argument.arity().toString())) {
        // An argument that has become optional or repeatable still serves those who give it once.
        found.add("%s: %s takes 1, must be there".formatted(path, name));
      }
    }
    found.add(path + ":");
    command
        .subcommands()
        .forEach((name, sub) -> collect(sub.getCommandSpec(), (path + " " + name).strip(), found));
  }

  private static SortedSet<String> fields(String command, String json) {
    SortedSet<String> found = new TreeSet<>();
    fields(command + ": ", JsonText.read(json), found);
    return found;
  }

  /// Each field with its kind; of one that is null, the name alone.
  private static void fields(String path, @Nullable Object value, SortedSet<String> found) {
    switch (value) {
      case null -> found.add(path);
      case Map<?, ?> object ->
          object.forEach((name, each) -> fields(path + "." + name, each, found));
      case List<?> list -> list.forEach(each -> fields(path + "[]", each, found));
      case String ignored -> found.add(path + " text");
      case Boolean ignored -> found.add(path + " boolean");
      default -> found.add(path + " number");
    }
  }

  private static void holds(String list, SortedSet<String> found) {
    Path file = LISTS.resolve(list);
    try {
      List<String> released = new ArrayList<>(Files.readAllLines(file));
      released.removeAll(found);
      assertThat(released)
          .as("what users rely on and is not there any more, or means something else (%s)", file)
          .isEmpty();
      if (Boolean.getBoolean("surface.write")) {
        Files.write(file, found);
      }
      assertThat(file).isNotEmptyFile();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static CommandResult run(String command) {
    return input("", command.split(" "));
  }

  private static CommandResult input(String text, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("-b", address));
    CommandResult ran = CommandResult.of(text, all.toArray(String[]::new));
    ran.done();
    return ran;
  }
}
