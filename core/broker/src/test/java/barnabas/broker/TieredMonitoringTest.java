package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.measure.Lag;
import barnabas.broker.measure.TierMetrics;
import barnabas.broker.peer.BrokerMessage;
import barnabas.broker.peer.LoadMeasured;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.Ownership;
import barnabas.record.BatchBuilder;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimObjectStore.Faults;
import barnabas.sim.ports.SimObjectStore.Request;
import barnabas.wire.ActivityScope;
import barnabas.wire.DescribeActivityRequest;
import barnabas.wire.DescribeActivityResponse;
import barnabas.wire.DescribeActivityResponse.TierProblem;
import barnabas.wire.DescribeLogDirsRequest;
import barnabas.wire.DescribeLogDirsResponse;
import barnabas.wire.DescribeLogDirsResponse.DescribeLogDirsPartition;
import barnabas.wire.ErrorCode;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.FindCoordinatorResponse;
import barnabas.wire.OffsetCommitResponse;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import barnabas.wire.ProduceResponse;
import barnabas.wire.Reader;
import barnabas.wire.TailTag;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Lags, sizes and warnings of a tiered topic.
final class TieredMonitoringTest {
  private static final long WEEK_MS = 604_800_000;

  private final TieredTopic topic = new TieredTopic(1);
  private final Nodes nodes = topic.nodes;

  @Test
  void lagPollsNeverWaitForTheStoreAndCountTheTotalRetention() {
    topic.write(60);
    topic.awaitOnlyRemote();
    topic.store.faults(new Faults(100, 0, 0, 0, 20_000));
    topic.call(FindCoordinatorRequest.DEFAULT.withKey("g"), 3, FindCoordinatorResponse.class);
    topic.await(
        () ->
            ErrorCode.firstIn(
                    topic.call(Requests.commit("g", "t", 10), 8, OffsetCommitResponse.class))
                == ErrorCode.NONE);

    assertThat(lag().records()).isEqualTo(50);
    topic.store.faults(Faults.NONE);
    topic.await(() -> lag().oldest().settled());
    long gets = topic.store.count(Request.GET);
    nodes.world.runFor(200_000);

    Lag lag = lag();
    assertThat(topic.store.count(Request.GET)).isEqualTo(gets);
    assertThat(lag.oldest().timestampMs()).isEqualTo(SimNode.WALL_START_MS + 10);
    assertThat(lag.endangered()).isFalse();
    assertThat(lag.deletedAtMs()).isEqualTo(topic.pointer().manifest().oldestMs() + WEEK_MS);
  }

  @Test
  void onlyALogWithLocalRecordsHasAnOffsetToUpload() {
    topic.store.faults(Faults.OUTAGE);
    assertThat(topic.listOffset(-6)).isEqualTo(-1);
    topic.write(2);
    assertThat(topic.listOffset(-5)).isEqualTo(-1);
    assertThat(topic.listOffset(-6)).isZero();

    topic.store.faults(Faults.NONE);
    topic.awaitOnlyRemote();

    assertThat(topic.listOffset(-6)).isEqualTo(-1);
  }

