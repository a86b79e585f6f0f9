package barnabas.compat.sql;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.ThreeNodes;
import barnabas.harness.Ports;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests that persistent queries go on after `backup` and `restore`, with real processes.
@Tag("slow")
@Timeout(600)
class SqlBackupTest {
  @TempDir Path folder;

  @Test
  @Tag("long")
  void queriesWithAndWithoutStateGoOnWhereTheyWere() throws Exception {
    try (var first = Server.start()) {
      first.cli().run("sql", "SHOW STREAMS");
      first.user.run(
          """
          CREATE STREAM s (k STRING KEY, n INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON', PARTITIONS=1);
          CREATE TABLE t (k STRING PRIMARY KEY, m INT) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='JSON', PARTITIONS=1);
          INSERT INTO s (ROWTIME, k, n) VALUES (UNIX_TIMESTAMP() - 10000, 'a', 1);
          INSERT INTO t VALUES ('a', 10);
          CREATE STREAM o AS SELECT * FROM s;
          CREATE TABLE sums AS SELECT k, SUM(n) FROM o GROUP BY k;""");
      String join =
          first.user.start("CREATE STREAM j AS SELECT s.k, n, m FROM s JOIN t ON s.k = t.k;");
      first.user.awaitRows("SELECT * FROM sums;", "[\"a\",1]");
      first.user.eventually(
          () ->
              assertThat(first.user.explain(join).get("tally").toString())
                  .contains("older than the table's first row"));
      first.user.run("PAUSE " + join + "; INSERT INTO s VALUES ('a', 2);");
      first.cli().run("backup", folder.toString());
    }

    try (var second = Server.start()) {
      restore(second.cli());
      second.user.run("RESUME ALL; INSERT INTO s VALUES ('a', 4);");

      second.user.awaitRows("SELECT * FROM sums;", "[\"a\",7]");
      second.user.awaitRows("SELECT n FROM o;", "[1]", "[2]", "[4]");
      second.user.awaitRows("SELECT n, m FROM j;", "[2,10]", "[4,10]");
    }
  }

  /// From three nodes to one, and from there to another, each time while records arrive.
  @Test
  @Tag("sql")
  void resultsEqualThoseOfKafkaStreamsAfterBackupsUnderLoad() throws Exception {
    var records = new ShopRecords(new Random(Long.getLong("barnabas.seed", 1)));
    try (var nodes = ThreeNodes.start()) {
      var cli = new Cli(List.of("-b", nodes.bootstrap()));
      for (Map.Entry<String, Integer> topic : ShopRecords.TOPICS.entrySet()) {
        nodes.create(topic.getKey(), topic.getValue());
      }
      cli.run("sql", "SHOW STREAMS");
      try (var user =
          new SqlUser(nodes.bootstrap(), cli.json("sql --status").get("url").asText())) {
        user.run(ShopQueries.SOURCES);
        ShopQueries.ALL.forEach(query -> user.start(query.create()));
        backUpUnderLoad(cli, user, records);
      }
    }
    try (var second = Server.start()) {
      restore(second.cli());
      resendMissing(second, records);
      backUpUnderLoad(second.cli(), second.user, records);
    }

    try (var third = Server.start()) {
      restore(third.cli());
      resendMissing(third, records);
      third.user.produce(records.end());

      ShopQueries.awaitResults(third.user, records);
    }
  }

  /// Takes a full and an incremental backup.
  private void backUpUnderLoad(Cli cli, SqlUser user, ShopRecords records) {
    user.produce(records.nextRound());
    ShopQueries.awaitRunning(user);
    var backups =
        CompletableFuture.runAsync(
            () -> {
              cli.run("backup --full", folder.toString());
              cli.run("backup", folder.toString());
            });
    while (!backups.isDone()) {
      records.nextRound().forEach(record -> user.produce(List.of(record)));
    }
    backups.join();
  }

  private void restore(Cli cli) {
    cli.run("restore", folder.toString());
    cli.run("sql", "SHOW STREAMS");
  }

  /// Sends the records that came too late for the backup. Each has a timestamp of its own.
  private static void resendMissing(Server server, ShopRecords records) {
    Set<String> restored = new HashSet<>();
    for (String topic : ShopRecords.TOPICS.keySet()) {
      server.cli().run("consume", topic, "--format", "%T\\n").lines().forEach(restored::add);
    }
    server.user.produce(
        records.all().stream()
            .filter(record -> !restored.contains(record.timestamp().toString()))
            .toList());
  }

  /// An empty broker, whose SQL server starts at its first use.
  private record Server(Broker broker, SqlUser user) implements AutoCloseable {
    static Server start() throws Exception {
      String address = "127.0.0.1:" + Ports.free();
      Broker broker = Broker.start("sql.listener=" + address, "sql.postgres.listener=off");
      return new Server(broker, new SqlUser(broker, "http://" + address));
    }

    Cli cli() {
      return Cli.of(broker);
    }

    @Override
    public void close() {
      try (broker) {
        user.close();
      }
    }
  }
}
