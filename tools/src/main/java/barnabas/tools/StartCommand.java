package barnabas.tools;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Runs a broker. The launcher bypasses this class, so that broker start-up does not load the
/// command-line library; it exists so that the command appears in lists, help and completion.
@Command(
    name = "start",
    description = "Runs a broker, by default on 127.0.0.1:9092, until Ctrl-C.",
    footer = {
      "  ./barnabas start",
      "  ./barnabas start --port 9192",
      "  ./barnabas start --nodes 3",
      "  ./barnabas start server.properties --override log.dirs=/srv/barnabas",
      "  ./barnabas start --check server.properties"
    })
final class StartCommand implements Callable<Integer> {

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description = "A properties file with Kafka's broker settings.")
  @Nullable String file;

  @Option(
      names = "--override",
      paramLabel = "KEY=VALUE",
      description = "A setting that overrides the file. May be repeated.")
  List<String> overrides = new ArrayList<>();

  @Option(
      names = "--check",
      description =
          "Print the effective settings or their errors, and test the remote store; start nothing.")
  boolean check;

  @Option(names = "--dry-run", description = "The same as --check.")
  boolean dryRun;

  @Option(names = "--json", description = "With --check: as a JSON object for each node.")
  boolean json;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "A cluster of N processes on this machine, for experiments.")
  @Nullable Integer nodes;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "The port for clients, in place of 9092. Not together with listeners.")
  @Nullable Integer port;

  @Override
  public Integer call() throws InterruptedException {
    var args = new ArrayList<String>();
    check |= dryRun;
    if (json) {
      args.add("--json");
    }
    if (check) {
      args.add("--check");
    }
    if (nodes != null) {
      args.add("--nodes=" + nodes);
    }
    if (port != null) {
      args.add("--port=" + port);
    }
    if (file != null) {
      args.add(file);
    }
    overrides.forEach(one -> args.addAll(List.of("--override", one)));
    barnabas.host.Main.main(args.toArray(String[]::new));
    if (check) {
      return 0;
    }
    // The broker runs on its own threads, and ends the process when it stops.
    Thread.currentThread().join();
    return 0;
  }
}
