package barnabas.host.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigKey;
import barnabas.process.text.PropertiesText;
import barnabas.process.text.SecretKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The properties of servers, clients and connectors are read by the same rules.
class PropertiesTextTest {
  private static final ConfigCatalogue CATALOGUE = ConfigCatalogue.load();

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          broker.rack="localhost:9092"                       | localhost:9092
          broker.rack = 'a #1' # the first                   | a #1
          broker.rack=a # the first                          | a
          broker.rack=\\"a\\"                                | "a"
          broker.rack="a" = "b"                              | "a" = "b"
          ssl.key.password="a" # b                           | "a" # b
          ssl.key.password="${env:PASSWORD}"                 | ${env:PASSWORD}
          sasl.jaas.config='M required password="a # b";'    | M required password="a # b";
          """)
  void aLineMeansTheSameToAServerAndAClient(String line, String value) throws Exception {
    Path file = file(line);

    assertThat(PropertiesText.read(file).values()).containsExactly(value);
    assertThat(SettingsFile.read(file, CATALOGUE, new ArrayList<>()))
        .extracting(Setting::value)
        .containsExactly(value);
  }

  @Test
  void aQueryMayHaveALineThatBeginsLikeASecretsKey() throws IOException {
    Path file = file("query=SELECT u.id, \\\n  u.token FROM users u\n");

    assertThat(PropertiesText.read(file))
        .containsEntry("query", "SELECT u.id, u.token FROM users u");
  }

  @Test
  void everyPasswordKeyOfTheCatalogueButCertificatesIsASecret() {
    assertThat(CATALOGUE.brokerKeys())
        .filteredOn(ConfigKey::sensitive)
        .map(ConfigKey::name)
        .filteredOn(name -> !name.contains(".certificate"))
        .allMatch(SecretKeys::isSecret);
  }

  @Test
  void filesThatJavasPropertiesReadKeepTheirSettings() throws IOException {
    Path file = file("[default]\n// a note\nmessage=Order #1\nheader.X/Y[0]=a\nquote=\"\n");

    assertThat(PropertiesText.read(file))
        .isEqualTo(Map.of("message", "Order #1", "header.X/Y[0]", "a", "quote", "\""));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          acks=1~a.b=C:\\users          | line 2: \\u needs four hexadecimal digits
          acks=1,\\ ~  2                | line 1: there are spaces after the \\
          ~{~"acks": 1~}                | line 2: this is JSON; write key=value
          export acks=1                 | line 1: this is a shell command
          a.b=-----BEGIN KEY-----~abc   | line 1: a value in PEM needs a \\
          """)
  void aClientsErrorNamesLineAndCause(String lines, String error) throws IOException {
    Path file = file(lines.replace('~', '\n'));

    assertThatThrownBy(() -> PropertiesText.read(file)).hasMessageStartingWith(file + ", " + error);
  }

  private Path file(String text) throws IOException {
    return Files.writeString(folder.resolve("settings.properties"), text);
  }
}
