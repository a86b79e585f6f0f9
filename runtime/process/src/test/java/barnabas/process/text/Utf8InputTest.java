package barnabas.process.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Utf8InputTest {
  private static final String TEXT = "Zürich 🛫\n".repeat(9_000);

  /// Input that comes byte by byte, as from a slow pipe.
  private static InputStream slow(byte[] bytes) {
    return new ByteArrayInputStream(bytes) {
      @Override
      public synchronized int read(byte[] into, int from, int count) {
        return super.read(into, from, Math.min(count, 1));
      }
    };
  }

  private static String read(InputStream in, boolean text) throws IOException {
    try (var input = new Utf8Input(in, text)) {
      return new String(input.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16BE", "UTF-16LE", "UTF-32BE", "UTF-32LE"})
  void everyFormOfUnicodeIsKnownByItsMarkAndTextWithoutOneToo(String name) throws IOException {
    Charset charset = Charset.forName(name);
    byte[] marked = ("\uFEFF" + TEXT).getBytes(charset);

    assertThat(read(new ByteArrayInputStream(marked), false)).isEqualTo(TEXT);
    assertThat(read(slow(marked), true)).isEqualTo(TEXT);
    assertThat(read(slow(TEXT.getBytes(charset)), true)).isEqualTo(TEXT);
  }

  @Test
  void whatMayBeNoTextPassesAsItIs() throws IOException {
    byte[] number = {0, 0, 0, 5};
    byte[] half = {(byte) 0xff};

    try (var numbers = new Utf8Input(slow(number), false);
        var halves = new Utf8Input(slow(half), true)) {
      assertThat(numbers.readAllBytes()).isEqualTo(number);
      assertThat(halves.readAllBytes()).isEqualTo(half);
    }
  }
}
