package barnabas.tables.writer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.TopicPartition;
import barnabas.schemas.client.RegistryClient;
import barnabas.schemas.format.SchemaType;
import barnabas.tables.catalog.Inspection;
import barnabas.tables.catalog.TableStatus;
import barnabas.tables.catalog.WriterOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Schemas become columns, and no value is changed on its way.
@Tag("slow")
class ColumnsTest {
  @TempDir static Path folder;
  @AutoClose private static TableRig rig;

  @BeforeAll
  static void start() throws IOException {
    rig = new TableRig(folder);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '"',
      value = {
        "'long' ¦ 1 ¦ 'string' ¦ 'a'",
        "'long' ¦ 1 ¦ 'double' ¦ 1.5",
        "{'type':'array','items':{'type':'record','name':'i','fields':[{'name':'m','type':'long'}]}} ¦ [] ¦ {'type':'array','items':{'type':'record','name':'i','fields':[{'name':'m','type':'string'}]}} ¦ []"
      })
  void aFurtherColumnWaitsUntilTheUpgradeIsFinalized(
      String type, String value, String laterType, String laterValue) {
    var topic = rig.topic(WriterOptions.FINALIZED + "=false");
    topic.send(SchemaType.AVRO, record("n", type), "{'n':%s}".formatted(value));
    topic.send(SchemaType.AVRO, record("n", type, "N", "'int'"), "{'n':%s,'N':1}".formatted(value));
    List<String> columns = topic.write().columns();
    topic.send(SchemaType.AVRO, record("n", laterType), "{'n':%s}".formatted(laterValue));

    assertThat(topic.run(topic.writer).reason()).contains("a further column", "finalize");
    assertThat(topic.columns()).isEqualTo(columns);

    topic.configs.put(WriterOptions.FINALIZED, "true");
    assertThat(topic.write().rows()).hasSize(3);
  }

  @Test
  void aKeyKeepsItsRowWhileItsUpdateWaitsForAFurtherColumn() {
    var topic = rig.topic(WriterOptions.FINALIZED + "=false", "iceberg.mode=upsert");
    String value =
        "{'schema':{'type':'struct','fields':[{'field':'n','type':'%s'}]},'payload':{'n':%s}}";
    topic.send("a", value.formatted("int64", 1));
    topic.write();
    topic.send("b", value.formatted("int64", 2));
    topic.send("a", value.formatted("string", "'x'"));

    assertThat(topic.run(topic.writer).reason()).contains("finalize");
    assertThat(topic.rows()).containsExactly("1", "2");
  }

  @Test
  void newVersionsAddAndWidenColumns() throws IOException {
    var topic = rig.topic();
    topic.send(SchemaType.AVRO, record("n", "'int'", "f", "'float'"), "{'n':1,'f':0.5}");
    topic.write();

    topic.send(
        SchemaType.AVRO,
        record("n", "'long'", "f", "'double'", "s", "'string'"),
        "{'n':5000000000,'f':0.1,'s':'é'}");
    topic.send(SchemaType.AVRO, record("n", "'int'"), "{'n':3}");
    topic.send(SchemaType.AVRO, record("n", "'string'", "x", "'int'"), "{'n':'four','x':1}");

    assertThat(topic.write().columns())
        .containsExactly("n long", "f double", "s string", "n_2 string", "x int");
    assertThat(topic.rows())
        .containsExactly(
            "1|0.5|null|null|null",
            "5000000000|0.1|é|null|null",
            "3|null|null|null|null",
            "null|null|null|four|1");
    var table = topic.table().table();
    try (var files = table.newScan().includeColumnStats().planFiles()) {
      assertThat(files)
          .filteredOn(
              each ->
                  each.file().lowerBounds().containsKey(table.schema().findField("n").fieldId()))
          .isNotEmpty()
          .extracting(
              each ->
                  each.file()
                      .lowerBounds()
                      .get(table.schema().findField("n").fieldId())
                      .remaining())
          .containsOnly(Long.BYTES);
    }
  }

  @Test
  void aTimeOfDayIsATextSoThatSparkReadsItsTable() {
    var topic = rig.topic();

    topic.send(
        SchemaType.AVRO,
        record("t", "{'type':'long','logicalType':'time-micros'}"),
        "{'t':60000010}");

    assertThat(topic.write().columns()).containsExactly("t string");
    assertThat(topic.rows()).containsExactly("00:01:00.000010");
  }

