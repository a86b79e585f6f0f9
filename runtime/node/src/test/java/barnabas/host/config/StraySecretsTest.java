package barnabas.host.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.metadata.config.ConfigCatalogue;
import barnabas.process.text.PropertiesText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests secrets that were entered by mistake in place of a key or an argument.
class StraySecretsTest {
  private static final ConfigCatalogue CATALOGUE = ConfigCatalogue.load();

  @TempDir Path folder;

  /// The warnings of a start, or its refusal.
  private static String said(String... arguments) {
    try {
      var given = GivenSettings.merged(CommandLine.parse(List.of(arguments)), Map.of(), CATALOGUE);
      return String.join("\n", ServerSettings.checked(given, CATALOGUE).warnings());
    } catch (StartRefused e) {
      return e.getMessage();
    }
  }

  private String saidOfFile(String text) throws IOException {
    return said(Files.writeString(folder.resolve("server.properties"), text).toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "hunter2",
        "hunter2\nhunter2",
        "hunter2!",
        "hunter2Ab==",
        "hunter2:x",
        "hunter2:\n  x",
        "my.hunter2",
        "my.hunter2 is long",
        "my.hunter2=c",
        "  user_hunter2=\"hunter2\";",
        "ssl.key.passwordhunter2",
        "ssl.key.password;hunter2",
        "num.partitions=3\\\nssl.key.password=hunter2"
      })
  void aLineThatMayHoldASecretIsNamedByItsPlaceAlone(String line) throws IOException {
    assertThat(saidOfFile("node.id=1\n" + line))
        .contains("server.properties, line 2: ")
        .doesNotContain("hunter2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "log.dir.s=/a",
        "log.dir.s",
        "logdirs=/a",
        "confluent.balancer=on",
        "log.unheard.of=1",
        "lgo.dirs=/a"
      })
  void aMistypedOrForeignKeyIsNamed(String line) throws IOException {
    assertThat(saidOfFile(line)).contains("line 1: unknown key " + line.split("=", 2)[0]);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--override hunter2",
        "--override hunter2Ab==",
        "--override ssl.key.password:hunter2",
        "--ssl.key.password=hunter2",
        "--override ssl.key.password= hunter2",
        "--override ssl.key.password=my -hunter2",
        "--override ssl.key.password=my hunter2\uFFFD",
        "--override sasl.jaas.config=Module required password=hunter2"
      })
  void anArgumentThatMayHoldASecretIsNotRepeated(String line) {
    assertThat(said(line.split(" ", -1))).isNotEmpty().doesNotContain("hunter2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ssl.key.password=", "sasl.jaas.config: ", " database.password = "})
  void aClientsOrConnectorsSecretBehindAStrayBackslashIsRefusedByItsPlace(String key) {
    assertThatThrownBy(() -> clientSettings("acks=1\\\n" + key + "hunter2"))
        .hasMessageEndingWith(
            "client.properties, line 1: the \\ at its end makes the next setting part of this one;"
                + " remove it");
  }

  @Test
  void anOptionOfALoginModuleMayStandOnALineOfItsOwn() throws IOException {
    String text = "sasl.jaas.config=Module required \\\n ssl.truststore.password=\"changeit\";\n";

    assertThat(clientSettings(text)).containsOnlyKeys("sasl.jaas.config");
  }

  @Test
  void aLoneWordIsNoSettingOfAClientOrConnector() throws IOException {
    assertThat(clientSettings("topics=\n hunter2\nssl.provider\n"))
        .containsOnlyKeys("topics", "ssl.provider");
  }

  private Map<String, String> clientSettings(String text) throws IOException {
    return PropertiesText.read(Files.writeString(folder.resolve("client.properties"), text));
  }
}
