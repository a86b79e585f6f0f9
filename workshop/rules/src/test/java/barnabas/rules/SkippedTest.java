package barnabas.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests `workshop/skipped`, which ends each run of `./check`.
class SkippedTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"kcat is missing, 1", "this machine cannot mount, 0"})
  void aFailedAssumptionFailsCiUnlessTheMachineIsTheReason(String reason, int code)
      throws Exception {
    report(
        """
        <skipped type="org.opentest4j.TestAbortedException"><![CDATA[\
        org.opentest4j.TestAbortedException: Assumption failed: %s
        ]]></skipped>"""
            .formatted(reason));

    assertListed("p.ATest#works: " + reason, code);
  }

  @ParameterizedTest
  @CsvSource({"flaky, 1", "Disabled on operating system: Mac OS X, 0"})
  void aDisabledTestFailsCiUnlessItNeedsAnotherSystem(String reason, int code) throws Exception {
    report("<skipped message=\"" + reason + "\"/>");

    assertListed("p.ATest#works: " + reason, code);
  }

  @ParameterizedTest
  @CsvSource({"kcat is missing, 1", "this machine cannot mount, 0"})
  void aTestThatTheQueueSkipsFailsCiUnlessTheMachineCannotRunIt(String reason, int code)
      throws Exception {
    assertListed("skipped: nothing", 0);

    write("skipped", "p.ATest#works: " + reason);

    assertListed("p.ATest#works: " + reason, code);
  }

  @Test
  void aSkippedBrowserTestFailsCi() throws Exception {
    write("browser.log", "ℹ pass 7\nℹ skipped 2\nℹ todo 0");

    assertListed("browser tests: 2 skipped", 1);
  }

  private void report(String outcome) throws IOException {
    write(
        "target/surefire-reports/TEST-p.ATest.xml",
        "<testcase name=\"works\" classname=\"p.ATest\" time=\"0\">\n" + outcome + "\n</testcase>");
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    Files.writeString(folder.resolve(name), text + "\n");
  }

  private void assertListed(String line, int codeInCi) throws Exception {
    String script = Sources.ROOT.resolve("workshop/skipped").toString();
    for (boolean ci : new boolean[] {false, true}) {
      var builder = new ProcessBuilder(script, folder.toString(), folder.toString());
      builder.environment().put("CI", String.valueOf(ci));
      Process process = builder.redirectErrorStream(true).start();

      assertThat(process.getInputStream().readAllBytes()).asString().contains(line);
      assertThat(process.waitFor()).isEqualTo(ci ? codeInCi : 0);
    }
  }
}
