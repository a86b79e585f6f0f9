package barnabas.application;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.prelink.ClassPathCheck;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The jar for others runs with Java 21, though it is compiled for a later one.
class EarlierJavaTest {

  @Test
  void noRoomOfTheJarUsesWhatJava21HasNot() throws IOException {
    assertThat(ClassPathCheck.missing(21)).isEmpty();
  }
}
