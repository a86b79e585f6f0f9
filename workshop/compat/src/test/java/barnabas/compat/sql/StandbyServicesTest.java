package barnabas.compat.sql;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.connect.ConnectFilesTest;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Scenarios;
import barnabas.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a connector, a query and a table stay off on a standby, and go on wherever the
/// primary is. A file's lines `1` to `N` go into a topic, which the query sums and the table holds.
@Timeout(600)
class StandbyServicesTest {
  private static final String REASON = "this cluster is a standby";

  @TempDir Path folder;
  private int lines;

  @Test
  @Tag("slow")
  void aStandbyRunsNoServiceAndSaysWhy() throws Exception {
    try (var east = Region.start(folder.resolve("east"));
        var west = Region.start(folder.resolve("west"))) {
      Path schema = Files.writeString(folder.resolve("n.avsc"), "\"int\"");
      east.cli().run("schemas register n-value " + schema);
      east.cli().run("topics create lines --config iceberg.enable=true");
      String follow = "standby follow --once --from " + east.broker.address();
      assertThat(west.cli().attempt(follow + " --exclude _barnabas_sql_progress").output())
          .contains("select all or none of '_barnabas_sql*'");

      try (var producer = transactionalProducer(east.broker)) {
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("lines", "1")).get();
        west.cli().run(follow);
      }

      assertThat(west.cli().attempt("transactions find-hanging").output()).contains(REASON);
      assertThat(west.cli().run("schemas list")).contains("n-value");
      assertThat(west.cli().attempt("schemas register m-value " + schema).output())
          .contains(REASON);
      west.awaitStandby();
      assertThat(folder.resolve("west")).doesNotExist();
    }
  }

  @Test
  @Tag("long")
  void servicesNeitherLoseNorDoubleAfterTwoSwitchesAndAPromotion() throws Exception {
    try (var east = Region.start(folder.resolve("east"));
        var west = Region.start(folder.resolve("west"))) {
      startServices(east);
      addLineAndExpectAll(east);
      west.cli().run("standby follow --once --from " + east.broker.address());
      west.awaitStandby();

      for (List<Region> pair : List.of(List.of(east, west), List.of(west, east))) {
        addLine();
        pair.getLast()
            .cli()
            .run("standby switch --execute --from", pair.getFirst().broker.address());
        pair.getFirst().awaitStandby();
        addLineAndExpectAll(pair.getLast());
      }

      addLine();
      west.cli().run("standby follow --once --from " + east.broker.address());
      addLineAndExpectAll(east);
      east.broker.node().kill();
      west.cli().run("standby promote --execute");
      addLineAndExpectAll(west);
    }
  }

  private static KafkaProducer<String, String> transactionalProducer(Broker broker) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", broker.address(), "transactional.id", "open"),
        new StringSerializer(),
        new StringSerializer());
  }

  private void startServices(Region region) throws IOException {
    addLine();
    Cli cli = region.cli();
    cli.run(
        "topics create lines --config iceberg.enable=true --config iceberg.commit.interval.ms=200");
    cli.run(
        "sql",
        "CREATE STREAM lines (n VARCHAR) WITH (KAFKA_TOPIC='lines', VALUE_FORMAT='KAFKA');"
            + " SET 'auto.offset.reset'='earliest';"
            + " CREATE STREAM copies AS SELECT n FROM lines;"
            + " CREATE TABLE sums WITH (VALUE_FORMAT='JSON') AS"
            + " SELECT LEN(n) AS digits, SUM(CAST(n AS INT)) AS total FROM copies GROUP BY LEN(n);");
    cli.run(
        "connect add " + ConnectFilesTest.PLUGIN + " --class FileStreamSource --name in",
        "--set=topic=lines",
        "--set=value.converter=org.apache.kafka.connect.storage.StringConverter",
        "--set=file=" + folder.resolve("in"));
  }

  private void addLine() throws IOException {
    Files.writeString(folder.resolve("in"), ++lines + "\n", CREATE, APPEND);
  }

  private void addLineAndExpectAll(Region primary) throws IOException {
    addLine();
    Cli cli = primary.cli();
    cli.run("sql", "SHOW STREAMS");
    primary.user.awaitRows("SELECT total FROM sums;", "[" + lines * (lines + 1) / 2 + "]");
    List<String> all = IntStream.rangeClosed(1, lines).mapToObj(String::valueOf).toList();
    assertThat(cli.run("consume lines").lines()).isEqualTo(all);
    assertThat(cli.run("consume COPIES").lines()).isEqualTo(all);
    primary.user.eventually(
        () ->
            assertThat(cli.json("tables list").findValuesAsText("rows"))
                .containsExactly("" + lines));
    cli.run("tables verify lines");
  }

  /// A cluster of one broker, with a warehouse of its own.
  private record Region(Broker broker, SqlUser user) implements AutoCloseable {
    static Region start(Path warehouse) throws IOException {
      String sql = "127.0.0.1:" + Ports.free();
      Broker broker =
          Broker.start(
              "sql.listener=" + sql,
              "sql.postgres.listener=off",
              "schema.registry.listener=127.0.0.1:" + Ports.free(),
              "group.initial.rebalance.delay.ms=0",
              "iceberg.warehouse=" + warehouse);
      return new Region(broker, new SqlUser(broker, "http://" + sql));
    }

    Cli cli() {
      return Cli.of(broker);
    }

    void awaitStandby() {
      ProcessHandle process = ProcessHandle.of(broker.node().pid()).orElseThrow();
      Scenarios.await(
          "the services' end", Scenarios.RECOVERY_S, () -> process.children().findAny().isEmpty());
      for (String command : List.of("tables list", "sql --status", "connect list")) {
        assertThat(cli().attempt(command).output()).as(command).contains(REASON);
      }
      assertThat(cli().json("cluster").get("problems").findValuesAsText("kind"))
          .allMatch(kind -> kind.startsWith("standby_"));
    }

    @Override
    public void close() {
      try (broker) {
        user.close();
      }
    }
  }
}
