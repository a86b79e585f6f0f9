package barnabas.host.sql;

import barnabas.broker.HttpAccess;
import barnabas.broker.Node;
import barnabas.host.child.Child;
import barnabas.host.child.ChildProcess;
import barnabas.host.config.ListenerSetting;
import barnabas.process.JavaCommands;
import barnabas.process.Message;
import barnabas.process.Message.Kind;
import barnabas.process.Parent;
import barnabas.process.SqlStartup;
import barnabas.security.ServerSecurity;
import barnabas.sockets.HostNetwork;
import barnabas.world.Loop;
import barnabas.world.Network.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Starts the SQL server as a child JVM. Owned by the supervisor's loop.
final class SqlProgram implements Program {
  private static final String MAIN_CLASS = "barnabas.sql.server.Main";

  /// The JVM's usual thresholds, since a lookup calls most methods once and would stay in slow,
  /// profiling code. Less inlining halves the optimizing compiler's work.
  private static final List<String> COMPILER_FLAGS =
      List.of(
          "-XX:Tier4InvocationThreshold=5000",
          "-XX:Tier4MinInvocationThreshold=600",
          "-XX:Tier4CompileThreshold=15000",
          "-XX:FreqInlineSize=100",
          "-XX:InlineSmallCode=1000");

  private final Path jars;
  private final SqlPlan.Source plans;
  private final String release;
  private final Node node;
  private final Loop loop;
  private volatile @Nullable SqlPlan plan;
  private @Nullable AuthRequests questions;
  private Map<String, String> login = Map.of();
  private @Nullable SqlRole role;
  private @Nullable SqlRole startedRole;

  /// @param jars has the folders `server` and `flink`
  SqlProgram(Path jars, SqlPlan.Source plans, String release, Node node, Loop loop) {
    this.jars = jars;
    this.plans = plans;
    this.release = release;
    this.node = node;
    this.loop = loop;
  }

  @Override
  public Child start(Child.Listener listener) throws IOException {
    login = plans.login();
    startedRole = role;
    SqlPlan next = plans.read();
    ServerSecurity security = next.rest().security();
    plan = next;
    questions =
        security == null
            ? null
            : new AuthRequests(new HttpAccess(node, next.rest().name(), security.sessions()));
    return ChildProcess.start(command(next.jvmOptions()), orders(next), loop, listener);
  }

  /// @param next null if this broker runs no server
  void assign(@Nullable SqlRole next) {
    role = next;
  }

  /// That of the latest start. Callable on any thread.
  @Nullable SqlPlan plan() {
    return plan;
  }

  @Override
  public Places places(Message ready) {
    SqlPlan started = Objects.requireNonNull(plan);
    int restPort = Integer.parseInt(ready.field(0));
    int postgresPort = Integer.parseInt(ready.field(1));
    ListenerSetting postgres = started.postgres();
    ChosenPorts last = ChosenPorts.read(started.directory());
    var chosen =
        new ChosenPorts(
            started.rest().bind().port() == 0 ? restPort : last.rest(),
            postgres != null && postgres.bind().port() == 0 ? postgresPort : last.postgres());
    if (!chosen.equals(last)) {
      chosen.write(started.directory());
    }
    return new Places(
        (started.tls().isEmpty() ? "http://" : "https://")
            + new Address(started.rest().advertised().host(), restPort),
        postgres == null ? "" : new Address(postgres.advertised().host(), postgresPort).toString());
  }

  @Override
  public String whyOutdated() {
    if (role != null && startedRole != null && !role.equals(startedRole)) {
      return startedRole.whyOutdated(role);
    }
    Map<String, String> now = plans.login();
    return now.isEmpty() || now.equals(login) ? "" : "the file of sql.client.config has changed";
  }

  @Override
  public boolean answer(Message question, Child child) {
    return questions != null && questions.answer(question, child::send);
  }

  private List<String> command(List<String> options) throws IOException {
    Path folder = jars.resolve("server");
    Path cache = folder.resolve("server.aot");
    List<String> flags = new ArrayList<>();
    if (Files.exists(cache) && !JavaCommands.chooseCollector(options)) {
      flags.addAll(List.of("-XX:AOTCache=" + cache, "-XX:AOTMode=auto"));
    }
    flags.addAll(
        JavaCommands.lasting(Stream.concat(COMPILER_FLAGS.stream(), options.stream()).toList()));
    try {
      return JavaCommands.command(flags, JavaCommands.classPath(folder), MAIN_CLASS);
    } catch (NoSuchFileException e) {
      throw new IOException("SQL is not installed: there is no folder " + folder, e);
    }
  }

  private List<Message> orders(SqlPlan next) throws IOException {
    List<Message> orders = new ArrayList<>();
    orders.add(Message.of(Kind.OPTION, Parent.DIRECTORY, next.directory().toString()));
    orders.add(Message.of(Kind.OPTION, Parent.RUNTIME, jars.resolve("flink").toString()));
    orders.add(Message.of(Kind.OPTION, SqlStartup.RELEASE, release));
    orders.add(Message.of(Kind.OPTION, SqlStartup.LOGINS, "" + (questions != null)));
    orders.add(Message.of(Kind.OPTION, SqlStartup.ACLS, "" + next.hasAcls()));
    SqlRole own = Objects.requireNonNull(role, "only a broker with a role starts a server");
    orders.add(Message.of(Kind.OPTION, SqlStartup.NODE, "" + own.node()));
    orders.add(Message.of(Kind.OPTION, SqlStartup.PREFERRED, "" + own.preferred()));
    orders.add(Message.of(Kind.OPTION, SqlStartup.REPLICAS, "" + own.replicas()));
    ChosenPorts last = ChosenPorts.read(next.directory());
    orders.add(listen(SqlStartup.REST, next.rest().bind(), last.rest()));
    if (next.postgres() != null) {
      orders.add(listen(SqlStartup.POSTGRES, next.postgres().bind(), last.postgres()));
    }
    add(orders, SqlStartup.CLIENT, next.client());
    add(orders, SqlStartup.TLS, next.tls());
    add(orders, SqlStartup.FLINK, next.flink());
    add(
        orders,
        SqlStartup.FLINK,
        Map.of(SqlStartup.CHECKPOINT_REPLICAS, "" + own.checkpointReplicas()));
    next.flinkJvmOptions().forEach(option -> orders.add(Message.of(Kind.FLAG, option)));
    return orders;
  }

  /// Reuses the previous port if the setting allows any port.
  private static Message listen(String key, Address asked, int lastPort) throws IOException {
    var address = new Address(asked.host(), asked.port() == 0 ? lastPort : asked.port());
    try {
      HostNetwork.checkFree(address);
    } catch (IOException e) {
      if (asked.port() != 0) {
        throw new IOException(key + ": " + e.getMessage(), e);
      }
      address = asked;
    }
    return Message.of(Kind.LISTEN, key, address.host(), "" + address.port());
  }

  private static void add(List<Message> orders, String prefix, Map<String, String> settings) {
    settings.forEach((key, value) -> orders.add(Message.of(Kind.SETTING, prefix + key, value)));
  }
}
