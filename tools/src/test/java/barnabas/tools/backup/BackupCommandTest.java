package barnabas.tools.backup;

import static barnabas.tools.CraftedLogs.batch;
import static barnabas.tools.CraftedLogs.inTransaction;
import static barnabas.tools.CraftedLogs.marker;
import static barnabas.tools.CraftedLogs.records;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.application.Cluster;
import barnabas.client.CommittedOffset;
import barnabas.client.TopicPartition;
import barnabas.client.UserAdmin;
import barnabas.copy.cluster.Endpoint;
import barnabas.tools.Broker;
import barnabas.tools.CommandResult;
import barnabas.tools.TwoClusters;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.transfer.Endpoints;
import barnabas.wire.ExportCredentialsResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `backup` and `restore` with a folder. `workshop/trials/backup_under_load.py` uses S3.
@Tag("slow")
class BackupCommandTest extends TwoClusters {
  @Test
  void anEncryptedBackupRestoresRecordsGroupsUsersAndSettings() throws IOException {
    String password =
        " --password-file " + Files.writeString(folder.resolve("password"), "secret\r\n");
    produce("orders", "a:confidential\nb:2\n");
    addSettings("orders");
    run(source, "configs set --all-brokers log.segment.bytes=2000000").done();
    backup(password).done();
    produce("orders", "c:3\n");
    backup(password).done();

    assertThat(restore("").refused()).contains("is encrypted");
    restore(password).done();

    assertSameRecords("orders");
    assertSame(
        "acls list",
        "quotas describe",
        "configs describe --group workers",
        "configs describe --all-brokers");
    assertThat(credentials(target)).hasSizeGreaterThan(0).isEqualTo(credentials(source));
    assertThat(run(target, "consume orders -g readers").done()).containsExactly("2", "3");
    assertThat(run(target, "consume orders --queue workers -n 2").done()).containsExactly("2", "3");
    target.input("x\n", "produce", "orders").done();
    for (Path pack : packs()) {
      assertThat(new String(Files.readAllBytes(pack), UTF_8)).doesNotContain("confidential");
    }
  }

  @Test
  void aTransactionIsRestoredInAllItsPartitionsOrInNone() {
    logs.create("orders", 2, "delete");
    logs.append(
        "orders",
        0,
        0,
        inTransaction(0, 1, "a:early"),
        inTransaction(1, 2, "a:late"),
        marker(2, 2, true, 2_001),
        batch(3, 1_999, "a:before", "a:at", "a:after"),
        marker(6, 1, true, 2_000),
        batch(7, 3_000, "a:never"));
    logs.append(
        "orders",
        1,
        0,
        inTransaction(0, 2, "a:late"),
        inTransaction(1, 1, "a:early"),
        marker(2, 1, true, 2_000),
        batch(3, 1_999, "a:before", "a:at", "a:after"),
        marker(6, 2, true, 2_001));
    logs.finish("orders");
    backup("").done();

    restore(" --until 1970-01-01T00:00:02Z").done();

    assertThat(records(target, "orders", "%p %o %s"))
        .containsExactly(
            "0 0 early", "0 3 before", "0 4 at", "0 5 after", "1 1 early", "1 3 before", "1 4 at");
    target.input("next\n", "produce", "orders", "-p", "1").done();
    assertThat(records(target, "orders", "%s")).contains("next");
  }

  @Test
  void offsetsInATransactionAreRestoredWithItsRecords() {
    produce("input", "a:1\nb:2\n");
    List<Long> times = new ArrayList<>();
    try (var cluster = Cluster.at(source.address);
        var producer = cluster.producer(Map.of("transactional.id", "copier"))) {
      producer.initTransactions().join();
      for (int done = 1; done <= 2; done++) {
        producer.begin().join();
        producer.send("output", "copy " + done).join();
        producer
            .sendOffsets(
                "copiers", Map.of(new TopicPartition("input", 0), CommittedOffset.of(done)))
            .join();
        producer.commit().join();
        times.add(System.currentTimeMillis());
        backup("").done();
      }
    }

    restore(" --until " + Instant.ofEpochMilli(times.getFirst()) + " --backup " + ids().getLast())
        .done();

    assertThat(records(target, "output", "%s")).containsExactly("copy 1");
    assertThat(run(target, "consume input -g copiers").done()).containsExactly("2");
  }

