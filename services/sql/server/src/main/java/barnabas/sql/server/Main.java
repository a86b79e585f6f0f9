package barnabas.sql.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.process.BrokerLog;
import barnabas.process.Causes;
import barnabas.process.Message;
import barnabas.process.Message.Kind;
import barnabas.process.Parent;
import barnabas.process.Pipe;
import barnabas.process.SqlStartup;
import barnabas.security.options.Options;
import barnabas.security.tls.TlsContext;
import barnabas.sockets.HostNetwork;
import barnabas.sql.failover.ServerGroup;
import barnabas.sql.remote.FlinkProcess;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.udf.FunctionJars;
import barnabas.world.Network;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The entry point of the SQL server, a child process of the broker. SIGTERM stops it gracefully.
public final class Main {
  private Main() {}

  public static void main(String[] arguments) throws IOException {
    Parent parent = Parent.listen();
    BrokerLog.begin(parent::send);
    try {
      run(parent);
    } catch (SqlRefusal | IllegalArgumentException e) {
      fail(parent, e.getMessage() == null ? Causes.of(e) : e.getMessage());
    } catch (IOException e) {
      fail(parent, Causes.of(e));
    } catch (RuntimeException | LinkageError bug) {
      LoggerFactory.getLogger(Main.class).error("unexpected error during startup", bug);
      fail(parent, Causes.of(bug));
    }
  }

  private static void fail(Parent parent, String reason) {
    parent.send(Kind.PROBLEM, Pipe.shortened(reason));
    System.exit(1);
  }

  private static void run(Parent parent) throws IOException {
    var broker = new AuthCache(parent::send, System::nanoTime);
    parent.onMessage(broker::onMessage);
    Map<String, String> tls = settings(parent, SqlStartup.TLS);
    var gate =
        new BrokerGate(
            tls.isEmpty() ? null : TlsContext.forServer("SQL", tls),
            broker,
            Boolean.parseBoolean(parent.option(SqlStartup.LOGINS)),
            Boolean.parseBoolean(parent.option(SqlStartup.ACLS)));
    Map<String, String> client = settings(parent, SqlStartup.CLIENT);
    var flink =
        new FlinkProcess(
            new FlinkProcess.Settings(
                Path.of(parent.option(Parent.RUNTIME)),
                Path.of(parent.option(Parent.DIRECTORY)),
                client,
                parent.all(Kind.FLAG),
                settings(parent, SqlStartup.FLINK)));
    if (System.getProperty(SqlStartup.EXTENSIONS) instanceof String folder) {
      forwardOutput(parent);
      FunctionJars.install(Path.of(folder));
    }
    SqlServer server =
        SqlServer.open(
            new SqlServer.Settings(
                client,
                parent.option(SqlStartup.RELEASE),
                Path.of(parent.option(Parent.DIRECTORY), "tables"),
                Objects.requireNonNull(address(parent, SqlStartup.REST)),
                address(parent, SqlStartup.POSTGRES),
                group(parent)),
            gate,
            flink);
    server.service().onDefinition(flink::warm);
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("stop").unstarted(server::close));
    var heartbeat = new Heartbeat(server.service(), parent::send);
    // The broker learns from it whether the server is a standby.
    heartbeat.beat();
    parent.send(Kind.READY, "" + server.restPort(), "" + server.postgresPort());
    heartbeat.start();
  }

  private static ServerGroup.@Nullable Settings group(Parent parent) {
    int replicas = Integer.parseInt(parent.option(SqlStartup.REPLICAS));
    return replicas == 1
        ? null
        : new ServerGroup.Settings(
            Integer.parseInt(parent.option(SqlStartup.NODE)),
            Boolean.parseBoolean(parent.option(SqlStartup.PREFERRED)),
            replicas,
            Duration.ofSeconds(1));
  }

  /// Output without a line's end, as a function may print it, would spoil the next message.
  private static void forwardOutput(Parent parent) {
    var buffer =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void flush() {
            String text = toString(UTF_8).stripTrailing();
            reset();
            if (!text.isEmpty()) {
              parent.send(Kind.PRINTED, Pipe.shortened(text));
            }
          }
        };
    System.setOut(new PrintStream(buffer, true, UTF_8));
    System.setErr(System.out);
  }

  private static @Nullable InetSocketAddress address(Parent parent, String listener)
      throws IOException {
    for (Message order : parent.orders(Kind.LISTEN)) {
      if (order.field(0).equals(listener)) {
        return HostNetwork.socketAddress(
            new Network.Address(order.field(1), Integer.parseInt(order.field(2))));
      }
    }
    return null;
  }

  private static Map<String, String> settings(Parent parent, String prefix) {
    return Options.below(prefix, parent.pairs(Kind.SETTING));
  }
}
