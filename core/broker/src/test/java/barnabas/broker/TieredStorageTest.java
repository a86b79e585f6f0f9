package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.DeleteTopics;
import barnabas.metadata.command.MovePartitions;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.PartitionId;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimObjectStore;
import barnabas.sim.ports.SimObjectStore.Faults;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchResponse;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tiered topics as clients see them.
@Tag("slow")
class TieredStorageTest {
  @Test
  void recordsAreReadFromTheStoreAfterTheirSegmentsAreDeleted() {
    var topic = new TieredTopic(1);
    assertThat(topic.listOffset(-5)).isEqualTo(-1);
    topic.write(200);

    topic.awaitOnlyRemote();
    topic.write(10);

    topic.assertReadsFrom(0);
    assertThat(topic.listOffset(-5)).isEqualTo(199);
    assertThat(topic.listOffset(-6)).isEqualTo(200);
    assertThat(topic.listOffset(SimNode.WALL_START_MS + 77)).isEqualTo(77);
  }

  @Test
  void aStartAndAnIdlePartitionMakeNoRequest() {
    var topic = remote(1, 100);
    topic.awaitSweep();
    long requests = requests(topic);

    topic.nodes.kill(1);
    topic.nodes.start(1);
    topic.nodes.world.runFor(60_000);

    assertThat(topic.listOffset(-2)).isZero();
    assertThat(requests(topic)).isEqualTo(requests);
    assertThat(topic.listOffset(-3)).isEqualTo(99);
    topic.assertReadsFrom(0);
  }

  @Test
  void retentionCountsRecordsOfBothTiersOnce() {
    var topic = new TieredTopic(1, "retention.bytes", "3000000");
    topic.configure("local.retention.bytes", "-2");
    topic.write(140);
    topic.nodes.world.runFor(40_000);
    topic.assertReadsFrom(0);

    topic.write(160);
    topic.nodes.world.runFor(10_000);

    assertThat(topic.end - topic.listOffset(-2)).isBetween(150L, 206L);
    topic.assertReadsFrom(topic.listOffset(-2));
    assertThat(topic.fetch(0).errorCode()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE.code());
  }

  @Test
  void expiredObjectsLeaveOnlyAManifest() {
    var topic = remote(1, 100);

    topic.configure("retention.ms", "1000");
    topic.await(() -> topic.listOffset(-2) == 100);
    topic.awaitSweep();

    assertThat(topic.objects("")).singleElement().asString().endsWith(".manifest");
  }

  @ParameterizedTest
  @ValueSource(ints = {61, 105})
  void deleteRecordsNeedsNoStoreAndSurvivesAFailOver(int offset) {
    var topic = remote(3, 100);
    topic.store.faults(Faults.OUTAGE);
    topic.write(10);

    assertThat(topic.deleteRecords(offset)).isEqualTo(offset);
    topic.nodes.stop(topic.leader());
    topic.store.faults(Faults.NONE);
    topic.awaitOnlyRemote();

    topic.assertReadsFrom(offset);
    assertThat(topic.listOffset(0)).isEqualTo(offset);
  }

  @Test
  void anOutageFailsNoAppendAndResetsNoConsumer() {
    var topic = remote(1, 100);
    topic.store.faults(Faults.OUTAGE);

    topic.write(100);
    topic.nodes.world.runFor(300_000);

    assertThat(IntStream.range(0, 20).mapToObj(_ -> ErrorCode.of(topic.fetch(0).errorCode())))
        .containsOnly(ErrorCode.NONE, ErrorCode.KAFKA_STORAGE_ERROR);
    assertThat(topic.listOffset(-4)).isEqualTo(100);
    assertThat(topic.status().overdueMs()).isGreaterThan(290_000);
    assertThat(topic.status().problem()).contains("503");
    topic.store.faults(Faults.NONE);
    topic.awaitOnlyRemote();
    topic.nodes.world.runFor(5_000);
    topic.assertReadsFrom(0);
  }

  @Test
  void aLocalPartitionDoesNotWaitForADownloadOfTheSameFetch() {
    var topic = remote(1, 10);
    topic.nodes.createTopic("local", 1);
    topic.nodes.produce("local", 0, "a");
    topic.store.faults(new Faults(0, 0, 0, 0, 60_000));
    var both =
        Stream.of("t", "local").map(name -> OneNode.fetch(name, 0, 0).topics().getFirst()).toList();
    long beganNanos = topic.nodes.world.nanos();

    var response = topic.call(OneNode.fetch("t", 0, 0).withTopics(both), 12, FetchResponse.class);

    assertThat(response.responses().getLast().partitions().getFirst().records().size())
        .isPositive();
    assertThat(topic.nodes.world.nanos() - beganNanos).isLessThan(10_000_000);
  }

