package barnabas.console.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TextSearchTest {
  /// Pairs that differ only in the bit of the letter case.
  private static final String ASCII = "aAzZ@`[{\0 ";

  @Test
  void findsAnAsciiTextAtAnyPositionAndOnlyWithinTheBuffer() {
    var random = new Random(1);
    int found = 0;
    for (int round = 0; round < 20_000; round++) {
      String wanted = text(random, ASCII, 12);
      String whole =
          text(random, ASCII + "áÁ", 30)
              + (random.nextBoolean() ? wanted.toUpperCase(Locale.ROOT) : wanted)
              + text(random, ASCII + "áÁ", 30);
      int from = random.nextInt(whole.length() / 2 + 1);
      int until = random.nextInt(from, whole.length() + 1);
      ByteBuffer bytes =
          ByteBuffer.wrap(whole.getBytes(ISO_8859_1))
              .slice(from / 2, until - from / 2)
              .position(from - from / 2);
      String part = whole.substring(from, until);
      boolean expected = part.toLowerCase(Locale.ROOT).contains(wanted.toLowerCase(Locale.ROOT));

      assertThat(new TextSearch(wanted).isIn(bytes))
          .as("%s in %s", wanted, part)
          .isEqualTo(expected);
      found += expected ? 1 : 0;
    }
    assertThat(found).isBetween(5_000, 15_000);
  }

  private static String text(Random random, String alphabet, int lengthMax) {
    var text = new StringBuilder();
    random
        .ints(random.nextInt(lengthMax + 1), 0, alphabet.length())
        .forEach(index -> text.append(alphabet.charAt(index)));
    return text.toString();
  }
}
