package barnabas.broker;

import barnabas.auth.ClientMechanism;
import barnabas.auth.SecurityProtocol;
import barnabas.broker.shard.ClusterTrust;
import barnabas.broker.shard.Shard;
import barnabas.link.DialCredentials;
import barnabas.link.Links;
import barnabas.link.NodeAuthenticator;
import barnabas.link.NodeTrust;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.image.ClusterImage;
import barnabas.world.ConnectionHandler;
import barnabas.world.Loop;
import barnabas.world.Network;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the acceptors for connections from other nodes to a listener. Used on the quorum's loop.
record LinkAcceptor(NodeContext node, NodeServices services, NodeSettings.Listener listener) {
  private static final Logger LOG = LoggerFactory.getLogger(LinkAcceptor.class);

  Network.Acceptor toQuorum() {
    NodeTrust trust =
        trust(this::quorumImage, node.metadata()::hasCaughtUp, node.quorum()::voterHosts);
    Supplier<ConnectionHandler> handlers = handlers(node.links(), trust, true);
    return _ -> handlers.get();
  }

  Network.Acceptor toShards() {
    List<Supplier<ConnectionHandler>> handlers =
        node.shards().stream()
            .map(shard -> handlers(shard.links(), trust(shard), shard.number() == 0))
            .toList();
    return loop -> handlers.get(node.ports().loops().indexOf(loop)).get();
  }

  /// A shard gets its first image after the node's registration, so that image has a broker.
  private NodeTrust trust(Shard shard) {
    return trust(shard::image, () -> !shard.image().brokers().isEmpty(), List::of);
  }

  private NodeTrust trust(
      Supplier<ClusterImage> image, BooleanSupplier caughtUp, Supplier<List<String>> voterHosts) {
    NodeSettings settings = node.settings();
    return new ClusterTrust(
        settings.configs(), settings.cluster().discovery(), image, caughtUp, voterHosts);
  }

  /// A log that is being replayed has users and ACLs that were deleted long ago.
  private ClusterImage quorumImage() {
    return node.metadata().hasCaughtUp() ? node.image() : ClusterImage.EMPTY;
  }

  /// @param warns whether this is the loop that logs the listener's warnings
  private Supplier<ConnectionHandler> handlers(Links links, NodeTrust trust, boolean warns) {
    if (isPlain(listener) && !guardsClients()) {
      return links::accept;
    }
    NodeAuthenticator gate = gate(links, trust);
    if (warns && gate.letsAnybodyIn()) {
      LOG.warn(
          "anyone who can connect to the listener {} at {} can act as a node, and so read and change everything; enable SASL or set ssl.client.auth=required",
          listener.name(),
          listener.bind());
    }
    return gate::accept;
  }

  private boolean guardsClients() {
    return AccessPolicy.of(node.settings().configs().fixed()) != null
        || !node.settings().listeners().stream().allMatch(LinkAcceptor::isPlain);
  }

  private NodeAuthenticator gate(Links links, NodeTrust trust) {
    Loop loop = links.loop();
    String host = Objects.requireNonNullElse(listener.advertised(), listener.bind()).host();
    return new NodeAuthenticator(
        links,
        new NodeAuthenticator.Listener(listener.name(), listener.security(), dialling()),
        trust,
        services.authenticationContext(loop).audit(),
        new ClientMechanism.Context(loop, node.ports().work(), node.ports().randomness(), host));
  }

  private DialCredentials dialling() {
    return isPlain(listener)
        ? DialCredentials.PLAIN
        : Objects.requireNonNull(
            node.settings().cluster().dialling().get(listener.name()), listener.name());
  }

  private static boolean isPlain(NodeSettings.Listener listener) {
    return listener.security().protocol() == SecurityProtocol.PLAINTEXT;
  }
}
