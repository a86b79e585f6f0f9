package barnabas.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.harness.Folders;
import barnabas.host.Server;
import barnabas.host.config.StartRefused;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a file written by a later release: the broker refuses to start, names the file, and
/// changes nothing.
@Tag("slow")
class UnknownVersionTest {

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "journal.ring",
        "checkpoint",
        "clean-shutdown",
        "barnabas.identity",
        "barnabas.life",
        "metadata/[0-9]+.log",
        "metadata/[0-9]+.snapshot"
      })
  void aDirectoryOfALaterVersionIsRefusedAndNothingIsChanged(String file) throws Exception {
    List<Path> directories = Today.unpack("f18e3c6-killed", folder);
    Path later = find(directories, file);
    Versions.set(later, 99);
    SortedMap<String, String> before = Folders.content(folder);

    assertRefused(directories, later);

    assertThat(Folders.changes(before, Folders.content(folder))).isEmpty();
  }

  /// A later release raises the journal's version first, so this takes somebody who copies files.
  @ParameterizedTest
  @ValueSource(strings = {"facts", "epochs", "compacted", "[0-9]+.producers"})
  void aFileOfALogOfALaterVersionIsNoDamageAndIsLeftAlone(String file) throws Exception {
    List<Path> directories = Today.unpack("f18e3c6-killed", folder);
    Path later = find(directories, "[^/]+/" + file);
    Versions.set(later, 99);
    SortedMap<String, String> before = Folders.content(later.getParent());

    assertRefused(directories, later);

    assertThat(Folders.changes(before, Folders.content(later.getParent())))
        .allMatch(path -> path.endsWith(".log"));
    Versions.set(later, 1);
    Server server = Today.start(directories, _ -> {});
    assertThat(Inventory.of(Today.address(server)))
        .isEqualTo(Files.readAllLines(Today.RESOURCES.resolve("f18e3c6-killed.txt")));
    server.stop();
  }

  private static void assertRefused(List<Path> directories, Path file) {
    assertThatThrownBy(() -> Today.start(directories, _ -> {}))
        .isInstanceOf(StartRefused.class)
        .hasMessageContainingAll(
            file.getFileName().toString(), "has format version 99", "this release reads")
        .hasMessageNotContaining("\n");
  }

  /// In the last directory that has one.
  private static Path find(List<Path> directories, String name) throws Exception {
    for (Path directory : directories.reversed()) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.toList()) {
          if (directory.relativize(file).toString().matches(name)) {
            return file;
          }
        }
      }
    }
    throw new AssertionError("no file " + name);
  }
}
