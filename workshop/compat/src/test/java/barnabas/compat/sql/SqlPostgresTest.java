package barnabas.compat.sql;

import static barnabas.compat.harness.Scenarios.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Checkout;
import barnabas.harness.Ports;
import barnabas.harness.Program;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// psql and PostgreSQL's JDBC driver read streams and tables. No query here needs Flink.
@Tag("slow")
final class SqlPostgresTest {
  private static final String SHOP =
      """
      CREATE STREAM orders (id BIGINT KEY, user_id VARCHAR, amount DOUBLE, price DECIMAL(10, 2),
          placed TIMESTAMP, tags ARRAY<VARCHAR>)
        WITH (KAFKA_TOPIC='order-events', VALUE_FORMAT='JSON', PARTITIONS=1);
      CREATE TABLE users (id VARCHAR PRIMARY KEY, city VARCHAR)
        WITH (KAFKA_TOPIC='users', VALUE_FORMAT='JSON', PARTITIONS=1);
      INSERT INTO orders VALUES (1, 'ann', 1.5, 10.25, '2026-01-02T03:04:05.678', ARRAY['a', 'b']);
      INSERT INTO orders VALUES (2, 'o''neil', 20, 0.10, '2026-01-02T03:04:30', NULL);
      INSERT INTO orders VALUES (3, 'ann', -3, -7.00, '2026-01-02T03:06:00', NULL);
      """;

  private static final int REST_PORT = Ports.free();
  private static final int PORT = Ports.free();
  @AutoClose private static Broker broker;

  @BeforeAll
  static void openTheShop() throws Exception {
    broker =
        Broker.start(
            "sql.node=1",
            "sql.listener=127.0.0.1:" + REST_PORT,
            "sql.postgres.listener=127.0.0.1:" + PORT);
    await("SQL to listen", () -> Ports.listens(REST_PORT) && Ports.listens(PORT));
    change(SHOP);
  }

  @Test
  void psqlShowsRowsAndListsWhatThereIs() {
    String output =
        psql(
            """
            SELECT * FROM public."orders" WHERE "user_id" = 'ann' LIMIT 1;
            SHOW TABLES;
            \\dt
            \\d orders
            \\l
            """);

    assertThat(output.lines())
        .containsSubsequence(
            "id|user_id|amount|price|placed|tags",
            "1|ann|1.5|10.25|2026-01-02 03:04:05.678+00|[\"a\",\"b\"]",
            "users|users|KAFKA|JSON|f",
            "public|orders|table|ann",
            "public|users|table|ann",
            "Table \"public.orders\"",
            "price|numeric(10,2)|||",
            "tags|json|||");
    assertThat(output).contains("shop|ann|UTF8").doesNotContain("ERROR");
  }

  @Test
  void psqlIsToldWhereToChangeThings() {
    assertThat(psql("DROP STREAM orders;")).contains("read-only", "barnabas sql");
  }

  /// From its sixth run on, the driver keeps a statement on the server and reads in binary.
  @Test
  void parametersAndResultsAreTheSameInTextAndBinary() throws SQLException {
    String query =
        "SELECT * FROM orders WHERE user_id = ? AND amount > ? AND price < ? AND placed > ? LIMIT ?";
    try (Connection connection = connect();
        PreparedStatement statement = connection.prepareStatement(query)) {
      for (int run = 0; run < 8; run++) {
        statement.setString(1, "o'neil");
        statement.setDouble(2, -1);
        statement.setBigDecimal(3, new BigDecimal("0.11"));
        statement.setTimestamp(4, Timestamp.from(Instant.parse("2026-01-01T00:00:00Z")));
        statement.setInt(5, 10);

        try (ResultSet rows = statement.executeQuery()) {
          assertThat(rows.next()).isTrue();
          assertThat(rows.getObject("id")).isEqualTo(2L);
          assertThat(rows.getObject("amount")).isEqualTo(20.0);
          assertThat(rows.getObject("price")).isEqualTo(new BigDecimal("0.10"));
          assertThat(rows.getTimestamp("placed").toInstant()).isEqualTo("2026-01-02T03:04:30Z");
          assertThat(rows.getObject("tags")).isNull();
          assertThat(rows.next()).isFalse();
        }
      }
    }
  }

