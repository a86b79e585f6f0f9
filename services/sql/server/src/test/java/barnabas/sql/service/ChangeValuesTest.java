package barnabas.sql.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.application.Producer;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.schemas.client.RegistryClient;
import barnabas.schemas.format.SchemaId;
import barnabas.schemas.format.SchemaType;
import barnabas.schemas.format.WireFormat;
import barnabas.sql.format.Registry;
import barnabas.testkit.Barnabas;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Unusual keys, values and names in the changes of Debezium.
@Tag("slow")
class ChangeValuesTest {
  private static final String WITH = " WITH (KAFKA_TOPIC='t', FORMAT='DEBEZIUM_JSON')";

  private final Barnabas broker = Barnabas.builder().topic("t").start();
  private final Registry registry =
      new Registry(Map.of("schema.registry.url", broker.schemaRegistryUrl()));
  @AutoClose private final SqlFixture sql = new SqlFixture(broker, registry);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          int64 MicroTimestamp | 1000 | 1001 | TIMESTAMP
          int64 NanoTime | 1000000 | 1000001 | TIME
          int64 Timestamp | 0 | 1 | DATE
          string ZonedTimestamp | '2026-03-01T09:00:00.001000Z' | '2026-03-01T09:00:00.001001Z' | TIMESTAMP
          string IsoTimestamp | '2026-03-01T00:00:00Z' | '2026-03-01T09:00:00Z' | DATE
          string IsoTime | '09:00:00Z' | '09:00:00.000001Z' | TIME
          numeric | {'scale':0,'value':'AA=='} | {'scale':20,'value':'AQ=='} | DECIMAL(30, 18)
          decimal 5 2 | 'ZA==' | 'ZQ==' | DECIMAL(5, 1)
          int64 | 9007199254740992 | 9007199254740993 | DOUBLE
          double | 1.0 | 1.25 | DECIMAL(5, 0)
          """)
  void closeKeysStayApartOrAreUnreadable(String type, String exact, String close, String narrow) {
    for (String key : List.of(exact, close)) {
      write(record(field("k", type), "'k':" + key), change(field("v", "int32"), "'v':1"));
    }

    sql.run("CREATE TABLE inferred" + WITH);
    sql.run("CREATE STREAM declared (k " + narrow + " KEY)" + WITH);

    assertThat(sql.results("SELECT v FROM inferred")).containsExactly("[1]", "[1]");
    assertOneRowAndOneLossyKey();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          '2026-03-01T09:00:00.001Z' | '2026-03-01T09:00:00.001001Z' | TIMESTAMP
          '1.0' | '1.01' | DECIMAL(5, 1)
          1.0 | 1.5 | INT
          """)
  void aKeyWithoutASchemaLosesNoDigitsEither(String exact, String close, String narrow) {
    for (String key : List.of(exact, close)) {
      write("{'k':" + key + "}", "{'op':'c','after':{'v':1}}");
    }

    sql.run("CREATE STREAM declared (k " + narrow + " KEY, after STRUCT<v INT>)" + WITH);

    assertOneRowAndOneLossyKey();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          decimal 3 5 | 'ew==' | 0.00123
          decimal 5 -2 | 'ew==' | 12300
          decimal 3 127 | 'ew==' | 1.23E-125
          string IsoDate | '2026-03-01Z' | 2026-03-01
          string IsoDate | '-0043-03-15Z' | -0043-03-15
          string IsoTime | '10:00:00.123456Z' | 10:00:00.123
          string IsoTimestamp | '+292278994-08-16T23:00:00Z' | +292278994-08-16T23:00:00Z
          string ZonedTimestamp | '-0043-03-15T10:00:00.000000Z' | -0043-03-15T10:00:00Z
          numeric | {'scale':-50,'value':'AQ=='} | 100000000000000000000000000000000000000000000000000.000000000000000000
          """)
  void anUnusualValueKeepsItsRow(String type, String value, String read) {
    write(record(field("k", "int32"), "'k':1"), change(field("v", type), "'v':" + value));

    sql.run("CREATE TABLE inferred" + WITH);

    assertThat(sql.results("SELECT v FROM inferred")).containsExactly("[" + read + "]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          int64 MicroTime | 86400000000
          int32 Time | -1
          time | 86400000
          numeric | {'scale':-90,'value':'AQ=='}
          numeric | {'scale':19,'value':'AQ=='}
          """)
  void aValueThatItsInferredColumnLacksIsUnreadable(String type, String value) {
    write(record(field("k", "int32"), "'k':1"), change(field("v", type), "'v':" + value));

    sql.run("CREATE TABLE inferred" + WITH);

    assertThat(sql.results("SELECT v FROM inferred"))
        .singleElement()
        .asString()
        .startsWith("unreadable");
  }

  @Test
  void closeKeysInAvroStayApartOrAreUnreadable() {
    String struct = "{'type':'record','name':'%s','fields':[%s]}";
    String time =
        "{'name':'k','type':{'type':'long','connect.name':'io.debezium.time.MicroTimestamp'}}";
    String after =
        "{'name':'after','type':" + struct.formatted("R", "{'name':'v','type':'int'}") + "}";
    try (Producer producer = sql.cluster().producer()) {
      for (int micros : List.of(1000, 1001)) {
        ByteBuffer key = avro("t-key", struct.formatted("K", time), "{'k':" + micros + "}");
        ByteBuffer value = avro("t-value", struct.formatted("V", after), "{'after':{'v':1}}");
        producer.send(ProducerRecord.of("t", key, value)).join();
      }
    }

    sql.run("CREATE TABLE inferred" + WITH.replace("JSON", "AVRO"));
    sql.run("CREATE STREAM declared (k TIMESTAMP KEY)" + WITH.replace("JSON", "AVRO"));
    sql.run("CREATE TABLE plain (k TIMESTAMP PRIMARY KEY)" + WITH.replace("DEBEZIUM_JSON", "AVRO"));

    assertThat(sql.results("SELECT k FROM inferred")).containsExactly("[1000]", "[1001]");
    assertOneRowAndOneLossyKey();
    assertThat(sql.results("SELECT k FROM plain")).anyMatch(it -> it.contains("would lose digits"));
  }

  @Test
  void unusualValuesWithoutASchemaKeepTheirRow() {
    write("{'k':1}", "{'op':'c','after':{'a':'infinity','b':[null,1.5],'c':null,'d':20513}}");

    sql.run(
        "CREATE TABLE t (k INT PRIMARY KEY, a TIMESTAMP, b ARRAY<DECIMAL(3, 1)>, c TIME, d DATE)"
            + WITH);

    assertThat(sql.results("SELECT b, c, d FROM t WHERE a > '9999-01-01'"))
        .containsExactly("[[null, 1.5], null, 2026-03-01]");
  }

  @Test
  void anInvalidSchemaIsRefusedWithTheReason() {
    write("{'k':1}", change(field("v", "int128"), ""));

    assertThatThrownBy(() -> sql.run("CREATE STREAM s" + WITH)).hasMessageContaining("int128");
  }

  @Test
  void aTruncateStopsATableUntilItsRecordsAreDeleted() {
    String change = change(field("v", "int32"), "'v':2");
    write(record(field("k", "int32"), "'k':1"), change);
    try (Producer producer = sql.cluster().producer()) {
      String truncate = change.replace("'c'", "'t'").replace('\'', '"');
      producer.send(ProducerRecord.of("t", null, UTF_8.encode(truncate))).join();
    }

    sql.run("CREATE TABLE inferred" + WITH);

    assertThatThrownBy(() -> sql.results("SELECT v FROM inferred WHERE k = 1"))
        .hasMessageContaining("truncated at offset 1");

    write(record(field("k", "int32"), "'k':3"), change);
    try (var admin = sql.cluster().admin()) {
      admin.deleteRecords(Map.of(new TopicPartition("t", 0), 2L)).join();
    }
    assertThat(sql.results("SELECT k FROM inferred")).containsExactly("[3]");
  }

  @Test
  void namesOfTheDatabaseHideNeitherTheChangeNorPseudoColumns() {
    write(
        record(field("op", "string"), "'op':'k'"),
        change(field("rowoffset", "int32"), "'rowoffset':7"));

    sql.run("CREATE STREAM changes" + WITH);
    sql.run("CREATE TABLE latest" + WITH);
    sql.restart();

    assertThat(sql.results("SELECT op, rowkey->op FROM changes")).containsExactly("[c, k]");
    assertThat(sql.results("SELECT op, `rowoffset`, rowoffset AS o FROM latest"))
        .containsExactly("[k, 7, 0]");
  }

  private void assertOneRowAndOneLossyKey() {
    assertThat(sql.results("SELECT after->v FROM declared"))
        .satisfiesExactlyInAnyOrder(
            row -> assertThat(row).isEqualTo("[1]"),
            problem -> assertThat(problem).contains("unreadable", "would lose digits"));
  }

  private ByteBuffer avro(String subject, String schema, String json) {
    RegistryClient client = registry.call(it -> it);
    var request = RegistryClient.request(SchemaType.AVRO, schema.replace('\'', '"'), List.of());
    int id = client.register(subject, request, false);
    var codec = client.schema(new SchemaId.Numeric(id), "").codec(null);
    return ByteBuffer.wrap(
        WireFormat.write(id, codec.messageIndexes(), codec.fromJson(json.replace('\'', '"'))));
  }

  private void write(String key, String value) {
    sql.write("t", key.replace('\'', '"'), List.of(value.replace('\'', '"')));
  }

  private static String change(String field, String value) {
    return record(
        field("op", "string") + ",{'field':'after','type':'struct','fields':[" + field + "]}",
        "'op':'c','after':{" + value + "}");
  }

  private static String record(String fields, String values) {
    return "{'schema':{'type':'struct','fields':[" + fields + "]},'payload':{" + values + "}}";
  }

  private static String field(String name, String type) {
    String[] words = type.split(" ", -1);
    String schema =
        switch (words[0]) {
          case "numeric" ->
              "'struct','name':'io.debezium.data.VariableScaleDecimal','fields':[%s,%s]"
                  .formatted(field("scale", "int32"), field("value", "bytes"));
          case "decimal" ->
              "'bytes','name':'org.apache.kafka.connect.data.Decimal','parameters':{'connect.decimal.precision':'%s','scale':'%s'}"
                  .formatted(words[1], words[2]);
          case "time" -> "'int32','name':'org.apache.kafka.connect.data.Time'";
          default ->
              "'"
                  + words[0]
                  + (words.length > 1 ? "','name':'io.debezium.time." + words[1] : "")
                  + "'";
        };
    return "{'field':'" + name + "','type':" + schema + "}";
  }
}
