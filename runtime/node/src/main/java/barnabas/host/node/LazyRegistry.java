package barnabas.host.node;

import barnabas.broker.Node;
import barnabas.host.config.GivenSettings;
import barnabas.host.config.HttpSetting;
import barnabas.host.config.ListenerSetting;
import barnabas.host.config.ServerSettings;
import barnabas.host.config.StartRefused;
import barnabas.host.os.HostMeter;
import barnabas.host.os.HostNames;
import barnabas.record.BatchVerdict;
import barnabas.record.RecordBatch;
import barnabas.replica.model.SchemaValidator;
import barnabas.sockets.HostNetwork;
import barnabas.wire.DescribeNodeResponse.SchemaRegistry;
import barnabas.wire.ErrorCode;
import barnabas.world.HeapBudget;
import barnabas.world.Network;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Objects;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds the schema registry's port, and loads the registry at the first connection or for the
/// first batch to validate. So a broker that has no use for it loads none of its libraries. Shared
/// by all threads; loops never take its lock.
public final class LazyRegistry implements SchemaValidator {
  private static final Logger LOG = LoggerFactory.getLogger(LazyRegistry.class);

  public static final String LISTENER = "schema.registry.listener";
  static final String NAME = "REGISTRY";

  /// Not 8081, which another registry or Flink on the same machine may want.
  private static final int USUAL_PORT = 9481;

  private static final int BACKLOG = 1_000;

  private final HostMeter meter;
  private volatile @Nullable Node node;
  private volatile @Nullable Bound bound;
  private volatile String reason = "it was not started";
  private volatile @Nullable RegistryService registry;
  private volatile ConsoleMode consoleMode = ConsoleMode.OFF;
  private volatile @Nullable CatalogProvider tables;
  private @Nullable SharedPort served;
  private boolean closed;

  /// @param selector waits for the first connection
  private record Bound(
      ChildSettings keys,
      ListenerSetting listener,
      ServerSocketChannel socket,
      Selector selector,
      int port) {
    String url() {
      var address = new Network.Address(listener.advertised().host(), port);
      return (listener.tls() == null ? "http://" : "https://") + address;
    }
  }

  public LazyRegistry(HostMeter meter) {
    this.meter = meter;
  }

  /// Whether the class path has the registry, which is optional for the testkit.
  public static boolean isInstalled() {
    return LazyRegistry.class.getResource(
            "/META-INF/services/" + RegistryService.Provider.class.getName())
        != null;
  }

  /// To be called before the node starts.
  public void attach(Node attached) {
    node = attached;
  }

  /// To be called before the node starts.
  public void attach(CatalogProvider provider) {
    tables = provider;
  }

  /// Binds the port; connections wait until [#accept]. A failure is logged, and leaves the broker
  /// without the REST API.
  ///
  /// @param earlierPort replaces port 0 if it is not 0 itself
  public synchronized void listen(ServerSettings settings, GivenSettings given, int earlierPort) {
    var keys = new ChildSettings(settings, given, List::of);
    if (keys.text(LISTENER).equalsIgnoreCase("off") || settings.listeners().isEmpty() || closed) {
      reason = closed ? "the broker is stopping" : LISTENER + " is off, or the node is no broker";
      return;
    }
    try {
      ListenerSetting listener = keys.listener(LISTENER, NAME, usualSetting(keys));
      if (Boolean.parseBoolean(System.getenv("BARNABAS_IN_CONTAINER"))
          && keys.text(LISTENER).isEmpty()
          && ListenerSetting.isLoopback(listener.bind().host())) {
        listener = inContainer(keys, listener);
      }
      consoleMode = ConsoleMode.of(keys, listener);
      bound = bind(keys, listener, earlierPort);
    } catch (IOException e) {
      reason = String.valueOf(e.getMessage());
      LOG.warn("this node serves no schema registry and no console: {}", reason);
    }
  }

  /// Starts to answer on the port, if one is bound. To be called once the node serves.
  public void accept() {
    Bound on = bound;
    if (on != null) {
      Thread.ofPlatform().name("schema-registry-start").daemon().start(() -> serveWhenAsked(on));
    }
  }

  /// Null if it does not listen.
  public @Nullable String url() {
    Bound now = bound;
    return now == null ? null : now.url();
  }

  /// The address of the web console; null if there is none.
  public @Nullable String consoleUrl() {
    String url = url();
    return url != null && consoleMode != ConsoleMode.OFF ? url + "/console/" : null;
  }

  /// Why it has no URL.
  public String reason() {
    return reason;
  }

  /// Its address for a client of one of the broker's listeners.
  public SchemaRegistry status(String listener, String clientHost) {
    Bound now = bound;
    if (now == null) {
      return new SchemaRegistry("", reason);
    }
    // Another machine may have a registry of its own at that address.
    return ListenerSetting.isLoopback(now.listener.bind().host())
            && !HostNames.isThisMachine(clientHost)
        ? new SchemaRegistry("", "it listens only on loopback; set " + LISTENER)
        : new SchemaRegistry(now.listener.addressFor(listener, now.url()), "");
  }

  @Override
  public void validate(
      String topic, RecordBatch batch, Rules rules, Consumer<BatchVerdict.@Nullable Refused> done) {
    RegistryService loaded = registry;
    if (loaded != null) {
      loaded.validator().validate(topic, batch, rules, done);
    } else {
      Thread.startVirtualThread(() -> validatorOrRefusal().validate(topic, batch, rules, done));
    }
  }

  /// Waits until the registry, if it is loaded, has read all committed changes.
  public void catchUp() {
    RegistryService loaded = registry;
    if (loaded != null) {
      loaded.catchUp();
    }
  }