  @Test
  void jdbcFindsTablesAndColumns() throws SQLException {
    try (Connection connection = connect()) {
      DatabaseMetaData data = connection.getMetaData();

      assertThat(connection.isValid(10)).isTrue();
      assertThat(rows(data.getCatalogs(), "TABLE_CAT")).containsExactly("shop");
      assertThat(rows(data.getSchemas(), "TABLE_SCHEM")).contains("public");
      assertThat(rows(data.getTables(null, "public", "%", new String[] {"TABLE"}), "TABLE_NAME"))
          .containsExactly("orders", "users");
      assertThat(rows(data.getColumns(null, null, "orders", "p%"), "COLUMN_NAME", "TYPE_NAME"))
          .containsExactly("price|numeric", "placed|timestamptz");
      assertThat(rows(data.getPrimaryKeys(null, null, "orders"), "COLUMN_NAME")).isEmpty();
    }
  }

  @Test
  void jdbcFollowsAPushQueryRowByRow() throws Exception {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.setFetchSize(1);
      statement.execute("SET 'auto.offset.reset' = 'earliest'");
      change("INSERT INTO users VALUES ('ann', 'Oslo');");

      try (ResultSet rows = statement.executeQuery("SELECT city FROM users EMIT CHANGES")) {
        assertThat(rows.next()).isTrue();
        assertThat(rows.getString(1)).isEqualTo("Oslo");
        change("INSERT INTO users VALUES ('bob', 'Rome');");
        assertThat(rows.next()).isTrue();
        assertThat(rows.getString(1)).isEqualTo("Rome");
      }
    }
  }

  @Test
  void refusalsHaveTheirStatesAndLeaveTheConnectionOpen() throws SQLException {
    Map<String, String> states =
        Map.of(
            "SELECT * FROM nowhere", "42P01",
            "SELECT nothing FROM orders", "42703",
            "SELECT nothing(id) FROM orders", "42883",
            "SELEKT 1", "42601",
            "TERMINATE ALL", "25006");
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      statement.setQueryTimeout(1);
      assertThatExceptionOfType(SQLException.class)
          .isThrownBy(() -> statement.execute("SELECT * FROM orders EMIT CHANGES"))
          .extracting(SQLException::getSQLState)
          .isEqualTo("57014");
      statement.setQueryTimeout(0);

      states.forEach(
          (query, state) ->
              assertThatExceptionOfType(SQLException.class)
                  .isThrownBy(() -> statement.execute(query))
                  .extracting(SQLException::getSQLState)
                  .as(query)
                  .isEqualTo(state));
    }
  }

  /// These have the forms of the statements that Grafana's data source builds, not their text.
  @Test
  void aDashboardFindsItsColumnsAndGroupsByTime() {
    String output =
        psql(
            """
            SELECT current_setting('server_version_num')::int/100 AS version;
            SELECT extversion FROM pg_extension WHERE extname = 'timescaledb';
            SELECT quote_ident(column_name) AS "column", data_type FROM information_schema.columns
            WHERE table_name = (parse_ident('public.users'))[array_length(parse_ident('a.b'), 1)]
              AND table_schema IN (
                SELECT trim(path[n])
                FROM string_to_array(current_setting('search_path'), ',') path,
                     generate_series(array_lower(path, 1), array_upper(path, 1)) AS n);
            SELECT floor(extract(epoch from placed)/60)*60 AS "time", sum(amount) AS "sum"
            FROM orders WHERE placed BETWEEN '2026-01-02T03:00:00Z' AND '2026-01-02T04:00:00.5Z'
            GROUP BY 1 ORDER BY 1;
            """);

    assertThat(output.lines())
        .containsSubsequence(
            "1500", "(0 rows)", "city|text", "time|sum", "1767323040|21.5", "1767323160|-3");
  }

  private static String psql(String script) {
    String address = "postgresql://ann@127.0.0.1:" + PORT + "/shop";
    return Program.run(Checkout.TARGET, script, List.of("psql", "-XA", address)).output();
  }

  private static Connection connect() throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:" + PORT + "/shop?user=ann&socketTimeout=60");
  }

  private static List<String> rows(ResultSet rows, String... columns) throws SQLException {
    List<String> all = new ArrayList<>();
    try (rows) {
      while (rows.next()) {
        List<String> row = new ArrayList<>();
        for (String column : columns) {
          row.add(rows.getString(column));
        }
        all.add(String.join("|", row));
      }
    }
    return all;
  }

  private static void change(String script) {
    try (var user = new SqlUser(broker, "http://127.0.0.1:" + REST_PORT)) {
      user.run(script);
    }
  }
}
