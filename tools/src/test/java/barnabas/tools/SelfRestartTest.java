package barnabas.tools;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.config.LocalNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a real process replaces itself with the currently installed launcher, unless that one
/// would fail to start.
@Tag("slow")
class SelfRestartTest {
  private static final String UPGRADE = "cluster upgrade --allow-downtime --pause 0s --hold 1m";

  @TempDir Path folder;
  private Process node;
  private String address;

  @AfterEach
  void kill() throws InterruptedException {
    node.destroyForcibly().waitFor();
  }

  @Test
  @Timeout(120)
  void aNodeUpgradesItselfInItsProcessAndOnlyToWhatWouldStart() throws Exception {
    start(install("1.0", "echo 'barnabas: a wrong setting' >&2; exit 1"));
    run("topics create flights").done();

    assertThat(run(UPGRADE + " --execute").refused()).contains("a wrong setting");
    install("0.9", "echo 'A broker would start'");
    assertThat(run(UPGRADE + " --execute").refused()).contains("installed release is too old");
    install("2.0", "echo 'Barnabas 2.0, which knows barnabas.version up to 99'");
    assertThat(run("cluster upgrade --execute").err()).contains("interrupts the quorum and writes");
    assertThat(run(UPGRADE).out()).containsPattern("1 +1.0 +2.0").contains("nothing was changed");
    assertThat(run(UPGRADE + " --execute").out()).contains("node 1 runs 2.0");

    assertThat(run(UPGRADE + " --execute").out()).contains("no node needs a restart");
    assertThat(run("cluster releases --json").out()).contains("\"release\":\"2.0\"");
    assertThat(run("topics list").out()).contains("flights");
    assertThat(node.isAlive()).isTrue();
    node.toHandle().destroy();
    assertThat(node.waitFor()).isZero();
  }

  /// @param check what the launcher does for `start --check`
  private Path install(String release, String check) throws IOException {
    Path launcher = folder.resolve("barnabas");
    Files.writeString(
        launcher,
        """
        #!/bin/sh
        shift
        if [ "$1" = --check ]; then %s; exit; fi
        exec '%s/bin/java' -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
        --enable-native-access=ALL-UNNAMED -Dbarnabas.launcher="$0" -Dbarnabas.release=%s \
        -cp '%s' barnabas.host.Main "$@"
        """
            .formatted(
                check,
                System.getProperty("java.home"),
                release,
                System.getProperty("java.class.path")));
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    return launcher;
  }

  private void start(Path launcher) throws IOException {
    address = "127.0.0.1:" + LocalNodes.freePort();
    node =
        new ProcessBuilder(
                launcher.toString(), "start", "--override", "listeners=PLAINTEXT://" + address)
            .directory(folder.toFile())
            .redirectError(folder.resolve("log").toFile())
            .start();
    assertThat(node.inputReader().lines().anyMatch(line -> line.contains("is up"))).isTrue();
  }

  private CommandResult run(String command) {
    return CommandResult.of("", (command + " -b " + address).split(" "));
  }
}
