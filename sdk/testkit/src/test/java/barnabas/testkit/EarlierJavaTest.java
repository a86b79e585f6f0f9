package barnabas.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.prelink.ClassPathCheck;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Tests that the published jar runs on Java 21, although it is compiled for a later release.
class EarlierJavaTest {

  @Test
  void noRoomOfTheJarUsesWhatJava21HasNot() throws IOException {
    assertThat(ClassPathCheck.missing(21)).isEmpty();
  }
}
