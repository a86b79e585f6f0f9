package barnabas.tools.standby;

import barnabas.copy.state.GroupOffsets;
import barnabas.tools.CommandResult;
import barnabas.tools.backup.TestCluster;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Two real clusters of one node. At first, `east` is the primary.
abstract class StandbyFixture {
  @TempDir Path folder;
  @AutoClose TestCluster east;
  @AutoClose TestCluster west;

  @BeforeEach
  void start() throws Exception {
    east = new TestCluster(folder.resolve("east"), 1, settings("east"));
    west = new TestCluster(folder.resolve("west"), 1, settings("west"));
  }

  Map<String, String> settings(String cluster) {
    return Map.of();
  }

  /// Runs a standby command at one cluster, with the other as `--from`.
  CommandResult standby(TestCluster at, String command) {
    return at.run("standby " + command + " --from " + (at == west ? east : west).address);
  }

  void copyTo(TestCluster standby) {
    standby(standby, "follow --once").done();
  }

  static void promote(TestCluster standby) {
    standby.run("standby promote --execute").done();
  }

  static Map<String, Long> offsets(TestCluster cluster, String group) {
    Map<String, Long> offsets = new TreeMap<>();
    GroupOffsets.of(cluster.endpoint(), group, false)
        .offsets()
        .forEach((partition, each) -> offsets.put(partition.toString(), each.offset()));
    return offsets;
  }
}
