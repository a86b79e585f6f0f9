package barnabas.host.config;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.config.ConfigCatalogue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
}
