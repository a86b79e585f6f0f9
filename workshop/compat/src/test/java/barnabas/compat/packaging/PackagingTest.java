package barnabas.compat.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.Checkout;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The systemd unit and the build's scripts after failures. No JVM is started.
@Tag("slow")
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
  void systemdLeavesAReplacedCopierStoppedAndRestrictsItLikeTheBroker() throws IOException {
    Path units = Checkout.ROOT.resolve("packaging/debian");
    List<String> broker = Files.readAllLines(units.resolve("barnabas.service"));

    assertThat(Files.readAllLines(units.resolve("barnabas-standby.service")))
        .contains("Restart=on-failure", "RestartPreventExitStatus=2 3", "ProtectSystem=strict")
        .containsAll(broker.subList(broker.indexOf("ProtectHome=yes"), broker.size()));
  }

  @Test
  void eachNamedPackageIsBuiltAndReplacesOnlyItsOwnKind() {
    String script = Path.of("src/test/resources/package-kinds.sh").toAbsolutePath().toString();
    String all = " barnabas-1-linux-any.tar.gz barnabas-2-image-any.tar barnabas_2_any.deb tree";

    Program.Ended ended =
        Program.run(folder, "", List.of("bash", script, Checkout.ROOT.toAbsolutePath().toString()));

    assertThat(ended.output().lines())
        .containsExactly(
            "archive deb: 0 barnabas-1-linux-any.tar.gz barnabas_1_any.deb",
            "deb: 0 barnabas-1-linux-any.tar.gz barnabas_2_any.deb",
            "tree: 0 barnabas-1-linux-any.tar.gz barnabas_2_any.deb tree",
            "image: 0" + all,
            "archive typo: 2" + all,
            "deb broker: 2" + all);
  }

  /// A jar of Apache-2.0 may contain code under another licence, which needs its own notice.
  @ParameterizedTest
  @CsvSource({
    "lib/tables/io.airlift.aircompressor-*.jar, Snappy, BSD-3-clause",
    "lib/jackson-core-*.jar, FastDoubleParser, Expat",
    "lib/s3/third-party-jackson-core-*.jar, Schubfach, Expat",
    "lib/connect/worker/org.glassfish.jersey.*.jar, ASM, BSD-3-clause"
  })
  void theCopyrightFileNamesIncludedCode(String jar, String code, String licence)
      throws IOException {
    String text = Files.readString(Checkout.ROOT.resolve("packaging/copyright"));

    assertThat(text.split("\n\n", -1))
        .anyMatch(each -> each.contains(jar) && each.contains(code) && each.contains(licence));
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
