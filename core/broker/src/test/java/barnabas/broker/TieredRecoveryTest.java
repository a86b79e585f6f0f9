package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.ClaimStore;
import barnabas.metadata.command.DeleteTopics;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.Predecessors;
import barnabas.quorum.Identity;
import barnabas.sim.ports.SimObjectStore;
import barnabas.wire.ActivityScope;
import barnabas.wire.DescribeActivityRequest;
import barnabas.wire.DescribeActivityResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.Uuid;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `cluster recover` with a tiered topic.
class TieredRecoveryTest {
  private final TieredTopic topic = new TieredTopic(3);
  private final Nodes nodes = topic.nodes;
  private final LostQuorum cluster = new LostQuorum(nodes);

  @ParameterizedTest
  @ValueSource(ints = {0, 10})
  void aSurvivorContinuesFromWhatTheLostVotersHaveUploaded(int knownRecords) {
    upload(knownRecords);
    cluster.end(1);
    cluster.awaitInSync("t", 2);
    upload(10);
    cluster.end(2, 3);

    recover();

    topic.assertReadsFrom(0);
    upload(10);
    topic.assertReadsFrom(0);
    assertThat(topic.objects(".manifest")).hasSize(1);
  }

  @Test
  void recordsThatWereNotUploadedSurvive() {
    upload(10);
    topic.store.faults(SimObjectStore.Faults.OUTAGE);
    topic.write(10);
    cluster.end(1, 2, 3);
    topic.store.faults(SimObjectStore.Faults.NONE);

    recover();

    topic.assertReadsFrom(0);
  }

  @Test
  void aRehearsalReadsTheOriginalsObjectsAndDeletesNone() {
    upload(10);
    nodes.configure(ConfigResource.ALL_BROKERS, Predecessors.OWNER_KEY, nodes.image().clusterId());
    cluster.end(1, 2, 3);
    List<String> original = topic.objects("");
    for (int id = 1; id <= 3; id++) {
      cluster.command(id, folder -> Identity.detachForRehearsal(folder) != null);
    }

    recover();
    topic.assertReadsFrom(0);
    topic.configure("retention.bytes", "0");
    topic.await(() -> !topic.pointer().hasRecords() && isSwept());
    delete();

    assertThat(topic.objects("")).isEqualTo(original);
  }

  @ParameterizedTest
  @CsvSource({"0, false", "20, false", "5, true", "20, true"})
  void forgottenObjectsDoNotReplaceTheRecordsThatFollowedARecovery(
      int laterRecords, boolean leaderChanges) {
    topic.configure("remote.log.delete.on.disable", "true");
    topic.configure("remote.storage.enable", "false");
    topic.write(10);
    nodes.world.runFor(1_000);
    cluster.end(1);
    cluster.awaitInSync("t", 2);
    topic.configure("remote.storage.enable", "true");
    upload(10);
    List<String> forgotten = topic.objects("");
    cluster.end(2, 3);
    recover();
    topic.end = 10;
    topic.write(laterRecords);

    topic.store.faults(leaderChanges ? SimObjectStore.Faults.OUTAGE : SimObjectStore.Faults.NONE);
    topic.configure("remote.storage.enable", "true");
    if (leaderChanges) {
      int leader = topic.leader();
      cluster.end(leader);
      nodes.world.runFor(15_000);
      nodes.start(leader);
      topic.store.faults(SimObjectStore.Faults.NONE);
      cluster.awaitInSync("t", 3);
    }
    upload(0);

    topic.assertReadsFrom(0);
    assertThat(topic.objects("")).doesNotContainAnyElementsOf(forgotten);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRevivedTopicWithoutObjectsIsReportedWithItsRemedies(boolean keeps) {
    upload(10);
    cluster.end(1);
    cluster.awaitInSync("t", 2);
    delete();
    cluster.end(2, 3);

    cluster.recover(1);
    nodes.start(1);
    cluster.rejoin(2);
    cluster.rejoin(3);
    nodes.start(2, 3);
    nodes.world.runFor(60_000);

    var request = DescribeActivityRequest.DEFAULT.withScope(ActivityScope.NODE.code());
    assertThat(topic.call(request, 0, DescribeActivityResponse.class).tierProblems().toString())
        .contains("the store lacks", "delete the topic");
    if (keeps) {
      assertThat(topic.configure("remote.log.delete.on.disable", "true")).isEqualTo(ErrorCode.NONE);
      assertThat(topic.configure("remote.storage.enable", "false")).isEqualTo(ErrorCode.NONE);
      cluster.awaitInSync("t", 3);
      topic.write(2);
      topic.assertReadsFrom(topic.listOffset(-2));
      topic.await(() -> !topic.pointer().hasRecords());
    } else {
      delete();
    }
  }

  @Test
  void anotherStoreIsRefusedUntilTheForgottenManifestsAreLookedFor() {
    nodes.submit(new ClaimStore(nodes.image().brokers().get(1).epoch(), "first"));
    cluster.end(1, 2, 3);
    topic.store.faults(SimObjectStore.Faults.OUTAGE);

    cluster.recover(1);
    nodes.start(1);

    assertThat(ClaimStore.checkReading(nodes.image(), "second").refused()).isTrue();
  }

  private void delete() {
    nodes.submit(new DeleteTopics(List.of(new DeleteTopics.Wanted("t", Uuid.ZERO))));
    topic.await(() -> nodes.image().remoteLogs().deletedTopics().isEmpty());
  }

  private void upload(int records) {
    topic.write(records);
    topic.awaitOnlyRemote();
    topic.await(this::isSwept);
  }

  private boolean isSwept() {
    return topic.pointer().sweptNumber() == topic.pointer().number();
  }

  private void recover() {
    cluster.recover(1);
    nodes.start(1);
    cluster.rejoin(2);
    cluster.rejoin(3);
    nodes.start(2, 3);
    cluster.awaitInSync("t", 3);
  }
}
