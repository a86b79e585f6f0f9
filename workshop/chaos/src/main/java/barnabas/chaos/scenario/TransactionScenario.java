package barnabas.chaos.scenario;

import barnabas.chaos.client.CommittedReader;
import barnabas.chaos.client.FinalRead;
import barnabas.chaos.client.FinalStateReader;
import barnabas.chaos.client.JavaReader;
import barnabas.chaos.client.TransactionEnds;
import barnabas.chaos.client.TransactionHistory;
import barnabas.chaos.client.TransactionHistory.Content;
import barnabas.chaos.client.TransactionalWorkload;
import barnabas.chaos.client.TransactionalWorkload.Role;
import barnabas.chaos.client.Workload;
import barnabas.chaos.fault.Target;
import barnabas.chaos.fault.WeightedFault;
import barnabas.chaos.process.Library;
import barnabas.chaos.process.ScenarioContext;
import barnabas.chaos.process.Statistics;
import barnabas.client.TopicPartition;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;

/// Tests transactions while brokers and clients are killed. Producers commit and abort transactions
/// in one topic, a group copies that topic to another exactly once, and consumers read both.
/// [TransactionHistory] then verifies a final read, and another after a last kill. Owned by the
/// test's main thread.
public final class TransactionScenario implements Scenario.Summarized {
  private static final int PARTITIONS = 3;
  private static final int AIMED_WEIGHT = 100;
  private static final int AIMED_NANOS_MAX = 4_000_000;
  private static final long END_TIMEOUT_MS = 120_000;

  private final ScenarioContext context;
  private final Target target;
  private final List<WeightedFault> calamities;
  private final FinalStateReader finalState;
  private final TransactionEnds ends;
  private final SplittableRandom random;
  private final TransactionHistory history = new TransactionHistory();
  private final List<Workload> writers = new ArrayList<>();
  private final List<Workload> copiers = new ArrayList<>();
  private final List<Workload> readers = new ArrayList<>();
  private Statistics judged = new Statistics();

  public TransactionScenario(
      ScenarioContext context,
      Target target,
      List<WeightedFault> faults,
      FinalStateReader finalState,
      TransactionEnds ends,
      SplittableRandom random) {
    this.context = context;
    this.target = target;
    this.calamities = new ArrayList<>(faults);
    this.finalState = finalState;
    this.ends = ends;
    this.random = random;
    this.calamities.add(new WeightedFault("kill at EndTxn", AIMED_WEIGHT, this::killAtEndTxn));
  }

  /// Input and output, whose segments roll often. The output is compacted: no key comes twice, so
  /// only aborted records may go.
  public static List<ScenarioContext.Topic> topics(String prefix, SplittableRandom random) {
    var input = new TreeMap<>(Map.of("segment.ms", "" + (2_000 + random.nextInt(18_000))));
    var output = new TreeMap<>(input);
    output.put("cleanup.policy", "compact");
    return List.of(
        new ScenarioContext.Topic(prefix + "in", PARTITIONS, false, input),
        new ScenarioContext.Topic(prefix + "out", PARTITIONS, false, output));
  }

  @Override
  public void play(long seconds, int restMs) throws IOException, InterruptedException {
    start();
    target.play(calamities, System.nanoTime() + seconds * 1_000_000_000, restMs);
    if (context.witness().violation() != null) {
      return;
    }
    FinalRead read = new FinalRead(context, finalState.admin());
    drain(read);
    var before = read.of(context.topics());
    var offsets = finalState.committed(TransactionalWorkload.group(context));
    history.judge(before);
    read.requireAllEnded();
    context.await(
        "consumers have read all records", () -> areDone(readers, behindLastRecords(before)));
    Workload.stopAll(readers, END_TIMEOUT_MS);
    target.killQuietly();
    var after = read.of(context.topics());
    judged = history.judge(after);
    if (!after.equals(before)
        || !offsets.equals(finalState.committed(TransactionalWorkload.group(context)))) {
      throw new Violation("state survives a restart", "records or the copiers' offsets differ");
    }
    target.compareReplicas();
    context.figures().countAll(judged);
    List<String> names = context.topics().stream().map(ScenarioContext.Topic::name).toList();
    FinalStateReader.got(finalState.admin().deleteTopics(names).all());
  }

  private void start() throws InterruptedException {
    for (ScenarioContext.Topic topic : context.topics()) {
      var made =
          new NewTopic(topic.name(), topic.partitions(), context.replicas())
              .configs(topic.configs());
      FinalStateReader.got(finalState.admin().createTopics(List.of(made)).all());
    }
    // The names, and so the transactional ids, are the same in each scenario, so they age too.
    for (Library library : Library.values()) {
      String name = library.name().toLowerCase(Locale.ROOT);
      writers.add(workload(name + "-w0", library, Role.WRITER));
      copiers.add(workload(name + "-c", library, Role.COPIER));
      readers.add(new CommittedReader(context, name + "-r", history, library, random.split()));
    }
    writers.add(workload("librdkafka-w1", Library.LIBRDKAFKA, Role.WRITER));
    players().forEach(Workload::start);
  }

  private Workload workload(String name, Library library, Role role) {
    return new TransactionalWorkload(context, name, history, library, role, random.split());
  }

  private void killAtEndTxn() throws IOException, InterruptedException {
    if (ends.awaitNext()) {
      context.figures().count("kills right after an EndTxn");
      LockSupport.parkNanos(random.nextInt(AIMED_NANOS_MAX));
    }
    target.killAndStart();
  }

  /// Writers are killed permanently, with their transactions open; copiers once they have copied
  /// everything.
  private void drain(FinalRead read) throws InterruptedException {
    players().forEach(Workload::settle);
    context.await("each writer commits again", () -> areDone(writers, Map.of()));
    Workload.stopAll(writers, END_TIMEOUT_MS);
    var input = read.of(List.of(context.topics().getFirst()));
    TransactionHistory.requireStable(input);
    context.await(
        "the copiers have committed all records",
        () -> {
          Map<TopicPartition, Long> committed =
              finalState.committed(TransactionalWorkload.group(context));
          return behindLastRecords(input).entrySet().stream()
              .allMatch(end -> committed.getOrDefault(end.getKey(), 0L) >= end.getValue());
        });
    Workload.stopAll(copiers, END_TIMEOUT_MS);
  }

  private static Map<TopicPartition, Long> behindLastRecords(
      Map<org.apache.kafka.common.TopicPartition, Content> contents) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    contents.forEach(
        (at, content) ->
            offsets.put(
                JavaReader.of(at), content.keys().isEmpty() ? 0 : content.keys().lastKey() + 1));
    return offsets;
  }

  private static boolean areDone(List<Workload> players, Map<TopicPartition, Long> offsets) {
    return players.stream().allMatch(workload -> workload.done(offsets));
  }

  private List<Workload> players() {
    return Stream.of(writers, copiers, readers).flatMap(List::stream).toList();
  }

  @Override
  public String summary() {
    return String.join("; ", judged.lines()).strip().replaceAll(" +", " ");
  }

  @Override
  public void abandon() throws InterruptedException {
    players().forEach(Workload::settle);
    Workload.stopAll(players(), END_TIMEOUT_MS);
  }
}
