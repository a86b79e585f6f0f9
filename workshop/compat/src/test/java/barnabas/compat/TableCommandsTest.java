package barnabas.compat;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.harness.Setup;
import barnabas.harness.Ports;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `tables` against a broker with its real writer and inspector.
@Tag("slow")
final class TableCommandsTest {
  @Test
  void aScriptsBinaryTableIsWrittenAgainWithColumns(@TempDir Path folder) throws Exception {
    String settings =
        """
        schema.registry.listener=127.0.0.1:%d
        iceberg.jvm.options=-XX:TieredStopAtLevel=1
        group.initial.rebalance.delay.ms=0
        """
            .formatted(Ports.free());
    try (Broker broker =
        Broker.start(folder.resolve("data"), Setup.of(List.of(), settings, List.of()))) {
      Cli cli = Cli.of(broker);
      cli.runWithInput("{\"n\":1}\n{\"n\":2,\"Größe\":\"\\u001b[2J\"}\nbad\n", "produce t");

      assertThat(cli.attempt("tables create t --dry-run --columns", "n, m").code()).isOne();
      assertThat(cli.run("tables create t")).contains("binary", "tables rewrite t --infer");
      // On a busy machine, `tables create` returns before the writer has written the rows.
      Scenarios.await(
          "three rows",
          180,
          () -> cli.json("tables list").findValuesAsText("rows").equals(List.of("3")));
      cli.run("topics trim t --to-offset 1 --execute --force");
      var refused = cli.attempt("tables rewrite t --infer");
      cli.run("tables rewrite t --infer --drop-rows");

      assertThat(refused.code()).isOne();
      assertThat(refused.output()).contains("1 of 3 rows", "--drop-rows");
      assertThat(cli.run("tables head t")).contains("Größe", "\\u001b[2J");
      JsonNode errors = cli.json("tables errors t");
      assertThat(errors.at("/records/0/offset").asInt()).isEqualTo(2);
      assertThat(errors.at("/reasons/0/reason").asText()).contains("Invalid JSON");

      cli.runWithInput("{\"at\":1766224800}\n", "produce s");
      assertThat(cli.attempt("tables create s --columns", "at TIMESTAMP").output())
          .contains("--timestamp-unit");
      cli.run(
          "configs set --topic s iceberg.enable=true iceberg.commit.interval.ms=100",
          "iceberg.json.columns=at TIMESTAMP");
      assertThat(cli.attempt("tables delete s").output()).contains("lacks 1 offset", "--force");
      cli.run("tables create s --timestamp-unit seconds");
      cli.run("tables delete s");
      assertThat(cli.run("tables head s")).contains("2025-12-20");
    }
  }
}
