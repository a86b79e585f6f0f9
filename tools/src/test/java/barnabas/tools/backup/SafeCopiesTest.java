package barnabas.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A default backup leaks no password, and a default copy does not leave its records to retention.
@Tag("slow")
class SafeCopiesTest extends TieredClusters {

  @Test
  void aRestoreAndAnImportKeepExpiredRecordsOrRefuse() throws Exception {
    String[] noRetention = {"log.initial.task.delay.ms", "86400000"};
    TestCluster source = start("old", 1, noRetention);
    source.run("topics create t --config retention.ms=7d").done();
    source.run("topics create fresh --config retention.ms=7d").done();
    source.input("k:old\n", "produce t -K : --timestamp 8d --allow-expired").done();
    source.produce("t", "k:new");
    source.produce("fresh", "k:new");
    Path backups = folder.resolve("backups");
    source.run("backup " + backups).done();
    TestCluster target = start("new", 1, noRetention);

    String restore = "restore " + backups + " --prefix restored-";
    assertThat(target.run(restore).refused()).contains("of restored-t;", "--keep-expired");
    assertThat(target.endpoint().describe().topics()).isEmpty();
    target.run(restore + " --keep-expired").done();

    target.run("import --once --from " + source.address).done();
    String finish = "import finish --quiet-time 1ms --from " + source.address;
    assertThat(target.run(finish).err()).contains("old records of t;");
    target.run(finish + " --keep-expired").done();

    for (String prefix : List.of("", "restored-")) {
      assertThat(target.records(prefix + "t")).containsExactly("k:old", "k:new");
      assertThat(configs(target, prefix + "t")).containsPattern("retention.ms +-1");
      assertThat(configs(target, prefix + "fresh")).contains("604800000");
    }
  }

  @Test
  void aRebuildKeepsExpiredRecordsOrRefuses() throws Exception {
    TestCluster old = start("old", 1);
    old.run("topics create t --config retention.ms=7d --config retention.holds=g" + TIERED).done();
    old.input("k:old\n", "produce t -K : --timestamp 8d --allow-expired").done();
    awaitUpload(old, "t", 1);
    old.close();
    TestCluster copy = start("new", 1);

    assertThat(rebuild(copy, " --execute").refused()).contains("old records of t;");
    assertThat(copy.endpoint().describe().topics()).isEmpty();
    rebuild(copy, " --execute --keep-expired").done();

    assertThat(copy.records("t")).containsExactly("k:old");
    assertThat(configs(copy, "t")).containsPattern("retention.ms +-1");
  }

  @Test
  void passwordsAreEncryptedOrTheBackupIsRefused() throws Exception {
    TestCluster cluster = start("old", 1);
    Path backups = folder.resolve("backups");
    Path password = Files.writeString(folder.resolve("password"), "a long password");
    cluster.run("topics create barnabas-connect-configs").done();
    cluster.run("users add alice --password-file " + password).done();

    assertThat(cluster.run("backup " + backups).refused())
        .contains("users' passwords", "passwords of connectors", "--password-file");

    assertThat(backups).doesNotExist();
    cluster.run("backup " + backups + " --password-file " + password).done();
    cluster.run("backup " + folder.resolve("plain") + " --unencrypted").done();
  }

  private static String configs(TestCluster cluster, String topic) {
    return cluster.run("configs describe --topic " + topic).out();
  }
}
