package barnabas.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class LimitedBodyTest {
  @Test
  void aBodyOfUnknownLengthIsRefusedWithItsFirstExcessByte() throws IOException {
    var body = new LimitedBody(new ByteArrayInputStream(new byte[4]), -1, 3);

    assertThat(body.readNBytes(3)).hasSize(3);
    assertThatThrownBy(body::read).hasFieldOrPropertyWithValue("status", 413);
  }
}
