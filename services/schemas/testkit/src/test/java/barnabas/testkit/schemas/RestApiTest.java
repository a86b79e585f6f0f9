package barnabas.testkit.schemas;

import static barnabas.testkit.schemas.Rest.avro;
import static barnabas.testkit.schemas.Rest.json;
import static barnabas.testkit.schemas.Rest.schema;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.testkit.Barnabas;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class RestApiTest {
  private static final String ID = "{'name':'id','type':'long'}";
  private static final String NOTE = "{'name':'note','type':'string'}";
  private static final String OPTIONAL_NOTE = "{'name':'note','type':'string','default':''}";

  @AutoClose private static final Barnabas BROKER = Barnabas.start();

  private final Rest rest = new Rest(BROKER.schemaRegistryUrl());

  @BeforeEach
  void clear() {
    BROKER.clear();
  }

  @Test
  void aSchemaHasOneIdInAllSubjectsAndIsRegisteredOnce() {
    int first = rest.register("a-value", avro(ID));
    int again = rest.register("a-value", avro(" " + ID + "\r\n"));
    int elsewhere = rest.register("b-value", avro(ID));
    int second = rest.register("a-value", avro(ID, OPTIONAL_NOTE));

    assertThat(new int[] {first, again, elsewhere, second}).containsExactly(1, 1, 1, 2);
    assertThat(rest.get("/subjects").body()).isEqualTo("[\"a-value\",\"b-value\"]");
    assertThat(rest.get("/subjects?subjectPrefix=b").body()).isEqualTo("[\"b-value\"]");
    assertThat(rest.get("/subjects?offset=1&limit=1").body()).isEqualTo("[\"b-value\"]");
    assertThat(rest.get("/subjects/a-value/versions").body()).isEqualTo("[1,2]");
    assertThat(rest.get("/subjects/a-value/versions/latest").ok().path("id").asInt()).isEqualTo(2);
    assertThat(rest.get("/schemas/ids/1/subjects").body()).isEqualTo("[\"a-value\",\"b-value\"]");
    assertThat(rest.get("/schemas/ids/2/versions").ok().get(0))
        .isEqualTo(json("{'subject':'a-value','version':2}"));
    assertThat(rest.get("/schemas/ids/1/schema").ok().path("name").asText()).isEqualTo("Order");
    assertThat(rest.post("/subjects/a-value", avro(ID)).ok().path("version").asInt()).isOne();
    assertThat(rest.get("/schemas?latestOnly=true").ok().findValuesAsText("id"))
        .containsExactly("2", "1");
  }

  @Test
  void aSchemaIsFoundByItsGuid() {
    String guid = rest.offer("a-value", avro(ID)).ok().path("guid").asText();

    assertThat(rest.get("/schemas/guids/" + guid).ok()).isEqualTo(rest.get("/schemas/ids/1").ok());
    assertThat(rest.get("/schemas/guids/" + guid + "/ids").ok().get(0))
        .isEqualTo(json("{'context':'.','id':1}"));
  }

  @ParameterizedTest
  @CsvSource({
    "/subjects/missing/versions, 40401",
    "/subjects/missing/versions/1, 40401",
    "/subjects/a-value/versions/2, 40402",
    "/subjects/a-value/versions/0, 42202",
    "/subjects/a-value/versions/99999999999, 42202",
    "/subjects/a%0Ab/versions, 42208",
    "/schemas/ids/7, 40403",
    "/schemas/ids/seven, 40403",
    "/schemas/guids/seven, 40403",
    "/config/a-value, 40408",
    "/mode/a-value, 40409",
    "/subjects?limit=many, 400",
    "/subjects/a-value, 405",
    "/nothing, 404"
  })
  void aFailedReadHasItsErrorCode(String path, int code) {
    rest.register("a-value", avro(ID));

    Rest.Answer answer = rest.get(path);

    assertThat(answer.code()).as(answer.body()).isEqualTo(code);
    assertThat(Integer.toString(code)).startsWith(Integer.toString(answer.status()));
  }

  @Test
  void anIncompatibleSchemaIsRefusedWithFieldRuleAndVersion() {
    rest.register("a-value", avro(ID));

    Rest.Answer refused = rest.offer("a-value", avro(ID, NOTE));
    JsonNode check =
        rest.post("/compatibility/subjects/a-value/versions/1?verbose=true", avro(ID, NOTE)).ok();

    assertThat(refused.code()).isEqualTo(40901);
    assertThat(refused.status()).isEqualTo(409);
    assertThat(refused.message())
        .contains("note", "READER_FIELD_MISSING_DEFAULT_VALUE", "the writer is version 1");
    assertThat(check.path("is_compatible").asBoolean(true)).isFalse();
    assertThat(refused.message()).contains(check.path("messages").get(0).asText());
  }

  /// Version 1 has no note, and version 2 has one with a default.
  @ParameterizedTest
  @CsvSource({
    "NONE, true, true",
    "BACKWARD, true, true",
    "BACKWARD_TRANSITIVE, false, true",
    "FORWARD, true, false",
    "FORWARD_TRANSITIVE, true, false",
    "FULL, true, false",
    "full_transitive, false, false"
  })
  void theLevelSelectsDirectionsAndVersions(String level, boolean noDefault, boolean noId) {
    rest.register("a-value", avro(ID));
    rest.register("a-value", avro(ID, OPTIONAL_NOTE));
    rest.put("/config/a-value", "{'compatibility':'" + level + "'}").ok();

    String path = "/compatibility/subjects/a-value/versions";

    assertThat(rest.post(path, avro(ID, NOTE)).ok().path("is_compatible").asBoolean())
        .isEqualTo(noDefault);
    assertThat(rest.post(path, avro(OPTIONAL_NOTE)).ok().path("is_compatible").asBoolean())
        .isEqualTo(noId);
  }

  @Test
  void aSubjectInheritsTheConfigUntilItHasItsOwn() {
    assertThat(rest.get("/config").ok()).isEqualTo(json("{'compatibilityLevel':'BACKWARD'}"));

    assertThat(rest.put("/config", "{'compatibility':'FULL'}").ok())
        .isEqualTo(json("{'compatibility':'FULL'}"));
    rest.put("/config/a", "{'normalize':true,'compatibility':null}").ok();

    assertThat(rest.get("/config/a?defaultToGlobal=true").ok())
        .isEqualTo(json("{'compatibilityLevel':'FULL','normalize':true}"));
    assertThat(rest.put("/config", "{'compatibility':'SOME'}").code()).isEqualTo(42203);
    assertThat(rest.delete("/config").ok().path("compatibilityLevel").asText()).isEqualTo("FULL");
    assertThat(rest.get("/config").ok().path("compatibilityLevel").asText()).isEqualTo("BACKWARD");
  }

  @Test
  void aSoftDeletionKeepsTheIdAndComesBeforeAPermanentOne() {
    rest.register("a", avro(ID));
    rest.register("a", avro(ID, OPTIONAL_NOTE));

    assertThat(rest.delete("/subjects/a/versions/2?permanent=true").code()).isEqualTo(40407);
    assertThat(rest.delete("/subjects/a/versions/latest").body()).isEqualTo("2");
    assertThat(rest.delete("/subjects/a/versions/2").code()).isEqualTo(40406);
    assertThat(rest.get("/subjects/a/versions?deleted=true").body()).isEqualTo("[1,2]");
    assertThat(rest.delete("/subjects/a?permanent=true").code()).isEqualTo(40405);
    assertThat(rest.delete("/subjects/a").body()).isEqualTo("[1]");
    assertThat(rest.delete("/subjects/a").code()).isEqualTo(40404);
    assertThat(rest.get("/subjects").body()).isEqualTo("[]");
    assertThat(rest.get("/schemas/ids/2").status()).isEqualTo(200);

    assertThat(rest.delete("/subjects/a?permanent=true").body()).isEqualTo("[1,2]");

    assertThat(rest.get("/schemas/ids/2").code()).isEqualTo(40403);
    assertThat(rest.register("a", avro(ID))).isEqualTo(3);
  }

  @Test
  void aSoftDeletedSchemaReturnsWithItsIdAsANewVersion() {
    rest.register("a", avro(ID));
    rest.delete("/subjects/a").ok();

    JsonNode again = rest.offer("a", avro(ID)).ok();

    assertThat(again.path("id").asInt()).isOne();
    assertThat(again.path("version").asInt()).isEqualTo(2);
  }

  @Test
  void aReferencedVersionCannotBeDeleted() {
    rest.register("money%2Ftypes.proto", schema("PROTOBUF", "syntax='proto3'; message Money {}"));
    ObjectNode order =
        schema("PROTOBUF", "syntax='proto3'; import 'money.proto'; message Order { Money m = 1; }");
    assertThat(rest.offer("a", order).code()).isEqualTo(42201);
    order
        .putArray("references")
        .add(json("{'name':'money.proto','subject':'money/types.proto','version':-1}"));

    int id = rest.register("a", order);

    String money = "/subjects/money%2Ftypes.proto";
    assertThat(rest.get("/schemas/ids/" + id).ok().at("/references/0/version").asInt()).isOne();
    assertThat(rest.get(money + "/versions/1/referencedby").body()).isEqualTo("[" + id + "]");
    assertThat(rest.delete(money).code()).isEqualTo(42206);
    rest.delete("/subjects/a").ok();
    rest.delete(money).ok();
    assertThat(rest.delete(money + "?permanent=true").code()).isEqualTo(42206);
  }

  @Test
  void aProtobufDescriptorFindsTheVersionThatWasRegisteredAsText() {
    int id = rest.register("a", schema("PROTOBUF", "syntax='proto3'; message M { int32 n = 1; }"));

    String descriptor =
        rest.get("/schemas/ids/" + id + "?format=serialized").ok().path("schema").asText();

    assertThat(descriptor).doesNotContain("message");
    assertThat(rest.register("a", schema("PROTOBUF", descriptor))).isEqualTo(id);
  }

  @Test
  void aRegistrationIsAnsweredInTheFormOfItsRequestUnlessItNamesAFormat() {
    ObjectNode text = schema("PROTOBUF", "syntax='proto3'; message M { int32 n = 1; }");
    JsonNode asText = rest.offer("a", text).ok();
    String descriptor = rest.get("/schemas/ids/1?format=serialized").ok().path("schema").asText();

    JsonNode known = rest.offer("a", schema("PROTOBUF", descriptor)).ok();
    JsonNode added = rest.offer("b", schema("PROTOBUF", descriptor)).ok();
    JsonNode asked = rest.post("/subjects/a/versions?format=serialized", text).ok();

    assertThat(asText.path("schema").asText()).contains("message M");
    assertThat(known).isEqualTo(asText.<ObjectNode>deepCopy().put("schema", descriptor));
    assertThat(added.path("schema").asText()).isEqualTo(descriptor);
    assertThat(asked).isEqualTo(known);
    assertThat(rest.get("/subjects/b/versions/1").body()).contains("message M");
  }

  @Test
  void normalizationIgnoresTheOrderOfProperties() {
    ObjectNode one = schema("JSON", "{'type':'object','title':'T'}");
    ObjectNode other = schema("JSON", "{'title':'T','type':'object'}");
    rest.register("a", one);

    assertThat(rest.post("/subjects/a", other).code()).isEqualTo(40403);
    assertThat(rest.post("/subjects/a?normalize=true", other).status()).isEqualTo(200);
  }

  @Test
  void anImportKeepsIdsAndNeverOverwritesOne() {
    assertThat(rest.offer("a", avro(ID).put("id", 70)).code()).isEqualTo(42205);
    rest.put("/mode", "{'mode':'IMPORT'}").ok();

    rest.register("a", avro(ID).put("id", 70).put("version", 4));
    rest.register("a", avro(ID).put("id", 70).put("version", 4));
    rest.register("a", avro(NOTE).put("id", 9).put("version", 2));

    assertThat(rest.offer("b", avro(NOTE).put("id", 70)).code()).isEqualTo(42205);
    assertThat(rest.offer("a", avro().put("id", 71).put("version", 4)).code()).isEqualTo(42205);
    assertThat(rest.offer("b", avro()).code()).isEqualTo(42205);
    rest.put("/mode", "{'mode':'READWRITE'}").ok();
    assertThat(rest.get("/subjects/a/versions").body()).isEqualTo("[2,4]");
    assertThat(rest.register("b", avro())).isEqualTo(71);
    assertThat(rest.put("/mode", "{'mode':'IMPORT'}").code()).isEqualTo(42205);
    rest.put("/mode?force=true", "{'mode':'IMPORT'}").ok();
  }

  @Test
  void aReadOnlySubjectStillAnswersForItsSchemas() {
    rest.register("a", avro(ID));
    rest.put("/mode/a", "{'mode':'READONLY'}").ok();

    assertThat(rest.register("a", avro(ID))).isOne();
    assertThat(rest.offer("a", avro()).code()).isEqualTo(42205);
    assertThat(rest.delete("/subjects/a").code()).isEqualTo(42205);
    assertThat(rest.put("/mode/a", "{'mode':'SOME'}").code()).isEqualTo(42204);
  }

  @Test
  void aContextHasItsOwnIdsAndSubjects() {
    rest.register("a", avro(ID));
    var staging = new Rest(rest.url() + "/contexts/.staging");

    assertThat(staging.register("b", avro(NOTE))).isOne();

    assertThat(rest.get("/contexts").body()).isEqualTo("[\".\",\".staging\"]");
    assertThat(rest.get("/subjects").body()).isEqualTo("[\"a\",\":.staging:b\"]");
    assertThat(staging.get("/schemas/ids/1").body()).contains("note");
    assertThat(rest.get("/schemas/ids/1?subject=b").body()).contains("note");
    assertThat(rest.get("/schemas/ids/1").body()).doesNotContain("note");
    assertThat(rest.delete("/contexts/.staging").code()).isEqualTo(42211);
    rest.delete("/subjects/:.staging:b").ok();
    rest.delete("/subjects/:.staging:b?permanent=true").ok();
    assertThat(rest.delete("/contexts/.staging").status()).isEqualTo(204);
    assertThat(rest.get("/contexts").body()).isEqualTo("[\".\"]");
  }

  @Test
  void metadataRulesAndUnknownFieldsAreKept() {
    ObjectNode fields =
        json("{'metadata':{'properties':{'team':'x'}},'ruleSet':{'domainRules':[]},'new':[1]}");
    rest.put("/config/a", "{'defaultMetadata':{'properties':{'tier':'1'}}}").ok();

    rest.register("a", avro(ID).setAll(fields));
    int repeated = rest.register("a", avro(ID).setAll(fields));
    rest.register("a", avro(ID, OPTIONAL_NOTE));

    assertThat(repeated).isOne();
    assertThat(rest.get("/schemas/ids/1").ok().path("new")).isEqualTo(fields.path("new"));
    assertThat(rest.get("/schemas/ids/2").ok().at("/metadata/properties"))
        .isEqualTo(json("{'team':'x','tier':'1'}"));
    assertThat(rest.get("/subjects/a/metadata?key=team&value=x").ok().path("id").asInt())
        .isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'metadata':{},'ruleSet':{}}",
        "{'metadata':{'tags':null,'properties':{},'sensitive':[]}}",
        "{'ruleSet':{'migrationRules':null,'domainRules':[]}}"
      })
  void emptyMetadataAndRulesEqualNone(String empty) {
    ObjectNode request = avro(ID).setAll(json(empty));
    rest.register("a", avro(ID));

    assertThat(rest.post("/subjects/a", request).ok().path("id").asInt()).isOne();
    assertThat(rest.offer("a", request).ok().path("version").asInt()).isOne();
    assertThat(rest.register("b", request)).isOne();
  }

  @Test
  void emptyMembersOfARuleAreIgnoredAndAnEmptyRuleSetEndsInheritance() {
    String rules = "{'ruleSet':{'domainRules':[{'name':'r'%s}]}}";
    rest.register("a", avro(ID).setAll(json(rules.formatted(""))));

    int same = rest.register("a", avro(ID).setAll(json(rules.formatted(",'doc':null,'tags':[]"))));
    JsonNode cleared = rest.offer("a", json("{'ruleSet':{}}")).ok();

    assertThat(same).isOne();
    assertThat(cleared.path("version").asInt()).isEqualTo(2);
    assertThat(cleared.path("ruleSet")).isEmpty();
  }

  @Test
  void versionsThatWereStoredWithEmptyMetadataKeepTheirIds() {
    ObjectNode empty = avro(ID).setAll(json("{'metadata':{}}"));
    rest.put("/mode", "{'mode':'IMPORT'}").ok();
    rest.register("a", avro(ID).put("id", 1));
    rest.register("a", empty.deepCopy().put("id", 2));
    rest.put("/mode", "{'mode':'READWRITE'}").ok();

    assertThat(rest.register("a", avro(ID))).isOne();
    assertThat(rest.register("a", empty)).isEqualTo(2);
    assertThat(rest.register("b", empty)).isEqualTo(2);
  }

  @Test
  void onlyVersionsOfOneCompatibilityGroupAreCompared() {
    rest.put("/config/a", "{'compatibilityGroup':'major'}").ok();
    rest.register("a", avro(ID).set("metadata", json("{'properties':{'major':'1'}}")));

    assertThat(rest.offer("a", avro(NOTE)).code()).isEqualTo(40901);
    assertThat(rest.register("a", avro(NOTE).set("metadata", json("{'properties':{'major':'2'}}"))))
        .isEqualTo(2);
  }

  @Test
  void anAliasStandsForAnotherSubject() {
    rest.register("a", avro(ID));

    rest.put("/config/b", "{'alias':'a'}").ok();

    assertThat(rest.get("/subjects/b/versions/1").ok().path("subject").asText()).isEqualTo("a");
  }

  @Test
  void aBodyMayHaveAByteOrderMarkOrBeUtf16() {
    String path = "/subjects/a/versions";

    assertThat(rest.send("POST", path, ("\uFEFF" + avro(ID)).getBytes(UTF_8)).status())
        .isEqualTo(200);
    assertThat(rest.send("POST", path, avro(ID).toString().getBytes(UTF_16)).status())
        .isEqualTo(200);
    assertThat(rest.get(path).body()).isEqualTo("[1]");
  }

  @Test
  void aMalformedOrHugeRequestIsRefused() {
    String path = "/subjects/a/versions";
    String large = "{'name':'id','type':'long','doc':'" + "x".repeat(1_000_000) + "'}";

    assertThat(rest.send("POST", path, "{".getBytes(UTF_8)).code()).isEqualTo(400);
    assertThat(rest.send("POST", path, "[".repeat(9_999).getBytes(UTF_8)).code()).isEqualTo(400);
    assertThat(rest.offer("a", json("{}")).code()).isEqualTo(42201);
    assertThat(rest.offer("a", json("{'schema':{'type':'int'}}")).code()).isEqualTo(42201);
    assertThat(rest.offer("a", schema("XML", "<a/>")).code()).isEqualTo(42201);
    assertThat(rest.offer("a", avro(large)).code()).isEqualTo(42209);
    assertThat(rest.get("/subjects").body()).isEqualTo("[]");
  }

  @Test
  void theResponseHasTheAcceptedContentType() {
    assertThat(rest.get("/subjects").contentType())
        .isEqualTo("application/vnd.schemaregistry.v1+json");
    assertThat(rest.with("Accept", "application/json").get("/config").contentType())
        .isEqualTo("application/json");
  }

  @Test
  void aWebPageCannotRegister() {
    Rest page = rest.with("Origin", "https://example.com").with("Content-Type", "text/plain");

    assertThat(page.offer("a", avro(ID)).status()).isEqualTo(403);
  }

  @Test
  void aRecordThatReadersWouldSkipIsRefused() {
    ObjectNode large = avro(ID);
    ObjectNode properties = large.putObject("metadata").putObject("properties");
    IntStream.range(0, 49_993).forEach(i -> properties.put("p" + i, ""));

    assertThat(rest.offer("a", large).code()).isEqualTo(42209);
    assertThat(rest.register("a", avro(ID))).isOne();
  }

  @Test
  void aReferenceFromAContextToTheDefaultOneKeepsItsTarget() {
    rest.register("money", schema("AVRO", "{'type':'fixed','name':'Money','size':8}"));
    rest.register(":.c:money", schema("AVRO", "{'type':'fixed','name':'Money','size':1}"));
    ObjectNode order = avro("{'name':'price','type':'Money'}");
    order.putArray("references").add(json("{'name':'Money','subject':':.:money','version':1}"));

    int id = rest.register(":.c:order", order);

    assertThat(rest.register(":.c:order", order)).isEqualTo(id);
    assertThat(rest.get("/subjects/:.c:order/versions/1").ok().path("references"))
        .isEqualTo(order.path("references"));
    assertThat(rest.get("/subjects/:.c:order/versions/1/schema?format=resolved").body())
        .contains("\"size\":8");
    assertThat(rest.delete("/subjects/money").code()).isEqualTo(42206);
  }

  @Test
  void aLookupPrefersTheVersionWithExactlyTheGivenMetadata() {
    int plain = rest.register("a", avro(ID));
    rest.register("a", avro(ID).setAll(json("{'metadata':{'properties':{'owner':'x'}}}")));

    assertThat(rest.post("/subjects/a", avro(ID)).ok().path("id").asInt()).isEqualTo(plain);
  }

  @Test
  void anImportedIdMustBeA32BitInteger() {
    rest.put("/mode", "{'mode':'IMPORT'}").ok();

    assertThat(rest.offer("a", avro(ID).put("id", (1L << 32) + 100)).code()).isEqualTo(42201);
  }
}
