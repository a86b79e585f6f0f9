package barnabas.chaos.client;

import barnabas.chaos.process.ScenarioContext;
import barnabas.client.TopicPartition;
import barnabas.sim.check.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.NewTopic;

/// Creates, starts and stops the clients of a scenario, with their topics and groups. Owned by the
/// running test scenario.
public final class Workloads {
  private static final long DRAIN_TIMEOUT_MS = 120_000;
  private static final String RANGE = "org.apache.kafka.clients.consumer.RangeAssignor";
  private static final String STICKY =
      "org.apache.kafka.clients.consumer.CooperativeStickyAssignor";

  private final ScenarioContext context;
  private final FinalStateReader finalState;
  private final String prefix;
  private final SplittableRandom random;
  private final List<Workload> writers = new ArrayList<>();
  private final List<Workload> readers = new ArrayList<>();
  private final Map<String, List<String>> groups = new TreeMap<>();
  private final CompactionWorkload ledger;

  /// @param prefix how all names begin
  public Workloads(
      ScenarioContext context,
      FinalStateReader finalState,
      String prefix,
      SplittableRandom random) {
    this.context = context;
    this.finalState = finalState;
    this.prefix = prefix;
    this.random = random;
    this.ledger = new CompactionWorkload(context, "keys-" + prefix, random.split());
  }

  /// The topics of a scenario: one with three partitions, one whose segments roll often, and one
  /// for DeleteRecords.
  public static List<ScenarioContext.Topic> topics(String prefix, SplittableRandom random) {
    Map<String, String> rolls =
        Map.of("segment.bytes", "1048576", "segment.ms", "" + (1_000 + random.nextInt(9_000)));
    return List.of(
        new ScenarioContext.Topic(prefix + "t0", 3, false, new TreeMap<>()),
        new ScenarioContext.Topic(prefix + "t1", 1, false, new TreeMap<>(rolls)),
        new ScenarioContext.Topic(prefix + "t2", 2, false, new TreeMap<>(rolls)));
  }

  public void start() throws InterruptedException {
    createTopics();
    createWorkloads();
    writers.forEach(Workload::start);
    readers.forEach(Workload::start);
  }

  public Set<String> groups() {
    return groups.keySet();
  }

  private void createTopics() throws InterruptedException {
    for (ScenarioContext.Topic topic : context.topics()) {
      context.witness().topic(topic.name(), true, topic.expires());
      create(topic.name(), topic.partitions(), topic.configs());
    }
    create(ledger.name(), CompactionWorkload.PARTITIONS, ledger.configs());
  }

  private void create(String topic, int partitions, Map<String, String> configs)
      throws InterruptedException {
    NewTopic made = new NewTopic(topic, partitions, context.replicas()).configs(configs);
    try {
      finalState.admin().createTopics(List.of(made)).all().get();
    } catch (ExecutionException e) {
      throw new Violation("topics can be created", String.valueOf(e.getCause()));
    }
  }

  /// The workload for the compacted topic.
  public CompactionWorkload ledger() {
    return ledger;
  }

  private void createWorkloads() {
    for (int i = 0; i < 3; i++) {
      writers.add(new JavaWriter(context, prefix + "w" + i, i < 2, random.split()));
    }
    for (int i = 3; i < 5; i++) {
      var role = new LibrdkafkaWorkload.Writer(i == 3);
      writers.add(new LibrdkafkaWorkload(context, prefix + "w" + i, role, random.split()));
    }
    writers.add(ledger);
    ScenarioContext.Topic trimmed = context.topics().getLast();
    readers.add(new AdminWorkload(context, prefix, trimmed, random.split()));
    for (int i = 0; i < 2; i++) {
      ScenarioContext.Topic topic = context.anyTopic(random);
      readers.add(new JavaReader(context, prefix + "r" + i, topic, random.split()));
    }
    var reader = new LibrdkafkaWorkload.Reader(context.anyTopic(random));
    readers.add(new LibrdkafkaWorkload(context, prefix + "r2", reader, random.split()));
    List<String> read = context.topics().stream().map(ScenarioContext.Topic::name).toList();
    crowd("g0", List.of(read.get(0)), 2, 0, random.nextBoolean() ? RANGE : STICKY);
    crowd("g1", read, 1, 2, RANGE);
  }

  private void crowd(String name, List<String> read, int java, int librdkafka, String assignor) {
    String group = prefix + name;
    groups.put(group, read);
    for (int i = 0; i < java; i++) {
      String member = group + "m" + i;
      readers.add(new JavaMember(context, member, group, read, assignor, random.split()));
    }
    for (int i = java; i < java + librdkafka; i++) {
      var role = new LibrdkafkaWorkload.Member(group, read);
      readers.add(new LibrdkafkaWorkload(context, group + "m" + i, role, random.split()));
    }
  }

  /// Waits until all writes are acknowledged and all consumers have caught up, and stops the
  /// clients.
  public void drain() throws InterruptedException {
    context.witness().log("CHAOS ends; stopping all clients");
    readers.forEach(Workload::settle);
    end(writers);
    List<String> names = context.topics().stream().map(ScenarioContext.Topic::name).toList();
    SortedMap<TopicPartition, Long> ends = finalState.ends(names);
    context.await(
        "consumers have read all records",
        () -> readers.stream().allMatch(reader -> reader.done(ends)));
    for (Map.Entry<String, List<String>> group : groups.entrySet()) {
      awaitCommits(group.getKey(), group.getValue());
    }
    end(readers);
    groups.forEach(context.witness()::caughtUp);
  }

  /// Waits until a group has committed the end of each partition. The ends are read again for each
  /// comparison: a request of a killed producer may still be on its way.
  private void awaitCommits(String group, List<String> topics) throws InterruptedException {
    try {
      context.await(
          group + " has read all records", () -> finalState.committed(group).equals(ends(topics)));
    } catch (Violation failed) {
      throw new Violation(
          "a group commits all that it can read",
          "%s; committed %s, ends %s, %s"
              .formatted(
                  failed.getMessage(),
                  finalState.committed(group),
                  ends(topics),
                  finalState.describe(group)));
    }
  }

  /// The end offsets of the partitions that have records.
  private SortedMap<TopicPartition, Long> ends(List<String> topics) throws InterruptedException {
    SortedMap<TopicPartition, Long> ends = finalState.ends(topics);
    ends.values().removeIf(end -> end == 0);
    return ends;
  }

  private void end(List<Workload> players) throws InterruptedException {
    Workload.stopAll(players, DRAIN_TIMEOUT_MS);
    for (Workload workload : players) {
      if (writers.contains(workload) && !workload.done(Map.of())) {
        throw new Violation(
            "a recovered broker serves requests", workload.name() + " has unacknowledged records");
      }
    }
  }

  /// Stops all workloads at once, after a violation.
  public void abandon() {
    writers.forEach(Workload::stop);
    readers.forEach(Workload::stop);
  }
}
