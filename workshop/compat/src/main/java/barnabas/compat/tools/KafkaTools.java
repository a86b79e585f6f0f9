package barnabas.compat.tools;

import static barnabas.compat.harness.Scenarios.check;

import barnabas.compat.harness.Scenarios;
import barnabas.compat.harness.Suites;
import barnabas.harness.Program;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.utils.internals.Exit;

/// Runs Kafka's command-line tools inside this process, because each would take a second or two to
/// start. It captures their output and intercepts their exit calls.
public final class KafkaTools {

  private static final Map<String, String> MAIN_CLASSES =
      Map.ofEntries(
          Map.entry("kafka-acls", "AclCommand"),
          Map.entry("kafka-broker-api-versions", "BrokerApiVersionsCommand"),
          Map.entry("kafka-client-metrics", "ClientMetricsCommand"),
          Map.entry("kafka-cluster", "ClusterTool"),
          Map.entry("kafka-configs", "ConfigCommand"),
          Map.entry("kafka-console-consumer", "consumer.ConsoleConsumer"),
          Map.entry("kafka-console-producer", "ConsoleProducer"),
          Map.entry("kafka-console-share-consumer", "consumer.ConsoleShareConsumer"),
          Map.entry("kafka-consumer-groups", "consumer.group.ConsumerGroupCommand"),
          Map.entry("kafka-consumer-perf-test", "ConsumerPerformance"),
          Map.entry("kafka-delete-records", "DeleteRecordsCommand"),
          Map.entry("kafka-features", "FeatureCommand"),
          Map.entry("kafka-get-offsets", "GetOffsetShell"),
          Map.entry("kafka-groups", "GroupsCommand"),
          Map.entry("kafka-leader-election", "LeaderElectionCommand"),
          Map.entry("kafka-log-dirs", "LogDirsCommand"),
          Map.entry("kafka-metadata-quorum", "MetadataQuorumCommand"),
          Map.entry("kafka-producer-perf-test", "ProducerPerformance"),
          Map.entry("kafka-reassign-partitions", "reassign.ReassignPartitionsCommand"),
          Map.entry("kafka-share-consumer-perf-test", "ShareConsumerPerformance"),
          Map.entry("kafka-share-groups", "consumer.group.ShareGroupCommand"),
          Map.entry("kafka-streams-groups", "streams.StreamsGroupCommand"),
          Map.entry("kafka-topics", "TopicCommand"),
          Map.entry("kafka-transactions", "TransactionsCommand"),
          Map.entry("kafka-verifiable-consumer", "VerifiableConsumer"),
          Map.entry("kafka-verifiable-producer", "VerifiableProducer"),
          Map.entry("kafka-verifiable-share-consumer", "VerifiableShareConsumer"));

  /// The output and exit code of a tool.
  ///
  /// @param code 0 also if it just returned
  public record ToolOutput(String command, int code, String text) {

    /// Its lines without the blank ones; any white space in them is one blank.
    List<String> rows() {
      return text.lines()
          .map(line -> line.strip().replaceAll("\\s+", " "))
          .filter(line -> !line.isEmpty())
          .toList();
    }

    /// Checks that there is such a row.
    ///
    /// @param row in which `…` stands for anything
    public ToolOutput has(String row) {
      var pattern = Pattern.compile(Pattern.quote(row).replace("…", "\\E.*\\Q"));
      check(
          rows().stream().anyMatch(pattern.asMatchPredicate()), "no row '" + row + "' in " + this);
      return this;
    }

    /// Checks that it does not contain this text.
    public ToolOutput lacks(String words) {
      check(!text.contains(words), "'" + words + "' is in " + this);
      return this;
    }

    /// Checks that these are all of its rows, in this order.
    ToolOutput is(String... rows) {
      Scenarios.equal(rows(), List.of(rows));
      return this;
    }
  }

  /// Thrown instead of exiting the process.
  private static final class Ended extends RuntimeException {
    Ended() {
      super(null, null, false, false);
    }
  }

  private final String bootstrap;
  private final String prefix;
  private final PrintStream screen = System.out;
  private final List<Runnable> shutdownHooks = new ArrayList<>();
  private ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private int code = -1;

  /// Takes the process over: there can be only one.
  public KafkaTools(String bootstrap, String prefix) {
    this.bootstrap = bootstrap;
    this.prefix = prefix + "-";
    Exit.setExitProcedure((status, _) -> end(status));
    Exit.setHaltProcedure((status, _) -> end(status));
    Exit.setShutdownHookAdder((_, hook) -> shutdownHooks.add(hook));
    var caught = new PrintStream(new Caught(), true, StandardCharsets.UTF_8);
    System.setOut(caught);
    System.setErr(caught);
  }

  /// Where scenarios report.
  public PrintStream screen() {
    return screen;
  }

  String bootstrap() {
    return bootstrap;
  }

  String named(String name) {
    return prefix + name;
  }

  /// Creates a topic.
  String topic(String name, int partitions) {
    String full = named(name);
    run("kafka-topics --create --topic " + full + " --partitions " + partitions);
    return full;
  }

  /// Writes lines to a topic.
  public void write(String topic, String lines) {
    type(lines, "kafka-console-producer --topic " + topic);
  }

  /// Runs a tool that has to end well.
  public ToolOutput run(String command) {
    return type("", command);
  }

  /// Runs a tool that reads lines and has to end well.
  ToolOutput type(String input, String command) {
    ToolOutput said = attempt(input, command);
    check(said.code() == 0, "failed: " + said);
    return said;
  }

  /// Runs a tool that has to fail.
  ToolOutput refused(String command) {
    ToolOutput said = attempt("", command);
    check(said.code() != 0, "was not refused: " + said);
    return said;
  }

  /// Runs a tool in a process of its own.
  ToolOutput runAlone(String command) {
    List<String> words = new ArrayList<>();
    words.addAll(Suites.jvm(System.getProperty("java.class.path"), mainClass(command)));
    words.addAll(arguments(command));
    var ended = Program.run(Path.of("."), "", words);
    check(ended.code() == 0, "failed: " + ended);
    return new ToolOutput(command, ended.code(), ended.output());
  }

  private List<String> arguments(String command) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    String tool = words.removeFirst();
    // Some tools expect it before the subcommand, and one after it.
    words.addAll(tool.equals("kafka-cluster") ? 1 : 0, List.of("--bootstrap-server", bootstrap));
    return words;
  }

  private ToolOutput attempt(String input, String command) {
    printed = new ByteArrayOutputStream();
    code = -1;
    System.setIn(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
    try {
      Class.forName(mainClass(command))
          .getMethod("main", String[].class)
          .invoke(null, (Object) arguments(command).toArray(String[]::new));
    } catch (InvocationTargetException e) {
      if (!(e.getCause() instanceof Ended)) {
        throw new IllegalStateException(command, e.getCause());
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(command, e);
    }
    shutdownHooks.forEach(Runnable::run);
    shutdownHooks.clear();
    return new ToolOutput(command, Math.max(code, 0), printed.toString(StandardCharsets.UTF_8));
  }

  private static String mainClass(String command) {
    return "org.apache.kafka.tools." + MAIN_CLASSES.get(command.split(" ")[0]);
  }

  /// The first code counts: a tool may catch the exception thrown here and report that it failed.
  private void end(int status) {
    if (code < 0) {
      code = status;
    }
    throw new Ended();
  }

  /// Captures the output until the tool exits.
  private final class Caught extends OutputStream {
    @Override
    public void write(int one) {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) {
      if (code < 0) {
        printed.write(bytes, from, length);
      }
    }
  }
}
