package barnabas.compat.connect;

import static barnabas.compat.harness.Scenarios.RECOVERY_S;
import static barnabas.compat.harness.Scenarios.await;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Debezium writes a table's changes in Avro, SQL infers their columns and sums them up, and
/// Debezium's JDBC sink writes the result to another table. No setting names a registry.
@Tag("connectors")
final class AvroPipelineTest {
  private static final String AVRO = "io.confluent.connect.avro.AvroConverter";
  private static final String QUERIES =
      """
      SET 'auto.offset.reset'='earliest';
      CREATE TABLE orders WITH (KAFKA_TOPIC='shop.public.orders', FORMAT='AVRO');
      CREATE TABLE totals WITH (KAFKA_TOPIC='totals') AS
        SELECT after->item AS `item`, after->day AS `day`, COUNT(*) AS `n`, SUM(after->price) AS `total`
        FROM orders WHERE after IS NOT NULL GROUP BY after->item, after->day;
      """;

  @Test
  void changesGoFromDebeziumThroughAvroAndSqlToATable() throws Exception {
    try (var shop = new Shop();
        Broker broker = Broker.start()) {
      Postgres database = shop.database;
      database.sql(
          """
          ALTER TABLE orders ADD price numeric(10, 2) DEFAULT 1.25, ADD day date DEFAULT '2020-01-02';
          UPDATE orders SET item = 'kind-' || id %% 3;
          CREATE ROLE copier LOGIN PASSWORD '%s';
          GRANT CREATE ON SCHEMA public TO copier;
          """
              .formatted(Shop.PASSWORD));
      Cli cli = Cli.of(broker);
      String converters =
          " --set key.converter=%s --set value.converter=%1$s --set time.precision.mode=connect"
              .formatted(AVRO);

      cli.run("connect add " + Shop.PLUGIN + "3.7.1.Final --file " + shop.settings() + converters);
      try (var changes = new Changes(broker, Shop.TOPIC)) {
        changes.await(1);
      }
      Program.Ended created = cli.feed(QUERIES, "sql");
      assertThat(created.code()).as(created.output()).isZero();
      cli.run(
          "connect add "
              + PostgresPipelineTest.SINK
              + " --dead-letters --file "
              + sinkSettings(shop));

      awaitTotals(database);

      database.sql(
          """
          ALTER TABLE orders ADD note text;
          INSERT INTO orders VALUES (5000, 'tea', 9.99, '1969-12-31', 'a new field');
          UPDATE orders SET price = 100 WHERE id = 1;
          DELETE FROM orders WHERE id = 2;
          """);

      awaitTotals(database);

      broker.killAndRestart();
      database.sql("UPDATE orders SET item = 'tea' WHERE id = 3");

      awaitTotals(database);
      try (var letters = new Changes(broker, "dead-letters.totals")) {
        assertThat(letters.toTheEnd()).isEmpty();
      }
    }
  }

  static void awaitTotals(Postgres database) {
    List<String> expected =
        database.sql(
            "SELECT item, day, count(*), sum(price) FROM orders GROUP BY 1, 2 ORDER BY 1, 2");
    await(
        "the totals " + expected,
        RECOVERY_S,
        () ->
            !database.sql("SELECT 1 FROM pg_tables WHERE tablename = 'totals'").isEmpty()
                && database
                    .sql("SELECT item, day, n, total FROM totals ORDER BY 1, 2")
                    .equals(expected));
  }

  private static Path sinkSettings(Shop shop) throws IOException {
    return Files.writeString(
        shop.folder.resolve("totals.properties"),
        """
        name=totals
        topics=totals
        key.converter=%1$s
        value.converter=%1$s
        connection.url=jdbc:postgresql://127.0.0.1:%2$d/postgres
        connection.username=copier
        connection.password=%3$s
        insert.mode=upsert
        primary.key.mode=record_key
        delete.enabled=true
        schema.evolution=basic
        """
            .formatted(AVRO, shop.database.port(), shop.secret("password")));
  }
}
