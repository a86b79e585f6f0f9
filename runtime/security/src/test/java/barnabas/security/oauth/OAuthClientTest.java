package barnabas.security.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.ClientExchange.Failed;
import barnabas.auth.ClientMechanism;
import barnabas.auth.ServerExchange.Accepted;
import barnabas.auth.ServerMechanism;
import barnabas.security.provider.Conversation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OAuthClientTest {
  private static final Map<String, String> JAAS =
      Map.of("clientId", "app", "clientSecret", "hunter2+", "scope", "a b", "extension_pool", "7");

  @AutoClose private final Issuer issuer = new Issuer();
  private final Conversation loop = new Conversation();
  private final ServerMechanism server = OAuth.server(issuer.settings(), Map.of());

  @Test
  void oneTokenServesSeveralLogins() {
    ClientMechanism client = OAuth.client(issuer.settings(), JAAS);

    List<Object> ends = List.of(loop.logIn(client, server), loop.logIn(client, server));

    assertThat(ends).hasOnlyElementsOfType(Accepted.class);
    assertThat(issuer.tokenRequests)
        .containsExactly("app:hunter2+ grant_type=client_credentials&scope=a+b");
    assertThat(new String(loop.firstToken, UTF_8)).endsWith("\1pool=7\1\1");
  }

  @Test
  void keysGoBeforeJaasOptions() {
    var settings =
        issuer.settings(
            "client.credentials.client.id", "a:b", "scope", "c", "header.urlencode", "true");

    loop.logIn(OAuth.client(settings, JAAS), server);

    assertThat(issuer.tokenRequests)
        .containsExactly("a%3Ab:hunter2%2B grant_type=client_credentials&scope=c");
  }

  @ParameterizedTest
  @CsvSource({"400, false", "401, false", "307, false", "429, true", "503, true"})
  void aDenialIsFinalAndAnOutageIsNot(int status, boolean retriable) {
    issuer.status = status;
    issuer.grant = "{\"error\":\"invalid_client\",\"error_description\":\"hunter2 is wrong\"}";

    var failed = (Failed) loop.logIn(OAuth.client(issuer.settings(), JAAS), server);

    assertThat(failed.reason()).endsWith(status + ", invalid_client").doesNotContain("hunter2");
    assertThat(failed.retriable()).isEqualTo(retriable);
    assertThat(issuer.tokenRequests).hasSize(1);
  }

  @Test
  void aFileIsReadForEachLogin(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("token");
    ClientMechanism client =
        OAuth.client(issuer.settings("token.endpoint.url", file.toUri().toString()), Map.of());

    for (String user : List.of("alice", "bob")) {
      Files.writeString(file, Issuer.signed(Issuer.FIRST, Issuer.claims().subject(user)) + "\r\n");

      assertThat(((Accepted) loop.logIn(client, server)).principal().name()).isEqualTo(user);
    }
  }
}
