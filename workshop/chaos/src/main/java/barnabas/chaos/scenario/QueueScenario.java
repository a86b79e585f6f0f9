package barnabas.chaos.scenario;

import barnabas.chaos.client.FinalStateReader;
import barnabas.chaos.client.QueueTopics;
import barnabas.chaos.client.QueueWorker;
import barnabas.chaos.client.QueueWriter;
import barnabas.chaos.client.Workload;
import barnabas.chaos.fault.Target;
import barnabas.chaos.fault.WeightedFault;
import barnabas.chaos.process.ScenarioContext;
import barnabas.sim.check.Violation;
import barnabas.sim.queue.Queue;
import barnabas.sim.queue.QueueContents;
import barnabas.sim.queue.QueueHistory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// Tests a queue with Kafka's share consumer during faults. The queue must finish its records after
/// them, and new ones after a last kill. The simulator's queue checkers then compare the requests
/// that the proxy recorded with the topic and its dead letters. Owned by the test's main thread.
public final class QueueScenario implements Scenario.Summarized {
  /// The broker setting that allows short locks.
  public static final String SHORT_LOCKS = "group.share.min.record.lock.duration.ms=1000";

  private static final int PARTITIONS = 3;
  private static final int WORKERS = 4;
  private static final long END_TIMEOUT_MS = 120_000;

  private final ScenarioContext context;
  private final Target target;
  private final List<WeightedFault> faults;
  private final FinalStateReader finalState;
  private final QueueHistory history;
  private final Queue queue;
  private final QueueTopics topics;
  private final SplittableRandom random;
  private final List<Workload> clients = new ArrayList<>();
  private String summary = "";

  public QueueScenario(
      ScenarioContext context,
      Target target,
      List<WeightedFault> faults,
      FinalStateReader finalState,
      QueueHistory history,
      SplittableRandom random) {
    this.context = context;
    this.target = target;
    this.faults = faults;
    this.finalState = finalState;
    this.history = history;
    this.queue = history.queue();
    this.topics = new QueueTopics(context);
    this.random = random;
  }

  /// A queue with random configs. Half of them have order per key.
  public static Queue queue(String prefix, SplittableRandom random) {
    boolean ordersKeys = random.nextBoolean();
    return new Queue(
        prefix + "jobs",
        random.nextInt(1_000, 4_000),
        random.nextInt(3, 6),
        List.of(random.nextInt(50, 300), random.nextInt(300, 1_000), random.nextInt(1_000, 3_000)),
        ordersKeys,
        /* readsCommitted= */ random.nextBoolean(),
        /* hasDeadLetters= */ true,
        /* copies= */ true,
        Integer.MAX_VALUE,
        new TreeMap<>());
  }

  /// The queue's topic and that of its dead letters, whose segments roll often.
  public static List<ScenarioContext.Topic> topics(Queue queue, SplittableRandom random) {
    var jobs = new TreeMap<>(Map.of("segment.ms", "" + random.nextInt(2_000, 20_000)));
    var letters = new TreeMap<>(jobs);
    letters.put("errors.deadletterqueue.group.enable", "true");
    return List.of(
        new ScenarioContext.Topic(queue.topic(), PARTITIONS, false, jobs),
        new ScenarioContext.Topic("dlq." + queue.topic(), random.nextInt(1, 3), false, letters));
  }

  @Override
  public void play(long seconds, int restMs) throws IOException, InterruptedException {
    prepare();
    for (int i = 0; i < WORKERS; i++) {
      start(new QueueWorker(context, "q" + i, queue, topics, random.split()));
    }
    QueueWriter writer = start(new QueueWriter(context, "w0", topics, random.split()));
    target.play(faults, System.nanoTime() + seconds * 1_000_000_000, restMs);
    if (context.witness().violation() != null) {
      return;
    }
    clients.forEach(Workload::settle);
    drain(writer);
    target.killQuietly();
    drain(start(new QueueWriter(context, "w1", topics, random.split())));
    Workload.stopAll(clients, END_TIMEOUT_MS);
    check();
    if (context.witness().violation() == null) {
      target.compareReplicas();
      List<String> names = context.topics().stream().map(ScenarioContext.Topic::name).toList();
      FinalStateReader.got(finalState.admin().deleteTopics(names).all());
    }
  }

  private void prepare() throws IOException, InterruptedException {
    for (ScenarioContext.Topic topic : context.topics()) {
      var made =
          new NewTopic(topic.name(), topic.partitions(), context.replicas())
              .configs(topic.configs());
      FinalStateReader.got(finalState.admin().createTopics(List.of(made)).all());
    }
    Map<String, String> configs = queue.configs();
    configs.put("errors.deadletterqueue.topic.name", context.topics().getLast().name());
    context.witness().logFault("the queue has " + configs);
    Collection<AlterConfigOp> changes = new ArrayList<>();
    configs.forEach(
        (key, value) ->
            changes.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
    var group = new ConfigResource(ConfigResource.Type.GROUP, QueueWorker.group(queue));
    FinalStateReader.got(finalState.admin().incrementalAlterConfigs(Map.of(group, changes)).all());
    if (context.replicas() > 1) {
      // All nodes must know the configs before the first fetch.
      target.awaitServing();
    }
  }

  private <W extends Workload> W start(W client) {
    clients.add(client);
    client.start();
    return client;
  }

  private void drain(QueueWriter writer) throws InterruptedException {
    context.await(writer.name() + " has written", writer::hasWritten);
    Workload.stopAll(List.of(writer), END_TIMEOUT_MS);
    if (!writer.done(Map.of())) {
      throw new Violation(
          "a recovered broker serves requests", writer.name() + " has unacknowledged records");
    }
    try {
      context.await("the queue has finished its records", () -> unfinished().isEmpty());
    } catch (Violation failed) {
      throw new Violation(
          "a recovered queue finishes its records", failed.getMessage() + "; " + unfinished());
    }
  }

  /// The partitions whose start offsets in the group are before their ends.
  private List<String> unfinished() throws InterruptedException {
    String group = QueueWorker.group(queue);
    var starts =
        FinalStateReader.got(
            finalState
                .admin()
                .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(group));
    List<String> unfinished = new ArrayList<>();
    finalState
        .ends(List.of(queue.topic()))
        .forEach(
            (at, end) -> {
              var info = starts.get(new TopicPartition(at.topic(), at.partition()));
              long start = info == null ? 0 : info.startOffset();
              if (start < end) {
                unfinished.add("%s waits at %d of %d".formatted(at, start, end));
              }
            });
    return unfinished;
  }

  private void check() {
    QueueContents contents = topics.contents();
    context.witness().verify("the queue's checkers", () -> history.check(contents));
    context.figures().count("queue records", contents.records().size());
    context.figures().count("queue dead letters", contents.letters().size());
    summary =
        "%,d records, %,d dead letters, %s order per key"
            .formatted(
                contents.records().size(),
                contents.letters().size(),
                queue.ordersKeys() ? "with" : "no");
  }

  @Override
  public String summary() {
    return summary;
  }

  @Override
  public void abandon() {
    clients.forEach(Workload::stop);
  }
}
