package barnabas.host.config;

import barnabas.world.Network;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/// The addresses of a local cluster on the loopback interface. Node ids start at 1, and each node
/// is both broker and controller.
///
/// @param ports the client ports in order of node id, then the controller ports
public record LocalNodes(List<Integer> ports) {

  /// More voters than this only make the quorum slower.
  public static final int COUNT_MAX = 7;

  public static final String HOST = "127.0.0.1";

  public LocalNodes {
    ports = List.copyOf(ports);
  }

  /// @param firstPort the first of consecutive ports, or 0 for any that are free now
  public static LocalNodes of(int count, int firstPort) throws IOException {
    List<Integer> ports = new ArrayList<>();
    if (firstPort == 0) {
      addFree(ports, 2 * count);
    }
    while (ports.size() < 2 * count) {
      ports.add(firstPort + ports.size());
    }
    return new LocalNodes(ports);
  }

  /// A port of [#HOST] that is free now, and [reserved][#reserve].
  public static int freePort() throws IOException {
    return of(1, 0).ports().getFirst();
  }

  /// Keeps each port open until all are found, so that none is returned twice.
  private static void addFree(List<Integer> ports, int count) throws IOException {
    if (count > 0) {
      try (var free = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
        ports.add(free.getLocalPort());
        reserve(free);
        addFree(ports, count - 1);
      }
    }
  }

  /// Leaves a connection of the port in TIME_WAIT. For a minute, Linux then gives the port to no
  /// socket that asks for any port, but lets a listener with SO_REUSEADDR bind it.
  private static void reserve(ServerSocket listener) throws IOException {
    if ("Linux".equals(System.getProperty("os.name"))) {
      try (var _ = SocketChannel.open(listener.getLocalSocketAddress())) {
        listener.accept().close();
      }
    }
  }

  public int count() {
    return ports.size() / 2;
  }

  /// Where clients reach a node.
  public Network.Address forClients(int nodeId) {
    return new Network.Address(HOST, ports.get(nodeId - 1));
  }

  public Network.Address forControllers(int nodeId) {
    return new Network.Address(HOST, ports.get(count() + nodeId - 1));
  }

  /// `bootstrap.servers` with all nodes.
  public String bootstrapServers() {
    var servers = new StringJoiner(",");
    for (int id = 1; id <= count(); id++) {
      servers.add(forClients(id).toString());
    }
    return servers.toString();
  }

  /// The settings that make a node a member, by Kafka's keys.
  public SortedMap<String, String> keys(int nodeId) {
    var voters = new StringJoiner(",");
    for (int id = 1; id <= count(); id++) {
      voters.add(id + "@" + forControllers(id));
    }
    SortedMap<String, String> keys = new TreeMap<>();
    keys.put("node.id", Integer.toString(nodeId));
    keys.put("process.roles", "broker,controller");
    keys.put(QuorumKeys.VOTERS, voters.toString());
    keys.put(Listeners.CONTROLLER_NAMES, "CONTROLLER");
    keys.put(
        Listeners.BOUND,
        "PLAINTEXT://" + forClients(nodeId) + ",CONTROLLER://" + forControllers(nodeId));
    return keys;
  }

  /// The same with a log directory of its own within a folder.
  public SortedMap<String, String> keys(int nodeId, Path folder) {
    SortedMap<String, String> keys = keys(nodeId);
    keys.put("log.dirs", folder.resolve("node-" + nodeId).toString());
    return keys;
  }

  /// Whether a key differs from node to node, or says how they find each other.
  public boolean decides(String key) {
    return keys(1).containsKey(key)
        || List.of("broker.id", Listeners.ADVERTISED, QuorumKeys.BOOTSTRAP).contains(key);
  }
}