  @Test
  void clientsThatDoNotReadTheirResponsesDoNotDelayEachBlockOfAnother() {
    var topic = remote(1, 1_000);
    for (int offset = 0; offset < 17 * 52; offset += 52) {
      Caller stalled = topic.nodes.caller(topic.leader());
      stalled.pause();
      for (int i = 0; i < 4; i++) {
        stalled.send(OneNode.fetch("t", 0, offset), 12);
      }
    }
    topic.nodes.world.runFor(5_000);

    topic.assertReadsFrom(0);
  }

  @Test
  void aDamagedBlockIsReportedWithItsOffsetsUntilItIsRestored() {
    var topic = remote(1, 100);
    byte[] object = topic.store.objects().get(topic.objects(".data").getFirst());
    object[300_000] ^= 1;

    assertThat(TieredTopic.batches(topic.fetch(0))).hasSize(6);
    topic.await(() -> topic.fetch(12).records().size() == 0 && topic.status().damage() != null);

    assertThat(topic.status().damage())
        .contains("offsets 12 to 23", topic.objects(".data").getFirst());
    assertThat(topic.fetch(24).records().size()).isPositive();
    object[300_000] ^= 1;
    topic.assertReadsFrom(0);
    assertThat(topic.status().damage()).isNull();
  }

  @Test
  void aReplacedBrokerCopiesOnlyTheTailEvenDuringAnOutage() {
    var topic = new TieredTopic(4);
    topic.configure("local.retention.bytes", "-2");
    topic.write(200);
    topic.nodes.world.runFor(5_000);
    topic.store.faults(Faults.OUTAGE);
    topic.write(10);
    int added = 10 - topic.nodes.state("t", 0).replicas().stream().mapToInt(id -> id).sum();

    topic.nodes.submit(
        new MovePartitions(
            List.of(new MovePartitions.Wanted("t", 0, List.of(added))), true, "a test"));
    topic.await(() -> topic.leader() == added);
    topic.store.faults(Faults.NONE);

    topic.nodes.world.runFor(2_000);
    assertThat(topic.listOffset(-4)).isBetween(150L, 200L);
    topic.assertReadsFrom(0);
  }

  @Test
  void anUncleanLeaderContinuesAfterTheUploadedRecords() {
    var topic =
        new TieredTopic(5, "unclean.leader.election.enable", "true", "min.insync.replicas", "1");
    topic.nodes.submit(
        new MovePartitions(
            List.of(new MovePartitions.Wanted("t", 0, List.of(4, 5))), true, "a test"));
    topic.await(() -> topic.nodes.state("t", 0).move() == null);
    topic.write(10);
    topic.nodes.stop(5);
    topic.write(50);
    topic.awaitOnlyRemote();

    topic.nodes.kill(4);
    topic.nodes.start(5);
    topic.await(() -> topic.leader() == 5 && topic.listOffset(-1) >= 0);
    topic.write(10);

    topic.assertReadsFrom(0);
  }

  @Test
  void abortedTransactionsAreListedFromTheStore() {
    var topic = new TieredTopic(1);
    topic.nodes.createTopic(
        "flights", 1, "remote.storage.enable", "true", "local.retention.bytes", "0");
    var producer = new TransactionalCaller(topic.nodes, "p", true);
    producer.init();
    for (boolean commits : List.of(true, false, true)) {
      assertThat(producer.send(0, 0)).isEqualTo(ErrorCode.NONE);
      producer.end(commits);
      topic.nodes.world.runFor(10);
    }
    producer.send(0, 0);
    topic.nodes.world.runFor(2_000);
    var id = new PartitionId(topic.nodes.image().topic("flights").id(), 0);
    assertThat(topic.nodes.image().remoteLogs().pointer(id).endOffset()).isEqualTo(6);
    producer.end(true);
    topic.await(() -> topic.nodes.poll(1, "flights", 0, each -> each.log().startOffset() == 8));

    var data =
        OneNode.only(
            topic.call(
                OneNode.fetch("flights", 0, 2).withIsolationLevel((byte) 1),
                12,
                FetchResponse.class));

    assertThat(data.abortedTransactions())
        .extracting(each -> each.firstOffset())
        .containsExactly(2L);
  }

  @Test
  void switchingOffDeletesTheObjectsAndSwitchingOnBeginsAgain() {
    var topic = remote(1, 100);
    assertThat(topic.configure("remote.storage.enable", "false"))
        .isEqualTo(ErrorCode.INVALID_CONFIG);

    topic.configure("remote.log.delete.on.disable", "true");
    topic.configure("remote.storage.enable", "false");
    topic.write(10);
    topic.await(() -> topic.objects(".data").isEmpty());
    topic.assertReadsFrom(100);

    assertThat(topic.configure("remote.storage.enable", "true")).isEqualTo(ErrorCode.NONE);
    topic.awaitOnlyRemote();
    topic.assertReadsFrom(100);
  }

  @Test
  void aDeletedTopicIsRememberedUntilItsObjectsAreGone() {
    var topic = remote(1, 100);
    topic.store.faults(Faults.OUTAGE);
    topic.nodes.submit(
        new DeleteTopics(List.of(new DeleteTopics.Wanted(null, topic.id.topicId()))));
    topic.nodes.stop(1);

    topic.store.faults(Faults.NONE);
    topic.nodes.start(1);
    topic.await(() -> topic.nodes.image().remoteLogs().deletedTopics().isEmpty());

    assertThat(topic.objects("")).isEmpty();
  }