  @Test
  void unionsRecursionEmptyStructsAndSimilarNamesHaveColumns() {
    var topic = rig.topic();
    String schema =
        record(
            "id",
            "'int'",
            "ID",
            "'int'",
            "_kafka",
            "'int'",
            "u",
            "['int','string']",
            "e",
            "{'type':'record','name':'E','fields':[]}",
            "m",
            "{'type':'map','values':{'type':'array','items':'int'}}",
            "next",
            "['null','R']");
    topic.send(
        SchemaType.AVRO,
        schema,
        "{'id':1,'ID':2,'_kafka':3,'u':'a','e':{},'m':{'k':[1]},'next':null}");
    topic.write();
    topic.send(SchemaType.AVRO, record("ID", "'int'", "ID_2", "'int'"), "{'ID':4,'ID_2':5}");

    assertThat(topic.write().columns())
        .containsExactly(
            "id int",
            "ID_2 int",
            "_kafka_2 int",
            "u struct<int int, string string>",
            "e struct<_empty boolean>",
            "m map<string, list<int>>",
            "next string",
            "ID_2_2 int");
    assertThat(topic.rows())
        .containsExactly(
            "1|2|3|Record(null, a)|Record(null)|{k=[1]}|null|null",
            "null|4|null|null|null|null|null|5");
  }

  @Test
  void protobufKeepsUnsignedNumbersAndMicroseconds() {
    var topic = rig.topic();
    topic.send(
        SchemaType.PROTOBUF,
        "syntax='proto3'; import 'google/protobuf/timestamp.proto'; message M { uint64 a=1; uint32 b=2; google.protobuf.Timestamp t=3; }",
        "{'a':'18446744073709551615','b':4294967295,'t':'2026-01-01T00:00:00.000001Z'}",
        "{'t':'2026-01-01T00:00:00.000000001Z'}");

    assertThat(topic.write().rows())
        .containsExactly(
            "18446744073709551615|4294967295|2026-01-01T00:00:00.000001Z", "0|0|2026-01-01T00:00Z");
    assertThat(TableRig.read(topic.table()))
        .map(row -> TableRig.kafka(row, "value") != null)
        .containsExactly(false, true);
  }

  @Test
  void aRecursiveMessageMayHoldAnAny() {
    var topic = rig.topic();

    topic.send(
        SchemaType.PROTOBUF,
        "syntax='proto3'; import 'google/protobuf/any.proto'; message M { M next=1; google.protobuf.Any any=2; } message N { int32 n=1; }",
        "{'next':{'any':{'@type':'type.googleapis.com/N','n':1}}}");

    assertThat(topic.write().rows())
        .containsExactly("{\"any\":{\"@type\":\"type.googleapis.com/N\",\"n\":1}}|null");
  }

  @Test
  void anInfiniteTimeIsTheLastThatReadersShowAndOtherLateOnesAreRejected() {
    var topic = rig.topic();

    for (String micros :
        List.of("9223372036825200000", "-9223372036832400000", "1766224800000000000")) {
      update(topic, micros, "'type':'int64','name':'io.debezium.time.MicroTimestamp'", micros);
    }

    assertThat(topic.write().rows())
        .containsExactly("9999-12-31T23:59:59.999999", "0001-01-01T00:00");
    assertThat(topic.reasons()).singleElement().asString().contains("years 1 to 9999");
  }

  @Test
  void inexactRecordsAreRejectedOrKeptWithTheirBytes() {
    var rejecting = rig.topic();
    var keeping = rig.topic("iceberg.inexact.records=keep");
    for (var topic : List.of(rejecting, keeping)) {
      topic.send(
          SchemaType.JSON,
          "{'properties':{'a.b':{'type':'number'}}}",
          "{'a.b':0.1}",
          "{'a.b':1152921504606847000}",
          "{'other':1}");
      topic.write();
    }

    assertThat(rejecting.columns()).containsExactly("a_b double");
    assertThat(rejecting.rows()).containsExactly("0.1");
    assertThat(rejecting.reasons().toString()).contains("more digits", "lacks the property other");
    assertThat(TableRig.read(keeping.table()))
        .map(row -> TableRig.kafka(row, "value") != null)
        .containsExactly(false, true, true);
  }

  @Test
  void plainJsonTakesTheColumnsOfAStream() {
    var topic = rig.topic("iceberg.json.columns=id INT, total DECIMAL(5,2), sent TIMESTAMP");
    for (String value :
        List.of(
            "{'Id':1,'total':'9.5','sent':'2026-01-01T01:00:00.000001+01:00','more':1}",
            "{'id':1.5}",
            "{'id':3000000000}",
            "{'total':1.234}",
            "{'total':1000}",
            "not json")) {
      topic.send(null, value);
    }

    assertThat(topic.write().rows()).containsExactly("1|9.50|2026-01-01T00:00:00.000001Z");
    assertThat(topic.reasons())
        .hasSize(5)
        .contains(
            "field id: 1.5 does not fit the column of type int",
            "field id: 3000000000 does not fit the column of type int");
    assertThat(TableRig.shown(TableRig.kafka(topic.errors().getLast(), "value")))
        .isEqualTo("not json");
  }