  @Test
  void aBackupReadsOnlyNewRecordsAndPruningKeepsWhatLaterOnesNeed() throws IOException {
    produce("trimmed", "a:1\n");
    backup("").done();
    produce("orders", "a:1\n");
    backup("").done();
    assertThat(backup("").out()).contains("of which 0 B are new");
    run(source, "topics trim trimmed --to-latest --execute").done();
    produce("trimmed", "a:2\n");
    backup("").done();
    assertThat(packs()).hasSize(3);

    assertThat(offline("prune", "--keep", "1").out()).contains("would delete 3 backups");
    assertThat(ids()).hasSize(4);
    offline("prune", "--keep", "1", "--execute").done();

    assertThat(ids()).hasSize(1);
    assertThat(packs()).hasSize(2);
    restore("").done();
    assertSameRecords("trimmed");
    assertSameRecords("orders");
  }

  @Test
  void aSmallTopicDoesNotKeepTheDeletedRecordsOfALargeOne() throws IOException {
    run(source, "topics create small --partitions 16 --config cleanup.policy=compact").done();
    run(source, "topics create large --partitions 1 --config compression.type=uncompressed").done();
    produce("small", String.join("", IntStream.range(0, 99).mapToObj(n -> n + ":1\n").toList()));
    produce("large", ("a:" + "x".repeat(10_000) + "\n").repeat(300));
    backup("").done();
    run(source, "topics trim large --to-latest --execute").done();
    backup("").done();

    offline("prune", "--keep", "1", "--execute").done();

    assertThat(packs()).allMatch(pack -> pack.toFile().length() <= 1 << 20);
    restore("").done();
    assertSameRecords("small");
  }

  @Test
  void damageIsFoundAndARestoreContinuesOnceItIsRepaired() throws IOException {
    produce("orders", "a:1\n");
    backup("").done();
    produce("orders", "b:2\n");
    backup("").done();
    Path pack = packs().getLast();
    byte[] intact = Files.readAllBytes(pack);
    byte[] damaged = intact.clone();
    damaged[7]++;
    Files.write(pack, damaged);

    CommandResult verified = offline("verify");
    assertThat(verified.code()).isOne();
    assertThat(verified.out())
        .contains(ids().getFirst() + " is intact", ids().getLast() + " is damaged", "topic orders");
    assertThat(restore("").err()).contains("is damaged");
    assertThat(target.input("x\n", "produce", "orders").err())
        .contains("being imported or restored");

    Files.write(pack, intact);
    offline("verify").done();
    restore("").done();
    assertSameRecords("orders");
  }

  @Test
  void aDamagedManifestHidesNoOtherBackup() throws IOException {
    produce("orders", "a:1\n");
    backup("").done();
    backup("").done();
    List<String> ids = ids();
    Files.writeString(Path.of(place() + "/backups/" + ids.getLast()), "damaged");

    CommandResult listed = offline("list");
    assertThat(listed.code()).isOne();
    assertThat(listed.out()).contains(ids.getFirst());
    assertThat(listed.err()).contains(ids.getLast() + " is damaged");
    backup("").done();
    assertThat(restore(" --until 2001-01-01T00:00:00Z").refused()).contains("no records up to");
    restore("").done();
    assertSameRecords("orders");
  }

