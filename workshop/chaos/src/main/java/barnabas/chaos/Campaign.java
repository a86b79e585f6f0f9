package barnabas.chaos;

import barnabas.chaos.client.FinalStateReader;
import barnabas.chaos.client.TransactionEnds;
import barnabas.chaos.client.TransactionalWorkload;
import barnabas.chaos.client.Workloads;
import barnabas.chaos.fault.BrokerFaults;
import barnabas.chaos.fault.Cluster;
import barnabas.chaos.fault.ClusterFaults;
import barnabas.chaos.fault.OperatedCluster;
import barnabas.chaos.fault.SingleBroker;
import barnabas.chaos.fault.Target;
import barnabas.chaos.fault.WeightedFault;
import barnabas.chaos.process.BrokerProcess;
import barnabas.chaos.process.ClientProcess;
import barnabas.chaos.process.HistoryRecorder;
import barnabas.chaos.process.Machines;
import barnabas.chaos.process.Plan;
import barnabas.chaos.process.Racks;
import barnabas.chaos.process.RecordingProxy;
import barnabas.chaos.process.Router;
import barnabas.chaos.process.ScenarioContext;
import barnabas.chaos.process.Statistics;
import barnabas.chaos.process.Storage;
import barnabas.chaos.scenario.DamageScenario;
import barnabas.chaos.scenario.Growth;
import barnabas.chaos.scenario.KillScenario;
import barnabas.chaos.scenario.Moves;
import barnabas.chaos.scenario.Operator;
import barnabas.chaos.scenario.Placement;
import barnabas.chaos.scenario.QueueScenario;
import barnabas.chaos.scenario.RollingRestart;
import barnabas.chaos.scenario.Scenario;
import barnabas.chaos.scenario.Securing;
import barnabas.chaos.scenario.StoredFolder;
import barnabas.chaos.scenario.TransactionScenario;
import barnabas.chaos.scenario.Upgrade;
import barnabas.harness.Ports;
import barnabas.harness.Program;
import barnabas.sim.check.Checker;
import barnabas.sim.check.Violation;
import barnabas.sim.history.Checkers;
import barnabas.sim.queue.QueueHistory;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs chaos scenarios one after the other until its time is up. Single-broker kill scenarios on
/// the machine's own disk share one data directory, so that old data is tested too. All other
/// scenarios get a fresh one.
public final class Campaign {
  private static final int SMALL_MEBIBYTES = 64;
  private static final int POWERED_MEBIBYTES = 512;
  private static final int NODES_MAX = 5;
  private static final short REPLICAS = 3;
  private static final short DEFAULT_REPLICAS = -1;

  private final Plan plan;
  private final PrintStream out;
  private final Statistics figures = new Statistics();
  private final SplittableRandom random;
  private final PrintStream schedule;
  private final boolean mounts;
  private final boolean routes;
  private final List<String> lasting;
  private int number;

  /// The parts of a scenario that exist before its brokers start.
  ///
  /// @param prefix the prefix of its topic and group names
  /// @param deliveries null if it has no queue
  private record Setting(
      Kind kind,
      String prefix,
      HistoryRecorder witness,
      RecordingProxy wiretap,
      TransactionEnds ends,
      Racks racks,
      @Nullable QueueHistory deliveries,
      SplittableRandom outcome) {
    FinalStateReader finalState() {
      return new FinalStateReader(wiretap.bootstrap(), prefix, outcome.split());
    }

    List<ScenarioContext.Topic> topics() {
      if (deliveries != null) {
        return QueueScenario.topics(deliveries.queue(), outcome);
      }
      return kind.isTransactional()
          ? TransactionScenario.topics(prefix, outcome)
          : Workloads.topics(prefix, outcome);
    }

    Workloads workloads(ScenarioContext context, FinalStateReader finalState) {
      return new Workloads(context, finalState, prefix, outcome.split());
    }

    Scenario scenario(
        ScenarioContext context,
        Target target,
        List<WeightedFault> faults,
        FinalStateReader finalState) {
      if (deliveries != null) {
        return new QueueScenario(context, target, faults, finalState, deliveries, outcome.split());
      }
      return kind.isTransactional()
          ? new TransactionScenario(context, target, faults, finalState, ends, outcome.split())
          : new KillScenario(
              context, workloads(context, finalState), target, faults, finalState, outcome.split());
    }
  }

