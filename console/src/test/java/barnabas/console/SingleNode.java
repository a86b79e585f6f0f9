package barnabas.console;

import barnabas.application.Cluster;
import barnabas.host.Server;
import barnabas.host.config.StartRefused;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/// A real broker with a console, in this process.
record SingleNode(Server server, ApiClient api) implements AutoCloseable {
  static SingleNode start(Path folder, Map<String, String> settings) throws StartRefused {
    var keys =
        new TreeMap<>(
            Map.of(
                "listeners", "PLAINTEXT://127.0.0.1:0",
                "schema.registry.listener", "127.0.0.1:0",
                "log.dirs", folder.toString(),
                "offsets.topic.num.partitions", "1",
                "transaction.state.log.num.partitions", "1",
                "group.initial.rebalance.delay.ms", "0"));
    keys.putAll(settings);
    Server server = Server.start(keys, _ -> {});
    return new SingleNode(server, new ApiClient(server.schemaRegistryUrl() + "/console/"));
  }

  Cluster cluster() {
    return Cluster.at(server.listeners().getFirst());
  }

  @Override
  public void close() {
    server.stop();
  }
}
