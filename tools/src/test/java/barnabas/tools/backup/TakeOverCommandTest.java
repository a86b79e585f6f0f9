package barnabas.tools.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.ProducerRecord;
import barnabas.tools.CommandResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Copies, restores and reused ids, with the commands that an operator runs.
@Tag("slow")
class TakeOverCommandTest extends TieredClusters {
  private static final String NOT_THE_OWNER = "This cluster is not the owner";

  @Test
  void aCopyThatStartsWhileTheOriginalIsStoppedChangesNothing() throws Exception {
    TestCluster original = start("old", 1);
    upload(original, "t", "a:1");
    original.close();
    TestCluster.copy(folder.resolve("old"), folder.resolve("copy"));
    List<Path> objects = objects("old", "");

    TestCluster copy = start("copy", 1, "cluster.id", "old");
    copy.run("topics delete t").done();
    awaitRefusal(copy);

    assertThat(objects("old", "")).isEqualTo(objects);
    original.restart(() -> {});
    original.produce("t", "b:2");
    awaitUpload(original, "t", 2);
    assertThat(original.records("t")).containsExactly("a:1", "b:2");
    assertThat(takeOver(copy, "").out()).contains("lost: all records of t, which was deleted");
    assertThat(takeOver(copy, " --execute --force").refused()).contains("still runs");
  }

  @Test
  void aRehearsalOfASingleNodeHasAnIdOfItsOwn() throws Exception {
    TestCluster original = start("old", 1);
    upload(original, "t", "a:1");
    original.restart(() -> TestCluster.copy(folder.resolve("old"), folder.resolve("copy")));
    Path directory = folder.resolve("copy/data/node-1");

    CommandResult.of("", "cluster", "recover", directory.toString(), "--rehearsal", "--execute")
        .done();
    TestCluster copy = start("copy", 1, "cluster.id", "old-rehearsal");

    assertThat(copy.records("t")).containsExactly("a:1");
    copy.run("topics delete t").done();
    copy.await("the purge", () -> objects("old-rehearsal", ".manifest").isEmpty());
    assertThat(objects("old", ".data")).hasSize(1);
    assertThat(original.records("t")).containsExactly("a:1");
  }

  @Test
  void aRehearsalCannotTakeOverTheOriginalsObjects() throws Exception {
    TestCluster original = start("old", 1);
    upload(original, "t", "a:1");
    original.close();
    TestCluster.copy(folder.resolve("old"), folder.resolve("copy"));
    Path directory = folder.resolve("copy/data/node-1");
    CommandResult.of("", "cluster", "recover", directory.toString(), "--rehearsal", "--execute")
        .done();

    TestCluster copy = start("copy", 1, "cluster.id", "old-rehearsal");

    // Until its leader has a manifest, the command acts on the rehearsal's own folder.
    copy.await(
        "the refusal", () -> takeOver(copy, " --execute --force").err().contains("is a rehearsal"));
    assertThat(copy.records("t")).containsExactly("a:1");
    assertThat(objects("old", ".manifest")).isNotEmpty();
  }

  @Test
  void anotherPathIsNotTakenForTheStore() throws Exception {
    TestCluster cluster = start("old", 1);
    cluster.run("topics create t" + TIERED).done();
    cluster.await("the first token", () -> !objects("old", ".owner").isEmpty());
    cluster.copyFolders();
    cluster.produce("t", "a:1");
    awaitUpload(cluster, "t", 1);
    String mistyped = "cluster take-over " + folder.resolve("stroe");
    assertThat(cluster.run(mistyped).refused()).contains("is not this cluster's store");
    cluster.rollBack();
    awaitRefusal(cluster);

    assertThat(cluster.run(mistyped + " --execute --force").refused())
        .contains("is not this cluster's store");

    cluster.run("cluster take-over --execute").done();
    assertThat(cluster.records("t")).containsExactly("a:1");
  }

  @Test
  void aClusterAndItsRebuiltSuccessorAreNeverBothOwners() throws Exception {
    TestCluster old = start("old", 1);
    upload(old, "t", "a:1");
    old.await("the state", () -> plan().contains("\"end\":1"));
    TestCluster copy = start("new", 1);
    rebuild(copy, " --execute").done();
    copy.await(
        "the refusal", () -> takeOver(copy, " --execute --force").refused().contains("still runs"));

    old.restart(() -> takeOver(copy, " --execute").done());

    old.await("the warning", () -> old.run("cluster").out().contains("cluster new was rebuilt"));
    for (String options : List.of("", " --execute --force")) {
      assertThat(takeOver(old, options).refused()).contains("cluster new has taken over");
    }
    assertThat(copy.records("t")).containsExactly("a:1");
  }

