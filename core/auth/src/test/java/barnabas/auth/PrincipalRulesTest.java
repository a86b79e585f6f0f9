package barnabas.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.world.Certificate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Rules as Kafka's documentation writes them.
class PrincipalRulesTest {
  private static final String RULES =
      """
      RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/,
      RULE:^CN=(.*?),OU=(.*?),O=.*$/$1@$2/L , RULE:^CN=(\\w{1,3})\\/(.*)$/$2\\/$1/U,
      DEFAULT
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "CN=Billing,OU=ServiceUsers,O=x | Billing",
        "CN=Alice,OU=Admin,O=x | alice@admin",
        "CN=a/b | B/A",
        "O=x,CN=Bob | O=x,CN=Bob"
      })
  void theFirstRuleThatMatchesGivesTheName(String subject, String name) {
    assertThat(PrincipalRules.parse(RULES).principal(subject)).isEqualTo(Principal.user(name));
  }

  @Test
  void aPartialMatchOrAnEmptyNameGivesNoPrincipal() {
    PrincipalRules rules = PrincipalRules.parse("RULE:CN=(\\w*)/$1/");

    assertThat(rules.principal("O=x,CN=admin")).isNull();
    assertThat(rules.principal("CN=")).isNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "DEFAULT; ''",
        "RULE:^(.*)$/$1/L; ''",
        "RULE:.*CN=(\\w+).*/$1/,DEFAULT; ''",
        "RULE:^DNS:(\\w+)\\.shop$/$1/,DEFAULT; orders",
        "RULE:URI:spiffe:.*=(.*)/$1/U; ADMIN"
      })
  void alternativeNamesCountOnlyByARuleForThem(String rules, String name) {
    var certificate =
        new Certificate(
            "", List.of("DNS:other", "DNS:orders.shop", "URI:spiffe://shop/CN=admin"), List.of());

    assertThat(PrincipalRules.parse(rules).principal(certificate)).isEqualTo(Principal.user(name));
  }

  @Test
  void aCertificateWithoutASubjectThatNoRuleMatchesIsRefusedWithTheRemedy() {
    assertThat(PrincipalRules.parse("RULE:CN=(.*)/$1/").principal("")).isNull();
    assertThat(PrincipalRules.refusal("")).contains("has no subject", "RULE:^DNS:");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"default", "RULE:a/b", "RULE:a/b/X", "RULE:(/b/", "RULE:(a)/$2/", "RULE:a/$/"})
  void aWrongRuleIsRefusedWhenItIsRead(String rule) {
    assertThatThrownBy(() -> PrincipalRules.parse(rule))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(rule);
  }
}
