package barnabas.console.demo;

import static java.util.Objects.requireNonNull;

import barnabas.application.Cluster;
import barnabas.host.Server;
import barnabas.host.config.LocalNodes;
import barnabas.host.config.StartRefused;
import barnabas.host.logging.LogLayout;
import barnabas.host.logging.Loggers;
import barnabas.process.FileTrees;
import barnabas.process.PasswordOptions;
import barnabas.process.text.LauncherName;
import barnabas.world.LogLevels;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Runs a temporary cluster with the traffic of a sample shop, until the process is stopped.
@Command(
    name = "demo",
    description = {
      "Runs a temporary broker with live sample traffic, and prints the console's address.",
      "Its data is deleted when it stops."
    })
public final class Demo implements Callable<Integer> {
  private static final int KAFKA_PORT = 9092;
  private static final int CONSOLE_PORT = 9481;

  @Option(names = "--nodes", paramLabel = "N", description = "The number of brokers (default: 1).")
  int nodes = 1;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "The port for Kafka clients (default: 9092 if it is free; 0 for any).")
  @Nullable Integer port;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Shows this help.")
  boolean help;

  public static void main(String[] arguments) {
    PasswordOptions.apply();
    Loggers.OF_PROCESS.begin(LogLayout.TEXT, LogLevels.Level.ERROR);
    System.exit(
        new CommandLine(new Demo())
            .setCommandName(LauncherName.in("./barnabas demo"))
            .execute(arguments));
  }

  @Override
  public Integer call() throws InterruptedException {
    if (nodes < 1
        || nodes > LocalNodes.COUNT_MAX
        || (port != null && (port < 0 || port + 2 * nodes > 65_536))) {
      System.err.println(
          "barnabas demo: --nodes must be from 1 to "
              + LocalNodes.COUNT_MAX
              + ", and --port a port");
      return 2;
    }
    try {
      run();
      Thread.currentThread().join();
      return 0;
    } catch (IOException | StartRefused | CompletionException e) {
      System.err.println("barnabas demo: " + e.getMessage());
      return 1;
    }
  }

  private void run() throws IOException, StartRefused, InterruptedException {
    LocalNodes addresses =
        LocalNodes.of(nodes, port == null ? ifFree(KAFKA_PORT, 2 * nodes) : port);
    Path folder = Files.createTempDirectory("barnabas-demo");
    List<Server> servers = new CopyOnWriteArrayList<>();
    var starting = new Semaphore(0);
    Runnable cleanUp =
        () -> {
          starting.acquireUninterruptibly();
          remove(servers, folder);
        };
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(cleanUp));
    try {
      servers.addAll(startNodes(addresses, folder));
    } finally {
      starting.release();
    }
    String console = requireNonNull(servers.getFirst().consoleUrl());
    var shop = new SampleShop(Cluster.at(addresses.bootstrapServers()), URI.create(console));
    shop.open();
    System.out.printf(
        """
        The demo is up, with the live traffic of a sample shop. Its data is deleted when it stops.
          console     at %s
          listens at  %s
          stop        Ctrl-C
        """,
        console, addresses.bootstrapServers());
    shop.startQuery();
  }

  private static List<Server> startNodes(LocalNodes addresses, Path folder)
      throws IOException, StartRefused {
    // The nodes share these settings, so several can't have a fixed port.
    int console =
        addresses.count() == 1 && addresses.ports().getFirst() == KAFKA_PORT
            ? ifFree(CONSOLE_PORT, 1)
            : 0;
    Map<String, String> settings =
        Map.of(
            "schema.registry.listener",
            "127.0.0.1:" + console,
            "iceberg.jvm.options",
            "-XX:TieredStopAtLevel=1",
            "sql.node",
            "1",
            "offsets.topic.num.partitions",
            "3",
            "transaction.state.log.num.partitions",
            "3",
            "group.initial.rebalance.delay.ms",
            "0");
    return Server.start(addresses, folder, settings, Demo::failed);
  }

  /// The first of consecutive ports if all are free; else 0, for any.
  private static int ifFree(int first, int count) {
    try {
      for (int port = first; port < first + count; port++) {
        new ServerSocket(port, 1, InetAddress.getByName(LocalNodes.HOST)).close();
      }
      return first;
    } catch (IOException _) {
      return 0;
    }
  }

  private static void failed(String reason) {
    System.err.println("barnabas demo: " + reason);
    Thread.startVirtualThread(() -> System.exit(1));
  }

  private static void remove(List<Server> servers, Path folder) {
    servers.parallelStream().forEach(Server::stopWithCluster);
    try {
      FileTrees.delete(folder);
    } catch (IOException e) {
      System.err.println("barnabas demo: failed to delete " + folder + ": " + e);
    }
  }
}
