package barnabas.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// PLAIN with users from the settings, and with those of SCRAM.
class PlainTest {
  private static final Secret PENCIL = Secret.of("pencil");
  private static final PlainServer SERVER = new PlainServer(Map.of("alice", PENCIL));

  private final Conversation talk = new Conversation();

  @ParameterizedTest
  @CsvSource({
    "|alice|pencil, User:alice",
    "alice|alice|pencil, User:alice",
    "admin|alice|pencil, another user",
    "|alice|penci, wrong password",
    "|bob|pencil, no such user",
    "|bob||, without a user and a password",
    "|alice|, without a user and a password",
    "'', without a user and a password"
  })
  void onlyAUserWithItsOwnPasswordGetsIn(String token, String outcome) {
    assertThat(Conversation.words(talk.tell(talk.server(SERVER), token.replace('|', '\0'))))
        .contains(outcome);
  }

  @ParameterizedTest
  @EnumSource(Scram.class)
  void scramUsersCountOnlyIfTheSettingsNameNobody(Scram scram) {
    talk.users = talk.users.with("bob", scram.credential(PENCIL, new byte[8], 2));
    var byScram = new PlainServer(Map.of());

    assertThat(talk.logIn(new PlainClient("bob", PENCIL), byScram)).isEqualTo("User:bob");
    assertThat(talk.logIn(new PlainClient("bob", Secret.of("x")), byScram)).startsWith("wrong");
    assertThat(talk.logIn(new PlainClient("eve", PENCIL), byScram)).startsWith("no such user");
    assertThat(talk.logIn(new PlainClient("bob", PENCIL), SERVER)).startsWith("no such user");
  }

  @Test
  void aLoginHasNoSecondGuess() {
    ServerLogin server = talk.server(SERVER);
    talk.tell(server, "\0alice\0pen");

    assertThat(Conversation.words(talk.tell(server, "\0alice\0pencil"))).contains("out of turn");
  }

  @Test
  void neitherEndPrintsAPassword() {
    assertThat(SERVER + " " + new PlainClient("alice", PENCIL)).doesNotContain("pencil");
  }
}
