package barnabas.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `./check release` in a repository with steps of its own.
class ReleaseCheckTest {
  @TempDir Path folder;

  @BeforeEach
  void commitSteps() throws Exception {
    Files.writeString(
        Files.createDirectories(folder.resolve("workshop/releases")).resolve("steps.txt"),
        """
    good-1  echo run >>target/runs
    bad     test -e target/fixed; true
    part    test -e target/fixed || echo 'skipping the mounts'
    """);
    run(
        "git init -q && git config user.name test && git config user.email test@example.com && echo target >.gitignore && git add . && git commit -qm one",
        0);
  }

  @Test
  void aSecondRunRepeatsOnlyFailedAndSkippedSteps() throws Exception {
    String first = run("git rev-parse --short HEAD", 0).strip();
    assertThat(run("release", 1)).contains("good-1 | passed", "bad | failed", "part | skipped");

    String second =
        run("touch target/fixed; git commit -qm fix --allow-empty; git rev-parse --short HEAD", 0)
            .strip();

    assertThat(run("release", 0))
        .contains("good-1 | passed | " + first, "bad | passed | " + second);
    assertThat(folder.resolve("target/runs")).hasContent("run");
    assertThat(run("release good", 0)).contains("good-1 | passed | " + second);
  }

  @Test
  void resultsBelongToCommitsOfThisBranch() throws Exception {
    assertThat(run("release good; git commit -q --amend -m other; release --table", 1))
        .contains("good-1 | outdated", "bad | pending");
    assertThat(run("touch New.java; release good", 2)).contains("New.java");
  }

  @Test
  void splitSeedsFailIfBothPartsMissTheSameCoveragePoint() throws Exception {
    Files.writeString(
        folder.resolve("workshop/releases/steps.txt"),
        """
        one  printf 'seeds\\nnot covered: a\\nnot covered: b\\n'
        two  covers_rest_of one ${SIM:-printf} 'seeds\\nnot covered: %s\\n' "${MISSED:-c}"
        """);
    run("git commit -qam split", 0);

    assertThat(run("release two", 1)).contains("two | failed");
    assertThat(run("MISSED=b release", 1)).contains("one | passed", "two | failed");
    assertThat(run("SIM=false release", 1)).contains("two | failed");
    assertThat(run("release", 0)).contains("two | passed");
    assertThat(run("git commit -qm fix --allow-empty; release two", 1)).contains("two | failed");
  }

  private String run(String script, int code) throws Exception {
    Process process =
        new ProcessBuilder(
                "bash",
                "-c",
                "release() { \"$0\" \"$@\"; }; " + script,
                Sources.ROOT.resolve("workshop/releases/check").toAbsolutePath().toString())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(code);
    return output.replaceAll(" +", " ");
  }
}
