package barnabas.rules;

import static barnabas.rules.SizeRule.Kind.FILE;
import static barnabas.rules.SizeRule.Kind.METHOD;
import static barnabas.rules.SizeRule.Kind.PACKAGE;
import static barnabas.rules.SizeRule.faults;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.rules.SizeRule.Size;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks [SizeRule] and [Sizes] on small samples.
class SizeRuleTest {
  private static final List<Size> AT_LIMITS =
      List.of(
          new Size(FILE, "A.java", 500),
          new Size(METHOD, "A.java#run", 60),
          new Size(PACKAGE, "a", 45));
  private static final List<Size> LONG_FILE = List.of(new Size(FILE, "A.java", 501));

  @Test
  void aSizeAtItsLimitNeedsNoEntry() {
    assertThat(faults(AT_LIMITS, "# A comment: no entry.\n\n")).isEmpty();
  }

  @Test
  void aSizeOverItsLimitNeedsAnEntry() {
    List<Size> sizes =
        AT_LIMITS.stream().map(at -> new Size(at.kind(), at.name(), at.count() + 1)).toList();

    assertThat(faults(sizes, ""))
        .map(fault -> fault.substring(0, fault.indexOf(';')))
        .containsExactly(
            "file A.java: 501 lines, more than 500",
            "method A.java#run: 61 lines, more than 60",
            "package a: 46 files, more than 45");
  }

  @Test
  void anEntryForAFileDoesNotExcuseItsMethods() {
    List<Size> sizes = List.of(new Size(FILE, "A.java", 501), new Size(METHOD, "A.java#run", 61));

    assertThat(faults(sizes, "file A.java: One table: a row for each key."))
        .singleElement()
        .asString()
        .startsWith("method A.java#run: 61 lines");
  }

  @Test
  void anEntryNeedsAReason() {
    for (String entry : List.of("file A.java", "file A.java:", "file A.java:  ")) {
      assertThat(faults(LONG_FILE, entry)).containsExactly("file A.java: the entry has no reason");
    }
  }

  @Test
  void anEntryIsAFaultIfItsCodeIsWithinTheLimitOrGone() {
    assertThat(faults(AT_LIMITS, "file A.java: One table.\npackage gone: Shared internals."))
        .containsExactly(
            "file A.java: the entry is no longer needed",
            "package gone: the entry is no longer needed");
  }

  @Test
  void aDuplicateEntryIsAFault() {
    assertThat(faults(LONG_FILE, "file A.java: One table.\nfile A.java: One list."))
        .containsExactly("file A.java: listed twice");
  }

  @Test
  void testSourcesCountForFileAndMethodSizesButNotForPackageSizes(@TempDir Path root)
      throws IOException {
    String product = "m/src/main/java/barnabas/a/A.java";
    String test = "m/src/test/java/barnabas/a/B.java";
    List<Path> files =
        List.of(
            write(root.resolve(product), "class A {\n  A() {}\n  void run() {\n\n  }\n}\n"),
            write(root.resolve(test), "class B {}\n"));

    assertThat(Sizes.of(root, files))
        .containsExactlyInAnyOrder(
            new Size(FILE, product, 6),
            new Size(FILE, test, 1),
            new Size(METHOD, product + "#<init>", 1),
            new Size(METHOD, product + "#run", 3),
            new Size(PACKAGE, "barnabas.a", 1));
  }

  private static Path write(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }
}
