package barnabas.tools.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {
  @Test
  void controlCharactersAreEscapedAsInEarlierReleases() {
    assertThat(Json.of(Map.of("\b", "\f\033\n\\b/é😀")))
        .isEqualTo("{\"\\u0008\":\"\\u000c\\u001b\\n\\\\b/é😀\"}");
  }

  @Test
  void numbersKeepTheirDigits() {
    String numbers = "[2.50,12345678901234567890.10,1E+999," + "7".repeat(2_000) + "]";

    assertThat(Json.of(JsonText.read(numbers))).isEqualTo(numbers);
  }

  @Test
  void longStringsAndNamesAreRead() {
    String name = "n".repeat(60_000);
    String value = "v".repeat(20_100_000);

    Object read = JsonText.read(Json.of(Map.of(name, value)));

    assertThat(Map.of(name, value).equals(read)).isTrue();
  }

  @Test
  void depthAndExponentAreLimited() {
    assertThat(JsonText.read("[".repeat(100) + "]".repeat(100))).isInstanceOf(List.class);
    assertThatThrownBy(() -> JsonText.read("[".repeat(101)))
        .hasMessageEndingWith("exceeds the maximum allowed (100)");
    assertThatThrownBy(() -> JsonText.read("[1e1000]"))
        .hasMessage("is not valid JSON at character 2: exponent above 999");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", " ", "[1", "[1}", "1]", "[NaN]", "[+1]", "[1] // c", "\u001e1", "1 2"})
  void anErrorDoesNotMentionTheParsersOptions(String text) {
    assertThatThrownBy(() -> JsonText.read(text))
        .hasMessageMatching("is not valid JSON at character \\d+: [^`]+")
        .hasMessageNotContainingAny("Feature", "Source");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pencil", "pencil42", "truepencil"})
  void anErrorDoesNotQuoteAnUnquotedPassword(String password) {
    assertThatThrownBy(() -> JsonText.readFile(Path.of("f"), "{\n\"password\": " + password + "}"))
        .hasMessageStartingWith("f, line 2, column ")
        .hasMessageNotContaining("pencil");
  }
}
