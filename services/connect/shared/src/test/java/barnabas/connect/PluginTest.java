package barnabas.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PluginTest {

  @Test
  void aPluginHasOneTextHoweverItWasSpaced() {
    Plugin plugin = Plugin.parse("  g:a:1.0.Final   -z:* +h:b:2:linux\t-y:c \r");

    assertThat(plugin).hasToString("g:a:1.0.Final +h:b:2:linux -y:c -z:*");
    assertThat(Plugin.parse(plugin.toString())).isEqualTo(plugin);
    assertThat(plugin.with().getFirst().fileName()).isEqualTo("h.b-2-linux.jar");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "g:a",
        "g:a:[1,2)",
        "g:../a:1",
        "g:a:..",
        "g:a:1 h:b:2",
        "g:a:1 -h",
        "g:a:1,2"
      })
  void malformedCoordinatesAreRefused(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> Plugin.parse(text));
  }

  @ParameterizedTest
  @ValueSource(strings = {"g:a:1-SNAPSHOT", "g:a:latest", "g:a:RELEASE"})
  void aVersionThatMovesIsRefused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Plugin.parse(text))
        .withMessageContaining("give the version of a release");
  }
}
