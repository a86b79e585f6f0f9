package barnabas.host.sql;

import barnabas.host.child.Child;
import barnabas.host.child.RestartPolicy;
import barnabas.host.child.Role;
import barnabas.host.os.HostMeter.CounterReading;
import barnabas.process.Message;
import barnabas.process.ServiceState;
import barnabas.process.SqlStartup;
import barnabas.wire.DescribeNodeResponse.SqlServer;
import barnabas.world.Loop;
import barnabas.world.Meter;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the SQL server running while this broker has a [SqlRole]. Owned by its loop.
final class SqlSupervisor implements RestartPolicy.Owner {
  private static final Logger LOG = LoggerFactory.getLogger("barnabas.host.sql.Sql");
  private static final Role SERVER =
      new Role(
          "the SQL server",
          LOG,
          "sql_server",
          "it did not read its catalogue",
          "sql.jvm.options",
          "the broker's log");

  private static final CounterReading STANDBY = new CounterReading(SqlStartup.LEADER, List.of(), 0);

  private final Loop loop;
  private final Program program;
  private final Consumer<Status> publish;
  private final RestartPolicy server;
  private boolean wanted;
  private Program.Places places = Program.Places.NONE;
  private @Nullable Runnable stopped;

  /// A snapshot for other threads.
  record Status(SqlServer server, List<CounterReading> metrics) {}

  SqlSupervisor(Loop loop, Program program, Meter meter, Consumer<Status> publish) {
    this.loop = loop;
    this.program = program;
    this.publish = publish;
    this.server = new RestartPolicy(loop, SERVER, meter, this);
  }

  /// Callable on any thread.
  RestartPolicy.Health health() {
    return server.health();
  }

  void want(boolean here) {
    loop.requireCurrent();
    if (here != wanted) {
      wanted = here;
      server.forgetFailures();
    }
    changed();
  }

  /// Stops the server until the next [#want].
  void suspend(String reason) {
    loop.requireCurrent();
    wanted = false;
    server.stop(reason);
    changed();
  }

  /// @param then runs once no process is left
  void stop(Runnable then) {
    loop.requireCurrent();
    stopped = then;
    changed();
  }

  @Override
  public void ready(Message ready) {
    places = program.places(ready);
    LOG.info(
        "the SQL server is running, with its REST API at {}{}",
        places.url(),
        places.postgres().isEmpty() ? "" : " and PostgreSQL's protocol at " + places.postgres());
  }

  @Override
  public void gone() {
    places = Program.Places.NONE;
  }

  @Override
  public boolean asked(Message question, Child child) {
    return program.answer(question, child);
  }

  @Override
  public void changed() {
    // Each heartbeat comes here.
    String outdated = wanted && server.hasProcess() ? program.whyOutdated() : "";
    if (stopped != null) {
      server.stop("the broker is stopping");
    } else if (!outdated.isEmpty()) {
      server.stop(outdated);
    } else if (wanted) {
      server.start(program);
    } else {
      server.stop("sql.node is cleared, or names another broker and this one is no standby");
    }
    publish.accept(status());
    if (stopped != null && !server.hasProcess()) {
      stopped.run();
    }
  }

  private Status status() {
    return new Status(
        SqlServer.DEFAULT
            .withState(state().word())
            .withReason(server.failure())
            .withUrl(places.url())
            .withPostgres(places.postgres())
            .withPid(server.pid()),
        wanted ? server.metrics() : List.of());
  }

  private ServiceState state() {
    if (!wanted) {
      return ServiceState.IDLE;
    }
    if (!server.failure().isEmpty()) {
      return ServiceState.FAILED;
    }
    if (!server.isReady()) {
      return ServiceState.STARTING;
    }
    return server.metrics().contains(STANDBY) ? ServiceState.STANDBY : ServiceState.RUNNING;
  }
}
