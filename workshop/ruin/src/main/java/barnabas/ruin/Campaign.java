package barnabas.ruin;

import barnabas.sim.Checkers;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Stories, one after the other. Those on the machine's own disk share one data directory, which
/// grows old with them; the others have a fresh one each.
final class Campaign {
  private static final int SMALL_MEBIBYTES = 64;
  private static final int POWERED_MEBIBYTES = 512;
  private static final int NODES_MAX = 5;
  private static final short REPLICAS = 3;

  private final Plan plan;
  private final PrintStream out;
  private final Figures figures = new Figures();
  private final SplittableRandom chance;
  private final PrintStream schedule;
  private final boolean mounts;
  private final boolean routes;
  private final List<String> lasting;
  private int number;

  /// What a campaign is to be.
  ///
  /// @param home the folder of the broker's launcher
  /// @param folder takes everything that it leaves behind
  /// @param only the kinds of story that are played in turn, with commas; empty for all
  /// @param nodes of a cluster, 3 or 5; 0 to draw it
  /// @param faults chooses those of a cluster, see [ClusterCalamities#named]
  /// @param seconds how long it takes, drains included, about
  /// @param storySeconds how long the clients of a story are ruined
  /// @param restMs how long the broker is left alone between two things that befall it, on average
  /// @param pauseMs how long writers rest between bursts, on average
  record Plan(
      Path home,
      Path folder,
      long seed,
      String only,
      int nodes,
      String faults,
      long seconds,
      long storySeconds,
      int restMs,
      int pauseMs) {
    Plan of(Path otherHome, Path otherFolder, String kind) {
      return new Plan(
          otherHome,
          otherFolder,
          seed,
          kind,
          nodes,
          faults,
          seconds,
          storySeconds,
          restMs,
          pauseMs);
    }

    String launcher() {
      return home.resolve("barnabas").toString();
    }
  }

  /// What is told.
  enum Kind {
    KILLS,
    FULL,
    POWER,
    DAMAGE,
    TRANSACTIONS,
    TRANSACTIONS_POWER,
    CLUSTER,
    CLUSTER_TRANSACTIONS;

    boolean isTransactional() {
      return this == TRANSACTIONS || this == TRANSACTIONS_POWER || this == CLUSTER_TRANSACTIONS;
    }
  }

  /// What a story has before its brokers start.
  ///
  /// @param prefix how the names of its topics and groups begin
  private record Setting(
      Kind kind,
      String prefix,
      Witness witness,
      Wiretap wiretap,
      TransactionEnds ends,
      SplittableRandom fate) {
    LastLook look() {
      return new LastLook(wiretap.bootstrap(), prefix, fate.split());
    }

    Cast cast(Stage stage, LastLook look) {
      return new Cast(stage, look, prefix, fate.split());
    }

    Story story(Stage stage, Target target, List<Calamity> calamities, LastLook look) {
      return kind.isTransactional()
          ? new TransactionStory(stage, target, calamities, look, ends, fate.split())
          : new KillStory(stage, cast(stage, look), target, calamities, look, fate.split());
    }
  }