  @Test
  void aDiskFromAnEarlierTimeAdoptsRecordsAndTopics() throws Exception {
    TestCluster cluster = start("old", 1);
    upload(cluster, "t", "a:1");
    cluster.copyFolders();
    cluster.produce("t", "b:2");
    awaitUpload(cluster, "t", 2);
    upload(cluster, "later", "c:3");
    cluster.rollBack();
    awaitRefusal(cluster);

    assertThat(takeOver(cluster, " --execute").done())
        .contains(
            "t-0 adopts offsets 0 to 1 from the store", "the topic later is added from the store");

    assertThat(cluster.records("t")).containsExactly("a:1", "b:2");
    assertThat(cluster.records("later")).containsExactly("c:3");
    cluster.produce("t", "d:4");
    awaitUpload(cluster, "t", 3);
    cluster.await("the health", () -> !cluster.run("cluster").out().contains(NOT_THE_OWNER));
    assertThat(takeOver(cluster, " --execute").refused()).contains("nothing to take over");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDiskFromAnEarlierTimeAdoptsSchemasUnlessTheirIdsAreTaken(boolean reusesId)
      throws Exception {
    TestCluster cluster = start("old", 1, "schema.registry.listener", "127.0.0.1:0");
    upload(cluster, "t", "a:1");
    register(cluster, "first", "int");
    cluster.copyFolders();
    register(cluster, "second", "long");
    cluster.await("the copy of the schemas", () -> isStored("/schemas/", "second"));
    cluster.rollBack();
    awaitRefusal(cluster);

    if (reusesId) {
      register(cluster, "third", "string");
      assertThat(takeOver(cluster, "").out()).contains("lost: the other cluster's schemas");
    } else {
      takeOver(cluster, " --execute").done();
      assertThat(cluster.run("schemas list").out()).contains("first", "second");
    }
  }

  @Test
  void theMissingObjectsOfAnAddedTopicAreNamed() throws Exception {
    TestCluster cluster = start("old", 1);
    upload(cluster, "t", "a:1");
    cluster.copyFolders();
    List<Path> before = objects("old", ".data");
    upload(cluster, "later", "b:lost");
    Path lost =
        objects("old", ".data").stream()
            .filter(each -> !before.contains(each))
            .findAny()
            .orElseThrow();
    cluster.produce("later", "c:kept");
    awaitUpload(cluster, "later", 2);
    cluster.rollBack();
    awaitRefusal(cluster);
    Files.delete(lost);

    assertThat(takeOver(cluster, " --execute").out()).contains("lost: later-0: offsets 0 to 0");
    takeOver(cluster, " --execute --force").done();

    assertThat(cluster.records("later")).containsExactly("c:kept");
  }

  @Test
  void recordsThatTheStoreWouldReplaceAreNamedAndNeedForce() throws Exception {
    TestCluster cluster = start("old", 1);
    upload(cluster, "t", "a:1");
    cluster.copyFolders();
    cluster.produce("t", "b:2");
    awaitUpload(cluster, "t", 2);
    cluster.await("the sweep", () -> objects("old", ".manifest").size() == 1);
    cluster.rollBack();
    cluster.produce("t", "b:other");
    awaitRefusal(cluster);

    CommandResult refused = takeOver(cluster, " --execute");

    assertThat(refused.out()).contains("lost: t-0: this cluster's records at offsets 1 to 1");
    assertThat(refused.refused()).contains("--force");
    takeOver(cluster, " --execute --force").done();
    assertThat(cluster.records("t")).containsExactly("a:1", "b:2");
  }

  @Test
  void aCompactedTopicGoesOnWithoutAMissingObject() throws Exception {
    TestCluster cluster = start("old", 1);
    cluster
        .run(
            "topics create t --config cleanup.policy=compact --config min.compaction.lag.ms=3600000"
                + TIERED)
        .done();
    cluster.produce("t", "a:lost");
    cluster.await("the local deletion", () -> listOffset(cluster, "t", -4) == 1);
    Path lost = objects("old", ".data").getFirst();
    cluster.produce("t", "b:kept");
    awaitUpload(cluster, "t", 2);
    Files.delete(lost);

    assertThat(takeOver(cluster, " --execute").out()).contains("lost: t-0: offsets 0 to 0");
    takeOver(cluster, " --execute --force").done();

    assertThat(cluster.records("t")).containsExactly("b:kept");
  }

  @Test
  void aRebuildGetsOnlyTheTopicsOfTheNamedOrigin() throws Exception {
    TestCluster first = start("old", 1);
    upload(first, "t", "a:1", "b:2");
    first.await("the state", () -> plan().contains("\"end\":2"));
    first.close();
    String origin = store().resolve("old/state").toFile().list()[0];
    TestCluster second =
        start("second", 1, "cluster.id", "old", "remote.log.state.interval.ms", "0");
    upload(second, "t", "c:other");
    second.close();

    TestCluster copy = start("new", 1);
    rebuild(copy, " --execute --from old/" + origin).done();

    assertThat(copy.records("t")).containsExactly("a:1", "b:2");
  }

  @Test
  void aRebuildRefusesAnIdThatHasObjectsOfItsTopics() throws Exception {
    TestCluster old = start("old", 1);
    upload(old, "t", "a:1");
    old.await("the state", () -> plan().contains("\"end\":1"));
    TestCluster rehearsal = start("standby", 1);
    rebuild(rehearsal, " --execute --from old").done();
    rehearsal.close();

    TestCluster again = start("again", 1, "cluster.id", "standby");

    assertThat(rebuild(again, " --execute --from old").refused())
        .contains("an earlier cluster with the id standby has left objects of t");
  }

  @Test
  void objectsWithoutTheirManifestAreNotDeletedWithoutForce() throws Exception {
    TestCluster old = start("old", 1);
    upload(old, "t", "a:1");
    old.await("the state", () -> plan().contains("\"end\":1"));
    old.close();
    for (Path manifest : objects("old", ".manifest")) {
      Files.delete(manifest);
    }
    TestCluster copy = start("new", 1);
    rebuild(copy, " --execute --skip-damaged").done();

    copy.await("the refusal", () -> !takeOver(copy, " --execute").refused().contains("not stored"));

    assertThat(takeOver(copy, " --execute").refused()).contains("no manifest names", "--force");
    assertThat(objects("old", ".data")).hasSize(1);
  }

  @Test
  void aTransactionThatWasUploadedInPartIsAbortedByARebuild() throws Exception {
    uploadAPartOfATransaction();

    TestCluster copy = start("new", 1);
    rebuild(copy, " --execute").done();

    assertThat(listOffset(copy, "t", -1)).isBetween(4L, 31L);
    assertThat(copy.run("consume t --isolation-level read_committed --format %o\\n").done())
        .containsExactly("0");
  }

  @Test
  void aDamagedObjectDoesNotKeepSuchAPartitionWithoutALeader() throws Exception {
    uploadAPartOfATransaction();
    Path last =
        objects("old", ".data").stream()
            .max(Comparator.comparing(each -> each.toFile().length()))
            .orElseThrow();
    Files.write(last, new byte[(int) Files.size(last)]);

    TestCluster copy = start("new", 1);
    rebuild(copy, " --execute").done();

    assertThat(listOffset(copy, "t", -1)).isBetween(4L, 31L);
  }

  private void uploadAPartOfATransaction() throws Exception {
    TestCluster old = start("old", 1);
    old.run("topics create t --config segment.bytes=1048576" + TIERED).done();
    old.run("topics create last").done();
    old.await("the state", () -> plan().contains("\"last\""));
    // The second object would take this limit minutes.
    old.run("configs set --all-brokers remote.log.manager.copy.max.bytes.per.second=5000").done();
    try (var client = old.client();
        var producer = client.producer(Map.of("transactional.id", "writer"))) {
      producer.initTransactions().join();
      for (int records : List.of(1, 30)) {
        producer.begin().join();
        for (int i = 0; i < records; i++) {
          producer
              .send(ProducerRecord.of("t", null, ByteBuffer.allocate(records == 1 ? 1 : 100_000)))
              .join();
        }
        producer.commit().join();
      }
    }
    old.await("a part of the upload", () -> listOffset(old, "t", -5) > 2);
    old.close();
  }

  private void register(TestCluster cluster, String subject, String type) throws IOException {
    Path file = Files.writeString(folder.resolve(type + ".avsc"), '"' + type + '"');
    cluster.run("schemas register " + subject + " " + file).done();
  }

  private boolean isStored(String folderName, String text) {
    try {
      for (Path object : objects("old", "")) {
        if (object.toString().contains(folderName)
            && Files.readString(object, ISO_8859_1).contains(text)) {
          return true;
        }
      }
      return false;
    } catch (NoSuchFileException replaced) {
      return false;
    } catch (IOException cause) {
      throw new UncheckedIOException(cause);
    }
  }

  private CommandResult takeOver(TestCluster cluster, String options) {
    return cluster.run("cluster take-over " + store() + options);
  }

  private static void awaitRefusal(TestCluster cluster) {
    cluster.await("the warning", () -> cluster.run("cluster").out().contains(NOT_THE_OWNER));
  }
}
