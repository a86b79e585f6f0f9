package barnabas.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import barnabas.auth.ClientMechanism;
import barnabas.auth.ListenerSecurity;
import barnabas.auth.PlainClient;
import barnabas.auth.PlainServer;
import barnabas.auth.Secret;
import barnabas.auth.SecurityProtocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests typical JAAS lines and files, and the precedence of the settings.
@Isolated("sets a system property")
class LoginSettingsTest {
  private static final String PLAIN = LoginModule.Kind.PLAIN.className();

  @TempDir Path folder;

  @AfterEach
  void forgetTheFile() {
    System.clearProperty(JaasFile.PROPERTY);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        " required username=\"7-é\" password=\"a\\\"; //ж\\\\\";",
        " REQUIRED\r\n username = 7-é /* old */ password='a\"; //ж\\\\' ; // new"
      })
  void aLineHasQuotesEscapesAndComments(String rest) {
    assertThat(client(PLAIN + rest)).isEqualTo(new PlainClient("7-é", Secret.of("a\"; //ж\\")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        " required username=a password=hunter2",
        " required username=a password=\"hunter2;",
        " required username=\"a password=\"hunter2\";",
        " required username=a password=x;hunter2;",
        " required password=hunter2;",
        " hunter2;"
      })
  void aMalformedLineIsRefusedWithoutItsPassword(String rest) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> client(PLAIN + rest))
        .withMessageContaining("sasl.jaas.config")
        .withMessageNotContaining("hunter2");
  }

  @Test
  void aLineThatWasWrittenIsReadAsItWasMeant() {
    Secret password = Secret.of("a\"; //\r\n\\n\\");

    assertThat(client(JaasLine.ofScram("o'é", password)))
        .isEqualTo(new PlainClient("o'é", password));
  }

  @Test
  void anotherLoginModuleIsRefusedByName() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> client("com.example.Ldap required username=a password=b;"))
        .withMessageContaining("not com.example.Ldap");
  }

  @Test
  void theMostSpecificKeyCounts() {
    var settings =
        Map.of(
            "sasl.enabled.mechanisms", "PLAIN",
            "connections.max.reauth.ms", "1",
            "listener.name.out.sasl.enabled.mechanisms", "PLAIN, SCRAM-SHA-256",
            "listener.name.out.connections.max.reauth.ms", "2",
            "listener.name.out.scram-sha-256.connections.max.reauth.ms", "3");

    assertThat(server("OUTER", settings).offers()).map(each -> each.reauthMs()).containsExactly(1L);
    assertThat(server("OUT", settings).offers())
        .map(each -> each.reauthMs())
        .containsExactly(2L, 3L);
  }

  @Test
  void aMechanismsLineCountsBeforeTheListenersSectionAndThatBeforeTheRest() throws IOException {
    file("KafkaServer { %1$s required user_all=x; }; a.KafkaServer { %1$s required user_a=x; };");
    var settings =
        Map.of(
            "sasl.enabled.mechanisms", "PLAIN",
            "sasl.jaas.config", PLAIN + " required user_ignored=x;",
            "listener.name.b.plain.sasl.jaas.config", PLAIN + " required user_b=x;");

    Map.of("A", "a", "B", "b", "C", "all")
        .forEach(
            (listener, user) ->
                assertThat(server(listener, settings).offer("PLAIN").mechanism())
                    .isEqualTo(new PlainServer(Map.of(user, Secret.of("x")))));
  }

  @Test
  void theDelayAfterAFailureIsTheSameOnEveryListener() {
    var settings =
        Map.of(
            "sasl.enabled.mechanisms", "PLAIN",
            "connection.failed.authentication.delay.ms", "500",
            "listener.name.a.connection.failed.authentication.delay.ms", "0");

    assertThat(server("A", settings).limits().failureDelayMs()).isEqualTo(500);
  }

  @Test
  void aMalformedFileIsRefusedWithItsLineAndWithoutItsPassword() throws IOException {
    file("KafkaClient {\n %s required password \"hunter2\"; };");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> client(""))
        .withMessageEndingWith("is malformed in line 2")
        .withNoCause();
  }

  private void file(String text) throws IOException {
    Path file = Files.writeString(folder.resolve("kafka jaas.conf"), text.formatted(PLAIN));
    System.setProperty(JaasFile.PROPERTY, file.toString());
  }

  private static ClientMechanism client(String line) {
    return ClientSecurity.of(
            Map.of(
                "security.protocol",
                "sasl_plaintext",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                line))
        .login();
  }

  private static ListenerSecurity server(String listener, Map<String, String> settings) {
    return new ListenerKeys(listener, SecurityProtocol.SASL_PLAINTEXT, settings)
        .server()
        .sessions();
  }
}
