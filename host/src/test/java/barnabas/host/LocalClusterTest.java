package barnabas.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.host.config.CommandLine;
import barnabas.host.config.GivenSettings;
import barnabas.metadata.config.ConfigCatalogue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `start --nodes`.
class LocalClusterTest {
  private static final ConfigCatalogue CATALOGUE = ConfigCatalogue.load();

  @TempDir Path folder;

  private LocalClusterPlan plan(int count, Map<String, String> settings) throws Exception {
    var given = new TreeMap<>(settings);
    given.putIfAbsent("log.dirs", folder.toString());
    return LocalClusterPlan.of(count, GivenSettings.of(given), CATALOGUE);
  }

  @Test
  void eachNodeGetsAFileWithItsOwnPortsAndFolder() throws Exception {
    String odd = folder.resolve("a #1 = b").toString();
    var plan = plan(3, Map.of("port", "7000", "metrics.listener", "8000", "log.dirs", odd));

    plan.write(2);

    var line = CommandLine.parse(List.of(plan.file(2).toString()));
    assertThat(GivenSettings.merged(line, Map.of(), CATALOGUE).values())
        .containsEntry("listeners", "PLAINTEXT://127.0.0.1:7001,CONTROLLER://127.0.0.1:7004")
        .containsEntry("metrics.listener", "http://127.0.0.1:8001")
        .containsEntry("log.dirs", odd + "/node-2/data");
    assertThatThrownBy(() -> plan(3, Map.of("node.id", "5"))).hasMessageContaining("sets node.id");
  }

  @Test
  @Timeout(value = 90, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void nodesOutliveEachOtherButNotTheirParent() throws Exception {
    Process parent = start();
    try {
      assertThat(lineWith(parent, Main.UP)).isNotEmpty();
      List<ProcessHandle> nodes = parent.children().toList();

      nodes.getFirst().destroyForcibly();

      assertThat(lineWith(parent, "to bring it back")).endsWith("server.properties");
      assertThat(nodes.getLast().isAlive()).isTrue();
      parent.destroyForcibly();
      assertThat(nodes.getLast().onExit()).succeedsWithin(Duration.ofSeconds(30));
      assertThatThrownBy(() -> plan(3, Map.of())).hasMessageContaining("made with --nodes 2");
    } finally {
      parent.destroyForcibly();
    }
  }

  private Process start() throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"),
            Main.class.getName(),
            "--nodes=2",
            "--override=port=0",
            "--override=log.dirs=" + folder)
        .redirectErrorStream(true)
        .start();
  }

  private static String lineWith(Process process, String message) {
    return process
        .inputReader()
        .lines()
        .filter(line -> line.contains(message))
        .findFirst()
        .orElse("");
  }
}
