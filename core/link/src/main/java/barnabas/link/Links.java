package barnabas.link;

import barnabas.world.ConnectionHandler;
import barnabas.world.Loop;
import barnabas.world.Network;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The links between one loop and other nodes, and the services that the loop offers over them.
/// Owned by that loop. The quorum's loop accepts on the controller listener, the others on the
/// inter-broker listener.
public final class Links {
  /// A link that receives nothing for this long is closed, since its peer may have lost power.
  public static final long SILENT_MS_MAX = 60_000;

  private static final Logger LOG = LoggerFactory.getLogger(Links.class);
  private static final long HANDSHAKE_MS_MAX = 3_000;
  private static final long WARNING_PAUSE_NANOS = 10_000_000_000L;

  private final Loop loop;
  private final Network network;
  private final int nodeId;
  private final Map<Service, Supplier<? extends LinkHandler>> services =
      new EnumMap<>(Service.class);
  private final Set<Link> links = new LinkedHashSet<>();
  private @Nullable Connector connector;
  private String clusterId = "";
  private short level = Hello.DEFAULT.level();
  private short levelMin;
  private int recoveries;
  private int recoveriesMin;
  private @Nullable Long warnedNanos;
  private boolean sweeping;
  private boolean closed;

  public Links(Loop loop, Network network, int nodeId) {
    this.loop = loop;
    this.network = network;
    this.nodeId = nodeId;
  }

  public Loop loop() {
    return loop;
  }

  /// This node's id.
  public int nodeId() {
    return nodeId;
  }

  /// Makes outgoing links use their listener's TLS and SASL settings. Call it before the first
  /// link.
  public void secure(Connector secured) {
    connector = secured;
  }

  /// A node at one of its listeners. The result equals a peer known only by address, unless the
  /// listener needs different connection settings.
  public Peer peer(int peerId, String listener, Network.Address address) {
    boolean usual = connector == null || connector.isUsual(listener);
    return new Peer(peerId, address, usual ? "" : listener);
  }

  /// Sets this node's cluster id. Until both sides know theirs, only [Service#QUORUM] is served.
  public void join(String cluster) {
    clusterId = cluster;
  }

  /// Sets the highest `barnabas.version` level that this node announces. Call it before the first
  /// link.
  public void announceLevel(short highest) {
    level = highest;
  }

  /// Sets how often this node's cluster was recovered from a lost quorum (ADR 29).
  ///
  /// @param required whether to reject the nodes that announce fewer recoveries
  public void announceRecoveries(int count, boolean required) {
    recoveries = count;
    recoveriesMin = required ? count : 0;
  }

  /// Rejects nodes that do not support the cluster's level, since they would misread messages.
  public void requireLevel(short lowest) {
    if (lowest <= levelMin) {
      return;
    }
    levelMin = lowest;
    for (Link link : links) {
      String reason = link.isOpen() ? tooOld(link.peerId(), link.peerLevel()) : null;
      if (reason != null) {
        // The caller may be in the middle of a message of this very link.
        loop.post(() -> link.close(reason));
      }
    }
  }

  /// The levels that this node and those with an open link have announced, by node id. The newest
  /// link counts, since an older one may be left from a process that lost its power.
  public SortedMap<Integer, Short> levels() {
    SortedMap<Integer, Short> levels = new TreeMap<>();
    for (Link link : links) {
      if (link.isOpen()) {
        levels.put(link.peerId(), link.peerLevel());
      }
    }
    levels.put(nodeId, level);
    return levels;
  }

  /// Offers a service. May be called before the loop runs.
  ///
  /// @param handlers asked once for each link
  public void serve(Service service, Supplier<? extends LinkHandler> handlers) {
    services.put(service, handlers);
  }

  /// Connects once. The handler is notified later that the link opened or closed. See also
  /// [Dialer].
  public Link dial(Peer peer, Service service, LinkHandler handler) {
    Connector secured = connector;
    if (secured == null || secured.dialling(peer.listener()).isPlain()) {
      return dialPlain(peer, service, handler, Link::socket);
    }
    Link link = add(hello(peer, service), DialledLogin.LIMITS.timeoutMs(), handler);
    if (!closed) {
      secured.connect(loop, network, peer, link.socket());
    }
    return link;
  }

  /// Checks, without credentials, whether a broker listens at its inter-broker address. If so, the
  /// handler gets `opened` and must close the link.
  ///
  /// @param plain whether that listener is plaintext; if not, a TCP connection is proof enough
  public Link probe(Peer broker, boolean plain, LinkHandler handler) {
    // Any service of that listener would do; this one keeps nothing for a link.
    return dialPlain(broker, Service.REPAIR, handler, plain ? Link::socket : Link::muteSocket);
  }

