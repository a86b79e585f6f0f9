package barnabas.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tools.CommandResult;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Only the cluster that made the last backup adds to it, and pruning deletes only what it
/// understands.
@Tag("slow")
class BackupOwnerTest extends BackupFixture {
  private static final String COPY = "does not know the last backup";

  @Test
  void aCloneWithMoreRecordsAddsNothingToTheOriginalsBackups() throws Exception {
    source.produce("t", "a:1");
    backup("").done();
    try (TestCluster clone = cloneSource()) {
      backup("").done();
      clone.produce("t", "clone:1");
      List<Path> before = files("");

      assertThat(clone.run("backup " + place()).refused()).contains(COPY);

      assertThat(files("")).isEqualTo(before);
    }
    assertThat(backup("").out()).contains("of which 0 B");
  }

  @Test
  void theBackupsOfACopyDoNotPruneThoseOfTheOriginal() throws Exception {
    source.produce("t", "a:1");
    try (TestCluster clone = cloneSource()) {
      source.produce("t", "b:1");
      backup("").done();
      clone.run("backup --full " + place()).done();
      clone.run("backup " + place()).done();
    }
    String original = files("backups").getFirst().getFileName().toString();

    assertThat(prune("").out()).contains("deleted 1 backup");

    restore(" --backup " + original).done();
    assertThat(target.records("t")).containsExactly("a:1", "b:1");
    assertThat(backup("").refused()).contains(COPY);
    prune(" --force").done();
    assertThat(files("backups")).hasSize(2);
    prune(" --as-one-history").done();
    assertThat(files("backups")).hasSize(1);
  }

  @Test
  void failedAndOverlappingBackupsLeaveTheClusterTheOwner() throws Exception {
    source.produce("t", "a:1");
    backup("").done();
    Path pack = files("data").getFirst();
    Files.move(pack, folder.resolve("aside"));
    assertThat(backup("").refused()).contains("missing");
    Files.move(folder.resolve("aside"), pack);

    List<Path> places = List.of(place(), place(), folder.resolve("b"), folder.resolve("c"));
    for (int round = 0; round < 3; round++) {
      places.stream()
          .map(
              each ->
                  CompletableFuture.supplyAsync(
                      () -> source.run("backup " + each), Thread.ofPlatform()::start))
          .toList()
          .forEach(run -> run.join().done());
    }

    assertThat(backup("").out()).contains("of which 0 B");
  }

  @Test
  void pruningKeepsWhatAMissingOrDamagedManifestMayNeed() throws Exception {
    source.produce("t", "a:1");
    IntStream.range(0, 4).forEach(_ -> backup(" --full").done());
    List<Path> manifests = files("backups");
    Files.delete(manifests.get(0));
    Files.writeString(manifests.get(1), "damaged");

    assertThat(prune("").refused()).contains("is damaged", "--force");
    assertThat(files("data")).hasSize(4);
    Files.delete(manifests.get(1));
    assertThat(prune("").err()).contains("no backup names");
    assertThat(files("data")).hasSize(3);

    prune(" --force").done();
    assertThat(files("data")).hasSize(1);
  }

  @Test
  void pruningKeepsAnOldBackupWhileTheNewOneLacksItsRecords() throws Exception {
    source.produce("t", "a:1");
    backup("").done();
    backup(" --full").done();
    Files.delete(files("data").getLast());

    assertThat(prune("").refused()).contains("missing or cut short");

    assertThat(files("backups")).hasSize(2);
  }

  @Test
  void aMissingRemoteObjectEndsABackupWithItsName() throws Exception {
    Map<String, String> settings =
        Map.of(
            "remote.log.storage.url", folder.resolve("store").toString(),
            "remote.log.manager.task.interval.ms", "50",
            "log.retention.check.interval.ms", "50");
    try (var tiered = new TestCluster(folder.resolve("tiered"), 1, settings)) {
      tiered
          .run("topics create t --config remote.storage.enable=true --config local.retention.ms=1")
          .done();
      tiered.produce("t", "a:1");
      tiered.await(
          "the upload",
          () -> tiered.run("topics describe t --json").out().matches("(?s).*onlyRemote\": ?1.*"));
      Path object =
          walk(folder.resolve("store").toFile())
              .filter(each -> each.toString().endsWith(".data"))
              .findFirst()
              .orElseThrow();
      tiered.restart(() -> Files.delete(object));

      assertThat(tiered.run("backup " + place()).refused())
          .contains("t-0", object.getFileName().toString(), "missing");
    }
  }

  private TestCluster cloneSource() throws Exception {
    source.copyFolders();
    Files.move(
        folder.resolve("source/copy"),
        Files.createDirectory(folder.resolve("clone")).resolve("data"));
    return new TestCluster(folder.resolve("clone"), 1, Map.of());
  }

  private CommandResult prune(String options) {
    return CommandResult.of(
        "", ("backup prune " + place() + " --keep 1 --execute" + options).split(" ", -1));
  }

  private List<Path> files(String subfolder) {
    return walk(place().resolve(subfolder).toFile()).sorted().toList();
  }

  private static Stream<Path> walk(File file) {
    return file.listFiles() instanceof File[] entries
        ? Stream.of(entries).flatMap(BackupOwnerTest::walk)
        : Stream.of(file.toPath());
  }
}
