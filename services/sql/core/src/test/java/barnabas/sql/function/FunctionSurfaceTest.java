package barnabas.sql.function;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Stored queries are planned again from their text, so a released function stays.
class FunctionSurfaceTest {
  @Test
  void everyFunctionOfAnEarlierReleaseExists() throws IOException {
    assertThat(Files.readAllLines(Path.of("src/test/resources/surface/functions.txt")))
        .isNotEmpty()
        .allSatisfy(name -> assertThat(Functions.find(name)).as(name).isNotNull());
  }
}
