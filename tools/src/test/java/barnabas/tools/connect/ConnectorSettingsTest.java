package barnabas.tools.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.admin.queues.SinkDefaults;
import barnabas.process.text.SecretKeys;
import barnabas.tools.CommandResult;
import barnabas.tools.connection.PropertiesFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectorSettingsTest {
  @TempDir Path folder;
  private final List<String> warnings = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(strings = {"shop/orders", "100%", "a\\b"})
  void aNameThatNoPathCanHoldIsRefused(String name) {
    assertThatThrownBy(() -> ConnectorSettings.requireReachable(name))
        .hasMessageContaining("remove");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "name=zürich\ntasks.max = 2 \n",
        "\uFEFF# a comment\r\n\r\nname: zürich\r\ntasks.max=2",
        "name=\"zürich\"\ntasks.max='2' # for now\n",
        "{\"name\":\"zürich\",\"tasks.max\":2}",
        "// exported\n# by hand\n{\"name\":\"zürich\", /* two\n*/ \"tasks.max\":2} // the end",
        "\uFEFF\r\n{\"name\":\"zürich\",\r\n\"config\":{\"tasks.max\":\"2\",\"gone\":null}}\r\n"
      })
  void everyFormOfAFileGivesTheSameSettings(String text) throws IOException {
    Path file = Files.writeString(folder.resolve("settings"), text);

    assertThat(ConnectorSettings.read(file, warnings))
        .isEqualTo(Map.of("name", "zürich", "tasks.max", "2"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          database.password | pencil | [hidden]
          database.password | ${file:/s:pw} | ${file:/s:pw}
          s3.secret-access-key | pencil | [hidden]
          key.converter | a.B | a.B
          primary.key.mode | record_key | record_key
          connection.url | jdbc:x://h:5432/db?user=a&password=pencil&b=c | jdbc:x://h:5432/db?user=a&password=[hidden]&b=c
          jvm.options | -Ds3.secret-key=pencil -Xmx1g | -Ds3.secret-key=[hidden] -Xmx1g
          jwks.url | https://h/keys?key=pencil&a=b | https://h/keys?key=[hidden]&a=b
          query | select * from t where key=5 | select * from t where key=5
          connection.uri | mongodb://me:pencil@h:1/db | mongodb://me:[hidden]@h:1/db
          connection.uri | mongodb://me:${env:PW}@h:1/db | mongodb://me:${env:PW}@h:1/db
          sasl.jaas.config | M required password="pen cil"; | M required password="[hidden]";
          sasl.jaas.config | M required password="${env:PW}"; | M required password="${env:PW}";
          """)
  void secretsAreHiddenAndReferencesAreNot(String key, String value, String shown) {
    assertThat(SecretKeys.shown(key, value)).isEqualTo(shown);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {~ "config": {"a": 1},~}  | line 2, column 20: JSON allows no comma before '}'
          {"a": [1,~]}              | line 1, column 9: JSON allows no comma before ']'
          {~"a": 1~"b": 2}          | line 3, column 1: Unexpected character ('"' (code 34)): was expecting comma to separate Object entries
          {~'a': 1}                 | line 2, column 1: Unexpected character (''' (code 39)): was expecting double-quote to start field name
          {"a": 1} /* open          | line 1, column 17: Unexpected end-of-input in a comment
          """)
  void anErrorInJsonNamesLineAndCause(String lines, String error) throws IOException {
    Path file = Files.writeString(folder.resolve("settings"), lines.replace('~', '\n'));

    assertThatThrownBy(() -> ConnectorSettings.read(file, warnings))
        .hasMessage(file + ", " + error);
  }

  @Test
  void removedQuotesAndIgnoredLinesAreReported() throws IOException {
    Path file = Files.writeString(folder.resolve("settings"), "[shop]\ntable=\"Orders\"\na.b=c\n");

    ConnectorSettings.read(file, warnings);

    assertThat(warnings).hasSize(2);
    assertThat(warnings.getFirst()).startsWith(file + ", line 1: this begins a section");
    assertThat(warnings.getLast()).contains("were removed from the values of table;");
  }

  @Test
  void writtenPropertiesAreReadBackUnchanged() throws IOException {
    Map<String, String> settings = Map.of("a.b", "\"c\"", "d.e", "'f'", "g.h", "i # ü\\");

    Path file = Files.writeString(folder.resolve("settings"), PropertiesFile.lines(settings));

    assertThat(PropertiesFile.read(file)).isEqualTo(settings);
  }

  @Test
  void aSecretAsAnArgumentIsRefusedBeforeAnyBrokerIsAsked() {
    CommandResult ran =
        CommandResult.of(
            "", "connect", "add", "g:a:1", "--set", "db.password=pencil", "-b", "host:port");

    assertThat(ran.misused()).contains("db.password has a secret").doesNotContain("pencil");
  }

  @Test
  void aColumnInAQueryIsNoSecretButAQuotedPasswordIs() {
    for (String query :
        List.of(
            "SELECT * FROM users WHERE has_password = 1",
            "has_token = true AND secret = other.secret")) {
      ConnectorSettings.refuseSecrets(Map.of("query", query));
    }

    for (String query :
        List.of(
            "SELECT 1 FROM users WHERE password = 'tiger'",
            "SELECT * FROM dblink('user=a password=tiger', 'q')",
            "a=1&token=tiger")) {
      assertThat(ConnectorSettings.shown(Map.of("query", query)).get("query"))
          .doesNotContain("tiger");
    }
  }

  @Test
  void aSinkHasDeadLettersUnlessItsUserSaysOtherwise() {
    Map<String, String> usual = new TreeMap<>();
    Map<String, String> strict = new TreeMap<>(Map.of("errors.tolerance", "none"));

    SinkDefaults.addDeadLetters(usual, "to Zürich");
    SinkDefaults.addDeadLetters(strict, "strict");

    assertThat(usual.get("errors.deadletterqueue.topic.name"))
        .matches("dead-letters\\.to-Z-rich-\\p{XDigit}{8}");
    assertThat(usual).containsEntry("errors.retry.timeout", "-1");
    assertThat(strict).hasSize(1);
  }

  @Test
  void aSinkDoesNotSubscribeToItsOwnDeadLetters() {
    Map<String, String> settings = new TreeMap<>(Map.of("topics.regex", ".*shop.*"));

    SinkDefaults.addDeadLetters(settings, "shop-archive");

    assertThat(settings.get("errors.deadletterqueue.topic.name"))
        .startsWith("dead-letters.")
        .doesNotContain("shop");
  }
}
