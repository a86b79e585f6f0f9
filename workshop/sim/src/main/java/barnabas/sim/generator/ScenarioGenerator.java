package barnabas.sim.generator;

import barnabas.log.cache.CacheSettings;
import barnabas.log.compaction.CompactorSettings;
import barnabas.log.directory.LogDirectorySettings;
import barnabas.log.directory.ScrubSettings;
import barnabas.log.directory.UnloadSettings;
import barnabas.log.journal.JournalSettings;
import barnabas.quorum.QuorumSettings;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.scenario.Event;
import barnabas.sim.scenario.Scenario;
import barnabas.sim.scenario.Seeds;
import barnabas.sim.stock.Library;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Generates a scenario from a seed. Each instance is used once.
///
/// Sizes are small, so that a few simulated minutes reach states that take a real broker weeks:
/// segments hold a few KiB, a journal file fills every few dozen batches, and snapshots follow a
/// few changes. Each seed enables only a random subset of the features, because some faults would
/// mask others if all were enabled.
public final class ScenarioGenerator {
  private static final long SAFETY_MS_MIN = 180_000;
  private static final int SAFETY_MS_SPAN = 900_000;

  /// Scenarios with transactions are short and dense: they last between this and twice this.
  private static final long TRANSACTIONS_MS = 45_000;

  private final long seed;
  private final SimRandomness random;
  private final SimRandomness libraries;
  private final GroupProtocolGenerator speech;
  private final List<Scenario.Broker> brokers = new ArrayList<>();
  private final List<Scenario.Topic> topics = new ArrayList<>();
  private final List<Scenario.Writer> writers = new ArrayList<>();
  private final List<Scenario.Reader> readers = new ArrayList<>();
  private final List<Scenario.Group> groups = new ArrayList<>();
  private final List<Scenario.Repeater> repeaters = new ArrayList<>();
  private final List<Scenario.Transactor> transactors = new ArrayList<>();
  private final List<Scenario.Pipeline> pipelines = new ArrayList<>();
  private final List<Scenario.Timed> events = new ArrayList<>();

  private ScenarioGenerator(long seed) {
    this.seed = seed;
    this.random = new SimRandomness(seed ^ 0x5354_4f52_59L);
    this.libraries = new SimRandomness(seed ^ 0x4c49_4252L);
    this.speech = new GroupProtocolGenerator(new SimRandomness(seed ^ 0x5350_4545_4348L));
  }

  /// Returns the scenario of a seed, which is always the same.
  public static Scenario generate(long seed) {
    ScenarioGenerator draw = new ScenarioGenerator(seed);
    return switch (Seeds.of(seed)) {
      case PLAIN -> draw.generate();
      case TRANSACTIONS -> draw.generateTransactional();
      case CLUSTERS -> new ClusterGenerator(draw.random, draw).minutes();
      case HOURS -> new ClusterGenerator(draw.random, draw).hours();
      case SECURITY -> new ClusterGenerator(draw.random, draw).secured();
      case OPERATIONS -> OperationsGenerator.generateScenario(draw.random, draw);
      case QUEUES -> QueueGenerator.inPlaceOfGroups(draw.random, draw.generateShort());
      case MIXED -> MixGenerator.generateScenario(draw.random, draw, Seeds.hasTiering(seed));
    };
  }

  private Scenario generate() {
    long safetyMs = SAFETY_MS_MIN + random.nextInt(SAFETY_MS_SPAN);
    int brokerCount = random.chance(85) ? 1 : 2 + random.nextInt(4);
    for (int i = 0; i < brokerCount; i++) {
      brokers.add(broker(i));
      topics(i);
      clients(i);
    }
    new WorkloadGenerator(random, this, safetyMs).generate();
    new FaultGenerator(random, this, safetyMs).generate();
    new CoincidenceGenerator(random, this, safetyMs).generate();
    new ScriptGenerator(new SimRandomness(seed ^ 0x504c_4f54L), this, safetyMs).generate();
    new SequenceGenerator(new SimRandomness(seed ^ 0x5345_5155L), this, safetyMs).generate();
    return build(safetyMs);
  }

