package barnabas.copy.standby;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.ListenerSecurity;
import barnabas.broker.Node;
import barnabas.broker.NodeSettings;
import barnabas.broker.Ports;
import barnabas.broker.session.SessionLimits;
import barnabas.link.Peer;
import barnabas.log.compaction.CompactorSettings;
import barnabas.log.directory.LogDirectorySettings;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.quorum.Discovery;
import barnabas.quorum.QuorumSettings;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimObjectStore;
import barnabas.sim.ports.SimWorld;
import barnabas.world.HeapBudget;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Real nodes on simulated machines `NAME-1`, `NAME-2` and so on.
final class SimulatedCluster {
  private static final ConfigCatalogue CATALOGUE = ConfigCatalogue.load();
  private static final int PORT = 9092;
  private static final int QUORUM_PORT = 9093;

  final String name;
  final List<SimNode> machines = new ArrayList<>();

  private final SimWorld world;
  private final Set<SimNode> running = new HashSet<>();
  private final Map<SimNode, Node> serving = new LinkedHashMap<>();
  private final Map<String, String> settings;
  private final SimObjectStore store;

  /// The disks of all nodes and the bucket, at one moment.
  record Snapshot(List<SimMedium.Image> disks, Map<String, byte[]> objects) {}

  SimulatedCluster(SimWorld world, String name, int count) {
    this(world, name, count, Map.of());
  }

  SimulatedCluster(SimWorld world, String name, int count, Map<String, String> settings) {
    this.settings = settings;
    this.world = world;
    this.name = name;
    this.store = new SimObjectStore(world);
    for (int id = 1; id <= count; id++) {
      machines.add(world.node(name + "-" + id));
    }
    startAll();
  }

  String address() {
    return machines.stream().map(each -> each.name() + ":" + PORT).collect(Collectors.joining(","));
  }

  void startAll() {
    machines.forEach(this::launch);
    assertThat(world.runUntil(() -> serving.size() == machines.size(), 120_000))
        .as("%s serves", name)
        .isTrue();
  }

  ClusterImage image() {
    return serving.values().iterator().next().image();
  }

  /// Those of the running nodes.
  List<ClusterImage> images() {
    return serving.values().stream().map(Node::image).toList();
  }

  /// A topic's config that is in force.
  String config(ClusterImage image, String topic, String key) {
    return new Configs(CATALOGUE, 1, new TreeMap<>(settings))
        .topic(image, image.configs(ConfigResource.topic(topic)), key);
  }

  Network.Address addressOf(int id) {
    return new Network.Address(name + "-" + id, PORT);
  }

  Snapshot snapshot() {
    return new Snapshot(
        machines.stream().map(each -> each.medium("data").image()).toList(),
        Map.copyOf(store.objects()));
  }

  void startFrom(Snapshot snapshot) {
    machines.forEach(SimNode::kill);
    for (int index = 0; index < machines.size(); index++) {
      machines.get(index).medium("data").become(snapshot.disks.get(index));
    }
    store.objects().clear();
    store.objects().putAll(snapshot.objects);
    startAll();
  }

  boolean isWhole() {
    return serving.size() == machines.size();
  }

  void launch(SimNode machine) {
    if (!running.add(machine)) {
      return;
    }
    var ports =
        new Ports(
            List.of(machine.loop("loop-0"), machine.loop("loop-1")),
            machine.loop("quorum"),
            List.of(new Ports.Directory(machine.disk("data"), machine.loop("journal"))),
            machine.network(),
            machine.work(),
            machine.randomness(),
            machine.meter());
    if (settings.containsKey("remote.log.storage.url")) {
      ports = ports.with(store.port(machine));
    }
    var node = new Node(ports, settings(machines.indexOf(machine) + 1), SimulatedCluster::fail);
    machine.onDeath(
        () -> {
          running.remove(machine);
          serving.remove(machine);
        });
    node.start(Outcome.of(_ -> serving.put(machine, node), SimulatedCluster::fail));
  }

  private static void fail(Throwable cause) {
    throw new AssertionError("a node has failed", cause);
  }

  private NodeSettings settings(int id) {
    String replicas = Integer.toString(machines.size());
    SortedMap<String, String> fixed = new TreeMap<>(settings);
    fixed.put("node.id", Integer.toString(id));
    fixed.put("default.replication.factor", replicas);
    fixed.put("offsets.topic.num.partitions", "2");
    fixed.put("transaction.state.log.num.partitions", "3");
    fixed.put("group.initial.rebalance.delay.ms", "0");
    List<Peer> voters =
        IntStream.rangeClosed(1, machines.size())
            .mapToObj(
                voter -> new Peer(voter, new Network.Address(name + "-" + voter, QUORUM_PORT)))
            .toList();
    return new NodeSettings(
        new Configs(CATALOGUE, id, fixed),
        null,
        null,
        List.of(listener("PLAINTEXT", id, PORT)),
        SessionLimits.DEFAULT,
        64 << 20,
        HeapBudget.onOneThread(128 << 20),
        directorySettings(),
        QuorumSettings.DEFAULT,
        new barnabas.broker.ClusterSettings(
            new Discovery(voters, List.of(), true),
            true,
            List.of(listener("CONTROLLER", id, QUORUM_PORT)),
            "PLAINTEXT",
            "",
            Map.of()),
        List.of());
  }

  /// Compaction follows the writers closely.
  private LogDirectorySettings directorySettings() {
    LogDirectorySettings usual = LogDirectorySettings.DEFAULT;
    return new LogDirectorySettings(
        usual.checkpointMs(),
        usual.checkpointBytes(),
        0,
        Long.parseLong(
            settings.getOrDefault(
                "log.retention.check.interval.ms", Long.toString(usual.retentionIntervalMs()))),
        usual.journal(),
        usual.cache(),
        new CompactorSettings(true, 700, 2 << 20, 0.9, Double.MAX_VALUE, 64 << 10),
        usual.scrub(),
        usual.producersMax(),
        Integer.MAX_VALUE,
        usual.unload());
  }

  private NodeSettings.Listener listener(String listener, int id, int port) {
    return new NodeSettings.Listener(
        listener,
        ListenerSecurity.PLAINTEXT,
        null,
        new Network.Address(name + "-" + id, port),
        null);
  }
}
