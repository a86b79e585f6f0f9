package barnabas.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that the harness reports a server's failures, with shell scripts as servers.
class NodeTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path folder;

  @Test
  void aFailedStartReportsTheOutputOfThatStartOnly() throws Exception {
    var node = new Node(script("echo \"$@\""), folder.resolve("log"), List.of("a=old", "b=2"));
    assertThat(node.start().becomesReady(TIMEOUT, () -> false)).isFalse();

    node.amend(List.of("a=new"));

    assertThatThrownBy(() -> node.start().awaitReady(TIMEOUT, () -> false))
        .hasMessageEndingWith("did not start:\n--override b=2 --override a=new\n");
  }

  @Test
  void aServerThatIgnoresSigtermIsKilledAndReported() throws Exception {
    try (var node =
        new Node(
            script("trap '' TERM; echo up; exec sleep 600"), folder.resolve("log"), List.of())) {
      node.start().awaitReady(TIMEOUT, () -> node.output().contains("up"));

      assertThat(node.stop(Duration.ofMillis(10))).isEqualTo(Node.RUNNING);
      assertThat(node.isAlive()).isFalse();
    }
  }

  @Test
  void aClusterRestartsAKilledNodeButNotOneThatHasExitedByItself() throws IOException {
    try (var cluster = LocalCluster.onFreePorts(1)) {
      Node node = cluster.add(script("exec cat"), folder.resolve("log"), "", List.of());
      node.start().kill();
      node.install(script("exit 3"));

      cluster.start();
      Wait.until("the exit", TIMEOUT, () -> node.exitCode() == 3);

      assertThatThrownBy(cluster::start).hasMessageContaining("has exited");
    }
  }

  private static Distribution script(String text) {
    return Distribution.withOverrides(List.of("sh", "-c", text, "server"));
  }
}
