package barnabas.bench;

import barnabas.bench.load.Fio;
import barnabas.bench.load.MachineBaseline;
import barnabas.bench.load.Requests;
import barnabas.bench.load.Responses;
import barnabas.bench.load.Turns;
import barnabas.harness.Certificates;
import barnabas.harness.CloudVolume;
import barnabas.harness.Folders;
import barnabas.harness.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/// Runs the single-broker benchmarks for all brokers under comparison (*contenders*). They take
/// turns within each benchmark, so that they see the same machine conditions, and their order
/// alternates between rounds.
///
/// A benchmark that needs a fresh broker gets one each time. The others share one broker per
/// contender, and begin with a [WarmUp]. The TLS benchmarks share a separate set of brokers.
///
/// After each measurement its topic is deleted and the page cache is synced, so that no contender
/// leaves work for the disk to the next.
final class Rounds {

  private static final double DELETION_POLL_SECONDS = 0.5;

  private final Options options;
  private final Path scratch;
  private final Results results;
  private final Retention retention = Retention.ofThisMachine();
  private final List<Running> running = new ArrayList<>();

  Rounds(Options options, Path scratch, Results results) throws IOException {
    this.options = options;
    this.scratch = scratch;
    this.results = results;
  }

  void run() throws IOException, InterruptedException {
    List<Row> shared = options.rows().stream().filter(row -> !row.isFresh()).toList();
    runShared(shared.stream().filter(row -> !(row instanceof TlsRow)).toList());
    runShared(shared.stream().filter(TlsRow.class::isInstance).toList());
    for (Row row : options.rows()) {
      if (row.isFresh() && results.begin(row.name(), options.contendersOf(row))) {
        runFresh(row);
        results.finish(row.name());
      }
    }
  }

  private void runFresh(Row row) throws IOException, InterruptedException {
    Map<String, Double> machine = measureMachine(List.of());
    for (int round = 1; round <= options.roundsOf(row.name()); round++) {
      for (String name : inOrder(options.contendersOf(row), round)) {
        measure(row, round, start(name, null, row.freshSettings()), machine);
        endAll();
      }
    }
  }

  private void runShared(List<Row> rows) throws IOException, InterruptedException {
    for (Row row : rows) {
      if (results.begin(row.name(), options.contendersOf(row))) {
        if (running.isEmpty()) {
          startAll(row);
        }
        runRounds(row);
        results.finish(row.name());
        if (!running.stream().allMatch(each -> each.broker.isAlive())) {
          endAll();
        }
      }
    }
    endAll();
  }

  private void startAll(Row first) throws IOException, InterruptedException {
    Tls tls = first instanceof TlsRow ? Tls.trusting(new Certificates().store("broker")) : null;
    for (String name : tls == null ? options.only() : options.brokers()) {
      Running started = start(name, tls, Retention.BROKER_SETTINGS);
      stage(started, first, 0, Map.of()).create("up", 1, Map.of());
    }
  }

  private void runRounds(Row row) throws IOException, InterruptedException {
    List<Running> serving =
        running.stream().filter(each -> options.contendersOf(row).contains(each.name)).toList();
    if (!options.isQuick()) {
      results.say(row.name() + ": warming up");
      warmUp(row, serving);
    }
    int rounds = options.roundsOf(row.name());
    for (int round = 1; round <= rounds; round++) {
      results.say(row.name() + ": round " + round + " of " + rounds);
      measureAll(row, round, serving, measureMachine(options.diskLoadsOf(row)));
    }
  }

  private void warmUp(Row row, List<Running> serving) throws IOException, InterruptedException {
    Map<String, Double> machine = measureMachine(List.of());
    for (Running each : serving) {
      for (int round = 0; WarmUp.needsRound(round, List.of(each.broker.measured())); round--) {
        measureAll(row, round, List.of(each), machine);
      }
    }
  }

  private void measureAll(Row row, int round, List<Running> serving, Map<String, Double> machine)
      throws IOException, InterruptedException {
    Turns turns = options.turns();
    var measurements = new ArrayList<Turns.Measurement>();
    for (Running each : inOrder(serving, round)) {
      measurements.add(
          () -> {
            measure(row, round, each, machine);
            if (!turns.alternate()) {
              deleteTopic(row, round, each);
            }
          });
    }
    turns.take(measurements);
    if (turns.alternate()) {
      for (Running each : serving) {
        deleteTopic(row, round, each);
      }
    }
  }

