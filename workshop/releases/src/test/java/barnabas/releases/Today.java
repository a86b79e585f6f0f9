package barnabas.releases;

import barnabas.harness.Folders;
import barnabas.host.Server;
import barnabas.host.config.StartRefused;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// The broker built from the current sources, and the stored folders that it is tested on.
final class Today {

  /// Where the stored folders lie, with the lists of what is in them.
  static final Path RESOURCES = Path.of("src/test/resources").toAbsolutePath();

  /// The stored folders of clusters.
  static final Path CLUSTERS = RESOURCES.resolve("clusters");

  /// The stored folders of clusters with a queue, a streams group and a delegation token.
  static final Path QUEUES = RESOURCES.resolve("queues");

  /// The stored folders of nodes that were killed with a full ring as their journal.
  static final Path JOURNALS = RESOURCES.resolve("journals");

  /// The stored folders of nodes that were stopped or killed with records that are not sorted.
  static final Path BACKLOGS = RESOURCES.resolve("backlogs");

  /// Nothing is deleted for its age, whatever the day is, and ACLs can be listed.
  static final String[] SETTINGS = {
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users=User:ANONYMOUS",
    "log.cleaner.enable=false",
    "log.initial.task.delay.ms=" + Integer.MAX_VALUE,
    "offsets.retention.minutes=" + Integer.MAX_VALUE
  };

  private Today() {}

  /// Unpacks a stored folder.
  ///
  /// @return its log directories, in their order
  static List<Path> unpack(String name, Path folder) throws IOException {
    Folders.unpack(RESOURCES.resolve(name + ".zip"), folder);
    try (Stream<Path> directories = Files.list(folder)) {
      return directories.sorted().toList();
    }
  }

  /// Starts a broker in this process.
  static Server start(List<Path> directories, Consumer<String> failed) throws StartRefused {
    SortedMap<String, String> keys = settings();
    keys.put("listeners", "PLAINTEXT://127.0.0.1:0");
    keys.put("log.dirs", String.join(",", directories.stream().map(Path::toString).toList()));
    return Server.start(keys, failed);
  }

  /// [#SETTINGS] by key.
  static SortedMap<String, String> settings() {
    SortedMap<String, String> keys = new TreeMap<>();
    for (String setting : SETTINGS) {
      String[] parts = setting.split("=", 2);
      keys.put(parts[0], parts[1]);
    }
    return keys;
  }

  /// Where a broker listens, as clients want it.
  static String address(Server server) {
    return server.listeners().getFirst().replaceFirst(".*//", "");
  }

  /// The committed values of a partition.
  static List<String> values(Server server, TopicPartition partition) {
    List<String> values = new ArrayList<>();
    try (var consumer =
        StoredClusterWorkload.consumer(
            Map.of("bootstrap.servers", address(server)),
            Map.of("isolation.level", "read_committed"))) {
      consumer.assign(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      while (consumer.position(partition) < end) {
        consumer.poll(Duration.ofMillis(100)).forEach(each -> values.add(each.value()));
      }
    }
    return values;
  }
}
