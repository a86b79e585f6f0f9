package barnabas.compat.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.zaxxer.hikari.HikariDataSource;
import java.io.IOException;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.Date;
import java.sql.DriverManager;
import java.sql.JDBCType;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.List;
import java.util.TimeZone;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The suite of pgJDBC, against a [DriverServer].
@Tag("postgres")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PostgresJdbcTest {
  /// Text, binary from the first run, and parameters that the driver puts into the statement.
  private static final List<String> MODES =
      List.of("prepareThreshold=0", "prepareThreshold=-1", "preferQueryMode=simple");

  private static final String NAME = "o'neil ${x} \\ é🧀";
  private static final OffsetDateTime PLACED = OffsetDateTime.parse("2026-01-02T03:04:05.678Z");
  private static final String ENDLESS = "SELECT n FROM numbers WHERE n < 0 EMIT CHANGES";

  @AutoClose private final DriverServer server = new DriverServer();

  PostgresJdbcTest() throws IOException {}

  @Test
  void aLoginNeedsThePasswordAndTls() {
    assertState("28P01", () -> DriverManager.getConnection(server.jdbcUrl(), "ann", "wrong"));
    assertState("28000", () -> connect("sslmode=disable"));
  }

  @Test
  void aSessionHasItsProperties() throws SQLException {
    try (Connection connection =
        connect("ApplicationName=suite&currentSchema=public&options=-c%20statement_timeout=5s")) {
      connection.setReadOnly(true);
      connection.setSchema("public");
      connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);

      assertThat(connection.isValid(10)).isTrue();
      assertThat(connection.getCatalog()).isEqualTo("shop");
      assertThat(connection.getSchema()).isEqualTo("public");
      assertThat(connection.getClientInfo("ApplicationName")).isEqualTo("suite");
      assertThat(connection.getTransactionIsolation())
          .isEqualTo(Connection.TRANSACTION_READ_COMMITTED);
      assertThat(query(connection, "SHOW statement_timeout")).containsExactly("5s");
      assertThat(connection.getMetaData().getUserName()).isEqualTo("ann");
      assertThat(connection.getMetaData().getDatabaseMajorVersion()).isEqualTo(15);
    }
  }

  @ParameterizedTest
  @FieldSource("MODES")
  void resultsHaveTheirTypes(String mode) throws SQLException {
    try (Connection connection = connect(mode);
        ResultSet rows =
            connection.prepareStatement("SELECT * FROM kinds ORDER BY id").executeQuery()) {
      assertThat(rows.next()).isTrue();
      assertThat(
              Stream.of(rows.getObject(1), rows.getObject(2), rows.getObject(3), rows.getObject(4)))
          .containsExactly(1, true, 9007199254740993L, -1.5);
      assertThat(rows.getObject("price")).isEqualTo(new BigDecimal("10.50"));
      assertThat(rows.getObject("name")).isEqualTo(NAME);
      assertThat(rows.getBytes("raw")).containsExactly(0, -1);
      assertThat(rows.getObject("placed", OffsetDateTime.class)).isEqualTo(PLACED);
      assertThat(rows.getObject("day", LocalDate.class)).isEqualTo("2026-01-02");
      assertThat(rows.getObject("clock", LocalTime.class)).isEqualTo("03:04:05");
      assertThat(rows.getString("tags") + rows.getString("sizes") + rows.getString("home"))
          .isEqualTo("[\"a\",null]{\"s\":1}{\"ZIP\":7}");

      assertThat(rows.next()).isTrue();
      for (int i = 2; i <= 13; i++) {
        assertThat(rows.getObject(i)).isNull();
      }
    }
  }

  @ParameterizedTest
  @MethodSource("parameters")
  void aParameterOfEachTypeFindsItsRow(String mode, String column, Object value)
      throws SQLException {
    try (Connection connection = connect(mode)) {
      assertThat(query(connection, "SELECT id FROM kinds WHERE " + column + " = ?", value))
          .containsExactly("1");
    }
  }

  /// In the simple mode, the driver writes a string with a zone and without a cast.
  @ParameterizedTest
  @FieldSource("MODES")
  void aTimeOfTheOlderApiIsRefusedOnlyInTheSimpleModeOutsideUtc(String mode) throws SQLException {
    try (Connection connection = connect(mode);
        PreparedStatement statement =
            connection.prepareStatement("SELECT id FROM kinds WHERE clock = ?")) {
      for (String offset : List.of("+00:00", "+02:00", "-00:30", "-10:00")) {
        var time =
            new Time(
                OffsetDateTime.parse("1970-01-01T03:04:05" + offset).toInstant().toEpochMilli());
        statement.setTime(1, time, Calendar.getInstance(TimeZone.getTimeZone("GMT" + offset)));

        if (mode.endsWith("simple") && !offset.equals("+00:00")) {
          assertState("22023", statement::executeQuery);
        } else {
          assertThat(texts(statement.executeQuery())).as(offset).containsExactly("1");
        }
      }
    }
  }

  @ParameterizedTest
  @FieldSource("MODES")
  void nullsArraysAndLimitsAreParameters(String mode) throws SQLException {
    try (Connection connection = connect(mode);
        PreparedStatement statement =
            connection.prepareStatement("SELECT id FROM kinds WHERE big = ? OR name = ?")) {
      statement.setNull(1, Types.BIGINT);
      statement.setNull(2, Types.VARCHAR);

      assertThat(texts(statement.executeQuery())).isEmpty();
      assertThat(
              query(
                  connection,
                  "SELECT n FROM numbers WHERE n = ANY(?) LIMIT ?",
                  new int[] {7, 3, 9},
                  2))
          .containsExactly("3", "7");
      assertThat(
              query(
                  connection,
                  "SELECT id FROM kinds WHERE name = ANY(?)",
                  connection.createArrayOf("text", new String[] {NAME, "\"{,"})))
          .containsExactly("1");
    }
  }

  @Test
  void aStatementIsDescribedBeforeItRuns() throws SQLException {
    try (Connection connection = connect("");
        PreparedStatement statement =
            connection.prepareStatement(
                "SELECT id, price, placed FROM kinds WHERE name = ? AND day = ?")) {
      ResultSetMetaData columns = statement.getMetaData();

      assertThat(columns.getColumnLabel(1)).isEqualTo("id");
      assertThat(List.of(columns.getPrecision(2), columns.getScale(2))).containsExactly(10, 2);
      assertThat(columns.getColumnTypeName(3)).isEqualTo("timestamptz");
      assertThat(columns.isNullable(1)).isEqualTo(ResultSetMetaData.columnNullableUnknown);
      assertThat(columns.isAutoIncrement(1)).isFalse();
      assertThat(statement.getParameterMetaData().getParameterType(1)).isEqualTo(Types.VARCHAR);
      assertThat(statement.getParameterMetaData().getParameterType(2)).isEqualTo(Types.DATE);
      assertThat(
              connection
                  .prepareStatement("SELECT id FROM kinds WHERE placed > ?")
                  .getParameterMetaData()
                  .getParameterTypeName(1))
          .isEqualTo("timestamptz");
    }
  }

  @Test
  void rowsAreFetchedInPartsAndTwoCursorsInterleave() throws SQLException {
    try (Connection connection = connect("defaultRowFetchSize=64");
        Statement first = connection.createStatement();
        Statement second = connection.createStatement()) {
      connection.setAutoCommit(false);
      second.setMaxRows(100);

      ResultSet all = first.executeQuery("SELECT n FROM numbers");
      assertThat(texts(second.executeQuery("SELECT n FROM numbers"))).hasSize(100);

      assertThat(texts(all))
          .isEqualTo(IntStream.rangeClosed(1, 1_000).mapToObj(Integer::toString).toList());
    }
  }

  @Test
  void aPushQueryIsFollowedRowByRow() throws SQLException {
    try (Connection connection = connect("defaultRowFetchSize=1");
        PreparedStatement statement =
            connection.prepareStatement("SELECT n FROM live WHERE client = ? EMIT CHANGES")) {
      connection.createStatement().execute("SET 'auto.offset.reset' = 'earliest'");
      connection.setAutoCommit(false);
      statement.setString(1, "jdbc");
      server.change("INSERT INTO live VALUES ('jdbc', 1)");

      try (ResultSet rows = statement.executeQuery()) {
        assertThat(rows.next()).isTrue();
        server.change("INSERT INTO live VALUES ('jdbc', 2)");
        assertThat(rows.next()).isTrue();
        assertThat(rows.getInt(1)).isEqualTo(2);
      }
      connection.commit();

      assertThat(query(connection, "SHOW QUERIES")).isEmpty();
    }
  }

  @Test
  void aTimeoutCancelsAQuery() throws SQLException {
    try (Connection connection = connect("");
        Statement statement = connection.createStatement()) {
      statement.setQueryTimeout(1);

      assertState("57014", () -> statement.execute(ENDLESS));

      assertThat(query(connection, "SELECT 1")).containsExactly("1");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "SELEKT 1, 42601",
    "SELECT * FROM kinds_of_nothing, 42P01",
    "SELECT nothing FROM kinds, 42703",
    "SELECT * FROM secrets, 42501",
    "DROP TABLE kinds, 25006"
  })
  void anErrorHasItsStateAndEndsAtASavepoint(String query, String state) throws SQLException {
    try (Connection connection = connect("")) {
      connection.setAutoCommit(false);
      Savepoint savepoint = connection.setSavepoint();

      assertState(state, () -> query(connection, query));
      assertState("25P02", () -> query(connection, "SELECT 1"));

      connection.rollback(savepoint);
      assertThat(query(connection, "SELECT 1")).containsExactly("1");
    }
  }

  @Test
  void anUnreadableRecordIsAWarning() throws SQLException {
    try (Connection connection = connect("");
        Statement statement = connection.createStatement()) {
      assertThat(texts(statement.executeQuery("SELECT n FROM damaged"))).containsExactly("1");
      assertThat(statement.getWarnings().getMessage()).contains("offset 1");
    }
  }

  @Test
  void theMetadataHasWhatTheUserMaySee() throws SQLException {
    try (Connection connection = connect("")) {
      DatabaseMetaData data = connection.getMetaData();

      assertThat(texts(data.getTables(null, "public", "%", null), 3))
          .containsExactly("damaged", "kinds", "live", "numbers");
      assertThat(texts(data.getColumns(null, "public", "kinds", "%"), 5))
          .map(code -> JDBCType.valueOf(Integer.parseInt(code)).name())
          .containsExactly(
              "INTEGER BIT BIGINT DOUBLE NUMERIC VARCHAR BINARY TIMESTAMP DATE TIME OTHER OTHER OTHER"
                  .split(" "));
      assertThat(texts(data.getTypeInfo())).contains("int8", "numeric", "text");
      assertThat(data.getMaxColumnNameLength()).isEqualTo(63);
      assertThat(data.getDefaultTransactionIsolation())
          .isEqualTo(Connection.TRANSACTION_READ_COMMITTED);
      assertState("0A000", data::getSQLKeywords);
    }
  }

  /// Database browsers make these calls for each table.
  @ParameterizedTest
  @MethodSource("absentObjects")
  void theMetadataHasNoOtherObjects(Listing listing) throws SQLException {
    try (Connection connection = connect("")) {
      assertThat(texts(listing.of(connection.getMetaData()))).isEmpty();
    }
  }

  @Test
  void aPoolServesMoreThreadsThanItHasConnections() throws Exception {
    try (var pool = new HikariDataSource();
        var threads = Executors.newFixedThreadPool(8)) {
      pool.setJdbcUrl(server.jdbcUrl());
      pool.setUsername("ann");
      pool.setPassword(DriverServer.PASSWORD);
      pool.setMaximumPoolSize(3);
      pool.setAutoCommit(false);
      pool.setReadOnly(true);
      List<Callable<List<String>>> tasks = new ArrayList<>();
      for (int n : IntStream.rangeClosed(1, 40).toArray()) {
        tasks.add(
            () -> {
              try (Connection connection = pool.getConnection()) {
                return query(connection, "SELECT n FROM numbers WHERE n = ?", n);
              }
            });
      }

      List<Future<List<String>>> found = threads.invokeAll(tasks);

      for (int n = 1; n <= 40; n++) {
        assertThat(found.get(n - 1).get()).containsExactly(Integer.toString(n));
      }
    }
  }

  static Stream<Arguments> parameters() {
    Object[][] values = {
      {"id", 1},
      {"id", (short) 1},
      {"flag", true},
      {"big", 9007199254740993L},
      {"ratio", -1.5},
      {"ratio", -1.5f},
      {"price", new BigDecimal("10.5")},
      {"name", NAME},
      {"raw", new byte[] {0, -1}},
      {"placed", Timestamp.from(PLACED.toInstant())},
      {"placed", PLACED.withOffsetSameInstant(ZoneOffset.ofHoursMinutes(5, 30))},
      {"placed", PLACED.toLocalDateTime()},
      {"day", PLACED.toLocalDate()},
      {"day", Date.valueOf("2026-01-02")},
      {"clock", LocalTime.of(3, 4, 5)}
    };
    return MODES.stream()
        .flatMap(mode -> Stream.of(values).map(each -> Arguments.of(mode, each[0], each[1])));
  }

  static Stream<Named<Listing>> absentObjects() {
    return Stream.of(
        Named.of("primary keys", data -> data.getPrimaryKeys(null, "public", "kinds")),
        Named.of("imported keys", data -> data.getImportedKeys(null, "public", "kinds")),
        Named.of("exported keys", data -> data.getExportedKeys(null, "public", "kinds")),
        Named.of("indexes", data -> data.getIndexInfo(null, "public", "kinds", false, true)),
        Named.of(
            "row identifiers", data -> data.getBestRowIdentifier(null, "public", "kinds", 0, true)),
        Named.of("procedures", data -> data.getProcedures(null, "public", "%")),
        Named.of("functions", data -> data.getFunctions(null, "public", "%")),
        Named.of("user-defined types", data -> data.getUDTs(null, "public", "%", null)));
  }

  private Connection connect(String options) throws SQLException {
    return DriverManager.getConnection(
        server.jdbcUrl() + "&" + options, "ann", DriverServer.PASSWORD);
  }

  /// The first column of each row.
  private static List<String> query(Connection connection, String text, Object... parameters)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(text)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setObject(i + 1, parameters[i]);
      }
      return texts(statement.executeQuery());
    }
  }

  private static List<String> texts(ResultSet rows) throws SQLException {
    return texts(rows, 1);
  }

  private static List<String> texts(ResultSet rows, int column) throws SQLException {
    List<String> texts = new ArrayList<>();
    try (rows) {
      while (rows.next()) {
        texts.add(rows.getString(column));
      }
    }
    return texts;
  }

  private static void assertState(String state, ThrowingCallable call) {
    assertThatExceptionOfType(SQLException.class)
        .isThrownBy(call)
        .extracting(SQLException::getSQLState)
        .isEqualTo(state);
  }

  /// A call of the metadata.
  interface Listing {
    ResultSet of(DatabaseMetaData data) throws SQLException;
  }
}
