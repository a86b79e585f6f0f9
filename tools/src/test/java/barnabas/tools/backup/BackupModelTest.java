package barnabas.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.tools.CommandResult;
import barnabas.tools.backup.ClusterChanges.Change;
import com.github.difflib.DiffUtils;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Changes a cluster at random, and backs it up and imports it in between. Each backup is restored
/// into an empty and into a used cluster. The source is the model: clients must see the same in
/// each copy, and its queue must go on alike.
///
/// `-Dbarnabas.seeds=` and `-Dbarnabas.firstSeed=` select the seeds, which decide the changes but
/// not the threads' timing.
@Tag("slow")
class BackupModelTest {
  private static final int ROUNDS = 3;
  private static final int CHANGES_PER_ROUND = 2;

  @TempDir Path folder;
  private final List<Change> history = new ArrayList<>();
  private final Set<Change> sinceCopy = EnumSet.noneOf(Change.class);

  static LongStream seeds() {
    long first = Long.getLong("barnabas.firstSeed", 0);
    return LongStream.range(first, first + Long.getLong("barnabas.seeds", 1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyCopyShowsWhatItsSourceDid(long seed) throws Exception {
    var random = new Random(new SplittableRandom(seed).nextLong());
    List<Change> left = new ArrayList<>(List.of(Change.values()));
    Collections.shuffle(left, random);
    try (var source = cluster("source", 3, random);
        var used = cluster("used", 1, random);
        var imported = cluster("imported", 1, random);
        var usedClient = used.client();
        var importedClient = imported.client()) {
      Producer ofUsed = producerOf(usedClient);
      Producer ofImported = random.nextBoolean() ? producerOf(importedClient) : null;
      var changes = new ClusterChanges(source, random, () -> copy(source, imported));
      changes.traffic();
      copy(source, imported);
      for (int round = 0; round < ROUNDS; round++) {
        for (int i = 0; i < CHANGES_PER_ROUND; i++) {
          history.add(left.removeLast());
          changes.apply(history.getLast());
          sinceCopy.add(history.getLast());
          changes.traffic();
        }
        copy(source, imported);
        try (var empty = cluster("empty" + round, round == 1 ? 3 : 1, random)) {
          compareRestores(source, List.of(empty, used));
        }
        new ClientView(used).assertCommits(ofUsed, "used");
        deleteCopies(used);
        used.run("groups delete q").done();
        used.run("configs delete --group q errors.deadletterqueue.copy.record.enable").done();
      }
      copy(source, imported);
      imported
          .run("import finish --allow-redelivery --quiet-time 1ms --from " + source.address)
          .done();
      assertThat(imported.run("queues resend q --topic jobs"))
          .isEqualTo(source.run("queues resend q --topic jobs"));
      new ClientView(imported)
          .assertCommits(ofImported == null ? producerOf(importedClient) : ofImported, "imported");
      compareBackupUnderLoad(source, used);
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError("seed " + seed + " after " + history, failure);
    }
  }

  /// Both commands may refuse only after a change that explains it. Their advice is then followed.
  private void copy(TestCluster source, TestCluster imported) {
    boolean hasLost = sinceCopy.stream().anyMatch(Change::losesRecords);
    CommandResult backup = source.run("backup " + place());
    ((hasLost && backup.err().contains("has lost records"))
                || (sinceCopy.contains(Change.ROLLBACK)
                    && backup.err().contains("does not know the last"))
            ? source.run("backup --full " + place())
            : backup)
        .done();

    // An import does not lower offsets.
    if (imported.run("groups list").out().contains("readers")) {
      imported.run("groups delete readers").done();
    }
    String command = "import --once --from " + source.address;
    CommandResult result = imported.run(command);
    if (((hasLost || sinceCopy.contains(Change.PURGE))
            && result.err().contains("no longer has the records"))
        || (sinceCopy.contains(Change.RECREATE) && result.err().contains("has recreated them"))) {
      deleteCopies(imported);
      result = imported.run(command);
    }
    result.done();
    assertSame("the import", new ClientView(imported).read(), new ClientView(source).read());
    sinceCopy.clear();
  }

  private void compareRestores(TestCluster source, List<TestCluster> targets) {
    String lastJob = "last" + history.size();
    List<String> records = new ClientView(source).read();
    List<String> jobs = new ClientView(source).finishJobs(lastJob);
    for (TestCluster target : targets) {
      target.run("restore " + place()).done();

      assertSame("the restore", new ClientView(target).read(), records);
      assertThat(new ClientView(target).finishJobs(lastJob))
          .as("the restored queue")
          .containsExactlyElementsOf(jobs);
    }
  }

  /// Takes a backup while transactions commit, and restores it whole and up to an earlier time.
  private void compareBackupUnderLoad(TestCluster source, TestCluster target) {
    List<String> before = new ClientView(source).read();
    Instant time = Instant.ofEpochMilli(System.currentTimeMillis());
    source.await("a later time", () -> System.currentTimeMillis() > time.toEpochMilli());
    List<String> written = new ArrayList<>();
    try (var client = source.client();
        var producer = client.producer(Map.of("transactional.id", "load"))) {
      producer.initTransactions().join();
      commitNext(producer, written);
      var backup = CompletableFuture.supplyAsync(() -> source.run("backup " + place()));
      while (!backup.isDone()) {
        commitNext(producer, written);
      }
      backup.join().done();
    }

    target.run("restore --allow-incomplete --until " + time + " " + place()).done();
    assertSame("the restore with --until", new ClientView(target).read(), before);
    deleteCopies(target);
    target.run("restore " + place()).done();

    List<List<String>> restored =
        ClusterChanges.TOPICS.stream()
            .map(
                topic -> target.records(topic).stream().filter(written::contains).sorted().toList())
            .toList();
    assertThat(restored)
        .as("whole transactions")
        .containsOnly(written.subList(0, Math.max(1, restored.getFirst().size())));
  }

  private static void commitNext(Producer producer, List<String> written) {
    String value = "load%06d".formatted(written.size());
    producer.begin().join();
    ClusterChanges.TOPICS.forEach(topic -> producer.send(topic, value, value).join());
    producer.commit().join();
    written.add(value + ":" + value);
  }

  private static void assertSame(String what, List<String> copy, List<String> original) {
    assertThat(DiffUtils.diff(original, copy).getDeltas()).as(what).isEmpty();
  }

  /// It has its cluster's first producer id, like a producer of the source.
  private static Producer producerOf(Cluster client) {
    Producer producer = client.producer(Map.of("transactional.id", "own"));
    producer.initTransactions().join();
    producer.begin().join();
    producer.send("own", "own").join();
    producer.commit().join();
    return producer;
  }

  private static void deleteCopies(TestCluster cluster) {
    cluster
        .run("topics delete --force " + String.join(" ", new ClientView(cluster).topics().keySet()))
        .done();
  }

  private TestCluster cluster(String name, int nodes, Random random) throws Exception {
    return new TestCluster(
        folder.resolve(name),
        nodes,
        Map.of(
            "default.replication.factor",
            Integer.toString(nodes),
            "log.unload.idle.ms",
            "40",
            "log.unload.replicas.threshold",
            random.nextBoolean() ? "0" : "2000"));
  }

  private Path place() {
    return folder.resolve("backups");
  }
}
