package barnabas.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Applies [SizeRule] to the repository.
@Tag("slow")
class SizesTest {
  private static final Path EXCEPTIONS = Path.of("src/test/resources/size-exceptions.txt");

  @Test
  void allCodeOverALimitIsListedWithAReasonAndNothingElseIsListed() throws IOException {
    var sizes = Sizes.of(Sources.ROOT, Sources.java());

    assertThat(SizeRule.faults(sizes, Sources.read(EXCEPTIONS)))
        .as("faults against %s", EXCEPTIONS.toAbsolutePath())
        .isEmpty();
  }
}
