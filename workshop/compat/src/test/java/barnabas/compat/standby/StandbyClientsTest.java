package barnabas.compat.standby;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Checkout;
import barnabas.compat.harness.Setup;
import barnabas.harness.Program;
import barnabas.harness.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each kind of client of three libraries goes through a promotion that loses records, and a switch
/// back: with a restart, or with only a changed address. It must go on without skipping a record.
/// Only a transactional producer may end with an error, and goes on after a restart.
/// `target/standby-clients-*.txt` says what each did.
@Tag("long")
@Timeout(1800)
class StandbyClientsTest {
  private static final Path C = Checkout.ROOT.resolve("workshop/compat/clients/librdkafka-standby");
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final String GOES_ON = "goes on";

  private final List<Client> clients = new ArrayList<>();
  private final List<String> report = new ArrayList<>();
  @TempDir Path folder;

  private enum Library {
    JAVA,
    /// The librdkafka of the share consumer's scenarios.
    NEWEST,
    /// Debian 12's librdkafka, 2.0.2, knows no leader epochs.
    DEBIAN;

    boolean has(ClientKind kind) {
      return switch (kind) {
        case CLASSIC, ALONE, PRODUCER, TRANSACTIONS -> true;
        case CONSUMER, QUEUE -> this != DEBIAN;
        case STREAMS, STREAMS_CLASSIC -> this == JAVA;
      };
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noClientSkipsARecord(boolean restarts) throws Exception {
    Program.mustRun(C, List.of("make", "-s"));
    try (var name = new MovingAddress();
        var east = Region.start(name);
        var west = Region.start(name)) {
      name.moveTo(east.clientPort);
      createClients(east.broker, name.address());
      startClients();
      awaitAll("start", east.broker, write(east.broker, "copied", 100));
      Cli.of(west.broker).run("standby follow --once --from " + east.broker.address());
      awaitAll("primary", east.broker, write(east.broker, "lost", 100));

      east.broker.node().kill();
      Cli.of(west.broker).run("standby promote --execute");
      moveTo(west, name, restarts, "promotion");

      east.broker.killAndRestart();
      String from = " --from " + west.broker.address();
      Cli.of(east.broker).run("standby rejoin --execute --save " + folder.resolve("unsent") + from);
      Cli.of(east.broker).run("standby follow --once" + from);
      clients.forEach(Client::beginStep);
      Cli.of(east.broker).run("standby switch --allow-repeats --execute" + from);
      moveTo(east, name, restarts, "switch");
    } finally {
      clients.parallelStream().forEach(Client::stop);
      String file = "standby-clients-" + (restarts ? "restarted" : "running") + ".txt";
      Files.write(Checkout.TARGET.resolve(file), report);
    }

    assertThat(report)
        .allMatch(
            line ->
                line.contains(": " + GOES_ON)
                    || (!restarts && line.matches(".*-TRANSACTIONS: ends with .*")));
  }

  private void createClients(Broker broker, String address) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.address()))) {
      admin.createTopics(List.of(new NewTopic("in", 1, (short) 1))).all().get();
      var earliest =
          new AlterConfigOp(
              new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
      for (ClientKind kind : ClientKind.values()) {
        for (Library library : Library.values()) {
          if (library.has(kind)) {
            clients.add(new Client(library, kind, address));
          }
        }
      }
      for (Client each : clients) {
        if (each.kind == ClientKind.QUEUE) {
          var group = new ConfigResource(ConfigResource.Type.GROUP, each.name);
          admin.incrementalAlterConfigs(Map.of(group, List.of(earliest))).all().get();
        } else if (each.kind.produces() || each.kind.isStreams()) {
          admin.createTopics(List.of(new NewTopic(each.name, 2, (short) 1))).all().get();
        }
      }
    }
  }

  private void startClients() throws IOException {
    for (Client each : clients) {
      each.start();
    }
  }

  /// The new primary has more new records than the old one has lost, before a client finds it.
  private void moveTo(Region primary, MovingAddress name, boolean restarts, String step)
      throws IOException {
    List<String> values = write(primary.broker, step, 250);
    if (restarts) {
      clients.parallelStream().forEach(Client::stop);
    }
    name.moveTo(primary.clientPort);
    if (restarts) {
      startClients();
    }
    awaitAll(step, primary.broker, values);
    for (Client each : clients) {
      if (each.running.hasEnded()) {
        each.start();
      }
    }
    awaitAll("after the " + step, primary.broker, write(primary.broker, "after-" + step, 10));
  }

  /// Waits until each client has ended, or has worked at the primary, and notes which.
  private void awaitAll(String step, Broker primary, List<String> values) {
    List<Client> waiting = new ArrayList<>(clients);
    clients.forEach(each -> each.acknowledgedBefore = each.running.results().size());
    Wait.poll(
        TIMEOUT,
        Duration.ofMillis(300),
        () -> {
          waiting.removeIf(each -> each.running.hasEnded() || each.hasPassed(primary, values));
          return waiting.isEmpty();
        });
    for (Client each : clients) {
      String outcome = waiting.contains(each) ? "HANGS" : each.outcome(primary, step);
      report.add("%s, %s: %s %s".formatted(step, each.name, outcome, each.newErrors()));
      each.beginStep();
    }
  }

  private static List<String> write(Broker broker, String prefix, int count) {
    List<String> values = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    String lines =
        values.stream()
            .map("{\"key\":\"k\",\"value\":\"%s\"}\n"::formatted)
            .collect(Collectors.joining());
    Cli.of(broker).runWithInput(lines, "produce in --json");
    return values;
  }

  /// A cluster of one broker, whose listener for the clients has the moving address.
  private record Region(Broker broker, int clientPort) implements AutoCloseable {
    static Region start(MovingAddress name) throws IOException {
      String settings =
          """
          listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CLIENTS:PLAINTEXT
          advertised.listeners=CLIENTS://%s
          group.initial.rebalance.delay.ms=0
          """;
      Setup setup = Setup.of(List.of("CLIENTS"), settings.formatted(name.address()), List.of());
      return new Region(Broker.start(setup), setup.listeners().get("CLIENTS"));
    }

    @Override
    public void close() {
      broker.close();
    }
  }

  /// One application, over all its restarts.
  private static final class Client {
    final Library library;
    final ClientKind kind;
    final String name;
    final String address;
    final List<RunningClient> runs = new ArrayList<>();
    RunningClient running = new RunningClient(_ -> {});
    int acknowledgedBefore;
    int resultsBefore;
    int errorsBefore;

    Client(Library library, ClientKind kind, String address) {
      this.library = library;
      this.kind = kind;
      this.name = library + "-" + kind;
      this.address = address;
    }

    void start() throws IOException {
      List<String> read = kind == ClientKind.ALONE ? results() : List.of();
      long from = read.isEmpty() ? 0 : Long.parseLong(read.getLast().split(" ", -1)[1]) + 1;
      String program = C.resolve("target/" + library.name().toLowerCase(Locale.ROOT)).toString();
      running =
          library == Library.JAVA
              ? new RunningClient(new JavaClient(kind, name, address, from))
              : new RunningClient(name, List.of(program, kind.name(), name, address, "" + from));
      runs.add(running);
    }

    void stop() {
      running.close();
    }

    void beginStep() {
      resultsBefore = results().size();
      errorsBefore = errors().size();
    }

    Set<String> newErrors() {
      List<String> all = errors();
      Set<String> kinds = new TreeSet<>(all.subList(errorsBefore, all.size()));
      kinds.removeIf(each -> each.startsWith("Interrupt"));
      return kinds;
    }

    boolean hasPassed(Broker primary, List<String> values) {
      if (kind.produces()) {
        return running.results().size() > acknowledgedBefore + 3;
      }
      return valuesOf(kind.isStreams() ? Records.committed(primary, name) : results())
          .contains(values.getLast());
    }

    String outcome(Broker primary, String step) {
      List<String> all = valuesOf(results());
      String fault;
      boolean repeats;
      if (kind.produces()) {
        List<String> stored = Records.committed(primary, name);
        int copies = kind == ClientKind.TRANSACTIONS ? 2 : 1;
        // A promotion loses what the old primary has acknowledged last.
        List<String> kept =
            step.equals("promotion")
                ? running.results().stream().skip(acknowledgedBefore + 1).toList()
                : all.subList(resultsBefore, all.size());
        fault =
            !Wait.poll(
                    TIMEOUT, Wait.PAUSE, () -> Records.committed(primary, name).containsAll(kept))
                ? "LOSES"
                : "";
        repeats = stored.stream().anyMatch(each -> Collections.frequency(stored, each) > copies);
        if (copies == 2
            && !Wait.poll(TIMEOUT, Wait.PAUSE, () -> isWhole(Records.committed(primary, name)))) {
          fault = "TEARS";
        }
      } else if (kind.isStreams()) {
        List<String> input = Records.committed(primary, "in");
        List<String> exact =
            IntStream.range(0, input.size()).mapToObj(i -> input.get(i) + " " + (i + 1)).toList();
        List<String> stored = Records.committed(primary, name);
        fault = Collections.indexOfSubList(exact, stored) == 0 ? "" : "MISCOUNTS";
        repeats = false;
      } else {
        fault =
            running.hasEnded() || all.containsAll(Records.committed(primary, "in")) ? "" : "SKIPS";
        Set<String> earlier = new HashSet<>(all.subList(0, resultsBefore));
        repeats = !all.stream().skip(resultsBefore).allMatch(earlier::add);
      }
      return !fault.isEmpty()
          ? fault
          : running.hasEnded() ? "ends with" : repeats ? GOES_ON + " with repeats" : GOES_ON;
    }

    private static boolean isWhole(List<String> stored) {
      return stored.stream().allMatch(each -> Collections.frequency(stored, each) == 2);
    }

    private static List<String> valuesOf(List<String> results) {
      return results.stream().map(each -> each.split(" ", -1)[0]).toList();
    }

    private List<String> results() {
      return runs.stream().flatMap(each -> each.results().stream()).toList();
    }

    private List<String> errors() {
      return runs.stream().flatMap(each -> each.errors().stream()).toList();
    }
  }
}
