package barnabas.tools.backup;

import static barnabas.tools.CraftedLogs.records;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tools.TwoClusters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Restores the stored backup of each version. A stored backup is never changed.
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
}
