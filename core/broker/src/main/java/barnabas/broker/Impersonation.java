package barnabas.broker;

import barnabas.broker.session.ImpersonatedUser;
import barnabas.broker.shard.Shard;
import barnabas.link.Link;
import barnabas.link.LinkHandler;
import barnabas.link.Links;
import barnabas.link.Service;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.RecoveredImage;
import barnabas.world.Connection;
import barnabas.world.ConnectionHandler;
import barnabas.world.Disconnect;
import barnabas.world.Loop;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Connects the console's Kafka clients to all brokers on behalf of its users (ADR 26). Owned by
/// the loop of those clients.
///
/// Another broker is reached over a link, on which this node authenticates as a node. A single node
/// accepts no links, so the own broker is reached at a loopback port that requires a secret.
public final class Impersonation {
  /// The bootstrap address of the clients, which stands for the own broker.
  public static final Network.Address OWN_BROKER = new Network.Address("this-node", 9092);

  private static final int SECRET_BYTES = 32;
  private static final byte[] NO_SECRET = {};

  private final NodeContext node;
  private final Loop loop;
  private final Links links;
  private final byte[] secret;
  private final Network.Listener ownPort;

  private Impersonation(NodeContext node, Loop loop, byte[] secret, Network.Listener ownPort) {
    this.node = node;
    this.loop = loop;
    this.links =
        NodeContext.newLinks(
            node.ports(), node.settings(), loop, node.settings().cluster().interBrokerListener());
    this.secret = secret;
    this.ownPort = ownPort;
  }

  static void open(
      NodeContext node, NodeServices services, Loop loop, Outcome<Impersonation> outcome) {
    var secret = ByteBuffer.allocate(SECRET_BYTES);
    while (secret.hasRemaining()) {
      secret.putLong(node.ports().randomness().nextLong());
    }
    List<Loop> loops = node.ports().loops();
    node.ports()
        .network()
        .listen(
            node.ports().quorumLoop(),
            new Network.Address("127.0.0.1", 0),
            loops,
            on -> session(node, services, node.shards().get(loops.indexOf(on)), secret.array()),
            Outcome.of(
                port -> outcome.done(new Impersonation(node, loop, secret.array(), port)),
                outcome::failed));
  }

  /// Accepts the connections of other nodes' consoles.
  static void serve(NodeContext node, NodeServices services, Shard shard) {
    shard
        .links()
        .serve(
            Service.IMPERSONATION,
            () -> new HandOver(() -> session(node, services, shard, NO_SECRET), _ -> {}));
  }

  /// A network on which clients need no credentials, and have the permissions of this user.
  public Network networkOf(ImpersonatedUser user) {
    return new Network() {
      @Override
      public void listen(
          Loop owner,
          Address address,
          List<Loop> loops,
          Acceptor acceptor,
          Outcome<Listener> done) {
        throw new UnsupportedOperationException("clients do not listen");
      }

      @Override
      public void connect(Loop on, Address address, ConnectionHandler client) {
        image(image -> loop.post(() -> dial(image, address, user, client)));
      }
    };
  }

  /// The node's metadata. Callable on any thread.
  ///
  /// @param then called on the quorum's loop
  public void image(Consumer<ClusterImage> then) {
    node.ports().quorumLoop().post(() -> then.accept(node.image()));
  }

  public int nodeId() {
    return node.id();
  }

  public Configs configs() {
    return node.settings().configs();
  }

  /// Closes the loopback port. Callable on any thread.
  public void close() {
    node.ports().quorumLoop().post(ownPort::close);
  }

  private void dial(
      ClusterImage image,
      Network.Address address,
      ImpersonatedUser user,
      ConnectionHandler client) {
    Broker broker = address.equals(OWN_BROKER) ? null : brokerAt(image, address);
    Broker.Endpoint endpoint = broker == null ? null : broker.interBrokerEndpoint();
    if (address.equals(OWN_BROKER) || (broker != null && broker.id() == node.id())) {
      node.ports().network().connect(loop, ownPort.address(), new Client(client, user, secret));
    } else if (broker == null || endpoint == null) {
      client.closed("no broker of this cluster has that address");
    } else {
      links.join(image.clusterId());
      links.announceRecoveries(RecoveredImage.recoveries(image), false);
      links.dial(
          links.peer(broker.id(), endpoint.listener(), endpoint.address()),
          Service.IMPERSONATION,
          new HandOver(() -> new Client(client, user, NO_SECRET), client::closed));
    }
  }

  /// Nodes on different machines may advertise the same loopback address to clients, but the
  /// sessions report the addresses of the inter-broker listener.
  private @Nullable Broker brokerAt(ClusterImage image, Network.Address address) {
    String listener = node.settings().listeners().get(listenerIndex(node)).name();
    return image.brokers().values().stream()
        .filter(
            each ->
                each.endpoint(listener) instanceof Broker.Endpoint it
                    && it.address().equals(address))
        .min(Comparator.comparing(Broker::fenced))
        .orElse(null);
  }

  private static ConnectionHandler session(
      NodeContext node, NodeServices services, Shard shard, byte[] secret) {
    return new ImpersonatedSession(
        services.listenerContexts(shard).get(listenerIndex(node)), secret);
  }

  /// That of the inter-broker listener, which all brokers have, or else the first.
  private static int listenerIndex(NodeContext node) {
    List<String> names =
        node.settings().listeners().stream().map(NodeSettings.Listener::name).toList();
    String shared = node.settings().cluster().interBrokerListener();
    return shared == null ? 0 : Math.max(0, names.indexOf(shared));
  }

  private record HandOver(Supplier<ConnectionHandler> next, Consumer<String> failed)
      implements LinkHandler {
    @Override
    public void opened(Link link) {
      link.handOver(next.get());
    }

    @Override
    public void received(Link link, ByteBuffer message) {
      throw new IllegalStateException("the link was handed over");
    }

    @Override
    public void closed(Link link, String reason) {
      failed.accept(reason);
    }
  }

  /// Names the user before the client's first request.
  private static final class Client implements ConnectionHandler {
    private final ConnectionHandler client;
    private final ImpersonatedUser user;
    private final byte[] secret;

    Client(ConnectionHandler client, ImpersonatedUser user, byte[] secret) {
      this.client = client;
      this.user = user;
      this.secret = secret;
    }

    @Override
    public void opened(Connection connection) {
      connection.send(ImpersonatedSession.firstFrame(secret, user));
      client.opened(connection);
    }

    @Override
    public ByteBuffer readBuffer() {
      return client.readBuffer();
    }

    @Override
    public void received(int count) {
      client.received(count);
    }

    @Override
    public void drained() {
      client.drained();
    }

    @Override
    public void closed(String reason) {
      client.closed(reason);
    }

    @Override
    public void closed(Disconnect reason) {
      client.closed(reason);
    }
  }
}
