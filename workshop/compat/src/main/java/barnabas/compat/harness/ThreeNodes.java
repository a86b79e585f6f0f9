package barnabas.compat.harness;

import barnabas.harness.Distribution;
import barnabas.harness.Folders;
import barnabas.harness.JavaProcess;
import barnabas.harness.LocalCluster;
import barnabas.harness.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/// A cluster of three processes, each a broker and a voter, Barnabas or Apache Kafka depending on
/// the run. Both get the same configuration files.
public final class ThreeNodes implements AutoCloseable {
  public static final List<Integer> IDS = List.of(1, 2, 3);

  private final Path folder = Checkout.newFolder("cluster");
  private final LocalCluster cluster = LocalCluster.onFreePorts(IDS.size());
  private final Admin admin;

  private ThreeNodes(
      String moreListeners, String settings, IntFunction<Map<String, String>> environment)
      throws IOException {
    Distribution distribution = Broker.isKafka() ? Broker.apacheKafka() : Broker.BARNABAS;
    for (int id : IDS) {
      List<String> own =
          List.of(
              "log.dirs=" + directory(id, 0) + "," + directory(id, 1),
              "auto.leader.rebalance.enable=false",
              "group.initial.rebalance.delay.ms=0",
              settings);
      Node node = cluster.add(distribution, folder.resolve(id + ".log"), moreListeners, own);
      node.addEnvironment(environment.apply(id));
      node.useLoops(id);
    }
    admin = Admin.create(Map.of("bootstrap.servers", bootstrap()));
  }

  /// With fresh folders; ready when this returns.
  public static ThreeNodes start() throws IOException {
    return start("", "", _ -> Map.of());
  }

  /// @param moreListeners each after a comma
  /// @param environment further variables, by node id
  public static ThreeNodes start(
      String moreListeners, String settings, IntFunction<Map<String, String>> environment)
      throws IOException {
    var nodes = new ThreeNodes(moreListeners, settings, environment);
    JavaProcess.atTheEnd(nodes::close);
    nodes.makeWhole();
    return nodes;
  }

  /// One of the two log directories of a node.
  public Path directory(int id, int index) {
    return folder.resolve("data-" + id).resolve("disk-" + index);
  }

  public String address(int id) {
    return cluster.address(id);
  }

  public String bootstrap() {
    return cluster.bootstrapServers();
  }

  public Node node(int id) {
    return cluster.node(id);
  }

  public Admin admin() {
    return admin;
  }

  public int controller() throws ExecutionException, InterruptedException {
    return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
  }

  /// Creates a topic with three replicas, of which two must be in sync.
  public void create(String topic, int partitions) throws ExecutionException, InterruptedException {
    var made = new NewTopic(topic, partitions, (short) IDS.size());
    admin.createTopics(List.of(made.configs(Map.of("min.insync.replicas", "2")))).all().get();
    awaitLeaders(topic, partitions);
  }

  public void awaitLeaders(String topic, int partitions) {
    var ends = new HashMap<TopicPartition, OffsetSpec>();
    for (int partition = 0; partition < partitions; partition++) {
      ends.put(new TopicPartition(topic, partition), OffsetSpec.latest());
    }
    await(
        "the leaders of " + topic, () -> admin.listOffsets(ends).all().get().size() == partitions);
  }

  /// SIGTERM.
  public void stop(int id) throws InterruptedException {
    int code = node(id).stop(Duration.ofSeconds(Scenarios.RECOVERY_S));
    Scenarios.check(code == 0, "node " + id + " did not stop cleanly");
  }

  /// Starts the nodes that were killed, and waits until all replicas are in sync.
  public void makeWhole() throws IOException {
    cluster.start();
    await(
        "a healthy cluster",
        () -> admin.describeCluster().nodes().get().size() == IDS.size() && isInSync());
  }

  private boolean isInSync() throws ExecutionException, InterruptedException {
    Set<String> names = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
    return admin.describeTopics(names).allTopicNames().get().values().stream()
        .flatMap(topic -> topic.partitions().stream())
        .allMatch(partition -> partition.isr().size() == partition.replicas().size());
  }

  /// Polls until the condition holds. Nodes learn of a change at different times, so an error or a
  /// failed check counts as false.
  public void await(String what, Question question) {
    var last = new AtomicReference<Throwable>();
    try {
      Scenarios.await(what, Scenarios.RECOVERY_S, () -> holds(question, last));
    } catch (AssertionError failed) {
      throw new AssertionError(
          "%s; last: %s; logs: %s".formatted(failed.getMessage(), last, folder), failed);
    }
  }

  private boolean holds(Question question, AtomicReference<Throwable> last) {
    cluster.requireNoExit();
    try {
      return question.ask();
    } catch (ExecutionException | AssertionError notYet) {
      last.set(notYet);
      return false;
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Their logs stay.
  @Override
  public void close() {
    admin.close(Duration.ZERO);
    cluster.close();
    IDS.forEach(id -> Folders.discard(folder.resolve("data-" + id)));
  }

  /// A condition to wait for.
  public interface Question {
    boolean ask() throws ExecutionException, InterruptedException;
  }
}
