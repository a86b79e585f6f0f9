package barnabas.compat.sql;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// The data folders that `workshop/releases/store-sql` has made with releases, at another path.
/// Each has 5,000 events, replies to the first 100, and three queries with RocksDB's files.
final class SqlStoredFolder {
  private static final Path ARCHIVES = Path.of("../releases/src/test/resources/sql");
  private static final int KEYS = 5_000;

  private SqlStoredFolder() {}

  static List<Path> archives() throws IOException {
    try (Stream<Path> files = Files.list(ARCHIVES)) {
      return files.filter(file -> file.toString().endsWith(".zip")).sorted().toList();
    }
  }

  static Path unpack(Path archive, Path folder) throws IOException {
    try (var zip = new ZipFile(archive.toFile())) {
      for (ZipEntry entry : zip.stream().filter(each -> !each.isDirectory()).toList()) {
        Path file = folder.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip.getInputStream(entry), file);
      }
    }
    return folder;
  }

  /// Each key gets a second event of amount 1, and the keys without a reply get one.
  static void goOn(SqlUser user) {
    user.produce("kept-events", records(1, ",\"amount\":1"));
    user.produce("kept-replies", records(101, ""));

    int stored = IntStream.rangeClosed(1, KEYS).map(id -> id * 7_919 % 1_000).sum();
    for (String table : new String[] {"totals", "hours"}) {
      user.awaitRows(
          "SELECT COUNT(*), MIN(n), MAX(n), SUM(total) FROM kept_%s WHERE total = id * 7919 %% 1000 + 1;"
              .formatted(table),
          "[5000,2,2," + (stored + KEYS) + "]");
      user.awaitRows("SELECT COUNT(*) FROM `kept-%s`;".formatted(table), "[10000]");
    }
    user.awaitRows(
        "SELECT COUNT(*), SUM(amount) FROM kept_pairs;", "[10000," + (stored + KEYS) + "]");
  }

  private static String records(int firstId, String fields) {
    return IntStream.rangeClosed(firstId, KEYS)
        .mapToObj(id -> "1 k {\"id\":%d%s,\"ts\":%d}".formatted(id, fields, KEYS + id))
        .collect(joining("\n"));
  }
}
