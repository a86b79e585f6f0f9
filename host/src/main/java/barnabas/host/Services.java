package barnabas.host;

import barnabas.broker.shard.NodeProcess;
import barnabas.host.child.RunningService;
import barnabas.host.config.ListenerSetting;
import barnabas.host.config.ServerSettings;
import barnabas.host.config.StartRefused;
import barnabas.host.connect.RunningConnect;
import barnabas.host.health.ProblemStarts;
import barnabas.host.health.SettingProblems;
import barnabas.host.linux.DeviceMonitor;
import barnabas.host.node.HostRemoteStorage;
import barnabas.host.node.LazyRegistry;
import barnabas.host.node.Release;
import barnabas.host.os.OpenFiles;
import barnabas.host.sql.RunningSqlServer;
import barnabas.host.sql.SqlRole;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.process.ServiceState;
import barnabas.replica.model.SchemaValidator;
import barnabas.security.options.Options;
import barnabas.sockets.ProcessHeap;
import barnabas.wire.DescribeActivityResponse.DeviceRow;
import barnabas.wire.DescribeNodeResponse.ConnectWorker;
import barnabas.wire.DescribeNodeResponse.SchemaRegistry;
import barnabas.wire.DescribeNodeResponse.SqlServer;
import barnabas.wire.DescribeNodeResponse.StoreStatus;
import barnabas.wire.Problem;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import barnabas.world.RemoteStorage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The list of a broker's [Service]s. It also adds their status to the node's [NodeProcess].
record Services(
    NodeProcess process,
    LazyRegistry registry,
    DeviceMonitor devices,
    @Nullable HostRemoteStorage remote,
    Service<ConnectWorker> connect,
    Service<SqlServer> sql,
    TablesService tables,
    SettingProblems ofSettings,
    ProblemStarts starts)
    implements NodeProcess {

  private static final int OPEN_FILES_MAX = OpenFiles.limit();

  Services(
      NodeProcess process,
      ServerSettings settings,
      Configs configs,
      LazyRegistry registry,
      DeviceMonitor devices,
      @Nullable HostRemoteStorage remote) {
    this(
        process,
        registry,
        devices,
        remote,
        new Connect(settings),
        new Sql(settings),
        new TablesService(settings),
        new SettingProblems(settings, configs),
        new ProblemStarts());
  }

  /// In the order in which they start. They stop in reverse.
  List<Service<?>> all() {
    return List.of(connect, sql, tables);
  }

  void configure(Map<String, String> configs, ClusterImage image) {
    tables.findTables(configs, image);
    for (Service<?> service : all()) {
      service.configure(configs, image);
    }
  }

  @Override
  public int openFilesMax() {
    return OPEN_FILES_MAX;
  }

  @Override
  public long heapBytesMax() {
    return ProcessHeap.BYTES;
  }

  /// The image's entry point sets the variable.
  @Override
  public List<String> warnings() {
    return System.getenv("BARNABAS_VOLUME_WARNING") instanceof String text
        ? List.of(text)
        : List.of();
  }

  @Override
  public List<Problem> problems(ClusterImage image) {
    List<Problem> found = ofSettings.find(image, warnings(), System.currentTimeMillis());
    all().forEach(each -> found.addAll(each.problems(ofSettings.settings().nodeId())));
    return found;
  }

  @Override
  public Map<Problem.Key, Long> problemStarts() {
    return starts.all();
  }

  @Override
  public @Nullable DeviceRow deviceLoad(String directory) {
    return devices.load(directory);
  }

  @Override
  public @Nullable ConnectWorker connectWorker(String listener) {
    return connect.status(listener);
  }

  @Override
  public @Nullable SqlServer sqlServer(String listener) {
    return sql.status(listener);
  }

  @Override
  public SchemaRegistry schemaRegistry(String listener, String clientHost) {
    return registry.status(listener, clientHost);
  }

  @Override
  public SchemaValidator schemaValidator() {
    return registry;
  }

  @Override
  public @Nullable RemoteStorage warehouse() {
    return tables.warehouse();
  }

  @Override
  public String release() {
    return process.release();
  }

  @Override
  public long startedMs() {
    return process.startedMs();
  }

  @Override
  public void checkRestart(Loop asking, Outcome<Successor> outcome) {
    process.checkRestart(asking, outcome);
  }

  @Override
  public void checkStore(Loop asking, Consumer<@Nullable StoreStatus> answer) {
    if (remote == null) {
      process.checkStore(asking, answer);
    } else {
      var _ =
          remote
              .check()
              .thenAcceptAsync(
                  found ->
                      answer.accept(new StoreStatus(found.id(), found.fault(), found.warnings())),
                  asking::post);
    }
  }

  /// Null on a controller-only node, and without the launcher, which sets the property.
  static @Nullable Path jars(String property, ServerSettings settings) {
    String directory = System.getProperty(property);
    return directory == null || settings.listeners().isEmpty() ? null : Path.of(directory);
  }

  /// Why a service can't run; empty if it can. The broker-only packages lack the services' jars.
  static String obstacle(@Nullable Path jars, String service, String bySettings) {
    return jars == null || Files.isDirectory(jars)
        ? bySettings
        : "this is a broker-only package, without %s; install the full package or image"
            .formatted(service);
  }

  /// Kafka Connect runs if there are plugins, or if `connect.enable` is true.
  private static final class Connect extends Service<ConnectWorker> {
    private final boolean always;

    Connect(ServerSettings settings) {
      String enable = settings.fixed().getOrDefault("connect.enable", "auto").strip();
      Path jars = jars("barnabas.connect", settings);
      super(
          new Description(
              "connect",
              "The Connect worker",
              "Connectors run only on the other workers; './barnabas connect workers' lists them.",
              enable.equalsIgnoreCase("false")),
          jars,
          obstacle(jars, "Kafka Connect", disabledReason(enable, settings)));
      this.always = enable.equalsIgnoreCase("true");
    }

    @Override
    boolean isWanted(Map<String, String> configs, ClusterImage image) {
      return always
          || !Options.elements(configs.getOrDefault(RunningConnect.PLUGINS, "")).isEmpty();
    }

    @Override
    RunningService<ConnectWorker> start(Path directory, Context on) {
      return new RunningConnect(
          directory, new ConnectSettings(on.keys()), always, on.node(), on.meter());
    }

    @Override
    ConnectWorker statusOf(ServiceState state, String reason) {
      return ConnectWorker.DEFAULT.withState(state.word()).withReason(reason);
    }

    /// A client that can change `connect.plugins` can run code on this machine.
    private static String disabledReason(String enable, ServerSettings settings) {
      if (enable.equalsIgnoreCase("false")) {
        return "connect.enable is false";
      }
      try {
        for (ListenerSetting listener : settings.membership().allListeners()) {
          if (!enable.equalsIgnoreCase("true") && listener.allowsAnonymousRemoteAccess()) {
            return "any client of the listener "
                + listener.name()
                + " could run code on that machine; add authentication, or set connect.enable=true";
          }
        }
        return "";
      } catch (StartRefused e) {
        return e.getMessage();
      }
    }
  }

  /// A SQL server runs on each broker that has a [SqlRole].
  private static final class Sql extends Service<SqlServer> {
    private final int nodeId;

    Sql(ServerSettings settings) {
      boolean off =
          settings.fixed().getOrDefault("sql.enable", "").strip().equalsIgnoreCase("false");
      Path jars = jars("barnabas.sql", settings);
      super(
          new Description(
              "sql",
              "The SQL server",
              "Queries run only if another server takes over; './barnabas sql --status' shows which does.",
              off),
          jars,
          obstacle(jars, "SQL", off ? "sql.enable is false" : ""));
      this.nodeId = settings.nodeId();
    }

    @Override
    boolean isWanted(Map<String, String> configs, ClusterImage image) {
      return SqlRole.of(nodeId, configs, image) != null;
    }

    @Override
    RunningService<SqlServer> start(Path directory, Context on) {
      return new RunningSqlServer(
          directory,
          nodeId,
          new SqlSettings(on.keys()),
          Release.RUNNING.name(),
          on.node(),
          on.meter());
    }

    @Override
    SqlServer statusOf(ServiceState state, String reason) {
      return SqlServer.DEFAULT.withState(state.word()).withReason(reason);
    }
  }
}
