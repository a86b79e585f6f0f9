package barnabas.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The nodes of a cluster on loopback, with ids from 1. The first nodes are brokers and voters,
/// later ones only brokers. The creating thread adds the nodes.
public final class LocalCluster implements AutoCloseable {
  private final List<String> clients;
  private final List<String> controllers;
  private final List<Node> nodes = new ArrayList<>();

  /// @param clients each node's plaintext listener, as `host:port`
  /// @param controllers each voter's controller listener
  public LocalCluster(List<String> clients, List<String> controllers) {
    this.clients = clients;
    this.controllers = controllers;
  }

  public static LocalCluster onFreePorts(int voters) {
    return new LocalCluster(freeAddresses(voters), freeAddresses(voters));
  }

  /// The value of `controller.quorum.voters` for the controller listeners of the first nodes.
  public static String voters(List<String> controllers) {
    return IntStream.range(0, controllers.size())
        .mapToObj(index -> (index + 1) + "@" + controllers.get(index))
        .collect(Collectors.joining(","));
  }

  /// Adds the node with the next id, and does not start it.
  ///
  /// @param moreListeners each after a comma
  public Node add(
      Distribution distribution, Path log, String moreListeners, List<String> settings) {
    int id = nodes.size() + 1;
    boolean votes = id <= controllers.size();
    String controller = votes ? ",CONTROLLER://" + controllers.get(id - 1) : "";
    Stream<String> own =
        Stream.of(
            "process.roles=broker" + (votes ? ",controller" : ""),
            "node.id=" + id,
            "controller.quorum.voters=" + voters(controllers),
            "controller.listener.names=CONTROLLER",
            "listeners=PLAINTEXT://" + address(id) + controller + moreListeners);
    nodes.add(new Node(distribution, log, Stream.concat(own, settings.stream()).toList()));
    return nodes.getLast();
  }

  public Node node(int id) {
    return nodes.get(id - 1);
  }

  public String address(int id) {
    return clients.get(id - 1);
  }

  /// The voters' addresses for clients.
  public String bootstrapServers() {
    return String.join(",", clients.subList(0, controllers.size()));
  }

  /// Starts the nodes that are new, stopped or killed, and does not wait for them.
  public void start() throws IOException {
    for (Node node : nodes) {
      if (!node.isAlive()) {
        requireNoExit();
        node.start();
      }
    }
  }

  /// @throws AssertionError if a node has exited by itself
  public void requireNoExit() {
    for (Node node : nodes) {
      if (node.hasExitedByItself()) {
        throw new AssertionError("the node of " + node.log() + " has exited");
      }
    }
  }

  @Override
  public void close() {
    nodes.forEach(Node::close);
  }

  private static List<String> freeAddresses(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(Ports::hostOf)
        .map(host -> host.getHostAddress() + ":" + Ports.free(host))
        .toList();
  }
}
