package barnabas.bench;

import barnabas.bench.load.Requests;
import barnabas.bench.load.Responses;
import barnabas.harness.CloudVolume;
import barnabas.harness.LocalCluster;
import barnabas.harness.Program;
import barnabas.harness.Wait;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;

/// A running three-node cluster of one of the brokers under comparison. Each node is a broker and a
/// voter. Node ids start at 1.
final class Cluster implements AutoCloseable {
  static final int NODES = 3;

  /// The id of the broker that may be added.
  static final int FOURTH = 4;

  /// Apache Kafka refuses a request that makes more than 10,000 metadata records.
  private static final int CREATED_PARTITIONS_MAX = 5_000;

  /// The address to which `far-nodes` delays all packets.
  private static final String FAR_HOST = "127.0.2.1";

  private static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

  private final String contender;
  private final Options options;
  private final Path folder;
  private final List<String> moreSettings;
  private final LocalCluster nodes;
  private final List<BrokerProcess> processes = new ArrayList<>();
  private final List<CloudVolume> volumes = new ArrayList<>();
  private @Nullable Admin admin;

  /// @param name of the contender, as on the command line
  /// @param folder empty, for all that the nodes write
  /// @param moreSettings for each node, as `key=value`
  Cluster(String name, Options options, Path folder, List<String> moreSettings)
      throws IOException, InterruptedException {
    this.contender = name;
    this.options = options;
    this.folder = folder;
    this.moreSettings = moreSettings;
    this.nodes =
        new LocalCluster(
            addresses("127.0.0.1", FOURTH, 0),
            addresses(isFar() ? FAR_HOST : "127.0.0.1", NODES, 1));
    for (int id = 1; id <= NODES; id++) {
      launch(id);
    }
  }

  private void launch(int id) throws IOException, InterruptedException {
    Path log = Files.createDirectory(folder(id)).resolve("broker.log");
    CloudVolume volume = options.mountVolume(dataFolder(id));
    if (volume != null) {
      volumes.add(volume);
    }
    Contender own = contender(id);
    String far = isFar() ? ",FAR://" + addresses(FAR_HOST, FOURTH, 2 * FOURTH).get(id - 1) : "";
    processes.add(new BrokerProcess(nodes.add(own.distribution(), log, far, own.settings())));
  }

  private boolean isFar() {
    return options.parameters().roundTripMs().isPresent();
  }

  private Contender contender(int id) {
    if (isFloor()) {
      List<Integer> followers =
          IntStream.rangeClosed(1, NODES)
              .filter(other -> other != id)
              .mapToObj(other -> address(other).getPort())
              .toList();
      return Contender.floor(options, address(id).getPort(), dataFolder(id), followers);
    }
    return Contender.node(
        contender, options, Stream.concat(settings(id).stream(), moreSettings.stream()).toList());
  }

  /// The floor has no topics and no controller. Each node replicates what its clients send.
  private boolean isFloor() {
    return contender.equals("floor");
  }

  /// Adds a broker without a vote. It stays, so no other row can follow.
  void addFourth() throws IOException, InterruptedException {
    launch(FOURTH);
    await("the fourth broker", () -> admin().describeCluster().nodes().get().size() == FOURTH);
  }

  /// The same for all contenders. No timeout that bears on a fail-over is among them.
  private List<String> settings(int id) {
    List<String> settings =
        List.of(
            "log.dirs=" + dataFolder(id),
            "log.segment.delete.delay.ms=1000",
            "group.initial.rebalance.delay.ms=0",
            "auto.create.topics.enable=false",
            "min.insync.replicas=2");
    return isFar()
        ? Program.with(
            settings,
            "inter.broker.listener.name=FAR",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,FAR:PLAINTEXT")
        : settings;
  }

  private List<String> addresses(String host, int count, int portOffset) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(id -> host + ":" + (address(id).getPort() + portOffset))
        .toList();
  }

  Path folder(int id) {
    return folder.resolve("node" + id);
  }

  Path dataFolder(int id) {
    return folder(id).resolve("data");
  }

  InetSocketAddress address(int id) {
    return new InetSocketAddress("127.0.0.1", options.port() + 2 * (id - 1));
  }

  String bootstrapServers() {
    return nodes.bootstrapServers();
  }

  /// For a client with its defaults; more may be added.
  Map<String, Object> clientSettings() {
    return new HashMap<>(Map.of("bootstrap.servers", bootstrapServers()));
  }

  String name() {
    return contender(1).name();
  }

  /// Connects on first use, since the floor can't serve it.
  Admin admin() {
    if (admin == null) {
      admin = Admin.create(clientSettings());
    }
    return admin;
  }

  List<BrokerProcess> processes() {
    return List.copyOf(processes);
  }

  Meter meter() {
    List<Path> folders =
        IntStream.rangeClosed(1, processes.size()).mapToObj(this::dataFolder).toList();
    return new Meter(processes(), List.of(), folders, options.volume(), contender(1).isSynced());
  }

  int controller() throws InterruptedException, ExecutionException {
    return admin().describeMetadataQuorum().quorumInfo().get().leaderId();
  }

  /// Creates a topic with a replica on every node, and waits until each partition accepts records.
  ///
  /// @param each how many partitions a node leads: node 1 the first ones, and so on
  void create(String topic, int each) throws IOException, InterruptedException, ExecutionException {
    create(topic, NODES * each, Map.of());
  }

