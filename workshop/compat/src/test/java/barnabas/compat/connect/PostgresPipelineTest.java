package barnabas.compat.connect;

import static barnabas.compat.harness.Scenarios.RECOVERY_S;
import static barnabas.compat.harness.Scenarios.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Scenarios;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// A table of one PostgreSQL is kept equal in another, by Debezium's source and its JDBC sink. The
/// tests share one pipeline, and the dead letter of the last but one would spoil those before it.
@Tag("connectors")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class PostgresPipelineTest {
  static final String SINK =
      """
      io.debezium:debezium-connector-jdbc:3.6.0.Final
      --with org.hibernate.orm:hibernate-agroal:7.2.19.Final
      --without org.hibernate:hibernate-agroal,com.mysql:mysql-connector-j
      --without com.oracle.database.jdbc:ojdbc11,com.microsoft.sqlserver:mssql-jdbc
      """;
  private static final String DEAD_LETTERS = "dead-letters.copy";
  private static final String ROWS = "SELECT id, item FROM orders ORDER BY id";
  private static final int DELAYS_COUNT = 40;

  private static final List<String> printed = new ArrayList<>();
  private static Shop shop;
  private static Postgres target;
  private static Broker broker;
  private static Cli cli;

  @BeforeAll
  static void startThePipeline() throws Exception {
    shop = new Shop();
    target = new Postgres();
    target.sql(
        """
        CREATE ROLE copier LOGIN PASSWORD '%s';
        GRANT CREATE ON SCHEMA public TO copier;
        """
            .formatted(Shop.PASSWORD));
    long startNanos = System.nanoTime();
    broker = Broker.start();
    cli = Cli.of(broker);
    var firstRow = CompletableFuture.supplyAsync(() -> firstRowMs(startNanos));
    printed.add(cli.run("connect add " + Shop.PLUGIN + "3.7.1.Final --file " + shop.settings()));
    System.out.printf("from no broker and no plugin to the first row: %d ms%n", firstRow.get());
    printed.add(cli.run("connect add " + SINK + " --dead-letters --file " + sinkSettings()));
    await(
        "the sink to create its table",
        RECOVERY_S,
        () -> !target.sql("SELECT 1 FROM pg_tables WHERE tablename = 'orders'").isEmpty());
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable server : new AutoCloseable[] {broker, shop, target}) {
      if (server != null) {
        server.close();
      }
    }
  }

  @Test
  @Order(1)
  void theSnapshotArrivesAndThenInsertsUpdatesAndDeletes() {
    awaitEqualTables();
    assertThat(target.sql(ROWS)).hasSize(Shop.FIRST_ROWS);

    shop.database.sql(
        """
        INSERT INTO orders VALUES (5000, 'tea');
        UPDATE orders SET item = 'coffee' WHERE id = 1;
        DELETE FROM orders WHERE id = 2;
        """);

    awaitEqualTables();
    assertThat(target.sql(ROWS)).contains("5000|tea", "1|coffee").doesNotContain("2|first-2");
    assertEachChangeOnceAndNoDeadLetter();
  }

  @Test
  @Order(2)
  void eachSingleChangeArrivesWithoutAnotherBehindIt() throws Exception {
    printDelays("as added");

    printed.add(cli.run("connect set shop --set poll.interval.ms=20"));
    shop.database.sql("UPDATE orders SET item = 'after the restart' WHERE id = 3");
    awaitEqualTables();

    printDelays("poll.interval.ms=20");
    assertEachChangeOnceAndNoDeadLetter();
  }

  @Test
  @Order(3)
  void aKilledWorkerLosesAndDoublesNothing() throws Exception {
    whileRowsAreWritten("the worker", cli::killWorker);
  }

  @Test
  @Order(4)
  void aWorkerKilledWithinALargeTransactionGoesOnInItsMiddle() {
    long pid = cli.json("connect workers").get(0).get("pid").asLong();
    try (var changes = new Changes(broker, Shop.TOPIC)) {
      int before = changes.toTheEnd().size();
      shop.database.sql("INSERT INTO orders SELECT -n, 'bulk' FROM generate_series(1, 8000) n");
      int arrived = changes.await(before + 1).size() - before;
      ProcessHandle.of(pid).orElseThrow().destroyForcibly();
      System.out.printf("SIGKILL of the worker behind %d rows of 8000%n", arrived);
    }

    awaitEqualTables();
    assertEachChangeOnceAndNoDeadLetter();
  }

  @Test
  @Order(5)
  void aKilledBrokerLosesAndDoublesNothing() throws Exception {
    whileRowsAreWritten("the broker", broker::killAndRestart);
  }

  @Test
  @Order(6)
  void aKilledSourceDatabaseLosesAndDoublesNothing() throws Exception {
    Process killedWriter = shop.startWriter();
    awaitFlow();

    shop.database.kill();
    killedWriter.waitFor();
    shop.database.restart();

    whileRowsAreWritten("the source database", () -> {});
  }

  @Test
  @Order(7)
  void aTargetDatabaseThatIsDownMakesNoDeadLetters() throws Exception {
    whileRowsAreWritten(
        "the target database",
        () -> {
          // Down until the sink has used up its own retries, and a restart of it has failed too.
          int before = failuresOfTheSink().size();
          target.kill();
          await(
              "the sink to fail twice", RECOVERY_S, () -> failuresOfTheSink().size() >= before + 2);
          target.restart();
          assertThat(failuresOfTheSink().get(before + 1)).contains("refused");
        });
  }

  @Test
  @Order(8)
  void aRowThatTheTargetRefusesStopsTheSinkUntilThatIsMended() {
    target.sql("ALTER TABLE orders ADD CONSTRAINT picky CHECK (item <> 'bad')");
    shop.database.sql("INSERT INTO orders VALUES (5001, 'bad'), (5002, 'good')");
    await(
        "the sink to fail",
        RECOVERY_S,
        () -> failuresOfTheSink().stream().anyMatch(line -> line.contains("\"picky\"")));

    target.sql("ALTER TABLE orders DROP CONSTRAINT picky");

    awaitEqualTables();
    assertEachChangeOnceAndNoDeadLetter();
  }

  @Test
  @Order(9)
  void aNewColumnIsAddedToTheTarget() {
    shop.database.sql(
        """
        ALTER TABLE orders ADD COLUMN price numeric(10, 2);
        INSERT INTO orders VALUES (5003, 'rice', 1.25);
        """);

    awaitEqualTables();
    assertThat(target.sql("SELECT price FROM orders WHERE id = 5003")).containsExactly("1.25");
  }

  @Test
  @Order(10)
  void aRecordThatIsNoChangeBecomesADeadLetterAndTheSinkGoesOn() {
    assertThat(cli.feed("no JSON\n", "produce " + Shop.TOPIC).code()).isZero();
    shop.database.sql("UPDATE orders SET item = 'behind the bad one' WHERE id = 3");

    awaitEqualTables();
    try (var letters = new Changes(broker, DEAD_LETTERS)) {
      assertThat(letters.await(1)).extracting(letter -> letter.value()).containsExactly("no JSON");
    }
  }

  @Test
  @Order(11)
  void thePasswordIsInNoOutputNoLogAndNoTopic() throws Exception {
    for (String command : List.of("list", "describe shop", "describe copy --json")) {
      printed.add(cli.run("connect " + command));
    }
    broker.stop();

    assertThat(printed).noneMatch(output -> output.contains(Shop.PASSWORD));
    assertThat(text(brokerLog())).doesNotContain(Shop.PASSWORD);
    try (Stream<Path> all = Files.walk(broker.data())) {
      assertThat(all.filter(Files::isRegularFile).filter(file -> !file.toString().endsWith(".jar")))
          .contains(broker.data().resolve("connect/worker.log"))
          .noneMatch(file -> text(file).contains(Shop.PASSWORD));
    }
  }

  private static Path sinkSettings() throws IOException {
    return Files.writeString(
        shop.folder.resolve("copy.properties"),
        """
        name=copy
        topics=shop.public.orders
        connection.url=jdbc:postgresql://127.0.0.1:%d/postgres
        connection.username=copier
        connection.password=%s
        collection.name.format=orders
        insert.mode=upsert
        primary.key.mode=record_key
        delete.enabled=true
        truncate.enabled=true
        schema.evolution=basic
        hibernate.boot.allow_jdbc_metadata_access=require
        """
            .formatted(target.port(), shop.secret("password")));
  }

  private static long firstRowMs(long startNanos) {
    try (var changes = new Changes(broker, Shop.TOPIC)) {
      changes.await(1);
      return msSince(startNanos);
    }
  }

  /// From before a statement is sent to one database until a query of the other sees its row.
  private static void printDelays(String settings) throws IOException {
    Process from = shop.database.session();
    Process to = target.session();
    List<Long> delaysMs = new ArrayList<>();
    for (int index = 0; index < DELAYS_COUNT; index++) {
      String item = settings.replace("'", "") + " " + index;
      long startNanos = System.nanoTime();
      ask(from, "UPDATE orders SET item = '" + item + "' WHERE id = 3 RETURNING id");
      await(item, () -> ask(to, "SELECT item FROM orders WHERE id = 3").equals(item));
      delaysMs.add(msSince(startNanos));
    }
    from.destroy();
    to.destroy();
    delaysMs.sort(null);
    System.out.printf(
        "from table to table, %s: median %d ms, longest of %d: %d ms%n",
        settings, delaysMs.get(DELAYS_COUNT / 2), DELAYS_COUNT, delaysMs.getLast());
  }

  /// The one row of a statement.
  private static String ask(Process session, String statement) {
    try {
      session.outputWriter().append(statement).append(";\n").flush();
      return session.inputReader().readLine();
    } catch (IOException e) {
      throw new AssertionError(statement, e);
    }
  }

  private static void whileRowsAreWritten(String killed, Scenarios.Scenario kill) throws Exception {
    Process writer = shop.startWriter();
    long startNanos = System.nanoTime();
    awaitFlow();
    long beforeMs = msSince(startNanos);

    kill.run();
    startNanos = System.nanoTime();
    awaitFlow();
    long pauseMs = Math.max(beforeMs, msSince(startNanos));
    System.out.printf("SIGKILL of %s: new rows arrive again after %d ms%n", killed, pauseMs);
    shop.stop(writer);

    awaitEqualTables();
    assertEachChangeOnceAndNoDeadLetter();
  }

  /// Until rows arrive that are written from now on.
  private static void awaitFlow() throws IOException {
    String step = shop.database.sql("SELECT last_value + 10 FROM steps").getFirst();
    Process session = target.session();
    String query = "SELECT count(*) > 0 FROM orders WHERE id > " + step;
    await("new rows to arrive", RECOVERY_S, () -> ask(session, query).equals("t"));
    session.destroy();
  }

  private static void awaitEqualTables() {
    List<String> rows = shop.database.sql(ROWS);
    await("equal tables", RECOVERY_S, () -> target.sql(ROWS).equals(rows));
  }

  private static void assertEachChangeOnceAndNoDeadLetter() {
    try (var changes = new Changes(broker, Shop.TOPIC);
        var letters = new Changes(broker, DEAD_LETTERS)) {
      changes.assertAre(shop.journal());
      assertThat(letters.toTheEnd()).isEmpty();
    }
  }

  private static List<String> failuresOfTheSink() {
    return text(brokerLog())
        .lines()
        .filter(line -> line.matches(".*copy.* failed, and.*"))
        .toList();
  }

  private static Path brokerLog() {
    return broker.node().log();
  }

  private static String text(Path file) {
    try {
      return Files.readString(file, ISO_8859_1);
    } catch (IOException e) {
      throw new AssertionError(file.toString(), e);
    }
  }

  private static long msSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1_000_000;
  }
}
