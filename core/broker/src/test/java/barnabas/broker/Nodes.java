package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.InitialUser;
import barnabas.auth.ListenerSecurity;
import barnabas.broker.measure.MetricsQuery;
import barnabas.broker.measure.NodeMetrics;
import barnabas.broker.session.Interception;
import barnabas.broker.session.SessionLimits;
import barnabas.broker.shard.Shard;
import barnabas.link.Peer;
import barnabas.log.cache.CacheSettings;
import barnabas.log.journal.JournalSettings;
import barnabas.metadata.command.Command;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.quorum.Discovery;
import barnabas.quorum.QuorumSettings;
import barnabas.replica.Partition;
import barnabas.sim.ports.SimLoop;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimObjectStore;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ActivityScope;
import barnabas.wire.DescribeActivityRequest;
import barnabas.wire.DescribeActivityResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.Problem;
import barnabas.wire.ProduceResponse;
import barnabas.wire.Uuid;
import barnabas.world.HeapBudget;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A cluster on simulated machines `node-1`, `node-2` and so on, with clients on another. All nodes
/// are brokers; the first ones vote. A `broker.rack` gets each node's id appended.
public final class Nodes {
  private static final ConfigCatalogue CATALOGUE = ConfigCatalogue.load();
  private static final int PATIENCE_MS = 60_000;

  /// Unless this is set, a bug that a broker contains fails the test.
  boolean expectsBugs;

  public final SimWorld world;
  public final SimObjectStore store;

  /// Why nodes did not start or could not go on, by id.
  public final SortedMap<Integer, String> failures = new TreeMap<>();

  /// For nodes that are started from now on.
  Interception interception = Interception.NONE;

  /// The sizes of the metadata log and the journal, for nodes that are started from now on.
  QuorumSettings quorum = QuorumSettings.DEFAULT;

  JournalSettings journal = JournalSettings.DEFAULT;

  private final int count;
  private final int voters;
  private final ListenerSecurity outside;
  private final List<InitialUser> users;
  private final Map<String, String> settings;
  private final SortedMap<Integer, Node> running = new TreeMap<>();
  private final SortedSet<Integer> serving = new TreeSet<>();
  private final Map<Integer, List<String>> paths = new TreeMap<>();
  private final Map<Integer, ClusterSettings> clusters = new TreeMap<>();

  Nodes(SimWorld world, int count) {
    this(world, count, Math.min(count, 3), Map.of());
  }

  /// Starts them, and waits until each knows all.
  public Nodes(SimWorld world, int count, int voters, Map<String, String> settings) {
    this(world, count, voters, settings, ListenerSecurity.PLAINTEXT, List.of());
  }

  /// @param outside of the listener that is for clients only
  Nodes(
      SimWorld world,
      int count,
      int voters,
      Map<String, String> settings,
      ListenerSecurity outside,
      List<InitialUser> users) {
    this(new SimObjectStore(world), world, count, voters, settings, users, outside);
    start(IntStream.rangeClosed(1, count).toArray());
    await(
        "all brokers are known",
        () -> running.values().stream().allMatch(node -> node.image().brokers().size() == count));
  }

  private Nodes(
      SimObjectStore store,
      SimWorld world,
      int count,
      int voters,
      Map<String, String> settings,
      List<InitialUser> users,
      ListenerSecurity outside) {
    this.outside = outside;
    this.users = users;
    this.world = world;
    this.store = store;
    this.count = count;
    this.voters = voters;
    this.settings = settings;
  }

  /// Voters of which none is started yet.
  static Nodes stopped(SimWorld world, int count, Map<String, String> settings) {
    return stopped(new SimObjectStore(world), world, count, settings);
  }

  static Nodes stopped(
      SimObjectStore store, SimWorld world, int count, Map<String, String> settings) {
    return new Nodes(store, world, count, count, settings, List.of(), ListenerSecurity.PLAINTEXT);
  }

  static String host(int id) {
    return "node-" + id;
  }

  public SimNode machine(int id) {
    return world.node(host(id));
  }

  public Node node(int id) {
    return running.get(id);
  }

  boolean serves(int id) {
    return serving.contains(id);
  }

  /// Starts nodes, and waits until they serve.
  public void start(int... ids) {
    IntStream.of(ids).forEach(this::launch);
    await("nodes serve", () -> IntStream.of(ids).allMatch(this::serves));
  }

  /// Begins a node's start.
  void launch(int id) {
    SimNode machine = machine(id);
    List<Ports.Directory> directories =
        paths.getOrDefault(id, List.of("data")).stream()
            .map(path -> new Ports.Directory(machine.disk(path), machine.loop("journal-" + path)))
            .toList();
    var ports =
        new Ports(
            List.of(machine.loop("loop-0"), machine.loop("loop-1")),
            machine.loop("quorum"),
            directories,
            machine.network(),
            machine.work(),
            machine.randomness(),
            new BugFailingMeter(machine.meter(), world, () -> expectsBugs));
    long messagesBefore = messagesFromOutside(ports);
    Node node =
        new Node(
            ports.with(store.port(machine)),
            settings(id),
            interception,
            reason -> failures.put(id, reason.getMessage()));
    Balancing.install(node);
    assertThat(messagesFromOutside(ports))
        .as("a real loop would run a message while the constructor still changes the loop's state")
        .isEqualTo(messagesBefore);
    running.put(id, node);
    machine.onDeath(
        () -> {
          running.remove(id);
          serving.remove(id);
        });
    node.start(Outcome.of(_ -> serving.add(id), cause -> failures.put(id, cause.getMessage())));
  }

