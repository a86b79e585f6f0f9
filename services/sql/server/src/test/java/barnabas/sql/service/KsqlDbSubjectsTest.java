package barnabas.sql.service;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.ProducerRecord;
import barnabas.schemas.client.RegistryClient;
import barnabas.schemas.format.SchemaType;
import barnabas.schemas.format.WireFormat;
import barnabas.sql.engine.Result;
import barnabas.sql.format.Registry;
import barnabas.testkit.Barnabas;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests queries on subjects whose schemas have the forms that ksqlDB registers.
@Tag("slow")
@Timeout(60)
class KsqlDbSubjectsTest {
  private static final String NULLABLE_INT =
      "'oneOf':[{'type':'null'},{'type':'integer','connect.type':'int32'}]";
  private static final String PARCEL = "syntax = 'proto3'; message Parcel { int32 N = 1; }";

  private final Barnabas broker = Barnabas.builder().topic("a").start();
  private final Registry registry =
      new Registry(Map.of("schema.registry.url", broker.schemaRegistryUrl()));
  private final RegistryClient client = registry.call(it -> it);
  @AutoClose private final SqlFixture sql = new SqlFixture(broker, registry);

  @Test
  void aDecimalsOptionsCountWithoutTheirImport() {
    writeBill(
        "[(confluent.field_meta) = {params: [{key: 'precision', value: '6'}, {key: 'scale', value: '2'}]}]");

    assertThat(((Answer.Rows) sql.run("SELECT * FROM a")).columns())
        .hasToString("[`TOTAL` DECIMAL(6, 2)]");
    assertThat(sql.results("SELECT * FROM a")).containsExactly("[19.75]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "[(confluent.field_meta) = {params: [{key: 'precision', value: '6'}]}]"})
  void onlyADeclaredScaleRounds(String options) {
    writeBill(options);

    sql.run(
        "CREATE STREAM b (total DECIMAL(5, 1)) WITH (KAFKA_TOPIC='a', VALUE_FORMAT='PROTOBUF')");

    assertThat(sql.results("SELECT * FROM a"))
        .singleElement()
        .asString()
        .contains("unreadable", "19.75 would lose digits");
    assertThat(sql.results("SELECT * FROM b")).containsExactly("[19.8]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{" + NULLABLE_INT + "}",
        "{'type':'object','properties':{'N':{'connect.index':0," + NULLABLE_INT + "}}}",
        "{'type':'object','properties':{'N':{" + NULLABLE_INT + "},'MORE':{'type':'string'}}}"
      })
  void aQueryGoesOnWithTheJsonSchemasOfItsTopic(String schema) {
    int key = register("B-key", SchemaType.JSON, "{" + NULLABLE_INT + "}");
    int value = register("B-value", SchemaType.JSON, schema);
    fill("k INT KEY, n INT", "1, 2");

    sql.run(
        "CREATE STREAM b WITH (FORMAT='JSON_SR', WRAP_SINGLE_VALUE=%s) AS SELECT * FROM a"
            .formatted(schema.contains("object")));
    ProducerRecord result = writeFirstResult();

    assertThat(List.of(idOf(result.key()), idOf(result.value()))).containsExactly(key, value);
    assertThat(sql.results("SELECT * FROM b")).containsExactly("[1, 2]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"BACKWARD", "NONE"})
  void anAvroMapStaysAnArrayOfEntries(String level) {
    client
        .endpoint()
        .send("PUT", "/config", JsonNodeFactory.instance.objectNode().put("compatibility", level));
    int id =
        register(
            "B-value",
            SchemaType.AVRO,
            """
            {'type':'record','name':'KsqlDataSourceSchema','namespace':'io.confluent.ksql.avro_schemas','fields':[
              {'name':'STOCK','default':null,'type':['null',{'type':'array','items':
                {'type':'record','name':'KsqlDataSourceSchema_STOCK','connect.internal.type':'MapEntry','fields':[
                  {'name':'key','type':['null','string'],'default':null},
                  {'name':'value','type':['null','int'],'default':null}]}}]}]}""");
    fill("stock MAP<STRING, INT>", "MAP('tea' := 2)");

    sql.run("CREATE STREAM b WITH (VALUE_FORMAT='AVRO') AS SELECT * FROM a");

    assertThat(idOf(writeFirstResult().value())).isEqualTo(id);
    assertThat(sql.results("SELECT * FROM b")).containsExactly("[{tea=2}]");
  }

  @Test
  void aCompatibleSchemaIsPreferredToALatestVersionThatLacksNull() {
    register(
        "B-value",
        SchemaType.AVRO,
        "{'type':'record','name':'KsqlDataSourceSchema','fields':[{'name':'N','type':'int'}]}");
    fill("n INT", "NULL");

    sql.run("CREATE STREAM b WITH (VALUE_FORMAT='AVRO') AS SELECT * FROM a");
    writeFirstResult();

    assertThat(sql.results("SELECT * FROM b")).containsExactly("[null]");
  }

  @Test
  void aSubjectOfAnotherContextIsNotWrittenWith() {
    register("other-value", SchemaType.AVRO, "'string'");
    register(
        ":.eu:B-value",
        SchemaType.AVRO,
        "{'type':'record','name':'R','fields':[{'name':'N','type':['null','int']}]}");
    fill("n INT", "1");

    sql.run("CREATE STREAM b WITH (VALUE_FORMAT='AVRO') AS SELECT * FROM a");
    writeFirstResult();

    assertThat(sql.results("SELECT * FROM b")).containsExactly("[1]");
  }

  @Test
  void aReplacedQueryKeepsTheSchemaOfItsKeys() {
    String query = "CREATE OR REPLACE STREAM b WITH (FORMAT='AVRO') AS SELECT * FROM a";
    fill("k INT KEY, n INT", "1, 2");
    sql.run(query);
    int id = idOf(writeFirstResult().key());

    register("B-key", SchemaType.AVRO, "['null','int']");
    sql.run(query);

    assertThat(idOf(writeFirstResult().key())).isEqualTo(id);
  }

  @ParameterizedTest
  @ValueSource(strings = {"VALUE_SCHEMA_FULL_NAME='Parcel'", "VALUE_SCHEMA_ID=%d"})
  void aResultInheritsItsMessagesNameUnlessItsSubjectHasAnother(String property) {
    int id = register("a-value", SchemaType.PROTOBUF, PARCEL);
    register("D-value", SchemaType.PROTOBUF, PARCEL.replace("Parcel", "ConnectDefault1"));
    register("E-value", SchemaType.PROTOBUF, PARCEL);
    sql.run(
        "CREATE STREAM a WITH (KAFKA_TOPIC='a', VALUE_FORMAT='PROTOBUF', "
            + property.formatted(id)
            + ")");

    sql.run("CREATE STREAM b AS SELECT * FROM a");
    sql.run("CREATE STREAM c AS SELECT * FROM b");
    sql.run("CREATE STREAM d AS SELECT n, 1 AS more FROM a");
    sql.run("CREATE STREAM e AS SELECT * FROM d");

    assertThat(
            Stream.of("B", "C", "D", "E")
                .map(
                    name ->
                        client
                            .version(name + "-value", "latest")
                            .schema()
                            .codec(null)
                            .recordName()))
        .containsExactly("Parcel", "Parcel", "ConnectDefault1", "Parcel");
  }

  /// Writes 19.75, and declares the stream `a` with inferred columns.
  private void writeBill(String options) {
    int id =
        register(
            "a-value",
            SchemaType.PROTOBUF,
            "syntax = 'proto3'; import 'confluent/type/decimal.proto'; message Bill { confluent.type.Decimal total = 1 %s; }"
                .formatted(options));
    byte[] payload = {10, 8, 10, 2, 1975 >> 8, (byte) 1975, 16, 4, 24, 2};
    sql.send(
        ProducerRecord.of(
            "a", null, ByteBuffer.wrap(WireFormat.write(id, new byte[] {0}, payload))));
    sql.run("CREATE STREAM a WITH (KAFKA_TOPIC='a', VALUE_FORMAT='PROTOBUF')");
  }

  private void fill(String columns, String values) {
    sql.run("SET 'auto.offset.reset'='earliest'");
    sql.run("CREATE STREAM a (" + columns + ") WITH (KAFKA_TOPIC='a', FORMAT='JSON')");
    sql.run("INSERT INTO a VALUES (" + values + ")");
  }

  private ProducerRecord writeFirstResult() {
    ProducerRecord result = ((Result.Write) sql.firstResult(registry)).record();
    sql.send(result);
    return result;
  }

  private int register(String subject, SchemaType type, String schema) {
    return client.register(
        subject, RegistryClient.request(type, schema.replace('\'', '"'), List.of()), false);
  }

  private static int idOf(@Nullable ByteBuffer bytes) {
    return requireNonNull(bytes).getInt(bytes.position() + 1);
  }
}
