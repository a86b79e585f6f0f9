package barnabas.compat.sql;

import static java.util.stream.Collectors.joining;

import barnabas.compat.harness.Setup;
import barnabas.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The data folders that `workshop/releases/store-sql` has made with releases, at another path.
/// Each has an event for each key, replies to the first 100, and three queries with RocksDB's
/// files.
final class SqlStoredFolder {
  private static final Path ARCHIVES = Path.of("../releases/src/test/resources/sql");

  private SqlStoredFolder() {}

  /// Those of single nodes come first.
  static List<Path> archives() throws IOException {
    try (Stream<Path> files = Files.list(ARCHIVES)) {
      return files
          .filter(file -> file.toString().endsWith(".zip"))
          .sorted(Comparator.comparing(SqlStoredFolder::isReplicated).thenComparing(Path::toString))
          .toList();
    }
  }

  /// The settings of a folder's broker. A replicated folder is that of a cluster's only voter, and
  /// has the checkpoints only in topics. The cluster's second broker stays down.
  static Setup setup(Path archive, String settings) {
    if (!isReplicated(archive)) {
      return Setup.of(List.of(), settings, List.of());
    }
    int port = Ports.free();
    String quorum =
        """
        node.id=1
        process.roles=broker,controller
        controller.listener.names=CONTROLLER
        controller.quorum.voters=1@127.0.0.1:%d
        """
            .formatted(port);
    return new Setup(Map.of("CONTROLLER", port), quorum + settings, List.of());
  }

  /// Each key gets a second event of amount 1, and the keys without a reply get one.
  static void goOn(Path archive, SqlUser user) {
    int keys = archive.endsWith("4c8392b.zip") ? 5_000 : 200;
    // These topics' records are counted below, including those that compaction would remove.
    for (String topic : List.of("kept-totals", "kept-hours")) {
      user.setTopicConfig(
          topic, "min.compaction.lag.ms", Long.toString(Duration.ofDays(100 * 365).toMillis()));
    }
    user.produce("kept-events", records(1, keys, ",\"amount\":1"));
    user.produce("kept-replies", records(101, keys, ""));

    int stored = IntStream.rangeClosed(1, keys).map(id -> id * 7_919 % 1_000).sum();
    for (String table : new String[] {"totals", "hours"}) {
      user.awaitRows(
          "SELECT COUNT(*), MIN(n), MAX(n), SUM(total) FROM kept_%s WHERE total = id * 7919 %% 1000 + 1;"
              .formatted(table),
          "[%d,2,2,%d]".formatted(keys, stored + keys));
      user.awaitRows(
          "SELECT COUNT(*) FROM `kept-%s`;".formatted(table), "[%d]".formatted(2 * keys));
    }
    user.awaitRows(
        "SELECT COUNT(*), SUM(amount) FROM kept_pairs;",
        "[%d,%d]".formatted(2 * keys, stored + keys));
  }

  private static boolean isReplicated(Path archive) {
    return archive.toString().endsWith("-replicated.zip");
  }

  private static String records(int firstId, int keys, String fields) {
    return IntStream.rangeClosed(firstId, keys)
        .mapToObj(id -> "1 k {\"id\":%d%s,\"ts\":%d}".formatted(id, fields, keys + id))
        .collect(joining("\n"));
  }
}
