package barnabas.connect.worker;

import barnabas.connect.BrokerRegistry;
import barnabas.process.Message.Kind;
import barnabas.process.Parent;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.utils.Exit;
import org.apache.kafka.connect.cli.ConnectDistributed;
import org.apache.kafka.connect.runtime.Connect;
import org.apache.kafka.connect.runtime.distributed.DistributedHerder;

/// The entry point of a Kafka Connect worker in distributed mode. Connect's own shutdown hook stops
/// it.
public final class Main {
  private Main() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Parent parent = Parent.listen();
    Path directory = Path.of(parent.option(Parent.DIRECTORY));
    var warnings = new ConnectorWarnings(() -> System.nanoTime() / 1_000_000);
    WorkerLog.begin(directory, warnings, problem -> parent.send(Kind.PROBLEM, problem));
    Exit.setExitProcedure((code, _) -> endAtOnce(parent, code));
    try {
      run(parent, directory, warnings);
    } catch (RuntimeException | IOException | GeneralSecurityException | ExecutionException e) {
      WorkerLog.failed(e);
      parent.send(Kind.PROBLEM, Secrets.reason(e));
      System.exit(1);
    }
  }

  /// Connect gives up on its herder's thread, and its shutdown hook would wait most of a minute for
  /// that very thread, while the broker still got heartbeats. The tasks have been stopped by then.
  private static void endAtOnce(Parent parent, int code) {
    WorkerLog.lastProblemOfThread().ifPresent(problem -> parent.send(Kind.PROBLEM, problem));
    Runtime.getRuntime().halt(code);
  }

  private static void run(Parent parent, Path directory, ConnectorWarnings warnings)
      throws IOException, GeneralSecurityException, ExecutionException, InterruptedException {
    Map<String, String> folders = parent.pairs(Kind.USE);
    Map<String, String> settings =
        WorkerSettings.of(
            BrokerRegistry.takeFrom(parent.pairs(Kind.SETTING)),
            folders,
            parent.option(Parent.RUNTIME),
            directory);
    Extension.guardBy(parent.option(Parent.TOKEN));
    Connect<DistributedHerder> connect = new ConnectDistributed().startConnect(settings);
    DistributedHerder herder = connect.herder();
    SinkSettings.readFrom(herder);
    var watch =
        new ConnectorMonitor(
            herder, new SinkLag(herder, settings), warnings, new References(settings), parent);
    Extension.serve(new BarnabasResource(herder, watch, folders));
    watch.start(() -> parent.send(Kind.READY, "" + connect.rest().serverUrl().getPort()));
    // A worker whose herder has ended would answer requests, and do nothing.
    connect.herderTask().get();
    System.exit(0);
  }
}