  Campaign(Plan plan, PrintStream out) throws IOException, InterruptedException {
    this.plan = plan;
    this.out = out;
    this.chance = new SplittableRandom(plan.seed());
    this.lasting = overrides(chance.split());
    Files.createDirectories(plan.folder());
    this.schedule = new PrintStream(plan.folder().resolve("schedule.log").toFile());
    this.mounts = Ground.canMount(plan.folder());
    if (!mounts) {
      out.println("mounting is not permitted here: no full disks and no power cuts");
    }
    this.routes = mounts && Router.isPermitted();
    if (!routes) {
      out.println("no network namespace of its own: clusters have no faults of links and disks");
    }
    for (String name : List.of(ClientProcess.SCRIPT, ClientProcess.TRANSACTIONS_SCRIPT)) {
      try (InputStream script = Campaign.class.getResourceAsStream(name)) {
        Files.copy(
            Objects.requireNonNull(script),
            plan.folder().resolve(name),
            StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  Figures figures() {
    return figures;
  }

  /// @return what was broken, or null if everything held
  @Nullable Violation play() throws IOException, InterruptedException {
    long end = System.nanoTime() + plan.seconds() * 1_000_000_000;
    do {
      SplittableRandom fate = chance.split();
      Kind kind = kind(fate.nextInt(24));
      number++;
      schedule.println("story " + number + ": " + kind + ", at " + Instant.now());
      Violation violation = play(kind, fate);
      if (violation != null) {
        return violation;
      }
    } while (System.nanoTime() < end);
    return null;
  }

  private Kind kind(int draw) {
    if (!plan.only().isEmpty()) {
      String[] kinds = plan.only().split(",", -1);
      return Kind.valueOf(kinds[number % kinds.length]);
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

  private @Nullable Violation play(Kind kind, SplittableRandom fate)
      throws IOException, InterruptedException {
    Path folder = plan.folder();
    TransactionEnds ends = new TransactionEnds(figures);
    try (Witness witness = witness(kind, ends);
        Wiretap wiretap = new Wiretap(witness)) {
      Setting setting = new Setting(kind, "s" + number + "-", witness, wiretap, ends, fate);
      return switch (kind) {
        case KILLS, TRANSACTIONS -> playAlone(setting, new Ground.Folder(folder.resolve("data")));
        case DAMAGE -> playAlone(setting, new Ground.Folder(folder.resolve("data-" + number)));
        case FULL -> playAlone(setting, Ground.SmallDisk.mount(folder, SMALL_MEBIBYTES));
        case POWER, TRANSACTIONS_POWER ->
            playAlone(setting, Ground.PoweredDisk.make(folder, POWERED_MEBIBYTES));
        case CLUSTER, CLUSTER_TRANSACTIONS -> playCluster(setting);
      };
    }
  }

  private static List<String> overrides(SplittableRandom chance) {
    return List.of(
        "log.segment.bytes=" + ((1 << 20) + chance.nextInt(4 << 20)),
        "log.journal.bytes=" + ((1 << 20) + chance.nextInt(16 << 20)),
        "offsets.topic.num.partitions=" + (1 + chance.nextInt(4)),
        "offsets.topic.segment.bytes=1048576",
        "log.cleaner.backoff.ms=" + (200 + chance.nextInt(2_000)),
        "transaction.state.log.num.partitions=" + (1 + chance.nextInt(4)),
        "transaction.state.log.segment.bytes=1048576",
        "group.min.session.timeout.ms=" + TransactionalPlayer.TIMEOUT_MS,
        "group.initial.rebalance.delay.ms=100",
        "log.segment.delete.delay.ms=1000");
  }

  private @Nullable Violation playAlone(Setting setting, Ground ground)
      throws IOException, InterruptedException {
    SplittableRandom fate = setting.fate;
    try (ground;
        BrokerProcess broker = launch(setting, ground);
        LastLook look = setting.look()) {
      Killer killer = new Killer(broker, setting.witness, figures, fate.split());
      List<Calamity> calamities =
          new Calamities(killer, setting.wiretap, setting.witness, figures, fate.split())
              .on(ground);
      Stage stage = stage(setting, (short) 1);
      Story story =
          setting.kind == Kind.DAMAGE
              ? new DamageStory(
                  stage,
                  setting.cast(stage, look),
                  killer,
                  calamities,
                  look,
                  ground.data(),
                  plan.folder().resolve("backup"),
                  fate.split())
              : setting.story(stage, killer, calamities, look);
      Violation violation = outcome(setting.kind, setting.witness, killer, story);
      if (violation != null) {
        broker.kill();
        ground.keep(plan.folder());
      }
      return violation;
    }
  }

  private BrokerProcess launch(Setting setting, Ground ground) throws IOException {
    boolean growsOld = setting.kind == Kind.KILLS || setting.kind == Kind.TRANSACTIONS;
    List<String> settings = new ArrayList<>(growsOld ? lasting : overrides(setting.fate.split()));
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), freePort());
    settings.add("listeners=PLAINTEXT://127.0.0.1:" + address.getPort());
    settings.add("advertised.listeners=PLAINTEXT://" + setting.wiretap.tap(address));
    settings.add("log.dirs=" + ground.data());
    return new BrokerProcess(
        List.of(plan.launcher()), address, settings, plan.folder().resolve("broker.log"));
  }

  private @Nullable Violation playCluster(Setting setting)
      throws IOException, InterruptedException {
    SplittableRandom fate = setting.fate;
    int nodes = plan.nodes() > 0 ? plan.nodes() : fate.nextInt(3) == 0 ? NODES_MAX : REPLICAS;
    int voters = fate.nextBoolean() ? nodes : REPLICAS;
    figures.count("clusters of %d nodes with %d voters".formatted(nodes, voters));
    List<String> settings = new ArrayList<>(overrides(fate.split()));
    settings.add("replica.lag.time.max.ms=" + fate.nextInt(3_000, 10_000));
    setting.witness.replicated();
    try (Machines machines = new Machines(plan, routes)) {
      machines.launch(nodes, voters, setting.wiretap, settings);
      try (LastLook look = setting.look()) {
        Stage stage = stage(setting, REPLICAS);
        Cluster cluster = new Cluster(stage, machines, look.admin(), fate.split());
        List<Calamity> calamities =
            new ClusterCalamities(stage, cluster, machines, fate.split()).named(plan.faults());
        Story story = setting.story(stage, cluster, calamities, look);
        Violation violation = outcome(setting.kind, setting.witness, cluster, story);
        if (violation != null) {
          machines.keep();
        }
        return violation;
      }
    }
  }

  private Stage stage(Setting setting, short replicas) {
    return new Stage(
        setting.witness,
        figures,
        setting.wiretap.bootstrap(),
        setting.kind.isTransactional()
            ? TransactionStory.topics(setting.prefix, setting.fate)
            : Cast.topics(setting.prefix, setting.fate),
        replicas,
        plan.folder(),
        plan.pauseMs());
  }

  /// The simulator's checkers must know of each record before it is sent, which clients that make
  /// their own records in other processes can't give them.
  private Witness witness(Kind kind, TransactionEnds ends) throws IOException {
    return new Witness(
        plan.folder().resolve("events.log"),
        schedule,
        figures,
        topics -> kind.isTransactional() ? List.of(ends) : Checkers.all(topics));
  }

  private @Nullable Violation outcome(Kind kind, Witness witness, Target target, Story played)
      throws IOException, InterruptedException {
    long kills = figures.counted(Killer.KILLS);
    try {
      target.awaitServing();
      played.play(plan.storySeconds(), plan.restMs());
    } catch (Violation found) {
      witness.broken(found);
    }
    Violation violation = witness.violation();
    if (violation == null) {
      count(kind, played, witness, figures.counted(Killer.KILLS) - kills);
      return null;
    }
    witness.lastEvents().forEach(out::println);
    out.println("FAILED in story " + number + " (" + kind + "): " + violation.getMessage());
    out.println("kept: " + plan.folder());
    played.abandon();
    return violation;
  }

  private void count(Kind kind, Story played, Witness witness, long kills) {
    figures.count("stories: " + kind);
    if (played instanceof TransactionStory story) {
      out.printf("story %d, %s: %d kills; %s: holds%n", number, kind, kills, story.summary());
      return;
    }
    figures.count("records given to producers", witness.recordsSent());
    figures.count("records acknowledged", witness.recordsAcknowledged());
    figures.count("batches acknowledged", witness.batchesAcknowledged());
    figures.count("records read", witness.recordsRead());
    figures.count("checkers, each over a whole story", witness.checkers());
    out.printf(
        "story %d, %s: %d kills, %,d records acknowledged in %,d batches, %,d read: holds%n",
        number,
        kind,
        kills,
        witness.recordsAcknowledged(),
        witness.batchesAcknowledged(),
        witness.recordsRead());
  }

  private static int freePort() throws IOException {
    try (ServerSocket free = new ServerSocket(0)) {
      return free.getLocalPort();
    }
  }

  /// Whoever ends the harness before its time ends the broker and the clients, and unmounts.
  void leaveNothing() {
    ProcessHandle.current()
        .descendants()
        .filter(process -> !Ground.PoweredDisk.isFreezer(process))
        .forEach(ProcessHandle::destroyForcibly);
    Ground.leave(plan.folder());
    for (int id = 1; id <= NODES_MAX; id++) {
      Ground.leave(Machines.folder(plan, id));
    }
  }

  /// Deletes all that it left behind.
  void clean() throws IOException {
    schedule.close();
    Files.walkFileTree(
        plan.folder(),
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path folder, @Nullable IOException failure)
              throws IOException {
            Files.delete(folder);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