  @Test
  void hugeDeepAndWideRecordsEndInTheErrorTable() {
    var topic = rig.topic();
    IntFunction<String> wide =
        count ->
            IntStream.range(0, count)
                .mapToObj(i -> "'f" + i + "':{'type':'integer'}")
                .collect(Collectors.joining(",", "{'properties':{", "}}"));
    topic.send(SchemaType.JSON, wide.apply(2_000), "{}");
    topic.send(SchemaType.JSON, "{'properties':{'a':".repeat(30) + "{}" + "}}".repeat(30), "{}");
    topic.send(
        SchemaType.JSON,
        "{'type':'array','items':" + wide.apply(900) + "}",
        "[" + "{},".repeat(2_000) + "{}]");
    topic.send(null, "{'schema':{'type':'string'},'payload':" + "[".repeat(100_000) + "}");
    topic.sendBytes(null, new byte[3 << 20]);
    topic.sendBytes(null, new byte[9 << 20]);
    topic.send(SchemaType.JSON, wide.apply(1), "{'f0':1}");

    topic.resume("too large even for the error table");
    assertThat(topic.rows()).containsExactly("1");
    assertThat(topic.reasons())
        .hasSize(6)
        .asString()
        .contains(
            "1000 fields", "16 levels", "too many fields", "2097152 bytes", "only in the topic");
  }

  @Test
  void anOutageOfTheRegistryRejectsNoRecord() throws IOException {
    var topic = rig.topic();
    topic.send(SchemaType.AVRO, "'int'", "1");
    topic.write().send(SchemaType.AVRO, "'int'", "2");

    var cutOff =
        new TableWriter(
            rig.context("warehouse", rig.broker.schemaRegistryUrl() + "/wrong"), topic.name);

    assertThat(topic.run(cutOff).state()).isEqualTo(TableStatus.State.FAILED);
    assertThat(topic.write().rows()).containsExactly("1", "2");
    assertThat(topic.errors()).isEmpty();
  }

  @Test
  void debeziumsChangesAreAppliedAlsoWhenAKeysTypeIsWidened() {
    var topic = rig.topic();
    change(topic, "int32", 1, "r", "a");
    change(topic, "int32", 2, "c", "b");
    topic.write();
    change(topic, "int64", 1, "u", "c");
    change(topic, "int64", 2, "d", null);
    change(topic, "int64", 3, "c", "outdated");
    change(topic, "int64", 3, "u", "__debezium_unavailable_value");

    assertThat(topic.write().rows()).containsExactly("c");
    assertThat(topic.reasons()).singleElement().asString().contains("REPLICA IDENTITY FULL");
    change(topic, "int64", 0, "t", null);
    assertThat(topic.run(topic.writer).reason()).contains("truncated");
  }

  @Test
  void anUpdateWithThePlaceholderOfAnArrayIsRejected() {
    var topic = rig.topic();
    byte[] placeholder = "__debezium_unavailable_value".getBytes(UTF_8);
    String array = "'type':'array','items':{'type':%s}";
    String decimal =
        "'struct','name':'io.debezium.data.VariableScaleDecimal','fields':[{'field':'scale','type':'int32'},{'field':'value','type':'bytes'}]";

    update(
        topic, "1", array.formatted("'string'"), "['" + UUID.nameUUIDFromBytes(placeholder) + "']");
    update(topic, "1", array.formatted("'int32'"), Arrays.toString(placeholder));
    update(topic, "1", array.formatted("'double'"), Arrays.toString(placeholder));
    update(
        topic,
        "1",
        array.formatted(decimal),
        IntStream.range(0, placeholder.length)
            .mapToObj(i -> Base64.getEncoder().encodeToString(new byte[] {placeholder[i]}))
            .map(each -> "{'scale':0,'value':'" + each + "'}")
            .toList()
            .toString());
    update(
        topic,
        "1",
        array.formatted("'double'"),
        "[" + "95,".repeat(placeholder.length - 1) + "null]");

    assertThat(topic.write().reasons())
        .hasSize(4)
        .allMatch(each -> each.contains("REPLICA IDENTITY"));
    assertThat(topic.rows()).hasSize(1);
  }

  @Test
  void aNameKeepsItsCombiningMarks() {
    var topic = rig.topic();

    topic.send(SchemaType.JSON, "{'properties':{'नाम':{'type':'string'}}}", "{'नाम':'a'}");

    assertThat(topic.write().columns()).containsExactly("नाम string");
  }

  @Test
  void debeziumsFieldNamesAloneMakeNoChange() {
    var topic = rig.topic();

    change(topic, "int32", 1, "deposit", "a");

    assertThat(topic.write().rows()).containsExactly("deposit|null|Record(a)");
  }

