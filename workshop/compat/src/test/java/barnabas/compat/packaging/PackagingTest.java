package barnabas.compat.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.Checkout;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The systemd unit and the build's scripts after failures. No JVM is started.
class PackagingTest {
  private static final String MISSING = "barnabas:   going on without the start-up cache ";

  @TempDir Path folder;

  @Test
  void systemdRestartsAfterTheJvmRunsOutOfMemoryAndLeavesChildrenToTheBroker() throws IOException {
    List<String> unit =
        Files.readAllLines(Checkout.ROOT.resolve("packaging/debian/barnabas.service"));

    assertThat(unit)
        .filteredOn(line -> line.matches("(Restart|Restart.*Status|SuccessExitStatus|OOM.*)=.*"))
        .containsExactlyInAnyOrder(
            "Restart=on-failure",
            "SuccessExitStatus=143",
            "RestartPreventExitStatus=2",
            "OOMPolicy=continue");
  }

  @Test
  void aStartUpCacheThatFailsIsReportedAndLeftOut() {
    String script = Path.of("src/test/resources/start-up-caches.sh").toAbsolutePath().toString();
    String root = Checkout.ROOT.toAbsolutePath().toString();

    Program.Ended ended = Program.run(folder, "", List.of("bash", script, root, "."));

    assertThat(ended.output().lines().map(line -> line.replaceFirst("; see .*", "")))
        .containsExactly(
            "fails nothing: broker.aot flink.aot server.aot",
            MISSING + "flink.aot: not done in 2 s (BARNABAS_CACHE_SECONDS sets the limit)",
            "hangs flink.TrainingRun: broker.aot server.aot",
            MISSING + "broker.aot: the JVM ended with exit code 3",
            "fails tools.TrainingRun: flink.aot server.aot",
            MISSING + "of SQL: the broker for it did not start",
            "fails host.Main: broker.aot");
    assertThat(ended.code()).isZero();
  }
}