  /// A cluster or one node, with or without transactions, for a minute or two.
  private Scenario generateShort() {
    if (random.chance(55)) {
      return new ClusterGenerator(random, this).minutes();
    } else if (random.chance(40)) {
      return generateTransactional();
    }
    long safetyMs = TRANSACTIONS_MS + random.upTo(TRANSACTIONS_MS);
    brokers.add(broker(0));
    topics(0);
    clients(0);
    new WorkloadGenerator(random, this, safetyMs).generate();
    new FaultGenerator(random, this, safetyMs).generate();
    return build(safetyMs);
  }

  private Scenario generateTransactional() {
    long safetyMs = TRANSACTIONS_MS + random.upTo(TRANSACTIONS_MS);
    brokers.add(broker(0));
    new TransactionGenerator(random, this, safetyMs).generate();
    return build(safetyMs);
  }

  private Scenario build(long safetyMs) {
    return build(tuning(), safetyMs, List.of());
  }

  Scenario build(SimTuning tuning, long safetyMs, List<Event.Aimed> outages) {
    events.sort(Comparator.comparingLong(Scenario.Timed::atMs));
    return new Scenario(
        seed,
        tuning,
        List.copyOf(brokers),
        List.copyOf(topics),
        List.copyOf(writers),
        List.copyOf(readers),
        List.copyOf(groups),
        List.copyOf(repeaters),
        List.copyOf(transactors),
        List.copyOf(pipelines),
        List.of(),
        List.copyOf(events),
        safetyMs,
        outages);
  }

  List<Scenario.Broker> brokers() {
    return brokers;
  }

  List<Scenario.Topic> topics() {
    return topics;
  }

  List<Scenario.Writer> writers() {
    return writers;
  }

  List<Scenario.Reader> readers() {
    return readers;
  }

  List<Scenario.Group> groups() {
    return groups;
  }

  List<Scenario.Repeater> repeaters() {
    return repeaters;
  }

  List<Scenario.Transactor> transactors() {
    return transactors;
  }

  List<Scenario.Pipeline> pipelines() {
    return pipelines;
  }

  List<Scenario.Timed> events() {
    return events;
  }

  void add(long atMs, Event event) {
    events.add(new Scenario.Timed(atMs, event));
  }

  private SimTuning tuning() {
    return random.chance(15)
        ? SimTuning.CALM
        : new SimTuning(
            random.upTo(400_000),
            random.upTo(100_000),
            random.upTo(5_000_000),
            random.upTo(3_000_000),
            random.nextInt(101),
            random.chance(20) ? 30 + random.nextInt(300) : 500 + random.nextInt(20_000),
            1 + random.nextInt(random.chance(50) ? 4_000 : 1 << 18));
  }

  Scenario.Broker broker(int number) {
    TreeMap<String, String> keys = new TreeMap<>();
    keys.put("node.id", "" + (number + 1));
    keys.put("auto.create.topics.enable", "false");
    keys.put(
        "log.segment.bytes", "" + (1_000 + random.nextInt(random.chance(50) ? 3_000 : 60_000)));
    keys.put("log.roll.ms", "" + (random.chance(40) ? 5_000 + random.nextInt(60_000) : 86_400_000));
    if (random.chance(50)) {
      keys.put("log.retention.ms", "-1");
    }
    keys.put("offsets.retention.minutes", "" + Integer.MAX_VALUE);
    keys.put("log.message.timestamp.after.max.ms", "" + Long.MAX_VALUE);
    keys.put("offsets.topic.num.partitions", "" + (1 + random.nextInt(6)));
    keys.put("group.initial.rebalance.delay.ms", "" + random.nextInt(1_000));
    speech.sessions(keys);
    JournalSettings journal =
        random.chance(70)
            ? new JournalSettings(64 << 10, 256 << 10, 16 << 10, 8 << 10)
            : new JournalSettings(256 << 10, 512 << 10, 64 << 10, 1 + random.nextInt(32 << 10));
    if (number % 2 == 0) {
      journal = journal.withEraseDelayMs(3_000);
    }
    return new Scenario.Broker(
        1 + random.nextInt(4),
        random.chance(30) ? random.upTo(7_200_000) - 3_600_000 : 0,
        keys,
        random.chance(30) ? 2 : 1,
        new LogDirectorySettings(
            50 + random.nextInt(20_000),
            5_000 + random.nextInt(100_000),
            random.nextInt(5_000),
            random.nextInt(20_000),
            journal.withBusyShare(busyShare(keys.hashCode())),
            cache(keys.hashCode()),
            cleaner(),
            scrub(),
            LogDirectorySettings.DEFAULT.producersMax(),
            Math.floorMod(keys.hashCode(), 7) < 2 ? 2 : LogDirectorySettings.DEFAULT.filesMax(),
            unloading(keys.hashCode())),
        new QuorumSettings(500 + random.nextInt(20_000), 1_000, 1 << 20, 2 << 20),
        null);
  }

