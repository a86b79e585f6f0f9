package barnabas.broker;

import barnabas.broker.session.Session;
import barnabas.metadata.Broker;
import barnabas.world.ConnectionHandler;
import barnabas.world.Loop;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Where a node listens: for clients, for other brokers, and for the quorum. Owned by the quorum's
/// loop.
///
/// Connections are accepted from the beginning, and wait; so a port in use is noticed at once and a
/// client that is early need not come back.
final class NodeListeners {
  private final Node node;
  private final World world;
  private @Nullable ControllerDesk tools;
  private final Map<Integer, Network.Listener> listeners = new TreeMap<>();
  private Network.@Nullable Listener controller;

  NodeListeners(Node node) {
    this.node = node;
    this.world = node.world();
  }

  /// Those for clients and brokers, in the order of the settings.
  List<Network.Listener> all() {
    return List.copyOf(listeners.values());
  }

  /// Opens those for clients and brokers.
  void open(Runnable opened, Consumer<IOException> failed) {
    List<NodeSettings.Listener> wanted = node.settings().listeners();
    Countdown all = new Countdown(wanted.size(), opened);
    for (int i = 0; i < wanted.size(); i++) {
      int number = i;
      world
          .network()
          .listen(
              world.quorumLoop(),
              wanted.get(i).bind(),
              world.loops(),
              acceptor(number),
              Outcome.of(
                  listening -> {
                    listeners.put(number, listening);
                    all.arrived();
                  },
                  failed));
    }
  }

  /// Opens the controller listener, if the node has one.
  void openController(Runnable opened, Consumer<IOException> failed) {
    NodeSettings.Listener wanted = node.settings().cluster().controllerListener();
    if (wanted == null) {
      opened.run();
      return;
    }
    ControllerDesk desk = new ControllerDesk(node);
    tools = desk;
    world
        .network()
        .listen(
            world.quorumLoop(),
            wanted.bind(),
            List.of(world.quorumLoop()),
            new ForNodes(
                _ -> node.links().accept(() -> desk.session(wanted)), _ -> node.links().accept()),
            Outcome.of(
                listening -> {
                  controller = listening;
                  node.quorum().advertise(wanted.name(), advertised(wanted, listening));
                  opened.run();
                },
                failed));
  }

  /// What clients and other brokers are told.
  List<Broker.Endpoint> endpoints() {
    List<Broker.Endpoint> endpoints = new ArrayList<>();
    listeners.forEach(
        (number, listening) -> {
          NodeSettings.Listener listener = node.settings().listeners().get(number);
          Network.Address told = advertised(listener, listening);
          endpoints.add(
              new Broker.Endpoint(
                  listener.name(), told.host(), told.port(), listener.securityProtocol()));
        });
    return endpoints;
  }

  /// Takes no more clients and brokers.
  void close() {
    listeners.values().forEach(Network.Listener::close);
  }

  void closeController() {
    if (controller != null) {
      controller.close();
    }
    if (tools != null) {
      tools.close();
    }
  }

  private Network.Acceptor acceptor(int listener) {
    Network.Acceptor clients = loop -> new Session(node.desks(shard(loop)).get(listener));
    String name = node.settings().listeners().get(listener).name();
    if (!name.equals(node.settings().cluster().interBrokerListener())) {
      return clients;
    }
    return new ForNodes(
        loop -> shard(loop).links().accept(() -> clients.accepted(loop)),
        loop -> shard(loop).links().accept());
  }

  private Shard shard(Loop loop) {
    return node.shards().get(world.loops().indexOf(loop));
  }

  private static Network.Address advertised(
      NodeSettings.Listener listener, Network.Listener listening) {
    Network.Address told =
        listener.advertised() == null ? listening.address() : listener.advertised();
    return told.port() == 0 ? new Network.Address(told.host(), listening.address().port()) : told;
  }

  /// A listener that lets nodes in also when clients have taken all connections.
  private record ForNodes(Network.Acceptor withinLimits, Network.Acceptor beyondLimits)
      implements Network.Acceptor {
    @Override
    public ConnectionHandler accepted(Loop loop) {
      return withinLimits.accepted(loop);
    }
  }
}
