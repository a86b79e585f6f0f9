package barnabas.tools;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.host.Server;
import barnabas.host.config.StartRefused;
import barnabas.tools.connection.ConnectionOptions;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine;

/// A real broker on a port of its own in this process.
public final class Broker implements AutoCloseable {
  public final String address;
  private final Server server;

  public Broker(Path folder) throws StartRefused {
    this(folder, Map.of());
  }

  public Broker(Path folder, Map<String, String> settings) throws StartRefused {
    var keys =
        new TreeMap<>(
            Map.of(
                "listeners",
                "PLAINTEXT://127.0.0.1:0",
                "log.dirs",
                folder.toString(),
                "transaction.state.log.num.partitions",
                "1",
                "num.partitions",
                "2"));
    keys.putAll(settings);
    server = Server.start(keys, reason -> {});
    // A node that is only a controller has none.
    address = server.listeners().stream().findFirst().orElse("").replaceFirst(".*//", "");
  }

  /// Needs the setting `schema.registry.listener`.
  public String schemaRegistryUrl() {
    return server.schemaRegistryUrl();
  }

  /// Runs a command with this broker.
  public CommandResult run(String... args) {
    return input("", args);
  }

  /// Runs a command with this broker and something to read.
  public CommandResult input(String text, String... args) {
    var all = new String[args.length + 2];
    System.arraycopy(args, 0, all, 0, args.length);
    all[args.length] = "-b";
    all[args.length + 1] = address;
    return CommandResult.patiently(text, all);
  }

  /// The connection that a command would have.
  BlockingAdmin admin() {
    var options = new ConnectionOptions();
    new CommandLine(options).parseArgs("-b", address);
    return options.admin();
  }

  @Override
  public void close() {
    server.stop();
  }
}