  /// From a sorter that never runs by itself to one that always keeps up.
  ///
  /// @param choice any number
  private static double busyShare(int choice) {
    double[] shares = {0, 0, 0.001, 0.25, 2};
    return shares[Math.floorMod(choice, shares.length)];
  }

  /// Mostly so that logs begin small, and are unloaded between two appends.
  ///
  /// @param choice any number
  private static UnloadSettings unloading(int choice) {
    return Math.floorMod(choice, 7) == 0
        ? UnloadSettings.DEFAULT
        : new UnloadSettings(5L << Math.floorMod(choice, 9), Math.floorMod(choice, 11) / 8 * 100);
  }

  /// Small, so that appends wait, tails are evicted and readers lag behind the cache.
  ///
  /// @param choice any number
  private CacheSettings cache(int choice) {
    return new CacheSettings(
        (32 << 10) << Math.floorMod(choice, 4), 4 << 10, (4 << 10) << Math.floorMod(choice, 3));
  }

  private ScrubSettings scrub() {
    return random.chance(50)
        ? ScrubSettings.NEVER
        : new ScrubSettings(1_000 + random.nextInt(60_000), 500 + random.nextInt(100_000));
  }

  void topics(int broker) {
    int count = 1 + random.nextInt(4);
    for (int i = 0; i < count; i++) {
      TreeMap<String, String> configs = new TreeMap<>();
      // The first is always one whose records stay.
      if (i > 0 && random.chance(40)) {
        configs.put("retention.bytes", "" + (2_000 + random.nextInt(20_000)));
      }
      if (i > 0 && random.chance(15)) {
        configs.put("flush.messages", "" + (2 + random.nextInt(50)));
      }
      if (i > 0 && random.chance(40)) {
        compaction(configs);
      }
      String name = "t" + topics.size();
      topics.add(new Scenario.Topic(broker, name, 1 + random.nextInt(4), configs));
    }
  }

  void compaction(SortedMap<String, String> configs) {
    configs.put("cleanup.policy", random.chance(70) ? "compact" : "compact,delete");
    configs.put("segment.ms", "" + (2_000 + random.nextInt(60_000)));
    configs.put("min.cleanable.dirty.ratio", random.chance(50) ? "0" : "0.3");
    configs.put(
        "delete.retention.ms",
        random.chance(50) ? Scenario.FOREVER_MS : "" + random.nextInt(60_000));
    if (random.chance(30)) {
      configs.put("min.compaction.lag.ms", "" + random.nextInt(20_000));
    }
    if (random.chance(50)) {
      configs.put("max.compaction.lag.ms", "" + (20_000 + random.nextInt(60_000)));
    }
  }

  /// Maps of so few keys that passes end early, reads of so few bytes that they take many tasks.
  private CompactorSettings cleaner() {
    return new CompactorSettings(
        true,
        50 + random.nextInt(3_000),
        24L * (3 + random.nextInt(200)),
        0.9,
        random.chance(70) ? Double.MAX_VALUE : 1_000 + random.nextInt(20_000),
        500 + random.nextInt(20_000));
  }

