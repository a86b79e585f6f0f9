package barnabas.compat.sql;

import barnabas.compat.Cli;
import barnabas.compat.harness.Checkout;
import barnabas.compat.harness.Scenarios;
import barnabas.harness.Node;
import barnabas.harness.Ports;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A SQL server with TLS, passwords and ACLs, for the suites of PostgreSQL's drivers.
///
/// | source | rows |
/// |---|---|
/// | `kinds` | 1 has a value of each type, and 2 has NULLs |
/// | `numbers` | 1 to 1,000 |
/// | `live` | those that the suites insert |
/// | `damaged` | 1, and then an unreadable record |
/// | `secrets` | the user `ann` may not see it |
final class DriverServer implements AutoCloseable {
  static final String PASSWORD = "a secret of ann";

  private static final String SOURCES =
      """
      CREATE TABLE kinds (id INT PRIMARY KEY, flag BOOLEAN, big BIGINT, ratio DOUBLE, price DECIMAL(10, 2),
          name STRING, raw BYTES, placed TIMESTAMP, day DATE, clock TIME, tags ARRAY<STRING>,
          sizes MAP<STRING, INT>, home STRUCT<zip INT>)
        WITH (KAFKA_TOPIC='kinds', VALUE_FORMAT='JSON', PARTITIONS=2);
      INSERT INTO kinds VALUES (1, TRUE, 9007199254740993, -1.5, 10.50, 'o''neil $${x} \\ é🧀',
        TO_BYTES('00ff', 'hex'), '2026-01-02T03:04:05.678', '2026-01-02', '03:04:05', ARRAY['a', NULL],
        MAP('s' := 1), STRUCT(zip := 7));
      INSERT INTO kinds (id) VALUES (2);
      CREATE STREAM numbers (n INT) WITH (KAFKA_TOPIC='numbers', VALUE_FORMAT='JSON', PARTITIONS=1);
      CREATE STREAM live (client STRING, n INT) WITH (KAFKA_TOPIC='live', VALUE_FORMAT='JSON', PARTITIONS=1);
      CREATE STREAM damaged (n INT) WITH (KAFKA_TOPIC='damaged', VALUE_FORMAT='JSON', PARTITIONS=1);
      CREATE STREAM secrets (n INT) WITH (KAFKA_TOPIC='secrets', VALUE_FORMAT='JSON', PARTITIONS=1);
      """;

  private final Path folder = Checkout.newFolder("drivers").resolve("secure");
  private final String launcher = Checkout.LAUNCHER.toAbsolutePath().toString();
  private final Cli admin =
      new Cli(List.of("--command-config", folder.resolve("admin.properties").toString()));
  private final int port = Ports.free();
  private final Node broker;

  DriverServer() throws IOException {
    new Cli(List.of())
        .run(
            "secure --no-start --host 127.0.0.1 --bind 127.0.0.1 --port " + Ports.free(),
            "--dir",
            folder.toString());
    Path settings = folder.resolve("server.properties");
    Files.write(
        settings,
        List.of(
            "sql.node=1",
            "sql.listener=https://127.0.0.1:" + Ports.free(),
            "sql.postgres.listener=127.0.0.1:" + port,
            "schema.registry.listener=" + Ports.free()),
        StandardOpenOption.APPEND);
    broker = Node.serve(List.of(launcher, "start", settings.toString()), port);

    admin.runWithInput(SOURCES, "sql");
    admin.runWithInput(
        IntStream.rangeClosed(1, 1_000)
            .mapToObj("{\"n\":%d}\n"::formatted)
            .collect(Collectors.joining()),
        "produce numbers");
    admin.runWithInput("{\"n\":1}\nno JSON\n", "produce damaged");
    admin.runWithInput(PASSWORD + "\n", "users add ann");
    for (String topic : List.of("kinds", "kinds_of_nothing", "numbers", "live", "damaged")) {
      admin.run("acls add --user ann --operation read --topic " + topic);
    }
  }

  /// Without a user.
  String jdbcUrl() {
    return "jdbc:postgresql://127.0.0.1:%d/shop?sslmode=verify-full&socketTimeout=60&sslrootcert=%s"
        .formatted(port, folder.resolve("ca.pem"));
  }

  void change(String statement) {
    admin.runWithInput(statement, "sql");
  }

  /// Runs a program with libpq's variables for `ann`, and a time zone that is not UTC. `$BARNABAS`
  /// is the command-line tool, which logs in as the administrator.
  Program.Ended run(Path workingFolder, String... command) {
    List<String> all =
        new ArrayList<>(
            List.of(
                "env",
                "TZ=America/St_Johns",
                "PGHOST=127.0.0.1",
                "PGPORT=" + port,
                "PGDATABASE=shop",
                "PGUSER=ann",
                "PGPASSWORD=" + PASSWORD,
                "PGSSLMODE=verify-full",
                "PGSSLROOTCERT=" + folder.resolve("ca.pem"),
                "BARNABAS=" + launcher,
                "BARNABAS_COMMAND_CONFIG=" + folder.resolve("admin.properties")));
    all.addAll(List.of(command));
    return Program.run(workingFolder, "", all);
  }

  @Override
  public void close() {
    broker.beginStop();
    Scenarios.await("the broker to stop", Scenarios.RECOVERY_S, () -> !broker.isAlive());
  }
}
