package barnabas.security.kerberos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LocalNamesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "DEFAULT; alice@HOME; alice",
        "DEFAULT; kafka/b1@HOME; kafka",
        "DEFAULT; alice@ABROAD;",
        "DEFAULT; a/b/c@HOME;",
        "DEFAULT; root\\/x@HOME;",
        "RULE:[1:$1@$0](.*@ABROAD)s/@.*//, DEFAULT; Bob@ABROAD; Bob",
        "RULE:[1:$1@$0](.*@ABROAD)s/@.*//, DEFAULT; Bob@ABROAD.TOO;",
        "RULE:[1:$1@$0](.*@ABROAD)s/@.*//L; Bob@ABROAD; bob",
        "RULE:[1:$1@$0](.*@ABROAD)s/@.*///U; Bob@ABROAD; BOB",
        "RULE:[2:$1-$2]s/a/o/g/L,DEFAULT; Kafka/b1@HOME; kofko-b1",
        "RULE:[2:$1-$2]s/a/o/,DEFAULT; kafka/b1@HOME; kofka-b1",
        "RULE:[2:$1-$2],DEFAULT; alice@HOME; alice",
        "RULE:[1:$1](App.*)s/App-(.{1,3})/$1/g; App-x@HOME; x",
        "RULE:[1:$1]/L; PC$@HOME; pc$",
        "RULE:[1:$1@$0],DEFAULT; alice@HOME;",
        "RULE:[1:$1]s/.*//,DEFAULT; alice@HOME;"
      })
  void theFirstRuleThatAppliesDecides(String rules, String principal, String user) {
    assertThat(LocalNames.parse(rules, "HOME").user(principal)).isEqualTo(user);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "default",
        "RULE:[1:$2]",
        "RULE:[1:$]",
        "RULE:[1:$1](*)",
        "RULE:[1:$1]s/a/$1/",
        "RULE:[1:$1]x"
      })
  void aWrongRuleIsRefusedBeforeAnyLogin(String rules) {
    assertThatThrownBy(() -> LocalNames.parse(rules, "HOME"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(LocalNames.KEY, rules);
  }
}
