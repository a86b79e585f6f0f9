package barnabas.host;

import barnabas.application.Cluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/// Replaces the testkit in the client's tests from release 0.4 on. The testkit contains today's
/// client, so it can't share a class path with an earlier one.
public record Barnabas(Server server) {

  public static Builder builder() {
    return new Builder(new TreeMap<>());
  }

  public record Builder(Map<String, String> settings) {
    public Builder configs(Map<String, String> configs) {
      settings.putAll(configs);
      return this;
    }

    public Builder inFolder(Path folder) {
      return configs(Map.of("log.dirs", folder.toString()));
    }

    public Barnabas start() throws IOException, InterruptedException {
      return new Barnabas(Server.start(settings, _ -> {}));
    }
  }

  public String bootstrapServers() {
    return server.listeners().getFirst().replace("PLAINTEXT://", "");
  }

  public void createTopic(String name) {
    try (var cluster = Cluster.at(server.listeners().getFirst())) {
      cluster.admin().createTopic(name, 1).join();
    }
  }

  public void close() {
    server.stop();
  }
}
