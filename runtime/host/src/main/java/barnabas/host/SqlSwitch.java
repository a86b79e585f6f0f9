package barnabas.host;

import barnabas.broker.Node;
import barnabas.connect.WorkerState;
import barnabas.host.config.GivenSettings;
import barnabas.host.config.ServerSettings;
import barnabas.host.os.HostMeter;
import barnabas.host.sql.SqlHosting;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.image.Configs;
import barnabas.wire.DescribeNodeResponse.SqlServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Starts the SQL server's supervision when `sql.node` first names this broker, so that any other
/// loads none of it. Shared by all threads, and guarded by this object; it blocks only in [#stop].
final class SqlSwitch {
  private static final String NODE = "sql.node";

  /// The folder with the jars of the server and of Flink. Only the launcher knows it.
  private static final @Nullable String JARS = System.getProperty("barnabas.sql");

  private final ServerSettings settings;
  private final GivenSettings given;
  private final HostMeter meter;
  private boolean wanted;
  private boolean stopping;
  private @Nullable Node node;
  private Supplier<List<String>> listeners = List::of;
  private @Nullable SqlHosting hosting;

  SqlSwitch(ServerSettings settings, GivenSettings given, HostMeter meter) {
    this.settings = settings;
    this.given = given;
    this.meter = meter;
  }

  /// Follows a node that has not started yet.
  void follow(Node starting, ConfigCatalogue catalogue) {
    var configs = new Configs(catalogue, settings.nodeId(), settings.fixed());
    want(settings.fixed());
    starting.onConfigs(image -> want(configs.inForce(image)));
  }

  /// The node serves from now on.
  ///
  /// @param listening where it listens; may block
  synchronized void begin(Node serving, Supplier<List<String>> listening) {
    node = serving;
    listeners = listening;
    passOn();
  }

  /// Waits until the server has ended.
  void stop() {
    SqlHosting started;
    synchronized (this) {
      stopping = true;
      started = hosting;
    }
    if (started != null) {
      started.stop();
    }
  }

  /// Null if this node can have no server.
  synchronized @Nullable SqlServer status(String listener) {
    if (JARS == null || settings.listeners().isEmpty()) {
      return null;
    }
    if (stopping) {
      return SqlServer.DEFAULT
          .withState(WorkerState.DISABLED.word())
          .withReason("the broker stops");
    }
    return hosting == null
        ? SqlServer.DEFAULT.withState((wanted ? WorkerState.STARTING : WorkerState.IDLE).word())
        : hosting.status(listener);
  }

  private synchronized void want(Map<String, String> values) {
    wanted = values.getOrDefault(NODE, "").strip().equals(Integer.toString(settings.nodeId()));
    passOn();
  }

  private void passOn() {
    if (JARS == null || node == null || stopping || settings.listeners().isEmpty()) {
      return;
    }
    if (hosting == null && wanted) {
      var plans = new SqlSettings(new ChildSettings(settings, given, listeners));
      hosting = new SqlHosting(Path.of(JARS), plans, Release.RUNNING.name(), node, meter);
    }
    if (hosting != null) {
      hosting.want(wanted);
    }
  }
}
