package barnabas.sql.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.schemas.client.RegistryClient;
import barnabas.schemas.format.SchemaType;
import barnabas.sql.format.Registry;
import barnabas.testkit.Barnabas;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class OneofColumnsTest {
  private static final String SCHEMA =
      """
      syntax = "proto3";
      message Order {
        int32 id = 1;
        oneof pay { string card = 2; Event voucher = 3; }
        Event event = 4;
        repeated Event events = 5;
        map<string, Event> named = 6;
        optional string note = 7;
      }
      message Event { oneof kind { string login = 1; string logout = 2; } }
      """;
  private static final String CREATE =
      "CREATE OR REPLACE STREAM s (%s) WITH (KAFKA_TOPIC='t', FORMAT='PROTOBUF', PARTITIONS=1)";

  private final Barnabas broker = Barnabas.start();
  private final Registry registry =
      new Registry(Map.of("schema.registry.url", broker.schemaRegistryUrl()));
  @AutoClose private final SqlFixture sql = new SqlFixture(broker, registry);

  @Test
  void aColumnOrFieldThatBypassesItsOneofIsRefused() {
    register("t-key");
    register("t-value");

    assertRefused(CREATE.formatted("card STRING"), "CARD", "PAY_0 STRUCT<");
    assertRefused(CREATE.formatted("card STRING KEY, id INT"), "CARD", "PAY_0 STRUCT<");
    assertRefused(CREATE.formatted("pay STRUCT<card STRING>"), "PAY_0");
    assertRefused(CREATE.formatted("event STRUCT<login STRING>"), "EVENT", "LOGIN", "KIND_0");
    assertRefused(CREATE.formatted("events ARRAY<STRUCT<login STRING>>"), "KIND_0");
    assertRefused(CREATE.formatted("named MAP<STRING, STRUCT<login STRING>>"), "KIND_0");
    assertRefused(CREATE.formatted("pay_0 STRUCT<voucher STRUCT<login STRING>>"), "KIND_0");
    sql.run(CREATE.formatted("pay_0 STRUCT<card STRING>, note STRING, later INT"));
    assertRefused("ALTER STREAM s ADD COLUMN card STRING", "PAY_0");
  }

  @Test
  void aStreamThatHasSuchAColumnStillLoadsAndTakesOthers() {
    sql.run(CREATE.formatted("card STRING"));
    var _ = registry.call(it -> it.endpoint().send("DELETE", "/subjects/t-value", null));
    register("t-value");

    sql.restart();
    sql.run(CREATE.formatted("card STRING, id INT"));
    sql.run("ALTER STREAM s ADD COLUMN note STRING");

    assertThat(sql.results("SELECT card, id, note FROM s")).isEmpty();
  }

  private void register(String subject) {
    var request = RegistryClient.request(SchemaType.PROTOBUF, SCHEMA, List.of());
    var _ = registry.call(it -> it.register(subject, request, false));
  }

  private void assertRefused(String statement, String... parts) {
    assertThatThrownBy(() -> sql.run(statement))
        .hasMessageContaining("oneof")
        .hasMessageContainingAll(parts);
  }
}
