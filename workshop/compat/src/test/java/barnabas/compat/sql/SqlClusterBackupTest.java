package barnabas.compat.sql;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.ThreeNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Restores a user's chain of two queries from three nodes with ACLs into three others. The backup
/// is taken while records arrive.
@Tag("sql")
@Timeout(600)
class SqlClusterBackupTest {
  private static final String SETTINGS =
      """
      listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT
      sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512
      authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
      super.users=User:ANONYMOUS
      sql.postgres.listener=off
      """;

  private static final String PASSWORD = "a-long-secret";

  @TempDir Path folder;

  /// With different clocks, a query may refuse to go on, but must not give a wrong result.
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void queriesGoOnExactly(int secondsBetweenClocks) throws Exception {
    List<String> queries;
    try (var source = start(secondsBetweenClocks)) {
      queries = backUpRunningQueries(source);
    }
    try (var target = start(0)) {
      cli(target).run("restore", folder.toString());
      try (var user = logIn(target)) {
        user.run("INSERT INTO my_s VALUES ('a', 1000000);");
        int records = user.rows("SELECT * FROM my_s;").size();
        user.eventually(
            () -> {
              if (secondsBetweenClocks == 0
                  || queries.stream()
                      .noneMatch(id -> user.explain(id).toString().contains("lose or repeat"))) {
                assertThat(user.rows("SELECT * FROM my_sums;"))
                    .containsExactly("[\"a\"," + (999_999 + records) + "]");
              }
            });
        assertThat(user.attempt("CREATE STREAM other AS SELECT * FROM my_s;").isArray())
            .as("a statement that the ACLs forbid")
            .isFalse();
      }
    }
  }

  private List<String> backUpRunningQueries(ThreeNodes nodes) {
    Cli cli = cli(nodes);
    assertThat(cli.feed(PASSWORD + "\n", "users add ann").code()).isZero();
    cli.run("acls add --user ann --operation all --topic-prefix MY_");
    cli.run("configs set --all-brokers sql.node=1");
    try (var user = logIn(nodes)) {
      user.run(
          "CREATE STREAM my_s (k STRING KEY, n INT) WITH (KAFKA_TOPIC='MY_S', VALUE_FORMAT='JSON', PARTITIONS=3); INSERT INTO my_s VALUES ('a', 1);");
      List<String> queries =
          List.of(
              user.start("CREATE STREAM my_copy AS SELECT * FROM my_s;"),
              user.start("CREATE TABLE my_sums AS SELECT k, SUM(n) FROM my_copy GROUP BY k;"));
      user.awaitRows("SELECT * FROM my_sums;", "[\"a\",1]");
      var backup =
          CompletableFuture.runAsync(() -> cli.run("backup --unencrypted", folder.toString()));
      while (!backup.isDone()) {
        user.run("INSERT INTO my_s VALUES ('a', 1);");
      }
      backup.join();
      return queries;
    }
  }

  private static SqlUser logIn(ThreeNodes nodes) {
    nodes.await(
        "the SQL server",
        () -> cli(nodes).json("sql --status").path("url").asText().startsWith("http"));
    var user =
        new SqlUser(
            nodes.bootstrap(),
            cli(nodes).json("sql --status").get("url").asText(),
            "ann",
            PASSWORD);
    user.eventually(() -> user.run("SHOW STREAMS;"));
    return user;
  }

  private static ThreeNodes start(int secondsBetweenClocks) throws IOException {
    return ThreeNodes.start(
        ",SASL_PLAINTEXT://127.0.0.1:0",
        SETTINGS,
        id ->
            id == 1 || secondsBetweenClocks == 0
                ? Map.of()
                : Map.of(
                    "LD_PRELOAD",
                    "/usr/$LIB/faketime/libfaketimeMT.so.1",
                    "FAKETIME",
                    "+" + (id - 1) * secondsBetweenClocks,
                    "FAKETIME_DONT_FAKE_MONOTONIC",
                    "1",
                    "FAKETIME_FORCE_MONOTONIC_FIX",
                    "0"));
  }

  private static Cli cli(ThreeNodes nodes) {
    return new Cli(List.of("-b", nodes.bootstrap()));
  }
}