  /// The handler for a connection whose peer is trusted as a node. See also [NodeAuthenticator].
  public ConnectionHandler accept() {
    return add(null, HANDSHAKE_MS_MAX, (_, _) -> {}).socket();
  }

  /// Closes all links permanently. Dialers stop.
  public void close() {
    closed = true;
    List.copyOf(links).forEach(link -> link.close("the node is stopping"));
  }

  boolean isClosed() {
    return closed;
  }

  private Link dialPlain(
      Peer peer, Service service, LinkHandler handler, Function<Link, ConnectionHandler> socket) {
    Link link = add(hello(peer, service), HANDSHAKE_MS_MAX, handler);
    if (!closed) {
      network.connect(loop, peer.address(), socket.apply(link));
    }
    return link;
  }

  private Hello hello(Peer peer, Service service) {
    return new Hello(clusterId, nodeId, peer.nodeId(), service.id(), level, recoveries);
  }

  private Link add(@Nullable Hello hello, long timeoutMs, LinkHandler handler) {
    loop.requireCurrent();
    Link link = new Link(this, hello, timeoutMs, handler);
    links.add(link);
    sweepLater();
    return link;
  }

  void forget(Link link) {
    links.remove(link);
  }

  /// The reason for rejecting a node, or null if it is accepted.
  @Nullable String refusal(Hello hello, Network.Address from) {
    String mistake = mistake(hello);
    if (mistake != null) {
      warn(from, mistake);
      return mistake;
    }
    boolean joined = !clusterId.isEmpty() && !hello.clusterId().isEmpty();
    boolean ready = !closed && (joined || hello.service() == Service.QUORUM.id());
    return ready ? null : "node " + nodeId + " is starting or stopping";
  }

  private @Nullable String mistake(Hello hello) {
    if (!clusterId.isEmpty()
        && !hello.clusterId().isEmpty()
        && !clusterId.equals(hello.clusterId())) {
      return "node %d belongs to cluster %s, but node %d to cluster %s"
          .formatted(nodeId, clusterId, hello.nodeId(), printable(hello.clusterId()));
    }
    if (hello.expectedNodeId() != Peer.ANY && hello.expectedNodeId() != nodeId) {
      return "node %d expects node %d at the address of node %d"
          .formatted(hello.nodeId(), hello.expectedNodeId(), nodeId);
    }
    if (hello.recoveries() < recoveriesMin) {
      return "the metadata of node %d is from before the cluster's recovery. Stop that node, and run 'barnabas cluster rejoin' on it"
          .formatted(hello.nodeId());
    }
    Service service = Service.of(hello.service());
    return service != null && services.containsKey(service)
        ? tooOld(hello.nodeId(), hello.level())
        : "this listener of node %d does not serve %s; see controller.listener.names and inter.broker.listener.name"
            .formatted(nodeId, service == null ? hello.service() : service);
  }

  /// Why a node's release can't be in this cluster, or null if it can.
  @Nullable String tooOld(int peerId, short peerLevel) {
    return peerLevel >= levelMin
        ? null
        : "the release of node %d is too old: the cluster is at level %d of barnabas.version. Upgrade that node"
            .formatted(peerId, levelMin);
  }

  Welcome welcome() {
    return new Welcome(nodeId, level);
  }

  LinkHandler handler(Hello welcome) {
    return Objects.requireNonNull(services.get(Service.of(welcome.service()))).get();
  }

  /// Rate-limited, because a misconfigured node reconnects constantly.
  void warn(Network.Address remote, String reason) {
    if (warnedNanos == null || loop.nanos() - warnedNanos >= WARNING_PAUSE_NANOS) {
      warnedNanos = loop.nanos();
      LOG.warn("closed the link with {}: {}", remote, reason);
    }
  }

  /// Makes untrusted text safe to log.
  static String printable(String text) {
    return text.replaceAll("\\p{Cntrl}", "?");
  }

  private void sweepLater() {
    if (!sweeping && !links.isEmpty()) {
      sweeping = true;
      loop.after(SILENT_MS_MAX / 2, this::sweep);
    }
  }

  private void sweep() {
    sweeping = false;
    for (Link link : List.copyOf(links)) {
      if (link.silentMs() > SILENT_MS_MAX) {
        link.close("idle for too long");
      }
    }
    sweepLater();
  }
}