  @Test
  void aFlattenedUpdateWithAPlaceholderIsRejected() {
    var topic =
        rig.topic("iceberg.mode=upsert", "iceberg.json.columns=s STRING, `__deleted` STRING");

    topic.send("1", "{'s':'long'}");
    topic.send("1", "{'s':'__debezium_unavailable_value'}");
    topic.send("2", "{'s':'__debezium_unavailable_value','__deleted':'true'}");

    assertThat(topic.write().rows()).containsExactly("__debezium_unavailable_value|true");
    assertThat(topic.reasons()).singleElement().asString().contains("REPLICA IDENTITY FULL");
  }

  @Test
  void aUsersCommentDoesNotSplitAColumn() {
    var topic = rig.topic("iceberg.json.columns=n INT");
    topic.send(null, "{'n':1}");
    topic.write().table().table().updateSchema().updateColumnDoc("n", "field for counts").commit();

    topic.send(null, "{'n':2}");

    assertThat(topic.write().rows()).containsExactly("1", "2");
  }

  @Test
  void aTimeOfADatabaseMayBeOutsideOfADay() {
    var topic = rig.topic();

    for (String micros : List.of("86400000000", "-3020399000000", "-1")) {
      update(topic, micros, "'type':'int64','name':'io.debezium.time.MicroTime'", micros);
    }

    assertThat(topic.write().rows())
        .containsExactly("24:00:00.000000", "-838:59:59.000000", "-00:00:00.000001");
  }

  @Test
  void aTruncationInTheFirstRoundBlocksATableUntilItIsWrittenAgainFromThere() {
    var topic = rig.topic();
    change(topic, "int32", 1, "c", "a");
    change(topic, "int32", 0, "t", null);
    change(topic, "int32", 2, "c", "b");
    assertThat(topic.run(topic.writer).reason()).contains("truncated at offset 1 of partition 0");

    rig.admin.deleteRecords(Map.of(new TopicPartition(topic.name, 0), 2L)).join();
    topic.change(null, Inspection.Inference.NEVER, true);

    assertThat(topic.write().rows()).singleElement().asString().endsWith("b");
  }

  @Test
  void aWrongConfigFailsAnIdleTable() {
    var topic = rig.topic().write();

    topic.configs.put("iceberg.json.columns", "a INT b INT");

    assertThat(topic.run(topic.writer).reason())
        .endsWith(
            "iceberg.json.columns: expected names and types such as 'page STRING, `from` INT', with backticks around reserved words, not 'a INT b INT'");
  }

  @Test
  void aKeyWithAnotherSchemaIdBlocksAnUpsertUnlessItOnlyLooksSo() {
    var framed = rig.topic("iceberg.mode=upsert");
    var plain = rig.topic("iceberg.mode=upsert");
    new RegistryClient(rig.context.registry())
        .register(
            framed.name + "-key",
            RegistryClient.request(SchemaType.AVRO, "\"int\"", List.of()),
            false);

    for (var topic : List.of(framed, plain)) {
      topic.send("\0\0\0\0\1k", "a");
      topic.write().send("\0\0\0\0\2k", "b");
    }

    framed.resume("a key has the schema with id 2");
    assertThat(plain.write().rows()).containsExactly("a", "b");
  }

  private static void change(
      TableRig.Topic topic, String keyType, int id, String operation, String text) {
    topic.send(
        "{'schema':{'type':'struct','fields':[{'field':'id','type':'%s'}]},'payload':{'id':%d}}"
            .formatted(keyType, id)
            .replace('\'', '"'),
        "{'schema':{'type':'struct','fields':[{'field':'op','type':'string'},{'field':'source','type':'string'},{'field':'after','type':'struct','fields':[{'field':'s','type':'string'}]}]},'payload':{'op':'%s','after':%s}}"
            .formatted(operation, text == null ? null : "{'s':'" + text + "'}"));
  }

  private static void update(TableRig.Topic topic, String key, String type, String value) {
    topic.send(
        key,
        "{'schema':{'type':'struct','fields':[{'field':'op','type':'string'},{'field':'source','type':'string'},{'field':'after','type':'struct','fields':[{'field':'v',%s}]}]},'payload':{'op':'u','after':{'v':%s}}}"
            .formatted(type, value));
  }

  private static String record(String... namesAndTypes) {
    return IntStream.range(0, namesAndTypes.length / 2)
        .mapToObj(
            i ->
                "{'name':'%s','type':%s}".formatted(namesAndTypes[2 * i], namesAndTypes[2 * i + 1]))
        .collect(Collectors.joining(",", "{'type':'record','name':'R','fields':[", "]}"));
  }
}