  /// The same with [Retention].
  Retention createWithRetention(String topic, int partitions)
      throws IOException, InterruptedException, ExecutionException {
    Retention retention = Retention.ofThisMachine().dividedAmong(NODES);
    create(topic, partitions, retention.topicConfigs(partitions));
    return retention;
  }

  /// The same, and fills the topic if the measurement is sustained.
  void createFilled(String topic, int partitions, Timing timing)
      throws IOException, InterruptedException, ExecutionException {
    Retention retention = createWithRetention(topic, partitions);
    int each = Math.ceilDiv(partitions, NODES);
    for (int first = 0; first < partitions && timing.isSustained(); first += each) {
      int led = Math.min(each, partitions - first);
      Retention.fill(
          address(1 + first / each), topic, first, led, retention.bytes() * led / partitions);
    }
  }

  private void create(String topic, int partitions, Map<String, String> configs)
      throws IOException, InterruptedException, ExecutionException {
    int each = Math.ceilDiv(partitions, NODES);
    var assignment = new ArrayList<List<Integer>>();
    for (int partition = 0; partition < partitions; partition++) {
      var replicas = new ArrayList<>(IntStream.rangeClosed(1, NODES).boxed().toList());
      Collections.rotate(replicas, -(partition / each));
      Collections.rotate(replicas.subList(1, NODES), partition);
      assignment.add(replicas);
    }
    if (!isFloor()) {
      create(topic, assignment, configs);
    }
    for (int first = 0; first < partitions; first += each) {
      InetSocketAddress leader = address(1 + first / each);
      int led = Math.min(each, partitions - first);
      ByteBuffer request = Requests.produce(topic, first, led, Requests.batch(1, 100));
      await(
          "the leaders of " + topic,
          () -> {
            Load.exchange(leader, request, 1, Responses::produced);
            return true;
          });
    }
  }

  private void create(String topic, List<List<Integer>> assignment, Map<String, String> configs)
      throws InterruptedException, ExecutionException {
    int first = Math.min(assignment.size(), CREATED_PARTITIONS_MAX);
    var replicas =
        IntStream.range(0, first)
            .boxed()
            .collect(Collectors.toMap(index -> index, assignment::get));
    admin().createTopics(List.of(new NewTopic(topic, replicas).configs(configs))).all().get();
    if (first < assignment.size()) {
      var rest =
          NewPartitions.increaseTo(assignment.size(), assignment.subList(first, assignment.size()));
      admin().createPartitions(Map.of(topic, rest)).all().get();
    }
  }

  /// Deletes a topic, and waits until the disk is through with that.
  void delete(String topic) throws IOException, InterruptedException, ExecutionException {
    if (isFloor()) {
      Load.exchange(address(1), Requests.deleteTopics(List.of(topic)), 1, Responses::deleted);
    } else {
      admin().deleteTopics(List.of(topic)).all().get();
    }
    MeasurementContext.pause(1);
    for (int id = 1; id <= NODES; id++) {
      Path own = folder(id);
      BrokerProcess node = processes.get(id - 1);
      await("the deletion of " + topic, () -> !Rounds.isDeleting(node, own));
    }
    MeasurementContext.settle();
  }

  /// SIGKILL.
  void kill(int id) {
    processes.get(id - 1).close();
  }

  /// Starts the nodes that are down, and waits until all replicas are in sync.
  void bringInSync() throws IOException, InterruptedException {
    for (int id = 1; id <= NODES; id++) {
      if (!processes.get(id - 1).isAlive()) {
        processes.set(id - 1, new BrokerProcess(nodes.node(id)));
      }
    }
    await("all brokers", () -> admin().describeCluster().nodes().get().size() == processes.size());
    await("replicas in sync", () -> partitions().allMatch(each -> each.isr().size() == NODES));
  }

  /// The same, and until the preferred replicas lead.
  void makeWhole() throws IOException, InterruptedException {
    if (isFloor()) {
      return;
    }
    bringInSync();
    await(
        "the preferred leaders",
        () -> {
          admin().electLeaders(ElectionType.PREFERRED, null).partitions().get();
          return partitions().allMatch(each -> each.replicas().getFirst().equals(each.leader()));
        });
  }

  private Stream<TopicPartitionInfo> partitions() throws InterruptedException, ExecutionException {
    Set<String> names =
        admin().listTopics(new ListTopicsOptions().listInternal(true)).names().get();
    return admin().describeTopics(names).allTopicNames().get().values().stream()
        .flatMap(topic -> topic.partitions().stream());
  }

  /// Asks until the answer is yes. A refusal counts as no.
  static void await(String what, Condition condition) throws IOException, InterruptedException {
    var last = new AtomicReference<>("");
    Wait.Condition<InterruptedException> holds =
        () -> {
          try {
            return condition.holds();
          } catch (IOException | ExecutionException | IllegalStateException notYet) {
            last.set(": " + notYet);
            return false;
          }
        };
    if (!Wait.poll(AWAIT_TIMEOUT, RETRY_PAUSE, holds)) {
      throw new IOException("timed out waiting for " + what + last);
    }
  }

  @Override
  public void close() throws IOException {
    if (admin != null) {
      admin.close(Duration.ZERO);
    }
    nodes.close();
    for (CloudVolume volume : volumes) {
      volume.close();
    }
  }

  /// A condition to wait for.
  interface Condition {
    boolean holds() throws IOException, InterruptedException, ExecutionException;
  }
}