  @Test
  void quotasLimitUploadsAndDownloads() {
    var topic = new TieredTopic(1);
    topic.nodes.configure(
        ConfigResource.ALL_BROKERS, "remote.log.manager.copy.max.bytes.per.second", "100000");
    topic.nodes.configure(
        ConfigResource.ALL_BROKERS, "remote.log.manager.fetch.max.bytes.per.second", "2500000");
    topic.write(400);
    topic.nodes.world.runFor(25_000);
    assertThat(topic.pointer().manifest().bytes()).isBetween(2_400_000L, 3_700_000L);
    topic.awaitOnlyRemote();
    long beganNanos = topic.nodes.world.nanos();

    topic.assertReadsFrom(0);

    assertThat((topic.nodes.world.nanos() - beganNanos) / 1e9).isBetween(1.7, 3.3);
    assertThat(topic.store.downloadedBytes()).isLessThan(8_200_000);
  }

  @Test
  void aNearlyFullDiskDropsUploadedSegmentsBeforeItRefusesAppends() {
    var topic = new TieredTopic(1);
    topic.configure("local.retention.bytes", "-2");
    topic.write(1_000);
    topic.nodes.world.runFor(40_000);
    var disk = topic.nodes.machine(1).medium("data");
    disk.capacity(disk.usedBytes() + (8 << 20));

    for (int second = 0; second < 15; second++) {
      topic.write(100);
      topic.nodes.world.runFor(1_000);
    }

    assertThat(topic.listOffset(-4)).isGreaterThan(1_000);
    topic.assertReadsFrom(0);
  }

  @Test
  void aCopyLagDelaysUploads() {
    var topic = new TieredTopic(1);
    topic.configure("local.retention.bytes", "-2");
    topic.configure("remote.copy.lag.ms", "30000");
    topic.write(100);

    topic.nodes.world.runFor(20_000);
    assertThat(topic.objects("")).isEmpty();
    topic.nodes.world.runFor(20_000);
    assertThat(topic.listOffset(-5)).isPositive();
  }

  @Test
  void switchingOffDeletesAnUploadThatWasNeverCommitted() {
    var topic = new TieredTopic(1, "remote.log.delete.on.disable", "true");
    topic.store.faults(new Faults(0, 0, 0, 0, 5_000));
    topic.write(10);
    topic.nodes.await("an object", () -> !topic.objects(".data").isEmpty());

    topic.configure("remote.storage.enable", "false");
    assertThat(topic.pointer().number()).isZero();

    topic.await(() -> topic.objects(".data").isEmpty());
    topic.assertReadsFrom(0);
  }

  @Test
  void aLookupOfAnUploadedLocalRecordNeedsNoRequest() {
    var topic = remote(1, 100);
    topic.configure("local.retention.bytes", "-2");
    topic.write(100);
    topic.await(() -> topic.pointer().endOffset() > 120);

    topic.store.faults(Faults.OUTAGE);

    assertThat(topic.listOffset(SimNode.WALL_START_MS + 110)).isEqualTo(110);
  }

  @Test
  void switchingOffEndsTheRequestsToAStoreThatNeverWorked() {
    var topic = new TieredTopic(1, "remote.log.delete.on.disable", "true");
    topic.store.faults(Faults.OUTAGE);
    topic.write(10);
    topic.nodes.world.runFor(2_000);

    topic.configure("remote.storage.enable", "false");
    topic.nodes.world.runFor(90_000);
    long requests = requests(topic);
    topic.nodes.world.runFor(30_000);

    assertThat(requests(topic)).isEqualTo(requests);
  }

  @Test
  void aBatchAboveTheMemoryWaitsUntilAStalledClientIsDisconnected() {
    var topic = new TieredTopic(1, "max.message.bytes", "30000000");
    topic.configure("segment.bytes", "30000000");
    for (; topic.end < 2; topic.end++) {
      assertThat(topic.nodes.produce("t", 0, "x".repeat(17 << 20))).isEqualTo(ErrorCode.NONE);
    }
    topic.awaitOnlyRemote();
    Caller stalled = topic.nodes.caller(1);
    stalled.pause();
    stalled.send(OneNode.fetch("t", 0, 0), 12);
    topic.nodes.world.runFor(5_000);
    assertThat(topic.fetch(1).records().size()).isZero();

    topic.nodes.world.runFor(30_000);

    assertThat(topic.fetch(1).records().size()).isPositive();
  }

  private static TieredTopic remote(int brokers, int records) {
    var topic = new TieredTopic(brokers);
    topic.write(records);
    topic.awaitOnlyRemote();
    return topic;
  }

  private static long requests(TieredTopic topic) {
    return Stream.of(SimObjectStore.Request.values()).mapToLong(topic.store::count).sum();
  }
}
