package barnabas.host.config;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.config.ConfigCatalogue;
import barnabas.quorum.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the default location of the data.
class DataFoldersTest {
  private static final ConfigCatalogue CATALOGUE = ConfigCatalogue.load();

  @ParameterizedTest
  @CsvSource({"KAFKA_LOG_DIRS, log.dirs", "KAFKA_LOG_DIR, log.dir"})
  void anEmptyValueSaysWhereTheDataGoes(String variable, String key) throws StartRefused {
    var given = GivenSettings.merged(CommandLine.parse(List.of()), Map.of(variable, ""), CATALOGUE);
    List<String> warnings = new ArrayList<>();

    Path folder = DataFolders.of(given, CATALOGUE, warnings).getFirst();

    assertThat(warnings)
        .containsExactly(variable + ": " + key + " is empty, so the data is kept in " + folder);
  }

  @ParameterizedTest
  @CsvSource({"1@a:9093, 1", "'1@a:9093,2@b:9093,3@c:9093', 0"})
  void onlyASingleNodeWarnsOfDataInTheDefaultFolder(String voters, int count, @TempDir Path root)
      throws IOException, StartRefused {
    Path usual = Files.createDirectory(root.resolve("usual"));
    Files.createFile(usual.resolve(Identity.FILE));
    var variables =
        Map.of("KAFKA_LOG_DIRS", root + "/other", "KAFKA_CONTROLLER_QUORUM_VOTERS", voters);
    var given = GivenSettings.merged(CommandLine.parse(List.of()), variables, CATALOGUE);
    List<String> warnings = new ArrayList<>();

    DataFolders.of(given, usual, warnings);

    assertThat(warnings).hasSize(count).allMatch(warning -> warning.contains("some in " + usual));
  }
}
