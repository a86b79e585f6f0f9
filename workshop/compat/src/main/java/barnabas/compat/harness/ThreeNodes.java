package barnabas.compat.harness;

import static java.util.Objects.requireNonNull;

import barnabas.harness.JavaProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/// A cluster of three processes, each a broker and a voter, Barnabas or Apache Kafka depending on
/// the run. Both get the same configuration files.
public final class ThreeNodes implements AutoCloseable {
  public static final List<Integer> IDS = List.of(1, 2, 3);

  private final Path folder;
  private final Map<Integer, String> addresses = new TreeMap<>();
  private final Map<Integer, Process> processes = new ConcurrentHashMap<>();
  private final Admin admin;
  private final IntFunction<Map<String, String>> environment;

  private ThreeNodes(
      String moreListeners, String settings, IntFunction<Map<String, String>> environment)
      throws IOException {
    this.environment = environment;
    folder =
        Files.createTempDirectory(
            Files.createDirectories(BuiltBroker.TARGET).toAbsolutePath(), "cluster");
    var controllers = new TreeMap<Integer, String>();
    for (int id : IDS) {
      // An address of its own, so that no outgoing connection takes a port of a node that is down.
      String host = "127.0.1." + id;
      try (var first = new ServerSocket(0, 1, InetAddress.getByName(host));
          var second = new ServerSocket(0, 1, InetAddress.getByName(host))) {
        addresses.put(id, host + ":" + first.getLocalPort());
        controllers.put(id, host + ":" + second.getLocalPort());
      }
    }
    String voters =
        IDS.stream().map(id -> id + "@" + controllers.get(id)).collect(Collectors.joining(","));
    for (int id : IDS) {
      Files.write(
          settings(id),
          List.of(
              "process.roles=broker,controller",
              "node.id=" + id,
              "controller.quorum.voters=" + voters,
              "controller.listener.names=CONTROLLER",
              "listeners=PLAINTEXT://"
                  + address(id)
                  + ",CONTROLLER://"
                  + controllers.get(id)
                  + moreListeners,
              "log.dirs=" + directory(id, 0) + "," + directory(id, 1),
              "auto.leader.rebalance.enable=false",
              "group.initial.rebalance.delay.ms=0",
              settings));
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
    if (Broker.isKafka()) {
      IDS.forEach(id -> ApacheKafka.format(nodes.settings(id)));
    }
    nodes.makeWhole();
    return nodes;
  }

  private Path settings(int id) {
    return folder.resolve(id + ".properties");
  }

  /// One of the two log directories of a node.
  public Path directory(int id, int index) {
    return folder.resolve("data-" + id).resolve("disk-" + index);
  }

  public String address(int id) {
    return requireNonNull(addresses.get(id));
  }

  public String bootstrap() {
    return String.join(",", addresses.values());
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

  /// SIGKILL.
  public void kill(int id) {
    requireNonNull(processes.remove(id)).destroyForcibly().onExit().join();
  }

  /// SIGTERM.
  public void stop(int id) {
    Process process = requireNonNull(processes.remove(id));
    process.destroy();
    Scenarios.check(
        process.onExit().join().exitValue() == 0, "node " + id + " did not stop cleanly");
  }

  /// Deletes a folder of a killed node.
  public void delete(Path lost) {
    JavaProcess.delete(lost);
  }

  /// Starts the nodes that were killed, and waits until all replicas are in sync.
  public void makeWhole() throws IOException {
    for (int id : IDS) {
      if (!processes.containsKey(id)) {
        launch(id);
      }
    }
    await(
        "a healthy cluster",
        () -> admin.describeCluster().nodes().get().size() == IDS.size() && isInSync());
  }

  /// Starts one node, and does not wait for it. Barnabas gets as many loops as the id says.
  public void launch(int id) throws IOException {
    String file = settings(id).toString();
    List<String> command =
        Broker.isKafka()
            ? ApacheKafka.command("kafka.Kafka", file)
            : List.of(BuiltBroker.ROOT.resolve("barnabas").toString(), "start", file);
    var log = ProcessBuilder.Redirect.appendTo(folder.resolve(id + ".log").toFile());
    var process = new ProcessBuilder(command);
    process.environment().putAll(environment.apply(id));
    processes.put(
        id,
        BuiltBroker.withLoops(id, process).redirectErrorStream(true).redirectOutput(log).start());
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
    processes.forEach(
        (id, process) -> Scenarios.check(process.isAlive(), "node " + id + " has ended"));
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
    processes.keySet().forEach(this::kill);
    IDS.stream()
        .map(id -> folder.resolve("data-" + id))
        .filter(Files::exists)
        .forEach(JavaProcess::delete);
  }

  /// A condition to wait for.
  public interface Question {
    boolean ask() throws ExecutionException, InterruptedException;
  }
}
