package barnabas.sql.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.client.ProducerRecord;
import barnabas.record.Header;
import barnabas.schemas.client.RegistryClient;
import barnabas.schemas.format.PayloadCodec;
import barnabas.schemas.format.SchemaId;
import barnabas.schemas.format.SchemaType;
import barnabas.schemas.format.WireFormat;
import barnabas.sql.engine.Result;
import barnabas.sql.format.Registry;
import barnabas.sql.type.SqlRefusal;
import barnabas.testkit.Barnabas;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class SchemaFormatsTest {
  private static final String ID = "{'name':'id','type':'int'}";
  private static final String ITEM = "{'name':'item','type':'string','default':''}";
  private static final String ORDERS =
      "CREATE STREAM orders WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='AVRO')";

  private final Barnabas broker = Barnabas.start();
  private final Registry registry =
      new Registry(Map.of("schema.registry.url", broker.schemaRegistryUrl()));
  private final RegistryClient client = registry.call(it -> it);
  @AutoClose private final SqlFixture sql = new SqlFixture(broker, registry);

  @ParameterizedTest
  @ValueSource(strings = {"AVRO", "JSON_SR", "PROTOBUF", "PROTOBUF_NOSR"})
  void everyTypeIsInsertedAndSelectedAndInferredAgain(String format) {
    String columns =
        "k1 INT KEY, k2 STRING KEY, b BOOLEAN, n BIGINT, d DOUBLE, m DECIMAL(5,2), y BYTES, ts TIMESTAMP,"
            + " dt DATE, tm TIME, a ARRAY<STRUCT<x INT>>, p MAP<STRING, INT>, q MAP<INT, STRING>, s STRUCT<t STRUCT<u STRING>>";
    sql.run(
        "CREATE STREAM s (%s) WITH (KAFKA_TOPIC='t', FORMAT='%s', PARTITIONS=2)"
            .formatted(columns, format));

    sql.run(
        "INSERT INTO s VALUES (1, 'k', true, 2, 0.5, 1.5, TO_BYTES('a', 'utf8'), '2020-01-02T03:04:05.006', '1960-01-02',"
            + " '03:04:05', ARRAY[STRUCT(x := 1)], MAP('a' := 1), MAP(2 := 'b'), STRUCT(t := STRUCT(u := 'v')))");

    String values = "b, n, d, m, FROM_BYTES(y, 'utf8'), ts, dt, tm, a, p, q, s";
    String row =
        "true, 2, 0.5, 1.50, a, 2020-01-02T03:04:05.006Z, 1960-01-02, 03:04:05, [[1]], {a=1}, {2=b}, [[v]]]";
    assertThat(sql.results("SELECT k2, " + values + " FROM s WHERE k1 = 1 AND k2 = 'k'"))
        .containsExactly("[k, " + row);
    if (format.equals("PROTOBUF_NOSR")) {
      assertThat(subjects()).isEqualTo("[]");
    } else {
      sql.run("CREATE STREAM i WITH (KAFKA_TOPIC='t', FORMAT='%s')".formatted(format));
      String key = format.equals("PROTOBUF") ? "k2" : "ROWKEY->k2";
      assertThat(sql.results("SELECT " + key + ", " + values + " FROM i"))
          .containsExactly("[k, " + row);
      assertThat(sql.results("SELECT " + values + " FROM t")).containsExactly("[" + row);
    }
  }

  @Test
  void aTopicWithoutAStreamHasItsSubjectsColumnsOrItsBytes() {
    int id = register("orders-value", ID, ITEM);
    write("orders", id, "{'id':1,'item':'tea'}");
    write("copies", id, "{'id':1,'item':'tea'}");

    assertThat(sql.results("SELECT * FROM orders WHERE id = 1").getFirst()).endsWith(", 1, tea]");
    assertThat(sql.results("SELECT COUNT(*) FROM orders")).containsExactly("[1]");
    assertThat(sql.results("SELECT ROWVALUE FROM orders").getFirst()).startsWith("[0x00");
    assertThat(sql.results("SELECT * FROM copies").getFirst()).contains("0x00");
  }

  @Test
  void inferredColumnsStayWhileTheSchemaEvolvesAndTheServerRestarts() {
    write("orders", register("orders-value", ID, ITEM), "{'id':1,'item':'tea'}");
    sql.run(ORDERS);
    int second =
        register(
            "orders-value", "{'name':'id','type':'long'}", "{'name':'n','type':'int','default':0}");
    write("orders", second, "{'id':2,'n':5}");
    write("orders", second, "{'id':9999999999,'n':5}");
    sql.write("orders", "k", List.of("{}"));

    sql.restart();

    assertThat(sql.results("SELECT * FROM orders"))
        .satisfiesExactly(
            it -> assertThat(it).isEqualTo("[1, tea]"),
            it -> assertThat(it).isEqualTo("[2, null]"),
            it -> assertThat(it).contains("unreadable", "Column ID", "out of range"),
            it -> assertThat(it).contains("unreadable", "magic byte"));
    sql.run("ALTER STREAM orders ADD COLUMN n INT");
    sql.run("SET 'auto.offset.reset'='earliest'");
    assertThat(sql.results("SELECT n FROM orders EMIT CHANGES LIMIT 2"))
        .containsExactly("[null]", "[5]");
    assertThat(sql.results("PRINT orders FROM BEGINNING LIMIT 1").getFirst())
        .contains("{\"id\":1,\"item\":\"tea\"}");
  }

  @Test
  void aQueryRegistersItsResultAndDoesNotPassOnTheHeaderWithASchemaId() {
    int id = register("orders-value", ID, ITEM);
    broker.createTopic("orders");
    var header =
        new Header(
            WireFormat.VALUE_HEADER,
            ByteBuffer.wrap(WireFormat.write(id, new byte[0], new byte[0])));
    ByteBuffer payload = ByteBuffer.wrap(codec(id).fromJson("{\"id\":1,\"item\":\"tea\"}"));
    sql.send(
        new ProducerRecord(
            "orders",
            0,
            ProducerRecord.NOW,
            null,
            payload,
            List.of(header, new Header("h", null))));
    sql.run(ORDERS);
    sql.run("SET 'auto.offset.reset'='earliest'");

    sql.run(
        "CREATE STREAM items WITH (VALUE_FORMAT='PROTOBUF', VALUE_SCHEMA_FULL_NAME='shop.Item') AS SELECT item FROM orders");
    sql.restart();
    ProducerRecord result = firstResult(registry);
    sql.send(result);

    assertThat(client.version("ITEMS-value", "1").schema().codec(null).recordName())
        .isEqualTo("shop.Item");
    assertThat(result.headers()).extracting(Header::key).containsExactly("h");
    assertThat(sql.results("SELECT * FROM items")).containsExactly("[tea]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"AVRO", "JSON_SR", "PROTOBUF"})
  void aReplacedQueryMayAddAColumnButANewOneNotChangeAType(String format) {
    sql.run(
        "CREATE STREAM s (a INT, b STRING) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='%s', PARTITIONS=1)"
            .formatted(format));
    sql.run("CREATE STREAM r AS SELECT a FROM s");

    sql.run("CREATE OR REPLACE STREAM r AS SELECT a, b FROM s");
    sql.run("DROP STREAM r");

    assertThat(client.version("R-value", "latest").version()).isEqualTo(2);
    assertThatThrownBy(() -> sql.run("CREATE STREAM r AS SELECT b AS a FROM s"))
        .hasMessageContaining("No schema was registered in 'R-value'");
    assertThatThrownBy(() -> sql.run("DESCRIBE r")).hasMessageContaining("does not exist");
  }

  @Test
  void aRegistryThatIsDownFailsAQueryAndSkipsNoRecord() throws IOException {
    write("orders", register("orders-value", ID), "{'id':1}");
    sql.run(ORDERS);
    sql.run(
        "CREATE TABLE t (k STRING PRIMARY KEY) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='AVRO')");
    sql.run(
        "CREATE STREAM keys (k STRING KEY, v BYTES) WITH (KAFKA_TOPIC='orders', FORMAT='KAFKA')");
    sql.run("SET 'auto.offset.reset'='earliest'");
    sql.run("CREATE STREAM copy WITH (VALUE_FORMAT='AVRO') AS SELECT * FROM keys");
    Registry down;
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      down =
          new Registry(Map.of("schema.registry.url", "http://127.0.0.1:" + socket.getLocalPort()));
    }

    sql.restart(down);

    for (String query :
        List.of("SELECT * FROM orders", "SELECT * FROM t", "SELECT * FROM orders EMIT CHANGES")) {
      assertThatThrownBy(() -> sql.results(query))
          .hasFieldOrPropertyWithValue("kind", SqlRefusal.Kind.UNAVAILABLE);
    }
    assertThatThrownBy(() -> firstResult(down))
        .hasFieldOrPropertyWithValue("kind", SqlRefusal.Kind.UNAVAILABLE);
    assertThat(sql.results("PRINT orders FROM BEGINNING LIMIT 1").getFirst()).contains("0x00");
    assertThat(firstResult(registry).topic()).isEqualTo("COPY");
  }

  @Test
  void insertWritesWithTheTopicsOwnSchemas() {
    register("orders-key", ID);
    register("orders-value", ID, ITEM);
    broker.createTopic("orders");
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, item STRING) WITH (KAFKA_TOPIC='orders', FORMAT='AVRO')");
    sql.run("CREATE TABLE u WITH (KAFKA_TOPIC='orders', FORMAT='AVRO')");

    sql.run("INSERT INTO u VALUES (STRUCT(id := 1), 1, 'tea')");

    assertThat(sql.results("SELECT * FROM t WHERE id = 1")).containsExactly("[1, tea]");
    assertThat(client.version("orders-value", "latest").version()).isEqualTo(1);
    assertThatThrownBy(() -> sql.run("INSERT INTO u VALUES (STRUCT(id := 2), NULL, 'tea')"))
        .hasMessageContaining("field id: null");
  }

  @Test
  void aSchemaIdGivesColumnsInTheirCaseAndIsWrittenWith() {
    int id = register("other-value", ID, ITEM);

    sql.run(
        "CREATE STREAM s WITH (KAFKA_TOPIC='s', VALUE_FORMAT='AVRO', PARTITIONS=1, VALUE_SCHEMA_ID=%d)"
            .formatted(id));
    sql.run("INSERT INTO s (`id`) VALUES (1)");
    sql.run("CREATE STREAM r WITH (VALUE_SCHEMA_ID=%d) AS SELECT id FROM s".formatted(id));

    assertThat(((Answer.Rows) sql.run("SELECT * FROM s")).columns())
        .hasToString("[`id` INTEGER, `item` STRING]");
    assertThat(client.version("s-value", "latest").id()).isEqualTo(id);
    assertThat(client.version("R-value", "latest").id()).isEqualTo(id);
    assertThatThrownBy(
            () ->
                sql.run(
                    "CREATE STREAM x WITH (VALUE_SCHEMA_ID=%d) AS SELECT item FROM s"
                        .formatted(id)))
        .hasMessageContaining("requires the field id");
    assertThatThrownBy(
            () -> sql.run("CREATE STREAM x WITH (KAFKA_TOPIC='s', VALUE_FORMAT='PROTOBUF')"))
        .hasMessageContaining("type AVRO");
  }

  @Test
  void aSingleValueMayBeUnwrappedAndProtobufMayKeepNull() {
    String with =
        "CREATE STREAM %s (a INT) WITH (KAFKA_TOPIC='%1$s', PARTITIONS=1, VALUE_FORMAT=%2$s)";
    sql.run(with.formatted("bare", "'AVRO', WRAP_SINGLE_VALUE=false"));
    sql.run(with.formatted("plain", "'PROTOBUF'"));
    sql.run(with.formatted("opt", "'PROTOBUF', VALUE_PROTOBUF_NULLABLE_REPRESENTATION='OPTIONAL'"));
    sql.run(
        with.formatted(
            "wrap", "'PROTOBUF_NOSR', VALUE_PROTOBUF_NULLABLE_REPRESENTATION='WRAPPER'"));

    List.of("plain", "opt", "wrap")
        .forEach(name -> sql.run("INSERT INTO " + name + " VALUES (NULL), (0)"));
    sql.run("INSERT INTO bare VALUES (7)");
    sql.run(
        "CREATE STREAM again WITH (KAFKA_TOPIC='bare', VALUE_FORMAT='AVRO', WRAP_SINGLE_VALUE=false)");

    assertThat(sql.results("SELECT ROWVAL FROM again")).containsExactly("[7]");
    assertThat(sql.results("SELECT * FROM plain")).containsExactly("[null]", "[0]");
    sql.run(with.formatted("nosr", "'PROTOBUF_NOSR'"));
    assertThatThrownBy(() -> sql.run("INSERT INTO nosr VALUES (NULL)"))
        .hasMessageContaining("can't hold a NULL");
    assertThat(sql.results("SELECT * FROM opt")).containsExactly("[null]", "[0]");
    assertThat(sql.results("SELECT * FROM wrap")).containsExactly("[null]", "[0]");
    assertThatThrownBy(() -> sql.run(with.formatted("x", "'PROTOBUF', WRAP_SINGLE_VALUE=false")))
        .hasMessageContaining("does not support");
    assertThatThrownBy(() -> sql.run(with.formatted("x", "'JSON', VALUE_SCHEMA_ID=1")))
        .hasMessageContaining("does not support");
    assertThatThrownBy(() -> sql.run(ORDERS)).hasMessageContaining("no subject 'orders-value'");
  }

  @Test
  void deletingATopicDeletesItsSubjects() {
    sql.run(
        "CREATE STREAM a (k INT KEY, v INT) WITH (KAFKA_TOPIC='a', FORMAT='AVRO', PARTITIONS=1)");
    sql.run("CREATE STREAM b (v INT) WITH (KAFKA_TOPIC='b', FORMAT='JSON_SR', PARTITIONS=1)");

    sql.run("DROP STREAM a DELETE TOPIC");
    sql.run("DROP STREAM b");

    assertThat(subjects()).isEqualTo("[\"b-value\"]");
  }

  @Test
  void aUserReachesNoSubjectOfAnotherTopic() {
    int secret = register("secret-value", "{'name':'salary','type':'int'}");
    var user = new User(Set.of("mine", "aliased"), Set.of("readable"));
    write("mine", secret, "{'salary':1}");
    sql.send(
        ProducerRecord.of(
            "mine", null, ByteBuffer.wrap(WireFormat.write(secret, new byte[0], new byte[0]))));
    List.of("readable", "aliased").forEach(broker::createTopic);
    client
        .endpoint()
        .send(
            "PUT",
            "/config/aliased-value",
            JsonNodeFactory.instance.objectNode().put("alias", "secret-value"));
    String create = "CREATE STREAM %s WITH (KAFKA_TOPIC='%s', VALUE_FORMAT='AVRO'%s)";

    sql.run(create.formatted("r (a INT)", "readable", ""), user);
    sql.run(create.formatted("al (a INT)", "aliased", ""), user);
    sql.run(create.formatted("m (a INT)", "mine", ""), user);

    assertThatThrownBy(() -> sql.run(create.formatted("x", "secret", ""), user))
        .hasMessageContaining("lacks");
    assertThatThrownBy(() -> sql.run(create.formatted("x", "aliased", ""), user))
        .hasMessageContaining("lacks");
    assertThatThrownBy(() -> sql.run("INSERT INTO al VALUES (1)", user))
        .hasMessageContaining("lacks");
    assertThatThrownBy(
            () -> sql.run(create.formatted("x", "mine", ", VALUE_SCHEMA_ID=" + secret), user))
        .hasMessageContaining("may read");
    assertThat(sql.results("PRINT mine FROM BEGINNING LIMIT 1", user).getFirst()).contains("0x00");
    assertThat(sql.results("SELECT * FROM m", user).toString())
        .contains("unreadable")
        .doesNotContain("salary");
    assertThat(((Answer.Done) sql.run("DROP STREAM al DELETE TOPIC", user)).warnings())
        .singleElement()
        .asString()
        .contains("not deleted");
    assertThat(subjects()).isEqualTo("[\"mine-value\",\"secret-value\"]");
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      value = {
        "'logicalType':'timestamp-micros', 1767323045006000",
        "'logicalType':'timestamp-nanos', 1767323045006000000",
        "'connect.name':'io.debezium.time.MicroTimestamp', 1767323045006000"
      })
  void aTimestampKeepsTheUnitOfItsSchema(String attribute, long count) {
    register("orders-value", "{'name':'ts','type':{'type':'long'," + attribute + "}}");
    broker.createTopic("orders", 1);
    sql.run(ORDERS);
    sql.run("CREATE STREAM timed (ts TIMESTAMP) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='AVRO')");

    sql.run("INSERT INTO timed VALUES ('2026-01-02T03:04:05.006')");

    assertThat(sql.results("SELECT * FROM orders")).containsExactly("[" + count + "]");
    assertThat(sql.results("SELECT * FROM timed")).containsExactly("[2026-01-02T03:04:05.006Z]");
  }

  @Test
  void anUnsignedNumberIsNeverNegativeAndAListOfPairsKeepsRepeatedKeys() {
    writeWith(
        SchemaType.PROTOBUF,
        "syntax = 'proto3'; message M { uint64 n = 1; repeated HeaderEntry h = 2;"
            + " message HeaderEntry { string key = 1; int32 value = 2; } }",
        "{'n':'7','h':[{'key':'a','value':1},{'key':'a','value':2}]}",
        "{'n':'18446744073709551615'}");
    String with = " WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='PROTOBUF')";
    sql.run("CREATE STREAM inferred" + with);
    sql.run("CREATE STREAM declared (n DECIMAL(20, 0))" + with);

    assertThat(sql.results("SELECT n + 1, h FROM inferred"))
        .satisfiesExactly(
            it -> assertThat(it).isEqualTo("[8, [[a, 1], [a, 2]]]"),
            it -> assertThat(it).contains("unreadable", "Column N"));
    assertThat(sql.results("SELECT * FROM declared"))
        .containsExactly("[7]", "[18446744073709551615]");
    assertThatThrownBy(() -> sql.run("INSERT INTO inferred (n) VALUES (-1)"))
        .hasMessageContaining("unsigned");
  }

  @Test
  void aDecimalColumnGetsAllDigitsOfAJsonNumber() {
    writeWith(
        SchemaType.JSON,
        "{'type':'object','properties':{'n':{'type':'number'},'d':{'type':'number','default':0.5}}}",
        "{'n':12345678901234567.89}");
    String with = " WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON_SR')";
    sql.run("CREATE STREAM inferred" + with);
    sql.run("CREATE STREAM declared (n DECIMAL(20, 2))" + with);

    sql.run("INSERT INTO declared VALUES (76543210987654321.01)");

    assertThat(sql.results("SELECT * FROM declared"))
        .containsExactly("[12345678901234567.89]", "[76543210987654321.01]");
    assertThat(sql.results("SELECT n > 1.5 FROM inferred")).containsExactly("[true]", "[true]");
  }

  @Test
  void aNewStreamDoesNotUseTheSchemasOfADeletedRegistry() {
    String price = "{'name':'price','type':'int'}";
    write("orders", register("orders-value", ID, price), "{'id':1,'price':100}");
    sql.run(ORDERS);
    assertThat(sql.results("SELECT id, price FROM orders")).containsExactly("[1, 100]");
    sql.run("DROP STREAM orders");
    try (var admin = sql.cluster().admin()) {
      admin.deleteTopic("_schemas").join();
    }
    int id = register("orders-value", price, ID);
    byte[] value = WireFormat.write(id, new byte[0], new byte[] {10, 2});
    sql.send(ProducerRecord.of("orders", UTF_8.encode("k"), ByteBuffer.wrap(value)));

    sql.run(ORDERS);

    assertThat(sql.results("SELECT id, price FROM orders")).endsWith("[1, 5]");
  }

  @Test
  void aOneofIsFoundAfterAnotherIsAddedAboveIt() {
    String file = "syntax = 'proto3'; message M { %s oneof pay { string card = 1; } }";
    writeWith(SchemaType.PROTOBUF, file.formatted(""), "{'card':'A'}");
    sql.run("CREATE STREAM orders WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='PROTOBUF')");

    writeWith(SchemaType.PROTOBUF, file.formatted("oneof ship { int32 n = 2; }"), "{'card':'B'}");

    assertThat(sql.results("SELECT pay_0->card FROM orders")).containsExactly("[A]", "[B]");
  }

  @Test
  void aSessionsDefaultFormatsAreStoredWithADefinition() {
    sql.run("SET 'ksql.persistence.default.format.value'='avro'");
    sql.run("SET 'ksql.persistence.default.format.key'='PROTOBUF'");
    sql.run("CREATE STREAM a (k INT KEY, n INT) WITH (KAFKA_TOPIC='a', PARTITIONS=1)");
    sql.run(
        "CREATE STREAM b (k INT KEY, n INT) WITH (KAFKA_TOPIC='b', FORMAT='JSON', PARTITIONS=1)");

    sql.run("UNSET 'ksql.persistence.default.format.value'");
    sql.restart();
    sql.run("INSERT INTO a VALUES (1, 2)");

    assertThat(subjects()).isEqualTo("[\"a-key\",\"a-value\"]");
    assertThat(sql.results("SELECT * FROM a")).containsExactly("[1, 2]");
  }

  private ProducerRecord firstResult(Registry with) {
    return ((Result.Write) sql.firstResult(with)).record();
  }

  private int register(String subject, String... fields) {
    String text = "{'type':'record','name':'Order','fields':[" + String.join(",", fields) + "]}";
    return client.register(
        subject,
        RegistryClient.request(SchemaType.AVRO, text.replace('\'', '"'), List.of()),
        false);
  }

  private PayloadCodec codec(int id) {
    return client.schema(new SchemaId.Numeric(id), "").codec(null);
  }

  private void write(String topic, int id, String json) {
    byte[] value =
        WireFormat.write(
            id, codec(id).messageIndexes(), codec(id).fromJson(json.replace('\'', '"')));
    sql.send(ProducerRecord.of(topic, UTF_8.encode("k"), ByteBuffer.wrap(value)));
  }

  private void writeWith(SchemaType type, String schema, String... values) {
    var request = RegistryClient.request(type, schema.replace('\'', '"'), List.of());
    int id = client.register("orders-value", request, false);
    Stream.of(values).forEach(json -> write("orders", id, json));
  }

  private String subjects() {
    return client.endpoint().get("/subjects").toString();
  }

  /// A user with all permissions on some topics, and READ on others.
  private record User(Set<String> owned, Set<String> readable) implements Caller {
    @Override
    public String principal() {
      return "User:anna";
    }

    @Override
    public boolean may(Permission right, String topic) {
      return owned.contains(topic)
          || (readable.contains(topic)
              && (right == Permission.READ || right == Permission.DESCRIBE));
    }

    @Override
    public boolean otherMay(String other, Permission right, String topic) {
      return true;
    }

    @Override
    public void require(Permission right, String topic) {
      if (!may(right, topic)) {
        throw SqlRefusal.forbidden("anna lacks " + right + " on " + topic);
      }
    }

    @Override
    public void changed(String what) {}
  }
}
