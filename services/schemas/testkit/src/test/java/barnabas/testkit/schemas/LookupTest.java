package barnabas.testkit.schemas;

import static barnabas.testkit.schemas.Rest.avro;
import static barnabas.testkit.schemas.Rest.json;
import static barnabas.testkit.schemas.Rest.schema;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.testkit.Barnabas;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Which stored version a schema or a name finds.
class LookupTest {

  private static final String SHOP =
      "syntax='proto3'; message Shop { %s message Sale { int32 cents = 1; } message Refund {} %s }";
  private static final String ENTRY =
      """
      repeated TagsEntry tags = 1;
      message TagsEntry { option map_entry = true; string key = 1; string value = 2; }""";
  private static final ObjectNode WITH_MAP =
      schema("PROTOBUF", SHOP.formatted("map<string,string> tags = 1;", ""));
  private static final ObjectNode ENTRY_FIRST = schema("PROTOBUF", SHOP.formatted(ENTRY, ""));
  private static final ObjectNode ENTRY_LAST = schema("PROTOBUF", SHOP.formatted("", ENTRY));

  private static final String SIZE = "{'type':'enum','name':'Size','symbols':['S','L']}";
  private static final ObjectNode INLINED = avro("{'name':'size','type':" + SIZE + "}");
  private static final ObjectNode REFERRING =
      avro("{'name':'size','type':'Size'}")
          .setAll(json("{'references':[{'name':'Size','subject':'size','version':1}]}"));
  private static final ObjectNode INT = schema("AVRO", "'int'");

  @AutoClose private static final Barnabas BROKER = Barnabas.start();

  private final Rest rest = new Rest(BROKER.schemaRegistryUrl());

  @BeforeEach
  void clear() {
    BROKER.clear();
  }

  @Test
  void schemasWithDifferentMessageIndexesHaveDifferentIds() {
    rest.register("a", WITH_MAP);

    assertThat(rest.post("/subjects/a", ENTRY_FIRST).code()).isEqualTo(40403);
    assertThat(idOf("a", ENTRY_LAST)).isOne();
    assertThat(rest.register("a", ENTRY_FIRST)).isEqualTo(2);
    assertThat(rest.register("b", ENTRY_FIRST)).isEqualTo(2);
    assertThat(rest.post("/subjects/b", WITH_MAP).code()).isEqualTo(40403);
    rest.put("/mode/c", "{'mode':'IMPORT'}").ok();
    assertThat(rest.offer("c", ENTRY_FIRST.deepCopy().put("id", 1)).code()).isEqualTo(42205);
  }

  @Test
  void onlyAClientThatNormalizesItsTextGetsNormalizedIndexes() {
    rest.put("/config", "{'normalize':true}").ok();
    rest.register("a", WITH_MAP);

    int entryFirst = rest.register("a", ENTRY_FIRST);

    assertThat(entryFirst).isEqualTo(2);
    String descriptor = rest.get("/schemas/ids/2/schema?format=serialized").body();
    assertThat(idOf("a?normalize=true", schema("PROTOBUF", descriptor))).isEqualTo(2);
    assertThat(idOf("a?normalize=true", ENTRY_FIRST)).isOne();
  }

  @Test
  void anAvroSchemaWithItsReferencesWrittenInFindsTheVersionThatRefersToThem() {
    rest.register("size", schema("AVRO", SIZE));
    int id = rest.register("a", REFERRING);
    ObjectNode otherSymbols = avro("{'name':'size','type':" + SIZE.replace("'L'", "'M'") + "}");

    assertThat(idOf("a", INLINED)).isEqualTo(id);
    assertThat(idOf("a?normalize=true", INLINED)).isEqualTo(id);
    assertThat(rest.register("a", INLINED)).isEqualTo(id);
    assertThat(rest.post("/subjects/a", otherSymbols).code()).isEqualTo(40403);
  }

  @Test
  void aStoredVersionWithoutReferencesKeepsItsId() {
    rest.register("size", schema("AVRO", SIZE));
    int id = rest.register("a", INLINED);

    assertThat(rest.register("a", REFERRING)).isNotEqualTo(id);
    assertThat(idOf("a", INLINED)).isEqualTo(id);
  }

  @Test
  void aNameWithoutAContextIsTriedInTheOtherContexts() {
    rest.register(":.asia:mugs", INT);
    rest.register(":.eu:size", schema("AVRO", SIZE));
    int id = rest.register(":.eu:mugs", REFERRING);

    JsonNode latest = rest.get("/subjects/mugs/versions/latest").ok();

    assertThat(latest.path("subject").asText()).isEqualTo(":.asia:mugs");
    assertThat(rest.get("/subjects/mugs/metadata").ok()).isEqualTo(latest);
    assertThat(idOf("mugs", REFERRING)).isEqualTo(id);
    assertThat(rest.get("/subjects/mugs/versions/2").code()).isEqualTo(40402);
    assertThat(rest.get("/subjects/:.:mugs/versions/1").code()).isEqualTo(40401);
    assertThat(rest.get("/contexts/:.:/subjects/mugs/versions/1").code()).isEqualTo(40401);
    assertThat(rest.delete("/subjects/mugs").code()).isEqualTo(40401);
  }

  @Test
  void anIdOfAnotherContextIsNotReturnedIfConsumersWouldGetAnotherSchemaForIt() {
    rest.register(":.asia:mugs", INT);
    rest.register(":.eu:mugs", INLINED);

    assertThat(rest.post("/subjects/mugs", INLINED).code()).isEqualTo(40403);

    rest.register("mugs", avro());
    rest.delete("/subjects/mugs").ok();

    assertThat(rest.get("/subjects/mugs/versions/latest").code()).isEqualTo(40401);
  }

  @Test
  void anIdWithASubjectHasThatSubjectsVersion() {
    rest.register("a", INT);
    rest.register("b", INT);
    rest.delete("/subjects/b").ok();
    rest.register("b", INT);
    ObjectNode version = (ObjectNode) rest.get("/subjects/b/versions/2").ok();

    assertThat(rest.get("/schemas/ids/1?subject=b").ok()).isEqualTo(version.without("id"));
    assertThat(rest.get("/schemas/ids/1?subject=c").ok().has("subject")).isFalse();
  }

  private int idOf(String subject, JsonNode schema) {
    return rest.post("/subjects/" + subject, schema).ok().path("id").asInt();
  }
}
