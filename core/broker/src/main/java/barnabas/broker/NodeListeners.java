package barnabas.broker;

import barnabas.auth.Audit;
import barnabas.broker.session.Session;
import barnabas.broker.shard.Shard;
import barnabas.link.ProtocolDetector;
import barnabas.metadata.image.Broker;
import barnabas.world.ConnectionHandler;
import barnabas.world.Countdown;
import barnabas.world.Loop;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Opens and closes a node's listeners for clients, other brokers and the quorum. Owned by the
/// quorum's loop.
///
/// Controller listeners open at once. The others open after recovery, when the node has caught up
/// with a quorum, so that TCP probes and load balancers see whether it is ready.
final class NodeListeners {
  private final NodeContext node;
  private final NodeServices services;
  private final Ports world;
  private @Nullable ControllerListener tools;
  private final Map<Integer, Network.Listener> listeners = new TreeMap<>();
  private final List<Network.Listener> controllers = new ArrayList<>();
  private boolean closed;

  NodeListeners(NodeContext node, NodeServices services) {
    this.node = node;
    this.services = services;
    this.world = node.ports();
  }

  /// The listeners for clients and brokers, in the order of the settings.
  List<Network.Listener> all() {
    return List.copyOf(listeners.values());
  }

  /// Opens those for clients and brokers.
  void open(Runnable opened, Consumer<IOException> failed) {
    List<NodeSettings.Listener> wanted = node.settings().listeners();
    Countdown all = new Countdown(wanted.size(), opened);
    for (int i = 0; i < wanted.size(); i++) {
      int number = i;
      NodeSettings.Listener listener = wanted.get(i);
      boolean forBrokers = listener.name().equals(node.settings().cluster().interBrokerListener());
      var arrivals =
          new ListenerAcceptor(
              listener,
              loop -> new Session(services.listenerContexts(shard(loop)).get(number)),
              forBrokers ? new LinkAcceptor(node, services, listener).toShards() : null);
      arrivals.listen(
          world.loops(),
          Outcome.of(
              listening -> {
                listeners.put(number, listening);
                if (closed) {
                  listening.close();
                }
                all.arrived();
              },
              failed));
    }
  }

  /// Opens the controller listeners, if the node has any. The first is advertised to other nodes.
  void openController(Runnable opened, Consumer<IOException> failed) {
    List<NodeSettings.Listener> wanted = node.settings().cluster().controllerListeners();
    if (wanted.isEmpty()) {
      opened.run();
      return;
    }
    ControllerListener listenerContext = new ControllerListener(node, services);
    tools = listenerContext;
    Countdown all = new Countdown(wanted.size(), opened);
    for (NodeSettings.Listener listener : wanted) {
      Network.Acceptor nodes = new LinkAcceptor(node, services, listener).toQuorum();
      var arrivals = new ListenerAcceptor(listener, _ -> listenerContext.session(listener), nodes);
      arrivals.listen(
          List.of(world.quorumLoop()),
          Outcome.of(
              listening -> {
                controllers.add(listening);
                if (listener.name().equals(wanted.getFirst().name())) {
                  node.quorum().advertise(listener.name(), advertised(listener, listening));
                }
                all.arrived();
              },
              failed));
    }
  }

  /// The node's stored TLS and SASL configs are in force.
  ///
  /// @param any whether there are any
  void securityApplied(boolean any) {
    if (tools != null) {
      tools.securityApplied(any);
    }
  }

  /// The endpoints that are advertised to clients and other brokers.
  List<Broker.Endpoint> endpoints() {
    List<Broker.Endpoint> endpoints = new ArrayList<>();
    listeners.forEach(
        (number, listening) -> {
          NodeSettings.Listener listener = node.settings().listeners().get(number);
          Network.Address reported = advertised(listener, listening);
          endpoints.add(
              new Broker.Endpoint(
                  listener.name(), reported.host(), reported.port(), listener.securityProtocol()));
        });
    return endpoints;
  }

  /// Stops accepting connections from clients and brokers.
  void close() {
    closed = true;
    listeners.values().forEach(Network.Listener::close);
  }

  void closeController() {
    controllers.forEach(Network.Listener::close);
    if (tools != null) {
      tools.close();
    }
  }

  private Shard shard(Loop loop) {
    return node.shards().get(world.loops().indexOf(loop));
  }

  private static Network.Address advertised(
      NodeSettings.Listener listener, Network.Listener listening) {
    Network.Address reported =
        listener.advertised() == null ? listening.address() : listener.advertised();
    return reported.port() == 0
        ? new Network.Address(reported.host(), listening.address().port())
        : reported;
  }

  /// Hands each accepted connection of one listener to a session or a link. Used on all of its
  /// loops.
  private final class ListenerAcceptor implements Network.Acceptor {
    private final NodeSettings.Listener listener;
    private final Network.Acceptor clients;
    private final Network.@Nullable Acceptor nodes;

    /// @param nodes null if it takes no links
    ListenerAcceptor(
        NodeSettings.Listener listener,
        Network.Acceptor clients,
        Network.@Nullable Acceptor nodes) {
      this.listener = listener;
      this.clients = clients;
      this.nodes = nodes;
    }

    void listen(List<Loop> loops, Outcome<Network.Listener> outcome) {
      Objects.requireNonNullElse(listener.network(), world.network())
          .listen(world.quorumLoop(), listener.bind(), loops, this, outcome);
    }

    @Override
    public ConnectionHandler accepted(Loop loop) {
      Network.Acceptor links = nodes;
      return links == null
          ? clients.accepted(loop)
          : new ProtocolDetector(loop, () -> links.accepted(loop), () -> clients.accepted(loop));
    }

    @Override
    public void handshakeFailed(Loop loop, Network.Address remote, String reason) {
      var who = new Audit.Actor("", remote.toString(), listener.name(), null);
      services.authenticationContext(loop).audit().loginFailed(who, "SSL", reason);
    }

    @Override
    public String listenerName() {
      return listener.name();
    }

    /// Nodes get in also when clients have taken all connections.
    @Override
    public Network.@Nullable Acceptor beyondLimits() {
      return nodes;
    }
  }
}
