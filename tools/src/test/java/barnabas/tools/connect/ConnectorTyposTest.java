package barnabas.tools.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConnectorTyposTest {
  private static List<String> typos(String key, String value) {
    return ConnectorTypos.in(
        Map.of(key, value), Set.of("database.hostname", "database.port", "database.password"));
  }

  @Test
  void aKeyThatIsCutShortMeansTheLongerOne() {
    assertThat(typos("database.host", "db"))
        .containsExactly(
            "the connector lists no setting database.host; did you mean database.hostname?");
    assertThat(typos("database.prot", "1").getFirst()).endsWith("database.port?");
  }

  @Test
  void aMistypedProviderIsNamed() {
    assertThat(typos("database.password", "${flie:/etc/secrets:shop}"))
        .containsExactly("database.password refers to the provider flie; did you mean file?");
    assertThat(typos("database.password", "${ENV:SHOP}").getFirst()).endsWith("env?");
  }

  @Test
  void whatMayBeMeantPasses() {
    assertThat(typos("database.password", "${file:/etc/secrets:shop}")).isEmpty();
    assertThat(typos("database.password", "${vault:shop:password}")).isEmpty();
    assertThat(typos("table.name.format", "${topic}")).isEmpty();
  }
}
