package barnabas.host;

import barnabas.broker.Node;
import barnabas.host.child.RestartPolicy;
import barnabas.host.child.RunningService;
import barnabas.host.config.GivenSettings;
import barnabas.host.config.ServerSettings;
import barnabas.host.node.ChildSettings;
import barnabas.host.node.LazyRegistry;
import barnabas.host.os.HostMeter;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.StandbyState;
import barnabas.process.ServiceState;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import barnabas.world.Loop;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An optional service of a broker, such as Kafka Connect. It starts when the configs first ask for
/// it, so a broker without it loads none of its code. Shared by all threads, and guarded by this
/// object; only [#stop] blocks.
///
/// No service runs unless the cluster is a primary (ADR 46).
///
/// @param <S> its status in a DescribeNode response
abstract class Service<S> {
  private static final Logger LOG = LoggerFactory.getLogger(Service.class);

  private static final String STANDBY_REASON =
      "this cluster is a standby; tables, SQL and connectors start when it is promoted";

  private final Description description;
  private final @Nullable Path jars;

  /// Set while the jars are missing and the log has not said so.
  private boolean warningDue;

  private String disabledReason;
  private Map<String, String> configs = Map.of();
  private ClusterImage image = ClusterImage.EMPTY;
  private boolean isPrimary = true;
  private @Nullable Context context;
  private @Nullable RunningService<S> running;

  /// The serving node that a service runs on.
  ///
  /// @param listeners its bound addresses; may block
  record Context(
      Node node,
      HostMeter meter,
      ServerSettings settings,
      GivenSettings given,
      Supplier<List<String>> listeners,
      LazyRegistry registry,
      Loop quorumLoop) {
    ChildSettings keys() {
      return new ChildSettings(settings, given, listeners, registry.url());
    }

    /// Passes the newest metadata to the reader, on the quorum's loop.
    void readImage(Consumer<ClusterImage> reader) {
      quorumLoop.post(() -> reader.accept(node.image()));
    }
  }

  /// The service in the cluster's health.
  ///
  /// @param id the first word of its problems' subjects
  /// @param consequence what stops without it, as a sentence
  /// @param optional whether the settings may keep it off one broker, although the cluster uses it
  record Description(String id, String name, String consequence, boolean optional) {}

  /// @param jars the directory of its jars; null if this node cannot run it
  /// @param disabledReason why the settings forbid it; empty if they do not
  Service(Description description, @Nullable Path jars, String disabledReason) {
    this.description = description;
    this.jars = jars;
    this.warningDue = jars != null && !Files.isDirectory(jars);
    this.disabledReason = disabledReason;
  }

  abstract boolean isWanted(Map<String, String> configs, ClusterImage image);

  /// Called at most once. Must not block.
  abstract RunningService<S> start(Path directory, Context on);

  /// The status while the service is not running.
  abstract S statusOf(ServiceState state, String reason);

  final synchronized void configure(Map<String, String> current, ClusterImage newest) {
    configs = current;
    image = newest;
    isPrimary = StandbyState.of(newest).isPrimary();
    reconcile();
  }

  /// Allows the service to start.
  final synchronized void begin(Context serving) {
    context = serving;
    reconcile();
  }

  /// Waits until the service has stopped. It never starts afterwards.
  void stop() {
    RunningService<S> started;
    synchronized (this) {
      disabledReason = "the broker is stopping";
      started = running;
    }
    if (started != null) {
      started.stop();
    }
  }

  /// Null if this node cannot run the service.
  final synchronized @Nullable S status(String listener) {
    if (jars == null) {
      return null;
    } else if (!disabledReason.isEmpty()) {
      return statusOf(ServiceState.DISABLED, disabledReason);
    } else if (!isPrimary) {
      return statusOf(ServiceState.DISABLED, STANDBY_REASON);
    }
    return running != null
        ? running.status(listener)
        : statusOf(isWanted(configs, image) ? ServiceState.STARTING : ServiceState.IDLE, "");
  }

  /// The problems of the service on this broker, while the configs ask for it.
  final synchronized List<Problem> problems(int nodeId) {
    if (jars == null || context == null || !isWanted(configs, image)) {
      return List.of();
    }
    // Settings that would keep it off after a promotion are a problem of a standby too.
    RestartPolicy.Health health =
        running != null && isPrimary
            ? running.health()
            : RestartPolicy.Health.WELL.downBecause(description.optional ? "" : disabledReason);
    List<Problem> problems = new ArrayList<>(health.problems());
    if (!health.downReason().isEmpty()) {
      problems.add(
          new Problem(
              ProblemKind.SERVICE_DOWN,
              description.id + " on node " + nodeId,
              "%s of node %d does not work".formatted(description.name, nodeId),
              health.downReason(),
              description.consequence
                  + " Remove the cause; the broker restarts the process by itself, but reads changed settings only at its own start."));
    }
    return problems;
  }

  final synchronized boolean isPrimary() {
    return isPrimary;
  }

  /// Null until the node serves.
  final synchronized @Nullable Context context() {
    return context;
  }

  private void reconcile() {
    if (warningDue && isWanted(configs, image)) {
      warningDue = false;
      LOG.warn("the settings ask for a service that can't run: {}", disabledReason);
    }
    if (jars == null || context == null || !disabledReason.isEmpty()) {
      return;
    }
    if (!isPrimary) {
      if (running != null) {
        running.suspend("this cluster is a standby");
      }
      return;
    }
    boolean wanted = isWanted(configs, image);
    if (running == null && wanted) {
      running = start(jars, context);
    }
    if (running != null) {
      running.configure(wanted, configs, image);
    }
  }
}
