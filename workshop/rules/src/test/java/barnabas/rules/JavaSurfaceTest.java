package barnabas.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Programs that were compiled against a release still compile and link. Each release has a list of
/// its [JavaSurface], which `workshop/releases/surface` writes once and nobody edits.
class JavaSurfaceTest {
  private static final Path LISTS = Path.of("src/test/resources/surface");

  static List<String> lists() throws IOException {
    try (Stream<Path> files = Files.list(LISTS)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void theReleasesHaveLists() throws IOException {
    assertThat(lists())
        .contains("java-0.1.txt", "java-0.2.txt", "java-0.3.txt", "java-0.4.txt", "java-0.5.txt");
  }

  @ParameterizedTest
  @MethodSource("lists")
  void theApiOfAReleaseStays(String list) throws Exception {
    List<String> released = Files.readAllLines(LISTS.resolve(list));
    SortedSet<String> today = JavaSurface.lines();

    List<String> missing = new ArrayList<>(released);
    // An abstract method may get a default.
    missing.removeIf(line -> today.contains(line) || line.contains(JavaSurface.REQUIRES));
    List<String> newlyRequired = new ArrayList<>();
    for (String line : today) {
      int end = line.indexOf(JavaSurface.REQUIRES);
      if (end > 0
          && released.contains(line.substring(0, end) + " can be extended")
          && !released.contains(line)) {
        newlyRequired.add(line);
      }
    }

    assertThat(released).contains("barnabas.testkit.Barnabas is a class");
    assertThat(missing).as("removed or changed").isEmpty();
    assertThat(newlyRequired).as("abstract methods that users' classes lack").isEmpty();
  }
}
