package barnabas.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import barnabas.host.config.CommandLine;
import barnabas.host.config.GivenSettings;
import barnabas.host.config.ServerSettings;
import barnabas.host.config.StartRefused;
import barnabas.metadata.config.ConfigCatalogue;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `start --port`, and a port that another program has.
class StartPortTest {
  private static final ConfigCatalogue CATALOGUE = ConfigCatalogue.load();

  private static GivenSettings given(String... arguments) throws StartRefused {
    CommandLine line = CommandLine.parse(List.of(arguments));
    GivenSettings given = GivenSettings.merged(line, Map.of(), CATALOGUE);
    line.checkPort(given);
    return given;
  }

  @Test
  void thePortIsListenedAtAndAdvertised() throws StartRefused {
    ServerSettings settings = ServerSettings.checked(given("--port=9192"), CATALOGUE);

    assertThat(settings.listeners().getFirst().bind()).hasToString("127.0.0.1:9192");
    assertThat(settings.listeners().getFirst().advertised()).hasToString("127.0.0.1:9192");
    assertThat(settings.warnings()).isEmpty();
  }

  @Test
  void aPortThatIsInvalidOrWouldHaveNoEffectIsRefused() {
    assertThatThrownBy(() -> given("--port", "65536")).hasMessageContaining("0 to 65535");
    assertThatThrownBy(() -> given("--port")).hasMessageContaining("0 to 65535");
    assertThatThrownBy(() -> given("--port", "1", "--override", "listeners=PLAINTEXT://:2"))
        .hasMessageStartingWith("--override: listeners is set, so --port has no effect");
  }

  @Test
  void aPortOfAnotherProgramIsRefusedWithTheRemedy(@TempDir Path folder) throws Exception {
    try (var other = new ServerSocket(0, 5, InetAddress.getByName("127.0.0.1"))) {
      GivenSettings given =
          given("--port=" + other.getLocalPort(), "--override", "log.dirs=" + folder);
      StartRefused bare =
          catchThrowableOfType(StartRefused.class, () -> Server.start(given.values(), _ -> {}));

      StartRefused explained = StartConflictAdvice.explained(bare, given, CATALOGUE);

      assertThat(explained.getMessage()).endsWith("stop it, or choose another with --port PORT");
      assertThat(explained.exitCode()).isEqualTo(75);
    }
  }
}
