package barnabas.releases;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Opens the stored data folders of every release, made by [FolderMaker], with today's code.
@Tag("slow")
class StoredFoldersTest {

  @TempDir Path folder;
  private final List<String> failures = new ArrayList<>();

  static List<String> stored() throws Exception {
    try (Stream<Path> files = Files.list(Today.RESOURCES)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".zip"))
          .map(name -> name.substring(0, name.length() - 4))
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("stored")
  void everythingInAFolderOfAnEarlierReleaseIsFoundAtEveryStart(String name) throws Exception {
    List<Path> directories = Today.unpack(name, folder);
    List<String> expected = Files.readAllLines(Today.RESOURCES.resolve(name + ".txt"));

    for (int start = 0; start < 2; start++) {
      Server server = Today.start(directories, failures::add);
      assertThat(Inventory.of(Today.address(server))).isEqualTo(expected);
      assertThat(server.stop()).isTrue();
    }

    assertThat(failures).isEmpty();
  }
}
