package barnabas.tools.tables;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tables.catalog.CatalogLog;
import barnabas.tables.catalog.TableStatus;
import barnabas.tables.catalog.TableStatus.State;
import barnabas.tools.Broker;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `tables` on a broker without a writer. The test writes the catalog instead.
class TablesCommandTest {
  @TempDir static Path folder;
  @AutoClose private static Broker broker;
  @AutoClose private static CatalogLog log;

  @BeforeAll
  static void start() throws Exception {
    broker = new Broker(folder.resolve("data"), Map.of("schema.registry.listener", "127.0.0.1:0"));
    log = new CatalogLog(Map.of("bootstrap.servers", broker.address));
    log.createTopic();
    log.catchUp();
  }

  @Test
  void aBrokerWithoutAWriterRefusesBeforeAnyChange() {
    broker.run("topics", "create", "plain").done();

    assertThat(broker.run("tables", "create", "plain").refused()).contains("can't write tables");

    assertThat(broker.run("tables", "describe", "plain").refused()).contains("has no table");
    broker.run("tables", "delete", "plain").refused();
  }

  @Test
  void aBlockedTableShowsItsReasonAndStaysListedWhenStopped() {
    broker.run("topics", "create", "late", "--config", "iceberg.enable=true").done();
    log.report(
        new TableStatus(
            "late",
            State.BLOCKED,
            "a gap",
            "t",
            1,
            0,
            new TableStatus.Contents("file:///lake/late", "append", 0, 0, 0, 0, -1, 0),
            null,
            null));

    assertThat(broker.run("tables", "list").err()).contains("a gap", "tables resume late");
    assertThat(broker.run("tables", "resume", "late", "--dry-run").out()).contains("a gap");
    assertThat(broker.run("doctor").out()).contains("late is blocked").doesNotContain("a gap");
    assertThat(broker.run("tables", "verify", "late").refused()).contains("can't read tables");
    broker.run("tables", "delete", "late").done();

    assertThat(broker.run("tables", "show", "late", "--json").out())
        .contains("kafka.late", broker.schemaRegistryUrl() + "/iceberg");
    assertThat(broker.run("configs", "list", "--topic", "late").out()).doesNotContain("iceberg");
  }

  @Test
  void theTableOfADeletedTopicIsForgottenButNotInADryRun() {
    CatalogLog.Entry none = log.entry("kafka.gone");
    log.replace(none, none.next("gone", "file:///lake/gone/metadata/1.json"));
    log.report(TableStatus.starting("gone"));

    broker.run("tables", "delete", "gone", "--forget", "--dry-run").done();
    assertThat(broker.run("tables", "delete", "gone", "--forget").done())
        .contains("files remain in file:///lake/gone");

    assertThat(log.catchUp().tables()).isEmpty();
    assertThat(log.statuses()).doesNotContainKey("gone");
  }
}
