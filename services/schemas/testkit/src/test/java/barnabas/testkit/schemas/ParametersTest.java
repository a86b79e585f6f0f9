package barnabas.testkit.schemas;

import static barnabas.testkit.schemas.Rest.avro;
import static barnabas.testkit.schemas.Rest.json;
import static barnabas.testkit.schemas.Rest.schema;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.testkit.Barnabas;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The filters of lists, and the requests that clear settings.
class ParametersTest {

  @AutoClose private static final Barnabas BROKER = Barnabas.start();

  private final Rest rest = new Rest(BROKER.schemaRegistryUrl());

  @BeforeEach
  void clear() {
    BROKER.clear();
  }

  @Test
  void aRecursiveDeletionRemovesTheModesOfAContextsSubjects() {
    for (String scope : List.of(":.west:", ":.west:a", ":.western:a")) {
      rest.put("/mode/" + scope, "{'mode':'READONLY'}").ok();
    }
    rest.delete("/mode/:.western:").ok();

    rest.delete("/mode/:.west:?recursive=true").ok();

    assertThat(rest.get("/mode/:.west:a?defaultToGlobal=true").body()).contains("READWRITE");
    assertThat(rest.get("/mode/:.western:a").body()).contains("READONLY");
  }

  @Test
  void aRequestWithOnlyNullsClearsItsFields() {
    rest.put("/config/a", "{'compatibility':'FULL','compatibilityGroup':'major'}").ok();
    rest.put("/config/a", "{'compatibility':null,'normalize':true}").ok();
    rest.put("/mode/a", "{'mode':'READONLY'}").ok();

    rest.put("/mode/a", "{'mode':null}").ok();
    rest.put("/mode/a", "{'mode':null}").ok();
    rest.put("/config/a", "{'compatibilityGroup':null,'normalize':null}").ok();

    assertThat(rest.get("/mode/a").code()).isEqualTo(40409);
    assertThat(rest.get("/config/a").ok()).isEqualTo(json("{'compatibilityLevel':'FULL'}"));
    rest.put("/config/a", "{'compatibility':null}").ok();
    assertThat(rest.get("/config/a").code()).isEqualTo(40408);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          /contexts?contextPrefix=.no | ['.north']
          /contexts/:.:/subjects | ['size']
          /subjects/size/versions/1/referencedby | []
          /subjects/size/versions/1/referencedby?deleted=true | [2]
          /subjects/cup/versions?deleted=true&deletedAsNegative=true | [-1]
          /subjects/size/versions?deleted=true&deletedAsNegative=true | [1]
          """)
  void aListFollowsItsParameters(String path, String expected) {
    ObjectNode references = json("{'references':[{'name':'Order','subject':'size','version':1}]}");
    rest.register(":.north:a", avro());
    rest.register("size", avro());
    rest.register("cup", schema("AVRO", "['Order']").setAll(references));
    rest.delete("/subjects/cup").ok();

    assertThat(rest.get(path).body().replace('"', '\'')).isEqualTo(expected);
  }

  @Test
  void schemasAreListedByRuleTypeAndWithTheirAliases() {
    rest.register("a", avro().set("ruleSet", json("{'domainRules':[{'type':'ENCRYPT'}]}")));
    rest.register("b", avro().set("ruleSet", json("{'domainRules':[{'type':'CEL'}]}")));
    rest.put("/config/other", "{'alias':'b'}").ok();

    JsonNode byAlias = rest.get("/schemas?aliases=true&subjectPrefix=ot").ok();

    assertThat(byAlias.findValuesAsText("subject")).containsExactly("b");
    assertThat(byAlias.at("/0/aliases/0").asText()).isEqualTo("other");
    assertThat(rest.get("/schemas").body()).doesNotContain("aliases");
    assertThat(rest.get("/schemas?ruleType=ENCRYPT").ok().findValuesAsText("subject"))
        .containsExactly("a");
  }

  @Test
  void theMetadataNamesTheKafkaCluster() throws Exception {
    try (var admin = Admin.create(BROKER.clientProperties())) {
      assertThat(rest.get("/v1/metadata/id").ok().at("/scope/clusters/kafka-cluster").asText())
          .isEqualTo(admin.describeCluster().clusterId().get());
    }
    assertThat(rest.get("/v1/metadata/version").body()).contains("version", "commitId");
  }
}
