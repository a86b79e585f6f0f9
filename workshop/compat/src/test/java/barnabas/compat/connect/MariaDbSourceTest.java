package barnabas.compat.connect;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import barnabas.harness.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Debezium's source for MariaDB, set up as docs/develop/connect-databases.md says.
@Tag("connectors")
final class MariaDbSourceTest {
  private static final String PLUGIN = "io.debezium:debezium-connector-mariadb:3.7.1.Final";

  @Test
  void theSnapshotArrivesAndThenEachChangeOnceAlsoBehindAKilledWorker() throws Exception {
    try (var database = new MariaDb();
        var broker = Broker.start();
        var changes = new Changes(broker, "store.shop.orders")) {
      database.sql(
          """
          CREATE DATABASE shop;
          CREATE TABLE shop.orders (id int PRIMARY KEY, item varchar(100) NOT NULL);
          INSERT INTO shop.orders VALUES (1, 'tea'), (2, 'milk');
          CREATE TABLE shop.users (id uuid PRIMARY KEY);
          CREATE USER debezium IDENTIFIED BY '%s';
          GRANT SELECT, RELOAD, SHOW DATABASES, REPLICATION SLAVE, BINLOG MONITOR ON *.* TO debezium;
          """
              .formatted(Shop.PASSWORD));
      Cli cli = Cli.of(broker);

      String add = "connect add " + PLUGIN + " --file " + settings(database, broker);
      assertThat(cli.attempt(add + " --set table.include.list=shop.users").output())
          .contains("shop.users.id has the type UUID");
      cli.run(add);
      changes.await(2);
      database.sql(
          """
          INSERT INTO shop.orders VALUES (3, 'salt');
          UPDATE shop.orders SET item = 'coffee' WHERE id = 1;
          DELETE FROM shop.orders WHERE id = 2;
          """);
      changes.await(5);
      // The next task has to read the table's columns from the history topic.
      cli.killWorker();
      database.sql(
          """
          ALTER TABLE shop.orders ADD COLUMN amount int;
          INSERT INTO shop.orders VALUES (4, 'rice', 12);
          """);

      changes.assertAre(
          List.of("r 1 tea", "r 2 milk", "c 3 salt", "u 1 coffee", "d 2", "c 4 rice"));
      String last = changes.toTheEnd().getLast().value();
      assertThat(Changes.payload(last).at("/after/amount").asInt()).isEqualTo(12);
    }
  }

  private static Path settings(MariaDb database, Broker broker) throws IOException {
    Path folder = Folders.temporary();
    Path secrets = Files.writeString(folder.resolve("secrets"), "password=" + Shop.PASSWORD);
    return Files.writeString(
        folder.resolve("store.properties"),
        """
        name=store
        database.hostname=127.0.0.1
        database.port=%d
        database.user=debezium
        database.password=${file:%s:password}
        database.server.id=5401
        table.include.list=shop.orders
        topic.prefix=store
        schema.history.internal.kafka.topic=store-history
        schema.history.internal.kafka.bootstrap.servers=%s
        """
            .formatted(database.port(), secrets, broker.address()));
  }
}
