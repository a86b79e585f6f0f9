package barnabas.testkit.schemas;

import static barnabas.testkit.schemas.Rest.schema;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.testkit.Barnabas;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A root refers to `order` and `invoice`, which each refer to a schema by the name `id.json`.
class ReferenceNamesTest {
  @AutoClose private static final Barnabas BROKER = Barnabas.start();

  private final Rest rest = new Rest(BROKER.schemaRegistryUrl());

  @BeforeEach
  void registerOrder() {
    BROKER.clear();
    rest.register("text", schema("JSON", "{'type':'string','title':'Id'}"));
    rest.register("number", schema("JSON", "{'type':'integer'}"));
    rest.register("order", referring("id.json", "text"));
  }

  @Test
  void aNameForTwoDifferentSchemasIsRefused() {
    rest.register("invoice", referring("id.json", "number"));

    Rest.Answer refused = rest.offer("root", root());

    assertThat(refused.code()).isEqualTo(42201);
    assertThat(refused.message()).contains("'id.json'", "'text'", "'number'");
    assertThat(rest.post("/compatibility/subjects/root/versions", root()).code()).isEqualTo(42201);
    assertThat(rest.post("/compatibility/subjects/root/versions/latest", root()).code())
        .isEqualTo(42201);
    assertThat(rest.offer("root", referring("id.json", "text", "id.json", "number")).code())
        .isEqualTo(42201);
  }

  @Test
  void equalTextsWithDifferentReferencesAreRefused() {
    rest.register("invoice", referring("id.json", "number"));

    assertThat(rest.offer("root", referring("a.json", "order", "a.json", "invoice")).message())
        .contains("'id.json'");
  }

  @Test
  void aNameMayStandForEqualSchemasInTwoSubjects() {
    rest.register("copy", schema("JSON", "{'title':'Id','type':'string'}"));
    rest.register("invoice", referring("id.json", "copy"));

    assertThat(rest.offer("root", root()).status()).isEqualTo(200);
  }

  @Test
  void anImportedConflictIsServedAndKeepsTheOrderOfItsReferences() {
    rest.register("invoice", referring("id.json", "number"));
    rest.put("/mode/root", "{'mode':'IMPORT'}").ok();

    rest.post("/subjects/root/versions?normalize=true", root().put("id", 70)).ok();
    rest.put("/mode/root", "{'mode':'READWRITE'}").ok();

    assertThat(rest.get("/schemas/ids/70").ok().path("references"))
        .isEqualTo(root().path("references"));
    assertThat(rest.register("root", root())).isEqualTo(70);
    assertThat(rest.post("/compatibility/subjects/root/versions/1", root()).body())
        .contains("true");
  }

  private static ObjectNode root() {
    return referring("order.json", "order", "invoice.json", "invoice");
  }

  /// @param references names and subjects in turn. The schema uses the first.
  private static ObjectNode referring(String... references) {
    ObjectNode request = schema("JSON", "{'properties':{'a':{'$ref':'" + references[0] + "'}}}");
    for (int i = 0; i < references.length; i += 2) {
      request
          .withArrayProperty("references")
          .addObject()
          .put("name", references[i])
          .put("subject", references[i + 1])
          .put("version", 1);
    }
    return request;
  }
}