  public synchronized void close() {
    closed = true;
    if (served != null) {
      served.close();
    }
    RegistryService loaded = registry;
    if (loaded != null) {
      loaded.close();
    }
    unbind("the broker is stopping");
  }

  /// Only a listener with TLS and authentication opens the registry to other machines unasked.
  private static HttpSetting usualSetting(ChildSettings keys) {
    ListenerSetting first = keys.settings().listeners().getFirst();
    String host = first.bind().host();
    return ListenerSetting.isLoopback(host) || (first.tls() != null && first.authenticates())
        ? new HttpSetting(keys.usualAddress(host, USUAL_PORT), first.tls() != null)
        : new HttpSetting(keys.usualAddress("127.0.0.1", USUAL_PORT), false);
  }

  /// A published port does not reach a container's loopback address. So the registry listens on all
  /// addresses if the broker does, and has no security that this could weaken.
  private static ListenerSetting inContainer(ChildSettings keys, ListenerSetting loopback)
      throws IOException {
    ServerSettings settings = keys.settings();
    if (keys.hasAcls()
        || isKeptOnLoopback(keys.text("connect.listener"))
        || isKeptOnLoopback(keys.text("sql.listener"))
        || HttpSetting.hasOwnUsers(NAME, keys.values())
        || settings.allListeners().stream().anyMatch(each -> each.security() != null)
        || settings.listeners().stream()
            .noneMatch(each -> ListenerSetting.isWildcard(each.bind().host()))) {
      LOG.info(
          "the console and the schema registry answer only inside this container; KAFKA_SCHEMA_REGISTRY_LISTENER=0.0.0.0:9481 opens them, with https:// in front for TLS");
      return loopback;
    }
    var address = ChildSettings.ifFree(new Network.Address("0.0.0.0", USUAL_PORT));
    ListenerSetting open = keys.listener(LISTENER, NAME, new HttpSetting(address, false));
    // Child processes keep the loopback URL: the port may not be published at the advertised host.
    return new ListenerSetting(
        NAME, address, loopback.advertised(), open.security(), open.hosts(), open.allowedHosts());
  }

  /// The console would forward other machines' requests to such an endpoint.
  private static boolean isKeptOnLoopback(String setting) {
    try {
      return !setting.isEmpty()
          && ListenerSetting.isLoopback(HttpSetting.parse("", setting).address().host());
    } catch (StartRefused _) {
      // The endpoint reports its malformed address itself.
      return true;
    }
  }

  private static Bound bind(ChildSettings keys, ListenerSetting listener, int earlierPort)
      throws IOException {
    int port = listener.bind().port() == 0 ? earlierPort : listener.bind().port();
    var address = new Network.Address(listener.bind().host(), port);
    ServerSocketChannel socket = ServerSocketChannel.open();
    try {
      socket.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      socket.bind(HostNetwork.socketAddress(address), BACKLOG).configureBlocking(false);
      return new Bound(keys, listener, socket, Selector.open(), socket.socket().getLocalPort());
    } catch (IOException e) {
      socket.close();
      throw new IOException(LISTENER + ": cannot listen at " + address + ": " + e.getMessage(), e);
    }
  }

  private void serveWhenAsked(Bound on) {
    try {
      try (Selector selector = on.selector) {
        on.socket.register(selector, SelectionKey.OP_ACCEPT);
        while (selector.select() == 0) {
          LOG.trace("woken without a connection");
        }
      }
      serve(on);
    } catch (ClosedSelectorException | ClosedChannelException _) {
      LOG.debug("the schema registry was not used");
    } catch (IOException | RuntimeException | LinkageError | ServiceConfigurationError e) {
      LOG.error("failed to start the schema registry", e);
      unbind("it failed to start; see the broker's log");
    }
  }

  private synchronized void serve(Bound on) throws IOException {
    if (closed) {
      return;
    }
    Node own = Objects.requireNonNull(node);
    boolean readOnly = consoleMode == ConsoleMode.READ_ONLY;
    var console =
        consoleMode == ConsoleMode.OFF
            ? null
            : new ConsoleSettings(own, heap(), readOnly, Release.RUNNING.name(), on.keys);
    served = new SharedPort(on.socket, on.listener, own, load(), tables, console);
  }

  private synchronized SchemaValidator validatorOrRefusal() {
    if (closed) {
      var stopping = BatchVerdict.Refused.ofContents(ErrorCode.NOT_ENOUGH_REPLICAS, reason);
      return (_, _, _, done) -> done.accept(stopping);
    }
    try {
      return isInstalled() ? load().validator() : SchemaValidator.MISSING;
    } catch (RuntimeException | LinkageError | ServiceConfigurationError e) {
      LOG.error("failed to load the schema registry", e);
      return (_, _, _, done) -> done.accept(SchemaValidator.FAILED);
    }
  }

  private HeapBudget heap() {
    return Objects.requireNonNull(node).shards().getFirst().heap().dividedAmong(1);
  }

  private RegistryService load() {
    RegistryService loaded = registry;
    if (loaded == null) {
      loaded =
          ServiceLoader.load(RegistryService.Provider.class, LazyRegistry.class.getClassLoader())
              .findFirst()
              .orElseThrow()
              .create(Objects.requireNonNull(node).schemaLog(), heap(), meter);
      registry = loaded;
    }
    return loaded;
  }

  private synchronized void unbind(String why) {
    Bound was = bound;
    bound = null;
    reason = why;
    if (was != null) {
      try (var _ = was.socket) {
        was.selector.close();
      } catch (IOException e) {
        LOG.warn("failed to close the schema registry's port: {}", e.toString());
      }
    }
  }
}