  @Test
  void failingUploadsAreReportedUntilTheySucceed() {
    topic.await(() -> Ownership.mayChange(nodes.image(), Ownership.Store.TIERS, topic.leader()));
    topic.store.faults(Faults.OUTAGE);
    topic.write(10);
    nodes.world.runFor(10_000);

    assertThat(problems())
        .singleElement()
        .matches(each -> each.reason().contains("503") && each.pendingBytes() > 200_000);
    assertThat(totals().delayedCount()).isOne();
    topic.store.faults(Faults.NONE);
    topic.awaitOnlyRemote();
    assertThat(problems()).isEmpty();
    assertThat(totals())
        .isEqualTo(new TierMetrics.Totals(topic.pointer().manifest().bytes(), 0, 0, 0, 0));
    var requests = activity(ActivityScope.TOPIC).remoteRequests();
    assertThat(requests.puts()).isEqualTo(topic.store.count(Request.PUT));
    assertThat(requests.failures()).isEqualTo(requests.puts() - 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failingReadsAreReportedOnlyWhileTheyLast(boolean byTimestamp) {
    topic.write(10);
    topic.awaitOnlyRemote();
    Runnable read =
        byTimestamp ? () -> topic.listOffset(SimNode.WALL_START_MS + 5) : () -> topic.fetch(0);
    topic.store.faults(Faults.OUTAGE);

    read.run();
    assertThat(unreadableTopics()).as("after one failure").isEmpty();
    nodes.world.runFor(130_000);
    read.run();
    assertThat(unreadableTopics()).as("after a second failure, minutes later").isEmpty();
    read.run();
    assertThat(unreadableTopics()).containsExactly("t");
    nodes.world.runFor(130_000);
    assertThat(unreadableTopics()).as("after the consumer has left").isEmpty();

    for (int i = 0; i < 2; i++) {
      read.run();
      assertThat(unreadableTopics()).hasSize(i);
    }
    topic.store.faults(Faults.NONE);
    read.run();
    assertThat(unreadableTopics()).isEmpty();
  }

  @Test
  void failingLookupsAreReportedBesideSuccessfulOnes() {
    topic.write(10);
    topic.awaitOnlyRemote();
    topic.store.denyReads(topic.objects(".data")::contains);
    topic.write(10);
    topic.awaitOnlyRemote();

    for (int i = 0; i < 2; i++) {
      topic.listOffset(SimNode.WALL_START_MS + 5);
      nodes.world.runFor(4_000);
    }
    assertThat(topic.listOffset(SimNode.WALL_START_MS + 15)).isEqualTo(15);

    assertThat(unreadableTopics()).containsExactly("t");
  }

  @Test
  void singleFailuresBetweenSuccessfulLookupsInOneObjectAreNotReported() {
    topic.write(10);
    topic.awaitOnlyRemote();

    for (int offset = 0; offset < 6; offset += 2) {
      topic.store.faults(Faults.NONE);
      assertThat(topic.listOffset(SimNode.WALL_START_MS + offset)).isEqualTo(offset);
      topic.store.faults(Faults.OUTAGE);
      assertThat(topic.listOffset(SimNode.WALL_START_MS + offset + 1)).isNegative();
      nodes.world.runFor(4_000);
    }

    assertThat(unreadableTopics()).isEmpty();
  }

  @Test
  void lookupsThatSucceedOnlyAfterTheirTimeoutAreReported() {
    topic.write(10);
    topic.awaitOnlyRemote();
    nodes.configure(ConfigResource.ALL_BROKERS, "remote.list.offsets.request.timeout.ms", "10");
    topic.store.faults(new Faults(0, 0, 0, 0, 2_000));

    for (int i = 0; i < 2; i++) {
      assertThat(topic.listOffset(SimNode.WALL_START_MS + 5)).isNegative();
      nodes.world.runFor(10_000);
    }

    assertThat(unreadableTopics()).containsExactly("t");
  }

  @Test
  void lookupsInAMissingObjectAreReported() {
    topic.write(10);
    topic.awaitOnlyRemote();
    topic.objects(".data").forEach(topic.store.objects()::remove);

    for (int i = 0; i < 2; i++) {
      topic.listOffset(SimNode.WALL_START_MS + 5);
      nodes.world.runFor(4_000);
    }

    assertThat(unreadableTopics()).containsExactly("t");
  }

  @Test
  void failingReadsAreReportedBesideSuccessfulOnes() {
    topic.write(10);
    topic.awaitOnlyRemote();
    topic.store.denyReads(topic.objects("")::contains);
    topic.write(10);
    topic.awaitOnlyRemote();

    for (int i = 0; i < 2; i++) {
      assertThat(topic.fetch(0).records().size()).isZero();
      nodes.world.runFor(4_000);
    }
    assertThat(topic.fetch(10).records().size()).isPositive();

    assertThat(unreadableTopics()).containsExactly("t");
  }

  @Test
  void aTransactionThatBlocksUploadsIsReported() {
    var producer = new TransactionalCaller(nodes, "open", true);
    producer.timeoutMs = 900_000;
    assertThat(producer.init()).isEqualTo(ErrorCode.NONE);
    var batch =
        new BatchBuilder()
            .producer(producer.producerId, producer.epoch, 0)
            .transactional()
            .append(SimNode.WALL_START_MS, null, ByteBuffer.allocate(1));
    topic.call(
        OneNode.produce("t", 0, batch.build().bytes()).withTransactionalId("open"),
        12,
        ProduceResponse.class);
    topic.end++;
    topic.write(60);
    assertThat(problems()).isEmpty();

    nodes.world.runFor(300_000);

    assertThat(problems().getFirst().reason())
        .startsWith("an open transaction has blocked uploads at offset 0 for 5 min");
  }

  @Test
  void uploadsThatAreSlowerThanProducersAreReported() {
    nodes.configure(
        ConfigResource.ALL_BROKERS, "remote.log.manager.copy.max.bytes.per.second", "20000");

    topic.write(960);

    assertThat(problems().getFirst().reason()).startsWith("uploads are far behind");
  }

  @Test
  void movesCountOnlyTheTailAndBalancingCountsTheLocalRetention() {
    topic.write(10);
    topic.awaitOnlyRemote();
    topic.configure("local.retention.bytes", "-2");
    topic.write(60);
    topic.await(() -> topic.pointer().endOffset() > 50);
    var all = new DescribeLogDirsRequest(null);

    DescribeLogDirsPartition log = log(TailTag.asking(all));
    var load = (LoadMeasured) BrokerMessage.read(new Reader(activity(ActivityScope.LOAD).load()));

    assertThat(log.partitionSize()).isGreaterThan(1_200_000);
    assertThat(TailTag.tailBytes(log)).isLessThan(300_000);
    assertThat(log(all).unknownTags()).isEmpty();
    var led = load.partitions().getFirst();
    assertThat(led.sizeBytes()).isGreaterThan(log.partitionSize());
    assertThat(led.sizeBytes() - led.uploadedBytes()).isEqualTo(TailTag.tailBytes(log));
  }

  private DescribeLogDirsPartition log(DescribeLogDirsRequest request) {
    return topic
        .call(request, 4, DescribeLogDirsResponse.class)
        .results()
        .getFirst()
        .topics()
        .getLast()
        .partitions()
        .getFirst();
  }

  private Lag lag() {
    nodes.world.runFor(5_000);
    long beganNanos = nodes.world.nanos();
    var lags = List.copyOf(nodes.snapshot(1).lag().lags().values());
    assertThat(nodes.world.nanos() - beganNanos).isLessThan(100_000_000);
    return lags.getFirst();
  }

  private TierMetrics.Totals totals() {
    return nodes.snapshot(1).shards().stream()
        .flatMap(shard -> shard.topics().stream())
        .flatMap(each -> Stream.ofNullable(each.tier()))
        .findAny()
        .orElseThrow();
  }

  private List<TierProblem> problems() {
    nodes.world.runFor(6_000);
    return activity(ActivityScope.NODE).tierProblems();
  }

  private List<String> unreadableTopics() {
    nodes.world.runFor(6_000);
    return activity(ActivityScope.NODE).problems().stream()
        .map(Problem::of)
        .filter(each -> each.kind() == ProblemKind.STORE_UNREADABLE)
        .map(Problem::subject)
        .toList();
  }

  private DescribeActivityResponse activity(ActivityScope scope) {
    return topic.call(
        DescribeActivityRequest.DEFAULT.withScope(scope.code()).withName("t").withHistoryMs(1_000),
        0,
        DescribeActivityResponse.class);
  }
}
