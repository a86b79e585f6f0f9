package barnabas.lint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that each group of checks reports a faulty method, in the code that it applies to.
@Tag("slow")
class LintTest {
  @TempDir Path module;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          main | return text.strip();       |
          main | return null;               | [NullAway]
          main | return text.toLowerCase(); | [StringCaseLocaleUsage]
          main | text.strip(); return text; | [ReturnValueIgnored]
          test | text.strip(); return text; | [ReturnValueIgnored]
          test | return java.util.Objects.requireNonNull(new String()); | [UnnecessaryCheckNotNull]
          test | return null;               |
          test | return missing;            | cannot find symbol
          """)
  void reportsFindings(String kind, String body, String finding) throws IOException {
    Path folder = Files.createDirectories(module.resolve("src/" + kind + "/java/sample"));
    Files.writeString(
        folder.resolve("Sample.java"),
        """
        package sample;
        @org.jspecify.annotations.NullMarked
        public class Sample { public String of(String text) { %s } }
        """
            .formatted(body));
    Files.writeString(
        Files.createDirectory(module.resolve("target")).resolve("class-path"),
        System.getProperty("java.class.path"));

    String findings = new Lint().findings(module);

    if (finding == null) {
      assertThat(findings).isEmpty();
    } else {
      assertThat(findings).contains(finding);
    }
    assertThat(folder.resolve("Sample.class")).doesNotExist();
  }
}
