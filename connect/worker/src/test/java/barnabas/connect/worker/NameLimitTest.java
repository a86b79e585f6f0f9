package barnabas.connect.worker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NameLimitTest {

  @Test
  void aNameMayHaveAsManyLettersAsTheLimit() throws IOException {
    String longest = "ü".repeat(NameLimit.LETTERS_MAX);

    assertThat(NameLimit.isTooLong(named(longest))).isFalse();
    assertThat(NameLimit.isTooLong(named(longest + "x"))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[]", "{\"name\":null}", "{\"name\":"})
  void otherBodiesAreLeftToConnect(String body) throws IOException {
    assertThat(NameLimit.isTooLong(body.getBytes(UTF_8))).isFalse();
  }

  private static byte[] named(String name) {
    return ("{\"name\":\"" + name + "\"}").getBytes(UTF_8);
  }
}
