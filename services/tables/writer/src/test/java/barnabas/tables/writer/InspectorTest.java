package barnabas.tables.writer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.client.ProducerRecord;
import barnabas.schemas.format.SchemaType;
import barnabas.tables.catalog.Inspection.Inference;
import barnabas.tables.catalog.Inspection.Kind;
import barnabas.tables.catalog.Inspection.TableColumn;
import barnabas.tables.catalog.Inspection.TableErrors;
import barnabas.tables.catalog.Inspection.TablePreview;
import barnabas.tables.catalog.Inspection.TableSample;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Inferred and checked columns, and the rows and errors that commands show.
class InspectorTest {
  private static final List<String> NAMES =
      List.of(
          "id",
          "ID",
          "Id",
          "a b",
          "a.b",
          "a_b",
          "Größe",
          "größe",
          "İl",
          "_kafka",
          "from",
          "a`b",
          "名前",
          "",
          "7",
          "x".repeat(200));

  @TempDir static Path folder;
  @AutoClose static TableRig rig;

  @BeforeAll
  static void start() throws IOException {
    rig = new TableRig(folder);
  }

  /// The rule of inference: no sampled record is rejected, and the preview is the table.
  @ParameterizedTest
  @ValueSource(longs = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11})
  void inferredColumnsHoldEverySampledRecord(long seed) {
    var random = new Random(seed * 0x9E3779B97F4A7C15L);
    var topic = topicWith("{'first':1}");
    for (int i = 0; i < 4; i++) {
      topic.sendBytes(null, object(random, 0).toString().getBytes(UTF_8));
    }

    TablePreview preview = topic.change(null, Inference.IF_NEW, false);

    assertThat(preview.warnings()).allMatch(each -> each.contains("get no column"));
    assertThat(topic.write().reasons()).isEmpty();
    assertThat(topic.inspect(Kind.ROWS, 5, null)).isEqualTo(preview.sample());
  }

  @Test
  void inferenceKeepsNamesAndSeesBothEndsOfATopic() {
    var topic = topicWith("{'Order ID':1,'Größe':2.5,'to':{'city':'Ulm'},'tags':['a']}");
    rig.producer
        .sendAll(
            IntStream.range(0, 2_000)
                .mapToObj(_ -> topic.record(0, ProducerRecord.NOW, null, "{}".getBytes(UTF_8)))
                .toList())
        .join();
    topic.send(null, "{'lateField':true}");

    assertThat(columns(topic.change(null, Inference.IF_NEW, false)))
        .containsExactly(
            "Order_ID long",
            "Größe double",
            "to struct<city: string>",
            "tags list<string>",
            "lateField boolean");
  }

  @Test
  void aPreviewShowsRowsFromBeforeAColumnWasWidened() {
    String json =
        "{'schema':{'type':'struct','fields':[{'field':'n','type':'%s'}]},'payload':{'n':7}}";
    var topic = topicWith(json.formatted("int32"));
    topic.send(null, json.formatted("int64"));

    assertThat(columns(topic.change(null, Inference.NEVER, false))).containsExactly("n long");
  }

  @Test
  void onlyTheOptionGivesAnExistingTableFurtherColumns() {
    var topic = topicWith("{'a':1}");
    assertThat(topic.change(null, Inference.NEVER, false).isJsonInBinaryColumn()).isTrue();
    assertThat(topic.write().change(null, Inference.IF_NEW, false).configs()).isEmpty();

    TablePreview preview = topic.change("b STRING", Inference.ALWAYS, false);

    assertThat(preview.columnList()).isEqualTo("b STRING, `a` BIGINT");
    assertThat(preview.leavesOldRows()).isTrue();
  }

  @Test
  void inferenceKeepsTheTypesOfColumnsThatAreNotNamed() {
    var topic = topicWith("{'day':'2026-12-20','lagMs':1,'u':{'a':1,'b':2},'late':true}");
    topic.change("day DATE, `lagMs` INT, u STRUCT<a INT, b INT>", Inference.NEVER, false);
    topic.write();

    assertThat(columns(topic.change("u STRUCT<b DOUBLE>, lagMs DOUBLE", Inference.ALWAYS, true)))
        .containsExactly("day date", "lagMs double", "u struct<a: int, b: double>", "late boolean");
    assertThat(columns(topic.change("", Inference.ALWAYS, true)))
        .startsWith("day string", "lagMs long");
  }

  @Test
  void inferenceAddsNestedFields() {
    var topic = topicWith("{'u':{'id':1},'it':[{'p':1}],'raw':{'a':1}}");
    topic.change("u STRUCT<id INT>, it ARRAY<STRUCT<p INT>>, raw STRING", Inference.NEVER, false);
    String later = "{'u':{'id':2,'age':3},'it':[{'p':2,'q':true}],'raw':{'b':1}}";
    topic.write().send(null, later);

    TablePreview preview = topic.change(null, Inference.ALWAYS, false);
    topic.write();

    assertThat(columns(preview))
        .containsExactly(
            "u struct<id: int, age: long>", "it list<struct<p: int, q: boolean>>", "raw string");
    assertThat(topic.rows().getLast()).contains("(2, 3)", "(2, true)");
    assertThat(topic.change(null, Inference.ALWAYS, false).columnList())
        .isEqualTo(preview.columnList());
  }

  @Test
  void topicsWithoutPlainJsonGetNoInferredColumns() {
    var empty = topicWith();
    var text = topicWith("a", "b", "{'a':1}");
    var avro = topicWith();
    avro.send(
        SchemaType.AVRO,
        "{'type':'record','name':'R','fields':[{'name':'n','type':'int'}]}",
        "{'n':1}");

    assertThat(empty.change(null, Inference.IF_NEW, false).warnings())
        .singleElement()
        .asString()
        .contains("no values yet");
    assertThat(columns(text.change(null, Inference.IF_NEW, false))).containsExactly("value binary");
    assertThatThrownBy(() -> text.change(null, Inference.ALWAYS, false))
        .hasMessageContaining("not JSON objects");
    assertThat(columns(avro.change(null, Inference.ALWAYS, false))).containsExactly("n int");
    assertThat(
            topicWith("{'a':1}", "{'a':2}", "b").change(null, Inference.IF_NEW, false).warnings())
        .singleElement()
        .asString()
        .startsWith("1 of 3 sampled records would be rejected");
  }

  @Test
  void aColumnWithoutAFieldNamesTheNearestOne() {
    var topic = topicWith("{'Order ID':1,'Größe':3,'to':{'city':'Ulm'}}");

    TablePreview preview =
        topic.change("order_id INT, größe INT, `to` STRUCT<cty STRING>", Inference.NEVER, false);

    assertThat(preview.warnings()).hasSize(2);
    assertThat(preview.warnings().getFirst()).contains("order_id", "did you mean `Order ID`?");
    assertThat(preview.warnings().getLast()).contains("to.cty", "did you mean `city`?");
    assertThat(topic.write().columns()).contains("Größe int");
    assertThatThrownBy(() -> topic.change("order_id, customer", Inference.NEVER, false))
        .hasMessageContaining("expected names and types");
  }

  @Test
  void aColumnThatAnEarlierReleaseHasRenamedStays() {
    var topic = topicWith("{'Größe':3}");
    topic.configs.put("iceberg.json.columns", "größe INT");

    topic.write().change("größe INT, n INT", Inference.NEVER, false);
    topic.send(null, "{'Größe':4}");

    assertThat(topic.write().columns()).containsExactly("grösse int", "n int");
  }

  @Test
  void rowsAndErrorsAreReadWithinTheirLimit() {
    var topic = rig.topic("iceberg.mode=upsert", "iceberg.json.columns=n INT, day DATE");
    Stream.of("a", "b", "a", "c").forEach(key -> topic.send(key, "{'n':1,'day':'2026-12-20'}"));
    topic.send("d", "{'n':'x'}");
    topic.send("e", "{'n':'y'}");
    topic.write().sendBytes("f", new byte[] {-1});

    var rows = (TableSample) topic.write().inspect(Kind.ROWS, 2, null);
    var errors = (TableErrors) topic.inspect(Kind.ERRORS, 1, null);

    assertThat(rows.rows())
        .containsExactly(
            List.of("0", "1", "1", "\"2026-12-20\""), List.of("0", "2", "1", "\"2026-12-20\""));
    assertThat(errors.reasons()).map(each -> each.count()).containsExactly(2L, 1L);
    assertThat(errors.records().rows())
        .singleElement()
        .asString()
        .contains("6", "0xff", "Invalid JSON");
  }

  private static TableRig.Topic topicWith(String... values) {
    var topic = rig.topic();
    Stream.of(values).forEach(value -> topic.send(null, value));
    return topic;
  }

  private static List<String> columns(TablePreview preview) {
    List<TableColumn> all = preview.sample().columns();
    return all.stream().skip(2).map(each -> each.name() + " " + each.type()).toList();
  }

  private static ObjectNode object(Random random, int depth) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    for (int i = random.nextInt(6); i > 0; i--) {
      String name = NAMES.get(random.nextInt(NAMES.size()));
      switch (random.nextInt(depth < 2 ? 8 : 6)) {
        case 0 -> object.put(name, random.nextLong());
        case 1 -> object.put(name, random.nextDouble());
        case 2 -> object.put(name, "text");
        case 3 -> object.put(name, true);
        case 4 -> object.putNull(name);
        case 5 -> object.putArray(name);
        case 6 -> object.putArray(name).add(object(random, depth + 1));
        default -> object.set(name, object(random, depth + 1));
      }
    }
    return object;
  }
}
