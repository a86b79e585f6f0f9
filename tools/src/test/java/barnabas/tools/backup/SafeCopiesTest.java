package barnabas.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tools.CommandResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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

  @Test
  void aCopyKeepsItsAclsOrIsRefused() throws Exception {
    String[] secured = {
      "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users", "User:ANONYMOUS"
    };
    TestCluster source = start("old", 1, secured);
    upload(source, "pay", "k:v");
    source.run("acls add --deny --user eve --operation read --topic pay").done();
    String restore = "restore " + folder.resolve("backups");
    source.run("backup " + folder.resolve("backups")).done();
    TestCluster open = start("open", 1);
    String from = " --from " + source.address;

    for (String command : List.of(restore, "import --once" + from)) {
      assertThat(open.run(command).refused()).contains("no authorizer", "--without-acls");
    }
    assertThat(source.run(restore + " --prefix old-").refused()).contains("of old-pay", "DENY");
    assertThat(open.endpoint().describe().topics()).isEmpty();
    source.run("acls add --deny --user eve --operation read --topic-prefix old-").done();
    source.run(restore + " --prefix old-").done();
    open.run(restore + " --without-acls").done();
  }

  @Test
  void aRestoreUpToATimeHasAllItsRecordsAndOffsetsOrIsRefused() throws Exception {
    TestCluster source = start("old", 1);
    source.input("1000\ta\n900000\tb\n2000\tc\n", "produce mixed --fields timestamp,value").done();
    source.input("1000\ta\n900000\tb\n", "produce read --fields timestamp,value").done();
    source.run("consume read --group late").done();
    source.run("backup " + folder.resolve("backups")).done();
    TestCluster target = start("new", 1);
    String restore = "restore " + folder.resolve("backups") + " --until ";

    assertThat(target.run(restore + "1970-01-01T00:00:03Z").refused())
        .contains("mixed-0 at offset 1", "the groups late", "--allow-incomplete");
    assertThat(target.run(restore + "2999-01-01T00:00:00Z").refused()).contains("later than");
    assertThat(target.endpoint().describe().topics()).isEmpty();
    target.run(restore + "1970-01-01T00:00:03Z --topics read --prefix old-").done();
    target.run(restore + "1970-01-01T00:00:03Z --allow-incomplete").done();
  }

  @Test
  void anImportWithAKnownGapIsNeitherFinishedNorBackedUpWithoutAnError() throws Exception {
    TestCluster source = start("old", 1);
    TestCluster target = start("new", 1);
    source.produce("t", "k:1");
    target.run("import --once --from " + source.address).done();
    String finish = "import finish --quiet-time 1ms --from " + source.address;
    source.produce("t", "k:2");
    source.produce("t", "k:3");
    source.run("topics trim t --to-offset 2 --execute").done();
    source.run("groups reset g --topic t --to-earliest --execute").done();

    CommandResult backup = target.run("backup " + folder.resolve("backups"));
    assertThat(backup.code()).isOne();
    assertThat(backup.err()).contains("is finished: t");
    target.run("backup " + folder.resolve("others") + " --exclude t").done();
    assertThat(target.run(finish).refused()).contains("t-0", "--allow-incomplete");
    try (var client = source.client();
        var consumer = client.consumer(Map.of("group.id", "g"))) {
      consumer.subscribe("t");
      assertThat(consumer.poll(Duration.ofMinutes(1))).hasSize(1);

      CommandResult running = target.run(finish + " --allow-incomplete");
      assertThat(running.code()).isOne();
      assertThat(running.err()).contains("the groups g", "--allow-repeats");
      target.run(finish + " --allow-repeats").done();
    }
  }

  @Test
  void nothingIsPrunedBesideARunningBackup() throws Exception {
    TestCluster cluster = start("old", 1);
    Path backups = folder.resolve("backups");
    for (int i = 0; i < 3; i++) {
      cluster.run("backup " + backups).done();
    }
    try (var manifests = Files.list(backups.resolve("backups"))) {
      Files.move(manifests.max(Path::compareTo).orElseThrow(), backups.resolve("unfinished"));
    }
    String prune = "backup prune " + backups + " --keep 1 --execute";

    assertThat(CommandResult.of("", prune.split(" ")).refused()).contains("--allow-unfinished");
    CommandResult.of("", (prune + " --allow-unfinished").split(" ")).done();
  }

  @Test
  void aDrainIntoFewerRacksIsRefused() throws Exception {
    TestCluster cluster = start("racks", 3, "broker.rack", "a");
    cluster.stop(3);
    cluster.set("broker.rack", "b");
    cluster.start(3);
    cluster.await(
        "the rack",
        () ->
            cluster.run("cluster describe --json").out().contains("\"b\"")
                && cluster.run("cluster wait --hold 1s").code() == 0);
    cluster.run("topics create t --replication-factor 2").done();

    CommandResult drain = cluster.run("cluster drain 3 --execute");

    assertThat(drain.code()).isOne();
    assertThat(drain.err()).contains("--allow-fewer-racks");
    cluster.run("cluster drain 3 --execute --allow-fewer-racks").done();
  }

  private static String configs(TestCluster cluster, String topic) {
    return cluster.run("configs describe --topic " + topic).out();
  }
}
