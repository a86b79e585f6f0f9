package barnabas.broker;

import barnabas.auth.SecurityProtocol;
import barnabas.broker.api.ApiTable;
import barnabas.broker.api.common.AdminContext;
import barnabas.broker.counters.RequestCounts;
import barnabas.broker.session.BufferPool;
import barnabas.broker.session.ListenerContext;
import barnabas.broker.session.OpenSessions;
import barnabas.broker.session.RefusalLog;
import barnabas.broker.session.RequestContext;
import barnabas.broker.session.RequestCost;
import barnabas.broker.session.RequestDispatcher;
import barnabas.broker.session.Session;
import barnabas.broker.session.SessionLimits;
import barnabas.broker.session.Throttle;
import barnabas.broker.session.WriterPool;
import barnabas.broker.shard.AclAuthorizer;
import barnabas.broker.shard.BugReporter;
import barnabas.broker.shard.ControllerClient;
import barnabas.wire.ApiKey;
import barnabas.world.Loop;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;

/// Serves admin clients on the controller listener. Owned by the quorum's loop, which must stay
/// responsive, so it accepts only small requests, one at a time. Its state is created when the
/// first client connects.
final class ControllerListener {
  private static final SessionLimits LIMITS =
      new SessionLimits(64 << 10, 1, 1 << 20, 30_000, 600_000);
  private static final long MEMORY_BYTES = 2 << 20;

  /// Served before the stored TLS and SASL configs are known, so that tools can show why a node has
  /// no quorum.
  private static final Set<ApiKey> SERVED_AT_START =
      EnumSet.of(
          ApiKey.API_VERSIONS,
          ApiKey.SASL_HANDSHAKE,
          ApiKey.SASL_AUTHENTICATE,
          ApiKey.DESCRIBE_CLUSTER,
          ApiKey.DESCRIBE_NODE,
          ApiKey.DESCRIBE_QUORUM);

  private final NodeContext node;
  private final NodeServices services;
  private final Map<String, ListenerContext> contexts = new TreeMap<>();

  /// At most one request for each connection.
  private final Map<RequestContext, RequestDispatcher> held = new LinkedHashMap<>();

  private boolean securityApplied;

  ControllerListener(NodeContext node, NodeServices services) {
    this.node = node;
    this.services = services;
  }

  /// The session for a client's connection.
  Session session(NodeSettings.Listener listener) {
    ListenerContext listenerContext = contexts.get(listener.name());
    if (listenerContext == null) {
      listenerContext = newContext(listener);
      contexts.put(listener.name(), listenerContext);
      listenerContext.sessions().open();
    }
    return new Session(listenerContext);
  }

  /// Serves the deferred requests, unless their clients authenticated under settings that no longer
  /// apply.
  ///
  /// @param changed whether the stored configs differ from the file
  void securityApplied(boolean changed) {
    securityApplied = true;
    if (changed) {
      closeAll("the stored TLS and SASL configs are applied");
    } else {
      new LinkedHashMap<>(held)
          .forEach((request, apis) -> request.step(() -> apis.handle(request)));
    }
    held.clear();
  }

  void close() {
    closeAll("the node is stopping");
  }

  private void closeAll(String reason) {
    contexts.values().forEach(each -> each.sessions().closeAll(reason));
  }

  private ListenerContext newContext(NodeSettings.Listener listener) {
    Loop loop = node.ports().quorumLoop();
    Ports world = node.ports();
    var parts =
        new AdminContext(
            node.settings().configs(),
            node::image,
            new ControllerClient(loop, loop, node.metadata(), List.of()),
            node.disks(),
            world.logLevels(),
            world.process(),
            services::securityUpdates,
            world.work());
    ApiTable apis = new ApiTable(parts, node.metadata(), new BugReporter(loop, world.meter()));
    return new ListenerContext(
        loop,
        listener.name(),
        listener.security(),
        services.authenticationContext(loop),
        LIMITS,
        new BufferPool(MEMORY_BYTES),
        new WriterPool(MEMORY_BYTES),
        listener.security().protocol() == SecurityProtocol.PLAINTEXT
            ? apis
            : apis.interceptedBy(request -> handleOrDefer(request, apis)),
        AclAuthorizer.of(node.settings().configs(), node::image, node.metadata()::hasCaughtUp),
        new RefusalLog(loop),
        new NoQuotas(),
        new RequestCounts(),
        new OpenSessions(),
        null);
  }

  /// Defers the admin requests of a secured listener until [#securityApplied].
  private void handleOrDefer(RequestContext request, RequestDispatcher apis) {
    if (securityApplied || SERVED_AT_START.contains(request.key())) {
      apis.handle(request);
    } else {
      held.put(request, apis);
      request.onClosed(
          () -> {
            if (held.remove(request) != null) {
              request.answerNothing();
            }
          });
    }
  }

  /// The quota enforcement of the controller listener, which throttles nothing.
  private static final class NoQuotas implements Throttle {
    @Override
    public boolean active() {
      return false;
    }

    @Override
    public boolean timesRequests() {
      return false;
    }

    @Override
    public void charge(RequestCost cost, IntConsumer throttleMs) {
      throttleMs.accept(0);
    }

    @Override
    public int fetchBytesMax(String user, String clientId, int wantedBytes) {
      return wantedBytes;
    }

    @Override
    public void mutate(
        String user, String clientId, int partitions, boolean refusable, IntConsumer waitMs) {
      waitMs.accept(0);
    }

    @Override
    public void connect(String host, IntConsumer waitMs) {
      waitMs.accept(0);
    }

    @Override
    public int longestWaitMs() {
      return 0;
    }
  }
}