  Campaign(Plan plan, PrintStream out) throws IOException, InterruptedException {
    this.plan = plan;
    this.out = out;
    this.random = new SplittableRandom(plan.seed());
    this.lasting = overrides(random.split());
    Files.createDirectories(plan.folder());
    this.schedule = new PrintStream(plan.folder().resolve("schedule.log").toFile());
    this.mounts = Storage.canMount(plan.folder());
    this.routes = mounts && Router.isPermitted();
    for (String name : List.of(ClientProcess.SCRIPT, ClientProcess.TRANSACTIONS_SCRIPT)) {
      try (InputStream script = Campaign.class.getResourceAsStream(name)) {
        Files.copy(
            Objects.requireNonNull(script),
            plan.folder().resolve(name),
            StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  Statistics figures() {
    return figures;
  }

  /// The parts that this run leaves out, each with the reason.
  List<String> skipped() {
    List<String> skipped = new ArrayList<>();
    if (!mounts) {
      skipped.add("full disks and power cuts: mounting is not permitted");
    }
    if (!routes) {
      skipped.add("network and disk faults in clusters: no network namespace of its own");
    }
    if (plan.only().isEmpty() && plan.earlier().isEmpty()) {
      skipped.add("upgrades: no earlier release");
    }
    return skipped;
  }

  /// Runs each selected kind at least once.
  ///
  /// @return the first violation, or null if there was none
  @Nullable Violation play() throws IOException, InterruptedException {
    long end = System.nanoTime() + plan.seconds() * 1_000_000_000;
    do {
      SplittableRandom outcome = random.split();
      Kind kind = kind(outcome);
      number++;
      schedule.println("scenario " + number + ": " + kind + ", at " + Instant.now());
      Violation violation = play(kind, outcome);
      if (violation != null) {
        return violation;
      }
    } while (System.nanoTime() < end || number < plan.only().split(",", -1).length);
    return null;
  }

  private Kind kind(SplittableRandom outcome) {
    int draw = outcome.nextInt(36);
    if (!plan.only().isEmpty()) {
      String[] kinds = plan.only().split(",", -1);
      return Kind.valueOf(kinds[number % kinds.length]);
    }
    if (draw >= 32) {
      return draw < 34 ? Kind.QUEUES : Kind.CLUSTER_QUEUES;
    }
    if (draw >= 24) {
      List<Kind> kinds =
          Stream.of(Kind.values())
              .filter(kind -> kind.isOperated() || kind.hasRacks())
              .filter(kind -> !kind.upgrades() || !plan.earlier().isEmpty())
              .toList();
      return kinds.get(outcome.nextInt(kinds.size()));
    }
    if (draw >= 14) {
      return draw < 20 ? Kind.CLUSTER : Kind.CLUSTER_TRANSACTIONS;
    }
    if (draw >= 10) {
      return mounts && draw >= 12 ? Kind.TRANSACTIONS_POWER : Kind.TRANSACTIONS;
    }
    if (draw < 5 || (!mounts && draw < 9)) {
      return Kind.KILLS;
    }
    return draw < 6 ? Kind.FULL : draw < 9 ? Kind.POWER : Kind.DAMAGE;
  }

  private @Nullable Violation play(Kind kind, SplittableRandom outcome)
      throws IOException, InterruptedException {
    Path folder = plan.folder();
    TransactionEnds ends = new TransactionEnds(figures);
    Racks racks = new Racks(kind.hasRacks(), figures);
    String prefix = "s" + number + "-";
    QueueHistory deliveries =
        kind.hasQueue() ? new QueueHistory(QueueScenario.queue(prefix, outcome)) : null;
    try (HistoryRecorder witness = witness(kind, deliveries == null ? ends : deliveries, racks);
        RecordingProxy wiretap = new RecordingProxy(witness)) {
      Setting setting =
          new Setting(kind, prefix, witness, wiretap, ends, racks, deliveries, outcome);
      return switch (kind) {
        case KILLS, TRANSACTIONS, QUEUES ->
            playAlone(setting, new Storage.Folder(folder.resolve("data")));
        case DAMAGE -> playAlone(setting, new Storage.Folder(folder.resolve("data-" + number)));
        case FULL -> playAlone(setting, Storage.SmallDisk.mount(folder, SMALL_MEBIBYTES));
        case POWER, TRANSACTIONS_POWER ->
            playAlone(setting, Storage.PoweredDisk.make(folder, POWERED_MEBIBYTES));
        case CLUSTER,
            CLUSTER_TRANSACTIONS,
            CLUSTER_QUEUES,
            RACKS,
            RACKS_TRANSACTIONS,
            GROWTH,
            GROWTH_TRANSACTIONS,
            MOVES,
            MOVES_TRANSACTIONS,
            MOVES_QUEUES,
            RESTART,
            UPGRADE,
            UPGRADE_TRANSACTIONS,
            SECURING,
            SECURING_TRANSACTIONS ->
            playCluster(setting);
      };
    }
  }

  private static List<String> overrides(SplittableRandom random) {
    return List.of(
        "log.segment.bytes=" + ((1 << 20) + random.nextInt(4 << 20)),
        "log.journal.bytes=" + ((1 << 20) + random.nextInt(16 << 20)),
        "offsets.topic.num.partitions=" + (1 + random.nextInt(4)),
        "offsets.topic.segment.bytes=1048576",
        "log.cleaner.backoff.ms=" + (200 + random.nextInt(2_000)),
        "transaction.state.log.num.partitions=" + (1 + random.nextInt(4)),
        "transaction.state.log.segment.bytes=1048576",
        "group.min.session.timeout.ms=" + TransactionalWorkload.TIMEOUT_MS,
        QueueScenario.SHORT_LOCKS,
        "group.initial.rebalance.delay.ms=100",
        "log.segment.delete.delay.ms=1000");
  }

  private @Nullable Violation playAlone(Setting setting, Storage ground)
      throws IOException, InterruptedException {
    SplittableRandom outcome = setting.outcome;
    try (ground;
        BrokerProcess broker = launch(setting, ground);
        FinalStateReader finalState = setting.finalState()) {
      SingleBroker killer = new SingleBroker(broker, setting.witness, figures, outcome.split());
      List<WeightedFault> faults =
          new BrokerFaults(killer, setting.wiretap, setting.witness, figures, outcome.split())
              .on(ground);
      ScenarioContext context = context(setting, (short) 1);
      Scenario scenario =
          setting.kind == Kind.DAMAGE
              ? new DamageScenario(
                  context,
                  setting.workloads(context, finalState),
                  killer,
                  faults,
                  finalState,
                  ground.data(),
                  plan.folder().resolve("backup"),
                  outcome.split())
              : setting.scenario(context, killer, faults, finalState);
      Violation violation = outcome(setting, killer, scenario);
      if (violation != null) {
        broker.node().kill();
        ground.keep(plan.folder());
      }
      return violation;
    }
  }

  private BrokerProcess launch(Setting setting, Storage ground) throws IOException {
    boolean growsOld = List.of(Kind.KILLS, Kind.TRANSACTIONS, Kind.QUEUES).contains(setting.kind);
    List<String> settings =
        new ArrayList<>(growsOld ? lasting : overrides(setting.outcome.split()));
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free());
    settings.add("listeners=PLAINTEXT://127.0.0.1:" + address.getPort());
    settings.add("advertised.listeners=PLAINTEXT://" + setting.wiretap.tap(address));
    settings.add("log.dirs=" + ground.data());
    return new BrokerProcess(
        List.of(plan.launcher()), address, settings, plan.folder().resolve("broker.log"));
  }

  private @Nullable Violation playCluster(Setting setting)
      throws IOException, InterruptedException {
    SplittableRandom outcome = setting.outcome;
    int nodes = nodes(setting);
    int voters = outcome.nextBoolean() ? nodes : REPLICAS;
    figures.count("clusters of %d nodes with %d voters".formatted(nodes, voters));
    setting.witness.replicated();
    try (Machines machines = new Machines(plan, setting.wiretap, layout(setting, voters))) {
      launch(setting.kind, machines, nodes);
      try (FinalStateReader finalState = setting.finalState()) {
        ScenarioContext context =
            context(setting, setting.kind.grows() ? DEFAULT_REPLICAS : REPLICAS);
        Cluster cluster = new Cluster(context, machines, finalState.admin(), outcome.split());
        Target target = cluster;
        List<WeightedFault> faults = List.of();
        if (setting.kind.isOperated()) {
          var placement = new Placement(context, finalState.admin(), cluster.health());
          var operator =
              new Operator(context, cluster, machines, placement, plan.launcher(), outcome.split());
          target = new OperatedCluster(cluster, procedure(setting.kind, operator));
        } else {
          faults =
              new ClusterFaults(context, cluster, machines, outcome.split()).named(plan.faults());
        }
        Violation violation =
            outcome(setting, target, setting.scenario(context, target, faults, finalState));
        if (violation != null) {
          machines.keep();
        }
        return violation;
      }
    }
  }

  private int nodes(Setting setting) {
    if (setting.kind.isOperated() && setting.kind != Kind.RESTART) {
      return REPLICAS;
    }
    return plan.nodes() > 0 ? plan.nodes() : setting.outcome.nextInt(3) == 0 ? NODES_MAX : REPLICAS;
  }

  private Machines.Layout layout(Setting setting, int voters) {
    List<String> common = new ArrayList<>(overrides(setting.outcome.split()));
    common.add("replica.lag.time.max.ms=" + setting.outcome.nextInt(3_000, 10_000));
    if (setting.kind.grows()) {
      common.add(StoredFolder.KEEP_OFFSETS);
    }
    boolean operated = setting.kind.isOperated();
    return new Machines.Layout(
        voters,
        operated ? 2 : 1,
        routes && !operated,
        id -> Stream.concat(common.stream(), setting.racks.nodeSettings(id).stream()).toList());
  }

  private void launch(Kind kind, Machines machines, int nodes)
      throws IOException, InterruptedException {
    if (kind.grows()) {
      StoredFolder.unpack(plan.home(), machines.ground(1).data());
      machines.add(1, Machines.Role.ALONE);
    } else if (kind.upgrades() && plan.earlier().isEmpty()) {
      throw new IllegalArgumentException(kind + " needs -Dchaos.earlier=LAUNCHER");
    } else {
      machines.form(nodes, kind.upgrades() ? plan.earlier() : plan.launcher());
    }
  }

  private OperatedCluster.Procedure procedure(Kind kind, Operator operator) {
    if (kind.grows()) {
      return new Growth(operator);
    }
    if (kind.moves()) {
      return new Moves(operator);
    }
    if (kind.secures()) {
      return new Securing(operator);
    }
    return kind.upgrades() ? new Upgrade(operator, plan.earlier()) : new RollingRestart(operator);
  }

  private ScenarioContext context(Setting setting, short replicas) {
    return new ScenarioContext(
        setting.witness,
        figures,
        setting.wiretap.bootstrap(),
        setting.topics(),
        replicas,
        setting.racks,
        plan.folder(),
        plan.pauseMs());
  }

  /// The simulator's checkers must know of each record before it is sent, which clients that make
  /// their own records in other processes can't give them.
  ///
  /// @param own the checker of a scenario with transactions or a queue
  private HistoryRecorder witness(Kind kind, Checker own, Racks racks) throws IOException {
    return new HistoryRecorder(
        plan.folder().resolve("events.log"),
        schedule,
        figures,
        topics ->
            kind.isTransactional() || kind.hasQueue()
                ? List.of(own, racks)
                : Stream.concat(Checkers.all(topics).stream(), Stream.of(racks)).toList());
  }

  private @Nullable Violation outcome(Setting setting, Target target, Scenario played)
      throws IOException, InterruptedException {
    Kind kind = setting.kind;
    HistoryRecorder witness = setting.witness;
    long kills = figures.counted(SingleBroker.KILLS);
    try {
      target.awaitServing();
      played.play(plan.scenarioSeconds(), plan.restMs());
      // Share consumers fetch only from leaders.
      if (!kind.hasQueue()) {
        setting.racks.requireBothLibrariesServed();
      }
    } catch (Violation found) {
      witness.reportViolation(found);
    }
    Violation violation = witness.violation();
    if (violation == null) {
      count(kind, played, witness, figures.counted(SingleBroker.KILLS) - kills);
      return null;
    }
    witness.lastEvents().forEach(out::println);
    out.println("FAILED in scenario " + number + " (" + kind + "): " + violation.getMessage());
    out.println("kept: " + plan.folder());
    played.abandon();
    return violation;
  }

  private void count(Kind kind, Scenario played, HistoryRecorder witness, long kills) {
    figures.count("scenarios: " + kind);
    if (played instanceof Scenario.Summarized scenario) {
      out.printf(
          "scenario %d, %s: %d kills; %s: passed%n", number, kind, kills, scenario.summary());
      return;
    }
    figures.count("records passed to producers", witness.recordsSent());
    figures.count("records acknowledged", witness.recordsAcknowledged());
    figures.count("batches acknowledged", witness.batchesAcknowledged());
    figures.count("records read", witness.recordsRead());
    figures.count("checkers run, each over a whole scenario", witness.checkers());
    out.printf(
        "scenario %d, %s: %d kills, %,d records acknowledged in %,d batches, %,d read: passed%n",
        number,
        kind,
        kills,
        witness.recordsAcknowledged(),
        witness.batchesAcknowledged(),
        witness.recordsRead());
  }

  /// The shutdown hook: kills the brokers and clients, and unmounts the disks.
  void leaveNothing() {
    ProcessHandle.current()
        .descendants()
        .filter(process -> !Storage.PoweredDisk.isFreezer(process))
        .forEach(ProcessHandle::destroyForcibly);
    Storage.leave(plan.folder());
    for (int id = 1; id <= NODES_MAX; id++) {
      Storage.leave(Machines.folder(plan, id));
    }
  }

  /// Deletes all of its files.
  void clean() throws IOException, InterruptedException {
    schedule.close();
    Program.output("rm", "-r", "--", plan.folder().toString());
  }
}
