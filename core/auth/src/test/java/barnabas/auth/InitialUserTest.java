package barnabas.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The lines of `initial.users.file`.
class InitialUserTest {

  @Test
  void aUserHasAPasswordOrASaltedOne() {
    String text =
        """
        # Administrators
        SCRAM-SHA-512=[name=admin,password="a,b=]"]\r

        SCRAM-SHA-256=[name=bob,iterations=5000,salt="AAAA",saltedpassword="%s"]
        """
            .formatted(ScramText.encode(new byte[32]));

    assertThat(InitialUser.parse(text))
        .containsExactly(
            new InitialUser.WithPassword("admin", Scram.SHA_512, Secret.of("a,b=]"), 8192),
            new InitialUser.Salted(
                "bob", Scram.SHA_256.credential(new byte[32], new byte[3], 5000)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "bob=pencil",
        "SCRAM-SHA-1=[name=bob,password=pencil]",
        "SCRAM-SHA-256=[password=pencil]",
        "SCRAM-SHA-256=[name=admin,password=pencil]",
        "SCRAM-SHA-256=[name=bob,password=a,pencil]",
        "SCRAM-SHA-256=[name=bob,password=pencil,iterations=1]",
        "SCRAM-SHA-256=[name=bob,salt=AAAA,saltedpassword=pencil]"
      })
  void aWrongLineIsNamedButNotQuoted(String line) {
    assertThatThrownBy(() -> InitialUser.parse("SCRAM-SHA-256=[name=admin,password=x]\n" + line))
        .hasMessageStartingWith("line 2: ")
        .hasMessageNotContaining("pencil");
  }
}
