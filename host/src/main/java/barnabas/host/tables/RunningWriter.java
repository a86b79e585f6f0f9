package barnabas.host.tables;

import barnabas.host.child.Child;
import barnabas.host.child.ChildProcess;
import barnabas.host.child.RestartPolicy;
import barnabas.host.child.Role;
import barnabas.host.child.RunningService;
import barnabas.host.child.SupervisorLoop;
import barnabas.host.os.HostMeter;
import barnabas.host.os.HostMeter.CounterReading;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.Ownership;
import barnabas.process.JavaCommands;
import barnabas.process.Message;
import barnabas.world.Loop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Keeps the writer's process running while there are tables, and sends it their configs. The
/// methods of [RunningService] are callable on any thread; its loop owns the rest.
public final class RunningWriter implements RunningService<String>, RestartPolicy.Owner {
  private static final Role WRITER =
      new Role(
          "the table writer",
          LoggerFactory.getLogger("barnabas.host.tables.Tables"),
          "table_writer",
          "it did not read the catalog",
          TableSettings.JVM_OPTIONS,
          "the broker's log");

  /// After the last table, the writer has to delete that table's group and cache.
  private static final long LINGER_MS = 15_000;

  private static final long CLAIM_INTERVAL_MS = 1_000;

  private volatile String problem = "";
  private volatile List<CounterReading> metrics = List.of();
  private final SupervisorLoop thread = new SupervisorLoop("tables", reason -> problem = reason);
  private final Path jars;
  private final TableSettings settings;
  private final Supplier<Map<String, Map<String, String>>> tables;
  private final WarehouseStorage warehouse;
  private final Consumer<Consumer<ClusterImage>> images;
  private final RestartPolicy writer;
  private boolean owned;

  /// Why no writer may run for now; empty if one may.
  private String suspension = "";

  private volatile String refusal = "";
  private Loop.Timer linger = Loop.Timer.NONE;
  private Loop.Timer nextClaim = Loop.Timer.NONE;
  private Map<String, String> login = Map.of();
  private @Nullable Child child;
  private @Nullable Runnable stopped;

  /// @param tables the configs of each topic with a table
  /// @param images passes the newest metadata to a reader, on another thread
  public RunningWriter(
      Path jars,
      TableSettings settings,
      Supplier<Map<String, Map<String, String>>> tables,
      WarehouseStorage warehouse,
      Consumer<Consumer<ClusterImage>> images,
      HostMeter meter) {
    this.warehouse = warehouse;
    this.images = images;
    this.jars = jars;
    this.settings = settings;
    this.tables = tables;
    writer = new RestartPolicy(thread.loop(), WRITER, meter, this);
    meter.gauges("tables", () -> metrics);
  }

  @Override
  public void configure(boolean wanted, Map<String, String> configs, ClusterImage image) {
    thread
        .loop()
        .post(
            () -> {
              suspension = "";
              Ownership claim = image.remoteLogs().tables();
              owned =
                  Ownership.mayChange(
                      image, Ownership.Store.TABLES, settings.keys().settings().nodeId());
              refusal = claim.isRefused() ? claim.problem(Ownership.Store.TABLES).text() : "";
              linger.cancel();
              if (!wanted) {
                linger = thread.loop().after(LINGER_MS, () -> writer.stop("no topic has a table"));
              }
              writer.forgetFailures();
              sendTables();
              changed();
            });
  }

  @Override
  public void suspend(String reason) {
    thread
        .loop()
        .post(
            () -> {
              suspension = reason;
              owned = false;
              changed();
            });
  }

  @Override
  public String status(String listener) {
    return problem.isEmpty() && !tables.get().isEmpty() ? warehouse.problem() : problem;
  }

  /// A cluster that is not the owner of the warehouse reports that as a problem of its own.
  @Override
  public RestartPolicy.Health health() {
    return refusal.isEmpty() ? writer.health().downBecause(status("")) : RestartPolicy.Health.WELL;
  }

  @Override
  public void stop() {
    thread.stop(
        then -> {
          stopped = then;
          changed();
        });
  }

  @Override
  public void ready(Message ready) {
    sendTables();
    readClaim();
  }

  @Override
  public void gone() {
    child = null;
    nextClaim.cancel();
  }

  @Override
  public void changed() {
    boolean wanted = suspension.isEmpty() && !tables.get().isEmpty();
    Map<String, String> now = settings.keys().watched(TableSettings.CLIENT_CONFIG);
    if (stopped != null) {
      writer.stop("the broker is stopping");
    } else if (!suspension.isEmpty()) {
      writer.stop(suspension);
    } else if (!refusal.isEmpty()) {
      writer.stop("this cluster is not the owner of the warehouse");
    } else if (writer.hasProcess() && !now.isEmpty() && !now.equals(login)) {
      writer.stop("the file of " + TableSettings.CLIENT_CONFIG + " has changed");
    } else if (wanted && !writer.hasProcess()) {
      login = now;
      writer.start(this::start);
    }
    problem = refusal.isEmpty() ? writer.failure() : refusal;
    metrics = wanted ? writer.metrics() : List.of();
    if (stopped != null && !writer.hasProcess()) {
      stopped.run();
    }
  }

  private Child start(Child.Listener listener) throws IOException {
    List<String> options =
        new ArrayList<>(
            List.of(
                "-Xmx320m",
                "-XX:NewSize=64m",
                "-XX:MaxNewSize=64m",
                "-XX:+UseCompactObjectHeaders",
                "-XX:TrimNativeHeapInterval=5000",
                "-Dbarnabas.lib=" + jars.getParent()));
    options.addAll(settings.keys().words(TableSettings.JVM_OPTIONS));
    List<String> command =
        JavaCommands.command(
            JavaCommands.lasting(options), settings.classPath(jars), "barnabas.tables.writer.Main");
    child = ChildProcess.start(command, settings.orders(), thread.loop(), listener);
    return child;
  }

  private void readClaim() {
    nextClaim.cancel();
    nextClaim = thread.loop().after(CLAIM_INTERVAL_MS, this::readClaim);
    long readMs = thread.loop().wallMs();
    images.accept(image -> thread.loop().post(() -> sendClaim(image, readMs)));
  }

  /// The writer's deletions wait for a later token, from the level that has tokens on (ADR 43).
  private void sendClaim(ClusterImage image, long readMs) {
    if (child != null && writer.isReady() && owned) {
      Ownership claim = image.remoteLogs().tables();
      long unbegun = Features.reached(image, Features.OWNERSHIP_LEVEL) ? claim.unbegunNumber() : 0;
      child.send(
          new Message(
              Message.Kind.CLAIM,
              List.of(
                  "" + readMs,
                  "" + claim.token().generation(),
                  "" + claim.token().number(),
                  "" + unbegun)));
    }
  }

  /// The writer changes the warehouse only for the tables that it is sent (ADR 43).
  private void sendTables() {
    if (child != null && writer.isReady() && (owned || tables.get().isEmpty())) {
      List<String> fields = new ArrayList<>();
      tables
          .get()
          .forEach(
              (topic, configs) ->
                  configs.forEach((key, value) -> fields.addAll(List.of(topic, key, value))));
      child.send(new Message(Message.Kind.TABLES, fields));
    }
  }
}
