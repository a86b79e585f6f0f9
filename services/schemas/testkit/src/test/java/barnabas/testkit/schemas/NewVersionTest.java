package barnabas.testkit.schemas;

import static barnabas.testkit.schemas.Rest.avro;
import static barnabas.testkit.schemas.Rest.json;
import static barnabas.testkit.schemas.Rest.schema;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.testkit.Barnabas;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The fields of requests and configs that decide about a new version.
class NewVersionTest {

  private static final String SIZE = "{'name':'size','type':'int'}";

  @AutoClose private static final Barnabas BROKER = Barnabas.start();

  private final Rest rest = new Rest(BROKER.schemaRegistryUrl());

  @BeforeEach
  void clear() {
    BROKER.clear();
  }

  @Test
  void aRequestForTagsIsRefusedAndNotIgnored() {
    String tags = "{'%s':[{'schemaEntity':{'entityPath':'Order.size'},'tags':['PII']}]}";
    ObjectNode tagged = avro("{'name':'size','type':'int','confluent:tags':['PII']}");
    rest.register("a", avro(SIZE).setAll(json("{'schemaTagsToAdd':[]}")));
    rest.register("a", tagged.put("propagateSchemaTags", true));

    for (String field : List.of("schemaTagsToAdd", "schemaTagsToRemove")) {
      assertThat(rest.offer("a", avro(SIZE).setAll(json(tags.formatted(field)))).message())
          .contains(field + " is not supported");
    }
    assertThat(rest.offer("a", avro().put("propagateSchemaTags", true)).code()).isEqualTo(42201);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          AVRO | {'type':'record','name':'Cup','fields':[{'name':'%s','type':'int'}]}
          JSON | {'allOf':[{'$ref':'#/$defs/a'}],'$defs':{'a':{'properties':{'%s':{}}}}}
          PROTOBUF | message Cup { optional int32 %s = 1; }
          """)
  void aReservedFieldIsRefusedWithValidateFields(String type, String text) {
    ObjectNode reserved = json("{'metadata':{'properties':{'confluent:reserved':'age, lid'}}}");
    rest.put("/config/a", "{'validateFields':true,'compatibility':'NONE'}").ok();
    rest.register("a", schema(type, text.formatted("size")).setAll(reserved));
    ObjectNode lid = schema(type, text.formatted("lid"));

    assertThat(rest.offer("a", lid).message()).contains("'lid'", "RESERVED_FIELD_USED");
    assertThat(rest.post("/compatibility/subjects/a/versions", lid).body()).contains("false");
    assertThat(rest.offer("b", lid.setAll(reserved)).code()).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'name':'n','type':'int','default':'big'} | {} | 42201
          {'name':'n','type':{'type':'fixed','name':'F','namespace':'tea-shop','size':1}} | {} | 42201
          {'name':'n','type':'int'} | {'domainRules':[{'name':'r','mode':'UPGRADE'}]} | 42210
          {'name':'n','type':'int'} | {'migrationRules':[{'name':'r','mode':'WRITE'}]} | 42210
          {'name':'n','type':['null','Order'],'default':null} | {'domainRules':[{'name':'r','mode':'WRITE'}]} | 0
          """)
  void validateNewSchemasRefusesOnlyNewVersions(String field, String rules, int code) {
    ObjectNode request = avro(field).set("ruleSet", json(rules));
    int id = rest.register("stored", request);
    rest.put("/mode/imported", "{'mode':'IMPORT'}").ok();

    rest.put("/config", "{'validateNewSchemas':true}").ok();

    assertThat(rest.offer("new", request).code()).isEqualTo(code);
    assertThat(rest.register("stored", request)).isEqualTo(id);
    assertThat(rest.register("imported", request.put("id", 70))).isEqualTo(70);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{'metadata':{'properties':{'team':'x'}}}"})
  void aSchemaThatIsRepeatedAsTheNextVersionGetsANewId(String contract) {
    ObjectNode first = avro(SIZE).setAll(json(contract));
    ObjectNode second = first.deepCopy().put("version", 2);
    rest.register("a", first);

    JsonNode repeated = rest.offer("a", second).ok();

    String property = "/metadata/properties/confluent:version";
    assertThat(repeated.path("id").asInt()).isEqualTo(2);
    assertThat(repeated.at(property).textValue()).isEqualTo("2");
    assertThat(rest.offer("a", second).ok()).isEqualTo(repeated);
    assertThat(rest.register("a", first)).isOne();
    assertThat(rest.offer("a", avro()).ok().at(property).textValue()).isEqualTo("3");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'properties':{'n':{'type':'number'},'lid':{'type':'string'}}} | 0
          {'properties':{'n':{'type':'number'}},'additionalProperties':{'type':'string'}} | 0
          {'additionalProperties':false} | 0
          {'properties':{'n':{'type':'string'}}} | 40901
          {'properties':{'lid':{}},'required':['lid']} | 40901
          """)
  void theLenientPolicyIgnoresUndeclaredProperties(String text, int code) {
    rest.register("a", schema("JSON", "{'properties':{'n':{'type':'number'}}}"));
    assertThat(rest.offer("a", schema("JSON", text)).status()).isEqualTo(409);

    rest.put("/config", "{'compatibilityPolicy':'LENIENT'}").ok();

    assertThat(rest.offer("a", schema("JSON", text)).code()).isEqualTo(code);
  }

  @Test
  void anImportReplacesAVersionOnlyAfterItsPermanentDeletion() {
    ObjectNode other = avro().put("id", 70).put("version", 1);
    rest.register("a", avro(SIZE));
    rest.delete("/subjects/a").ok();
    rest.put("/mode", "{'mode':'IMPORT'}").ok();
    assertThat(rest.offer("a", other).message()).contains("delete the version permanently");

    rest.delete("/subjects/a?permanent=true").ok();

    assertThat(rest.register("a", other)).isEqualTo(70);
  }
}
