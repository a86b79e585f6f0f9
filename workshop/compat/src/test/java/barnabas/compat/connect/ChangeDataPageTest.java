package barnabas.compat.connect;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the statements and settings of docs/develop/sql-change-data.md, with Debezium's defaults.
@Tag("connectors")
final class ChangeDataPageTest {
  private static final String ADD_SINK =
      "connect add " + PostgresPipelineTest.SINK + " --dead-letters --file ";
  private static final String AVRO = "io.confluent.connect.avro.AvroConverter";

  /// A key of two columns, and the page's table of types.
  private static final String KINDS =
      """
      CREATE TABLE kinds (a smallint, b text, big bigint, r real, n numeric, t time, ts timestamp,
        tz timestamptz, u uuid, j jsonb, y bytea, list int[], PRIMARY KEY (a, b));
      INSERT INTO kinds VALUES (7, 'x', 8, 0.5, 3.125, '03:04:05.678901', '1969-12-31 23:59:58.123456',
        '2026-03-01 09:30:00.987654+01', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', '[true]', 'hi', '{41,42}');
      GRANT SELECT ON kinds TO debezium;
      ALTER PUBLICATION shop ADD TABLE kinds;
      """;

  @Test
  void thePageIsTrue() throws Exception {
    List<String> statements = blocks("sql");
    try (var shop = new Shop();
        Broker broker = Broker.start()) {
      Postgres database = shop.database;
      database.sql("DROP TABLE orders;" + statements.getFirst() + KINDS);
      database.sql(
          """
          GRANT SELECT ON orders TO debezium;
          ALTER PUBLICATION shop ADD TABLE orders;
          CREATE ROLE copier LOGIN PASSWORD '%s';
          GRANT CREATE ON SCHEMA public TO copier;
          """
              .formatted(Shop.PASSWORD));
      Cli cli = Cli.of(broker);
      String source = "connect add " + Shop.PLUGIN + "3.7.1.Final --file " + shop.settings();

      cli.run(source + " --set table.include.list=public.orders,public.kinds");
      awaitRecords(broker, Shop.TOPIC, 2);
      String row = sql(cli, statements.get(1));
      cli.run(ADD_SINK + sinkSettings(shop));

      assertThat(row).contains("tea", "10.50", "2026-03-01T08:30:00.000");
      AvroPipelineTest.awaitTotals(database);

      database.sql(
          """
          ALTER TABLE orders ADD note text;
          INSERT INTO orders VALUES (3, 'rum', -9.99, '1969-12-31', 'infinity', 'a new column');
          UPDATE orders SET price = 100 WHERE id = 1;
          DELETE FROM orders WHERE id = 2;
          """);

      AvroPipelineTest.awaitTotals(database);
      assertThat(sql(cli, statements.get(2))).contains("10.50", "-9.99").doesNotContain("BBo=");

      broker.killAndRestart();
      database.sql("UPDATE orders SET id = 4, item = 'tea' WHERE id = 3");

      AvroPipelineTest.awaitTotals(database);
      assertThat(database.sql("SELECT total FROM totals ORDER BY 1"))
          .containsExactly("-9.99", "100.00");
      try (var letters = new Changes(broker, "dead-letters.totals")) {
        assertThat(letters.toTheEnd()).isEmpty();
      }

      cli.run(
          source
              + " --name avro --set slot.name=avro --set topic.prefix=avro"
              + " --set table.include.list=public.kinds"
              + " --set key.converter=%s --set value.converter=%1$s".formatted(AVRO));
      awaitRecords(broker, "avro.public.kinds", 1);

      assertKinds(cli, "shop", "DEBEZIUM_JSON");
      assertKinds(cli, "avro", "DEBEZIUM_AVRO");
    }
  }

  private static void assertKinds(Cli cli, String prefix, String format) throws Exception {
    String statements =
        """
        CREATE OR REPLACE TABLE %s WITH (KAFKA_TOPIC='%1$s.public.kinds', FORMAT='%s');
        SELECT * FROM %1$s WHERE a = 7 AND b = 'x';
        """;
    assertThat(sql(cli, statements.formatted(prefix, format)))
        .contains("0.5", "3.125000000000000000", "03:04:05.678", "1969-12-31T23:59:58.123")
        .contains("2026-03-01T08:30:00.987", "a0eebc99", "true", "aGk=", "42");
  }

  private static List<String> blocks(String language) throws IOException {
    String page = Files.readString(Checkout.ROOT.resolve("docs/develop/sql-change-data.md"));
    return Pattern.compile("```" + language + "\\n(.*?)```", Pattern.DOTALL)
        .matcher(page)
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  private static String sql(Cli cli, String statements) throws Exception {
    return cli.runWithInput(statements, "sql");
  }

  private static void awaitRecords(Broker broker, String topic, int count) throws Exception {
    try (var changes = new Changes(broker, topic)) {
      changes.await(count);
    }
  }

  private static Path sinkSettings(Shop shop) throws IOException {
    return Files.writeString(
        shop.folder.resolve("totals.properties"),
        blocks("properties")
            .getFirst()
            .replace("5432/reports", shop.database.port() + "/postgres")
            .replace("${file:/etc/barnabas/secrets.properties:copy}", shop.secret("password")));
  }
}
