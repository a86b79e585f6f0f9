package barnabas.connect.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The reason of a failure shows no secret.
class ReasonsTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"first-line\nsecond-line", "first  second", " first-trimmed "})
  void aReasonHidesASecretWhoseSpacesItChanges(String secret) {
    Secrets.remember(secret);

    String reason = Secrets.reason(new IOException("not '" + secret.strip() + "'"));

    assertThat(reason).isEqualTo("not '[hidden]'");
  }

  @Test
  void aReasonThatIsCutShowsNoBeginningOfASecret() {
    Secrets.remember("opensesame" + "e".repeat(100));

    String reason = Secrets.reason("-".repeat(950) + " opensesame" + "e".repeat(100));

    assertThat(reason).endsWith("- [hidden]");
  }

  @Test
  void aSecretIsHiddenOnAWorkerThatDoesNotRunItsConnector() throws IOException {
    Path file = Files.writeString(folder.resolve("s"), "pw=from-elsewhere");
    var references =
        new References(
            Map.of(
                "config.providers", "vault,file",
                "config.providers.vault.class", "org.example.Vault",
                "config.providers.file.class", Providers.InFile.class.getName()));

    references.follow(
        new TreeMap<>(
            Map.of("a", "${file:/none:pw}", "b", "${vault:x}", "c", "${file:" + file + ":pw}")));

    assertThat(Secrets.hide("not from-elsewhere")).isEqualTo("not [hidden]");
  }
}