  private static <T> List<T> inOrder(List<T> contenders, int round) {
    return round % 2 == 1 ? contenders : contenders.reversed();
  }

  private Map<String, Double> measureMachine(List<Fio> diskLoads)
      throws IOException, InterruptedException {
    MeasurementContext.settle();
    Map<String, Double> machine = baseline(options, scratch, diskLoads);
    results.machine(machine);
    MeasurementContext.settle();
    return machine;
  }

  /// Measures the machine with the kind of disk that the brokers have.
  static Map<String, Double> baseline(Options options, Path scratch, List<Fio> diskLoads)
      throws IOException, InterruptedException {
    Path folder = Files.createDirectories(scratch.resolve("baseline"));
    try (var _ = options.mountVolume(folder)) {
      Map<String, Double> figures = new LinkedHashMap<>(MachineBaseline.measure(folder));
      for (Fio fio : diskLoads) {
        figures.put(fio.label(), fio.measure(folder));
      }
      return figures;
    }
  }

  private Running start(String name, @Nullable Tls tls, List<String> moreSettings)
      throws IOException, InterruptedException {
    Path folder = Files.createDirectory(scratch.resolve(name));
    CloudVolume volume = options.mountVolume(folder.resolve("data"));
    Contender contender = Contender.named(name, options, folder, tls, moreSettings);
    var node =
        new Node(contender.distribution(), folder.resolve("broker.log"), contender.settings());
    running.add(new Running(name, contender, new BrokerProcess(node), folder, tls, volume));
    return running.getLast();
  }

  private void endAll() throws IOException, InterruptedException {
    for (Running each : running) {
      each.broker.close();
      if (each.volume != null) {
        each.volume.close();
      }
      Folders.delete(each.folder);
      MeasurementContext.settle();
    }
    running.clear();
  }

  private MeasurementContext stage(Running own, Row row, int round, Map<String, Double> machine) {
    List<BrokerProcess> idle =
        running.stream().filter(each -> !each.equals(own)).map(Running::broker).toList();
    return new MeasurementContext(
        own.contender,
        own.broker,
        new InetSocketAddress("127.0.0.1", options.portOf(own.name)),
        own.tls,
        machine,
        new Meter(
            List.of(own.broker),
            idle,
            List.of(own.folder.resolve("data")),
            options.volume(),
            own.contender.isSynced()),
        retention,
        options.timing(row.isThroughput(), round),
        options);
  }

  private void measure(Row row, int round, Running own, Map<String, Double> machine)
      throws IOException, InterruptedException {
    own.broker.forgetMeasurement();
    own.broker.profile(round <= 0 ? null : options.profileOf(own.name));
    try {
      Map<String, Double> figures = row.measure(stage(own, row, round, machine), topic(row, round));
      if (round > 0) {
        results.row(row.name(), own.contender.name(), figures);
      }
    } catch (IOException | UncheckedIOException | IllegalStateException | KafkaException failed) {
      results.failure(row.name(), own.contender.name(), failed);
      Files.copy(own.folder.resolve("broker.log"), System.err);
    }
  }

  private String topic(Row row, int round) {
    return "row" + options.rows().indexOf(row) + "-" + round;
  }

  /// Waits until the broker and the disk have finished with the deletion.
  private void deleteTopic(Row row, int round, Running own)
      throws IOException, InterruptedException {
    if (own.broker.isAlive()) {
      stage(own, row, round, Map.of())
          .once(Requests.deleteTopics(List.of(topic(row, round))), Responses::deleted);
      do {
        MeasurementContext.pause(DELETION_POLL_SECONDS);
      } while (isDeleting(own.broker, own.folder));
    }
    MeasurementContext.settle();
  }

  /// Both brokers rename the folder of a partition before they delete it.
  static boolean isDeleting(BrokerProcess broker, Path brokerFolder) throws IOException {
    if (!broker.isAlive()) {
      return false;
    }
    try (Stream<Path> folders = Files.list(brokerFolder.resolve("data"))) {
      return folders.anyMatch(folder -> folder.toString().matches(".*[-.]deleted?"))
          || broker.holdsDeletedSegment();
    }
  }

  /// A running contender.
  ///
  /// @param name as on the command line
  private record Running(
      String name,
      Contender contender,
      BrokerProcess broker,
      Path folder,
      @Nullable Tls tls,
      @Nullable CloudVolume volume) {}
}
