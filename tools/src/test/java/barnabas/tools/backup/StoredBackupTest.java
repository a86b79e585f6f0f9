package barnabas.tools.backup;

import static barnabas.tools.CraftedLogs.records;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tools.Broker;
import barnabas.tools.TwoClusters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Restores the stored backup of each version and release. A stored backup is never changed.
@Tag("slow")
class StoredBackupTest extends TwoClusters {
  @Test
  void version1IsRestoredWhole() throws IOException {
    Path password = Files.writeString(folder.resolve("password"), "stored");

    run(target, "restore src/test/resources/backup-1 --password-file " + password).done();

    assertThat(records(target, "orders", "%p %o %k %s")).containsExactly("0 1 b 2", "0 2 c 3");
    assertThat(run(target, "consume orders -g readers").done()).containsExactly("3");
    assertThat(run(target, "consume orders --queue workers -n 1").done()).containsExactly("3");
    assertThat(run(target, "acls list").out()).contains("User:alice", "orders");
    assertThat(run(target, "users list").out()).contains("alice");
    assertThat(run(target, "quotas describe").out()).contains("producer_byte_rate");
    assertThat(run(target, "configs describe --group workers").out())
        .contains("share.delivery.count.limit");
    assertThat(run(target, "configs describe --all-brokers").out()).contains("2000000");
  }

  /// `workshop/releases/store-backup` has made these, each with a second, incremental backup.
  @ParameterizedTest
  @ValueSource(strings = {"0.3", "0.4", "0.5"})
  void schemasTransactionsGroupsAndQueuesOfAReleaseAreRestored(String release) throws Exception {
    Path password = Files.writeString(folder.resolve("password"), "stored");
    Map<String, String> settings =
        Map.of("schema.registry.listener", "127.0.0.1:0", "group.initial.rebalance.delay.ms", "0");
    try (var empty = new Broker(folder.resolve("empty"), settings)) {
      run(empty, "restore src/test/resources/backups/" + release + " --password-file " + password)
          .done();

      assertThat(run(empty, "consume payments lines notes --decode").done())
          .containsExactlyInAnyOrder(
              "{\"id\":17,\"in\":\"EUR\"}", "{\"item\":\"tea\"}", "{\"by\":\"Zoë\"}");
      assertThat(run(empty, "schemas compatibility lines-value").out()).contains("FULL");
      assertThat(records(empty, "orders", "%o %s"))
          .containsExactly("0 first", "1 second", "5 third");
      assertThat(run(empty, "consume orders -g readers --isolation-level read_uncommitted").done())
          .containsExactly("second", "aborted", "third");
      assertThat(run(empty, "consume jobs --queue workers -n 1").done()).containsExactly("waiting");
      assertThat(run(empty, "queues describe workers").out()).contains("2100-01-01");
      assertThat(run(empty, "queues dead workers --json").out()).contains("\"value\":\"rejected\"");
    }
  }
}