  void clients(int broker) {
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      writers.add(writer(broker, writerSettings()));
    }
    List<Scenario.Topic> own = topics.stream().filter(t -> t.broker() == broker).toList();
    for (Scenario.Topic topic : own) {
      if (random.chance(60)) {
        readers.add(new Scenario.Reader(broker, topic.name(), readerSettings(), library()));
      }
    }
    for (int left = random.nextInt(3); left > 0; left--) {
      List<String> names = new ArrayList<>();
      own.stream().filter(t -> random.chance(60)).forEach(t -> names.add(t.name()));
      if (names.isEmpty()) {
        names.add(own.getFirst().name());
      }
      addGroup(broker, names);
    }
    if (random.chance(60)) {
      Scenario.Topic topic = own.getFirst();
      if (random.chance(50)) {
        topic = own.stream().filter(t -> t.compacted() && t.durable()).findFirst().orElse(topic);
      }
      repeaters.add(new Scenario.Repeater(broker, topic.name()));
    }
  }

  void addGroup(int broker, List<String> topicNames) {
    SortedMap<String, String> settings = memberSettings();
    groups.add(
        new Scenario.Group(
            broker, "g" + groups.size(), List.copyOf(topicNames), settings, speech.membership()));
  }

  /// Half of the stock producers have the default timeouts and window of kafka-clients.
  Scenario.Writer writer(int broker, SortedMap<String, String> settings) {
    Library library = library();
    if (library != Library.BARNABAS && libraries.chance(50)) {
      settings.put("request.timeout.ms", "30000");
      settings.put("delivery.timeout.ms", "120000");
      settings.put("max.in.flight.requests.per.connection", "5");
    }
    return new Scenario.Writer(broker, settings, library);
  }

  private Library library() {
    List<Library> all = List.of(Library.values());
    return all.get(libraries.nextInt(all.size()));
  }

  SortedMap<String, String> writerSettings() {
    TreeMap<String, String> settings = new TreeMap<>(patience());
    settings.put("linger.ms", "" + random.nextInt(30));
    settings.put("batch.size", "" + (50 + random.nextInt(random.chance(80) ? 1_000 : 20_000)));
    settings.put("delivery.timeout.ms", "" + (20_000 + random.nextInt(60_000)));
    settings.put("max.in.flight.requests.per.connection", "" + (1 + random.nextInt(5)));
    if (random.chance(25)) {
      settings.put("enable.idempotence", "false");
      settings.put("acks", random.chance(50) ? "1" : "all");
    }
    if (random.chance(40)) {
      List<String> codecs = List.of("gzip", "snappy", "lz4", "zstd");
      settings.put("compression.type", codecs.get(random.nextInt(codecs.size())));
    }
    return settings;
  }

  SortedMap<String, String> readerSettings() {
    TreeMap<String, String> settings = new TreeMap<>(patience());
    settings.put("auto.offset.reset", "earliest");
    settings.put("allow.auto.create.topics", "false");
    long patienceMs = Long.parseLong(settings.getOrDefault("request.timeout.ms", "30000"));
    long waitMs = 300 + random.nextInt(3_000);
    settings.put("fetch.max.wait.ms", "" + Math.min(waitMs, patienceMs - 1_000));
    settings.put("fetch.min.bytes", "" + (1 + random.nextInt(200)));
    settings.put("fetch.max.bytes", "" + (100 + random.nextInt(50_000)));
    settings.put("max.partition.fetch.bytes", "" + (100 + random.nextInt(20_000)));
    return settings;
  }

  SortedMap<String, String> memberSettings() {
    SortedMap<String, String> settings = readerSettings();
    settings.put("session.timeout.ms", "" + (6_000 + random.nextInt(6_000)));
    settings.put("heartbeat.interval.ms", "" + (500 + random.nextInt(1_500)));
    settings.put("max.poll.interval.ms", "" + (8_000 + random.nextInt(10_000)));
    settings.put("auto.commit.interval.ms", "" + (300 + random.nextInt(5_000)));
    settings.put("partition.assignment.strategy", random.chance(50) ? "sticky,range" : "range");
    return settings;
  }

  private SortedMap<String, String> patience() {
    TreeMap<String, String> settings = new TreeMap<>();
    settings.put("request.timeout.ms", "" + (2_000 + random.nextInt(8_000)));
    settings.put("retry.backoff.ms", "" + (20 + random.nextInt(200)));
    settings.put("metadata.max.age.ms", "" + (3_000 + random.nextInt(10_000)));
    return settings;
  }
}
