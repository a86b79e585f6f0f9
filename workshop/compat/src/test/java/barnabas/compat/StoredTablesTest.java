package barnabas.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.harness.Setup;
import barnabas.harness.Folders;
import barnabas.harness.Ports;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs a broker and its table writer on the folders that `workshop/releases/store-tables` has
/// made.
@Tag("slow")
final class StoredTablesTest {
  private static final Path ARCHIVES = Path.of("../releases/src/test/resources/tables");
  private static final Path WAREHOUSE = Path.of("/tmp/barnabas-stored-tables");

  private final String http = "127.0.0.1:" + Ports.free();

  static String[] stored() {
    return ARCHIVES.toFile().list();
  }

  @ParameterizedTest
  @MethodSource("stored")
  void storedTablesContinueBesideANewOne(String archive, @TempDir Path folder) throws Exception {
    Folders.unpack(ARCHIVES.resolve(archive), folder);
    String settings =
        """
        schema.registry.listener=%s
        iceberg.warehouse=%s
        iceberg.jvm.options=-XX:TieredStopAtLevel=1
        log.retention.ms=-1
        group.initial.rebalance.delay.ms=0
        """
            .formatted(http, WAREHOUSE);
    try (var paths = StoredPaths.link(WAREHOUSE, folder)) {
      List<String> tables = List.of(WAREHOUSE.resolve("kafka").toFile().list());
      try (Broker broker = Broker.start(paths.data(), Setup.of(List.of(), settings, List.of()))) {
        Cli cli = Cli.of(broker);

        cli.run(
            "topics create fresh --config iceberg.enable=true --config iceberg.commit.interval.ms=100");
        for (String topic : List.of("append", "upsert", "fresh")) {
          cli.runWithInput("a:{\"n\":7}\nb:gone\ng:bad\n", "produce -K : --null gone " + topic);
        }
        Scenarios.await(
            "three tables without lag",
            Scenarios.RECOVERY_S,
            () -> get("status").findValuesAsText("lag").equals(List.of("0", "0", "0")));

        assertThat(List.of("append", "upsert", "fresh"))
            .map(each -> rows("kafka", each))
            .containsExactly(8, 4, 3);
        for (String topic : List.of("append", "upsert")) {
          assertThat(rows("kafka_errors", topic)).isEqualTo(2);
          assertThat(tables).anyMatch(metadata("kafka", topic).get("location").asText()::endsWith);
        }
        assertThatDamagedMetadataIsRefused();
      }
    }
  }

  private void assertThatDamagedMetadataIsRefused() throws IOException {
    String location = get("v1/namespaces/kafka/tables/fresh").get("metadata-location").asText();
    Path file = Path.of(URI.create(location));
    Files.writeString(file, Files.readString(file).replace("\"3\"", "\"2\""));

    assertThatThrownBy(() -> metadata("kafka", "fresh")).hasMessageContaining("code: 503");
  }

  private int rows(String namespace, String table) {
    JsonNode summary = metadata(namespace, table).findValues("summary").getLast();
    return summary.get("total-records").asInt() - summary.get("total-position-deletes").asInt();
  }

  private JsonNode metadata(String namespace, String table) {
    return get("v1/namespaces/" + namespace + "/tables/" + table).get("metadata");
  }

  private JsonNode get(String path) {
    try (var answer = URI.create("http://" + http + "/iceberg/" + path).toURL().openStream()) {
      return Cli.JSON.readTree(answer);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