  private static long messagesFromOutside(Ports ports) {
    return Stream.concat(ports.loops().stream(), Stream.of(ports.quorumLoop()))
        .mapToLong(loop -> ((SimLoop) loop).handOversFrom(null))
        .sum();
  }

  public void kill(int id) {
    machine(id).kill();
  }

  /// Stops a node as SIGTERM does.
  public void stop(int id) {
    boolean[] stopped = {false};
    node(id).stop(() -> stopped[0] = true);
    await("node " + id + " stops", () -> stopped[0]);
    kill(id);
  }

  /// Sets the log directories of a node's next start. A new path is an empty disk.
  void directories(int id, String... next) {
    paths.put(id, List.of(next));
  }

  /// Sets how a node takes part from its next start on.
  void cluster(int id, ClusterSettings next) {
    clusters.put(id, next);
  }

  /// Cuts a node off from the other nodes, but not from clients.
  public void isolate(int id) {
    IntStream.rangeClosed(1, count)
        .filter(other -> other != id)
        .forEach(other -> world.wires().cut(host(id), host(other)));
  }

  /// The newest image that any node has.
  public ClusterImage image() {
    return newest().image();
  }

  public int controller() {
    return newest().controllerId();
  }

  public PartitionState state(String topic, int partition) {
    return image().topic(topic).partitions().get(partition);
  }

  /// A connection to the listener that is for clients and brokers.
  public Caller caller(int id) {
    return new Caller(world.node("client"), new Network.Address(host(id), 9092));
  }

  /// A connection to the listener that is for clients only.
  public Caller outsideCaller(int id) {
    return new Caller(world.node("client"), new Network.Address(host(id), 9094));
  }

  public <A> A submit(Command<A> command) {
    List<A> answers = new ArrayList<>();
    newest().submit(command, PATIENCE_MS, answers::add);
    await("an answer to " + command, () -> !answers.isEmpty());
    return answers.getFirst();
  }

  /// Makes a topic with the default replication factor, and gives the nodes time to hear of it.
  public Uuid createTopic(String name, int partitions, String... configs) {
    Uuid id = OneNode.createTopic(caller(newest().context().id()), name, partitions, configs);
    world.runFor(100);
    return id;
  }

  /// Writes to the leader with acks=all.
  public ErrorCode produce(String topic, int partition, String... values) {
    Caller caller = caller(state(topic, partition).leader());
    var answer =
        caller.call(
            OneNode.produce(topic, partition, OneNode.batch(values)), 9, ProduceResponse.class);
    caller.close();
    return ErrorCode.of(OneNode.only(answer).errorCode());
  }

  /// Looks at a replica on its loop. The partition is null if the node does not hold it.
  public <T> T poll(int id, String topic, int partition, Function<Partition, T> poll) {
    Topic found = image().topic(topic);
    Shard owner = node(id).shards().getFirst().owner(found.id(), partition);
    List<T> seen = new ArrayList<>();
    owner.loop().post(() -> seen.add(poll.apply(owner.partition(found, partition))));
    await("a look at node " + id, () -> !seen.isEmpty());
    return seen.getFirst();
  }

  public NodeMetrics snapshot(int id) {
    List<NodeMetrics> reported = new ArrayList<>();
    node(id).collectMetrics(MetricsQuery.FIRST, reported::add);
    await("a survey of node " + id, () -> !reported.isEmpty());
    return reported.getFirst();
  }

  void configure(ConfigResource resource, String key, String value) {
    submit(Requests.setConfig(resource, key, value));
  }

  public void await(String what, BooleanSupplier condition) {
    if (!world.runUntil(condition, PATIENCE_MS)) {
      throw new AssertionError("never: " + what + "; failures: " + failures);
    }
  }

  private Node newest() {
    return serving.stream()
        .map(running::get)
        .max(Comparator.comparingLong(node -> node.metadata().index()))
        .orElseThrow();
  }

  private NodeSettings settings(int id) {
    SortedMap<String, String> fixed = new TreeMap<>(settings);
    fixed.put("node.id", String.valueOf(id));
    List<Peer> peers =
        IntStream.rangeClosed(1, voters)
            .mapToObj(voter -> new Peer(voter, new Network.Address(host(voter), 9093)))
            .toList();
    boolean votes = id <= voters;
    return new NodeSettings(
        new Configs(CATALOGUE, id, fixed),
        settings.get("cluster.id"),
        settings.containsKey("broker.rack") ? settings.get("broker.rack") + id : null,
        List.of(
            listener("PLAINTEXT", id, 9092),
            new NodeSettings.Listener(
                "OUTSIDE",
                outside,
                machine(id).network(),
                new Network.Address(host(id), 9094),
                null)),
        SessionLimits.DEFAULT,
        64 << 20,
        HeapBudget.onOneThread(128 << 20),
        OneNode.directorySettings(settings, Integer.MAX_VALUE)
            .withSizes(journal, CacheSettings.DEFAULT),
        quorum,
        clusters.getOrDefault(
            id,
            new ClusterSettings(
                new Discovery(peers, List.of(), votes),
                true,
                votes ? List.of(listener("CONTROLLER", id, 9093)) : List.of(),
                "PLAINTEXT",
                "",
                Map.of())),
        users);
  }

  private static NodeSettings.Listener listener(String name, int id, int port) {
    return new NodeSettings.Listener(
        name, ListenerSecurity.PLAINTEXT, null, new Network.Address(host(id), port), null);
  }

  /// The problems that a node's background jobs report.
  List<Problem> problems(int id) {
    Caller caller = caller(id);
    var answer =
        caller.call(
            DescribeActivityRequest.DEFAULT.withScope(ActivityScope.NODE.code()),
            0,
            DescribeActivityResponse.class);
    caller.close();
    return answer.problems().stream().map(Problem::of).toList();
  }
}
