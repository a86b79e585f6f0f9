package barnabas.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.CommittedOffset;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.metadata.image.Features;
import barnabas.tools.CommandResult;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Queues and their dead letters after a restore or an import.
@Tag("slow")
class QueueRestoreTest extends BackupFixture {
  private static final String RESEND = "queues resend q --all --execute";

  @Test
  void finishedJobsAfterAScheduledOneAreNotRepeatedAndKeysKeepTheirOrder() {
    source.run("queues set q --from earliest --order-by-key --backoff 1h").done();
    source.input("later\n", "produce jobs -H barnabas-deliver-at=4102444800000").done();
    source.produce("jobs", "a:failed", "b:done");
    work(source, "1 --release");
    work(source, "1");
    source.produce("jobs", "a:blocked", "c:open");
    backup("").done();

    restore(" --topics jobs").done();

    assertThat(work(target, "1")).containsExactly("open");
    assertThat(target.run("queues describe q").out())
        .contains("accepted 2, failed attempts 1", "2100-01-01");
  }

  @Test
  void anImportDoesNotFinishWhileItWouldRepeatFinishedJobs() {
    source.run("queues set q --from earliest --backoff 1h").done();
    source.produce("jobs", "a:failed", "b:done");
    work(source, "1 --release");
    work(source, "1");
    importOnce("").done();
    String finish = "import finish --quiet-time 1ms --from " + source.address;

    assertThat(target.run(finish).refused()).contains("q in jobs-0", "delivered again");
    target.run(finish + " --allow-redelivery").done();
  }

  @Test
  void aQueueWithABacklogIsImported() {
    source.run("queues set q --from earliest").done();
    source.produce("jobs", "a:done", "b:open");
    work(source, "1");

    importAndFinish("");

    assertThat(work(target, "1")).containsExactly("open");
  }

  @Test
  void aQueueThatHasNotBegunKeepsItsConfigsInAClusterInUse() {
    source.run("queues set q --from earliest").done();
    source.produce("jobs", "a:first");
    target.produce("own", "a:1");
    backup("").done();

    restore("").done();

    assertThat(target.run("configs describe --group q").out()).contains("earliest");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyOpenDeadLettersAreSentAgain(boolean imports) {
    addFinishedAndOpenLetter();

    if (imports) {
      importAndFinish("");
    } else {
      backup("").done();
      restore("").done();
      target.run("backup --full " + place()).done();
      target.run("topics delete --force jobs q.dlq q.dlq.resent").done();
      restore("").done();
    }

    assertThat(target.run(RESEND).done()).containsExactly("sent 1 dead letter again");
    assertThat(work(target, "1")).containsExactly("open");
  }

  @Test
  void aLetterDoesNotTakeTheRecordThatHasItsOffsetAfterARestore() {
    addFinishedAndOpenLetter();
    backup("").done();
    reject("undone", 3);
    source.run("topics delete jobs").done();
    source.run("restore --topics jobs " + place()).done();
    source.produce("jobs", "a:other");

    assertThat(source.run(RESEND).err()).contains("1 dead letter could not be sent");
    assertThat(source.records("jobs")).endsWith("a:other", "a:open");
  }

  @Test
  void queuesAndGroupsGetTheRecordsThatAnUncleanElectionHasPutBeforeTheirPositions()
      throws Exception {
    try (var three =
        new TestCluster(folder.resolve("three"), 3, Map.of("default.replication.factor", "3"))) {
      new ClusterChanges(three, new Random(1), () -> commitEnd(three)).electUncleanly("jobs");
      three.produce("jobs", "a:1", "b:2", "c:3", "d:4");
      three.run("backup " + place()).done();
    }

    restore("").done();

    assertThat(target.run("consume jobs -g readers").done()).containsExactly("1", "2", "3", "4");
    assertThat(work(target, "1")).containsExactly("1");
  }

  @Test
  void aRestoredLetterDoesNotTakeTheRecordThatHasItsOffsetAfterAnUncleanElection()
      throws Exception {
    try (var three =
        new TestCluster(folder.resolve("three"), 3, Map.of("default.replication.factor", "3"))) {
      new ClusterChanges(three, new Random(1), () -> rejectWithoutCopy(three))
          .electUncleanly("jobs");
      three.produce("jobs", "a:1", "b:2", "c:3", "d:4");
      three.run("backup " + place()).done();
    }
    restore("").done();

    assertThat(target.run(RESEND).err()).contains("could not be sent");
    assertThat(target.records("jobs")).containsOnlyOnce("a:1", "b:2", "c:3", "d:4");
  }

  @Test
  void aClusterThatIsNotFinalizedStoresNoFormerIds() throws Exception {
    addFinishedAndOpenLetter();
    backup("").done();

    try (var old = new TestCluster(folder.resolve("old"), 1, Map.of(Features.LEVEL_MAX_KEY, "5"))) {
      CommandResult restored = old.run("restore " + place());

      restored.done();
      assertThat(restored.err()).contains("not finalized");
      assertThat(old.run(RESEND).err()).contains("1 dead letter could not be sent");
      assertThat(old.records("jobs")).isEqualTo(source.records("jobs"));
    }
  }

  /// With the leader epoch, as Java's consumer does.
  private static void commitEnd(TestCluster cluster) {
    var partition = new TopicPartition("jobs", 0);
    Endpoint endpoint = cluster.endpoint();
    var end =
        new CommittedOffset(
            endpoint.endOffsets(List.of(partition)).get(partition),
            endpoint.describe().topic("jobs").partitions().getFirst().leaderEpoch(),
            "");
    endpoint.<String>ask(
        (one, reply) -> one.groups().commit("readers", Map.of(partition, end), reply));
  }

  private static void rejectWithoutCopy(TestCluster cluster) {
    cluster.run("configs set --group q errors.deadletterqueue.copy.record.enable=false").done();
    cluster.produce("jobs", "c:lost");
    work(cluster, "1 --reject");
    cluster.await(
        "the dead letter",
        () -> cluster.run("queues dead q --json").out().matches("(?s).*\"offset\" ?: ?3\\b.*"));
  }

  private void addFinishedAndOpenLetter() {
    source.run("queues set q --from earliest --dead-letters").done();
    reject("finished", 1);
    source.run(RESEND).done();
    work(source, "1");
    source.run("configs set --group q errors.deadletterqueue.copy.record.enable=false").done();
    reject("open", 2);
  }

  private void reject(String job, int letters) {
    source.produce("jobs", "a:" + job);
    work(source, "1 --reject");
    source.run("consume q.dlq --follow --from earliest -n " + letters).done();
  }

  private static List<String> work(TestCluster cluster, String options) {
    return cluster.run("consume jobs --queue q --follow -n " + options).done();
  }
}