  @Test
  void aClusterThatHasLostRecordsDoesNotReplaceTheirBackup() throws Exception {
    Path data = folder.resolve("data");
    Path older = folder.resolve("older");
    try (var first = new Broker(data)) {
      first.input("a\n", "produce", "orders", "-p", "0").done();
    }
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.toList()) {
        Files.copy(file, older.resolve(data.relativize(file)));
      }
    }
    try (var second = new Broker(data)) {
      second.input("b\n", "produce", "orders", "-p", "0").done();
      run(second, "backup " + place()).done();
    }

    try (var behind = new Broker(older)) {
      assertThat(run(behind, "backup " + place()).refused())
          .contains("does not know the last backup");
      run(behind, "backup --full " + place()).done();
    }
  }

  @Test
  void aBackupDoesNotBuildOnAPackThatWasCutShort() throws IOException {
    produce("orders", "a:1\n");
    backup("").done();
    Files.write(packs().getLast(), new byte[1]);

    assertThat(backup("").refused()).contains("cut short");
  }

  @Test
  void aRestoreUpToATimeWarnsOfATimestampFromTheFuture() {
    logs.create("orders", 1, "delete");
    logs.append(
        "orders", 0, 0, batch(0, 1_000, "a:1"), batch(1, 99_000, "b:2"), batch(2, 2_000, "c:3"));
    logs.finish("orders");
    backup("").done();

    assertThat(restore(" --dry-run --until 1970-01-01T00:00:03Z").err())
        .contains("left out of orders-0 at offset 1")
        .doesNotContain("later than this backup");
    assertThat(restore(" --dry-run --until 2999-01-01T00:00:00Z").err())
        .contains("the chosen time is later than this backup");
  }

  @Test
  void twoFirstBackupsAtOnceUseTheSameKey() throws IOException {
    String password = " --password-file " + Files.writeString(folder.resolve("password"), "secret");
    produce("orders", "a:1\n");

    var other = CompletableFuture.supplyAsync(() -> backup(password));
    backup(password).done();
    other.join().done();

    offline("verify", password.strip().split(" ", -1)).done();
  }

  @Test
  void neitherCommandReplacesWhatExists() throws IOException {
    produce("orders", "a:1\n");
    backup("").done();

    assertThat(run(source, "restore " + place()).refused()).contains("these topics exist: orders");
    run(source, "restore " + place() + " --topics orders --prefix old-").done();
    assertThat(records(source, "old-orders", "%o %s")).containsExactly("0 1");
    assertThat(run(target, "backup " + place()).refused()).contains("another cluster");
    assertThat(run(source, "backup " + folder).refused()).contains("is not empty");
    assertThat(run(target, "restore " + folder.resolve("none")).refused())
        .contains("has no backups");
    assertThat(
            backup(" --password-file " + Files.writeString(folder.resolve("password"), "x"))
                .refused())
        .contains("is not encrypted");
  }

  @Test
  void singleTopicsDoNotDisplaceTheBackupsOfAllAndAnImportIsLeftOut() {
    produce("orders", "a:1\n");
    logs.create("importing", 1, "delete");

    assertThat(backup("").err())
        .contains("left out until their import or restore is finished: importing");
    assertThat(backup(" --topics orders --full").refused()).contains("are of all topics");
    assertThat(backup(" --exclude orders").refused()).contains("--full");
    assertThat(ids()).hasSize(1);
  }

  @Test
  void aRestoreIntoAClusterInUseBringsNoRevokedPermissionBack() {
    produce("orders", "a:1\n");
    produce("other", "a:1\n");
    addSettings("orders");
    backup(" --unencrypted").done();
    run(source, "acls remove --user alice").done();
    run(source, "topics delete orders").done();

    CommandResult result = run(source, "restore " + place() + " --exclude other,workers.dlq");

    result.done();
    assertThat(result.err()).contains("only --settings");
    assertThat(run(source, "acls list").out()).doesNotContain("alice");
    assertThat(records(source, "orders", "%s")).containsExactly("1");
  }

  @Test
  void aRestoreUpToATimeNamesTheBackupThatHasDeletedRecords() {
    produce("orders", "a:1\n");
    backup("").done();
    Instant beforeDeletion = Instant.ofEpochMilli(System.currentTimeMillis());
    run(source, "topics trim orders --to-latest --execute").done();
    backup("").done();

    assertThat(
            restore(" --dry-run --until " + beforeDeletion + " --backup " + ids().getLast()).err())
        .contains("records of orders were deleted", "the backup " + ids().getFirst());
  }

  private Path place() {
    return folder.resolve("backups");
  }

  private CommandResult backup(String options) {
    return run(source, "backup " + place() + options);
  }

  private CommandResult restore(String options) {
    return run(target, "restore " + place() + options);
  }

  private CommandResult offline(String command, String... options) {
    return CommandResult.of(
        "",
        Stream.concat(Stream.of("backup", command, place().toString()), Stream.of(options))
            .toArray(String[]::new));
  }

  private List<String> ids() {
    return offline("list").done().stream().skip(1).map(line -> line.split(" ", -1)[0]).toList();
  }

  private List<Path> packs() throws IOException {
    try (Stream<Path> files = Files.list(place().resolve("data"))) {
      return files.sorted().toList();
    }
  }

  private static List<ExportCredentialsResponse.ExportedCredential> credentials(Broker broker) {
    var options = new ConnectionOptions();
    options.bootstrap = broker.address;
    try (Endpoint endpoint = Endpoints.patient(options, _ -> {})) {
      ExportCredentialsResponse all =
          endpoint.ask((one, reply) -> new UserAdmin(one).export(reply));
      return all.credentials();
    }
  }
}
