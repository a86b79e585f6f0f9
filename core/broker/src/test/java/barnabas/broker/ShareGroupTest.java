package barnabas.broker;

import static barnabas.broker.ShareCaller.ACCEPT;
import static barnabas.broker.ShareCaller.REJECT;
import static barnabas.broker.ShareCaller.RELEASE;
import static barnabas.broker.ShareCaller.RENEW;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.measure.Lag;
import barnabas.broker.measure.LagReport;
import barnabas.coordinator.schema.ShareProgress;
import barnabas.record.BatchBuilder;
import barnabas.record.Compression;
import barnabas.record.CompressionChoice;
import barnabas.record.DueTime;
import barnabas.wire.AlterShareGroupOffsetsRequest;
import barnabas.wire.ApiKey;
import barnabas.wire.DeleteGroupsRequest;
import barnabas.wire.DeleteShareGroupOffsetsRequest;
import barnabas.wire.DescribeQueueRequest;
import barnabas.wire.DescribeQueueResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.ProduceResponse;
import barnabas.wire.ShareFetchResponse;
import barnabas.wire.Uuid;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Share groups on one node: locks, retries, schedules, and the order of keys.
class ShareGroupTest extends ShareFixture {
  @Test
  void aNewGroupStoresTheEndOfAnUnloadedLogAsItsStart() {
    configure("share.auto.offset.reset", "latest");
    produce("old");
    node.world.runFor(130_000);
    assertThat(member().fetch(10, 500)).isEmpty();

    restart();
    produce("new");

    assertThat(member().fetch(10, 500)).containsExactly("1x1");
  }

  @Test
  void membersShareAPartitionAndAcknowledgeOnlyTheirOwnRecords() {
    produce("a", "b", "c");
    ShareCaller one = member();
    ShareCaller two = member();

    assertThat(one.fetch(2)).containsExactly("0x1", "1x1");
    assertThat(two.fetch(2)).containsExactly("2x1");

    assertThat(two.acknowledge(ACCEPT, 1, 2)).isEqualTo(ErrorCode.INVALID_RECORD_STATE);
    two.must(RELEASE, 2, 2);
    one.must(ACCEPT, 0, 0);
    assertThat(one.acknowledge(ACCEPT, 0, 0)).isEqualTo(ErrorCode.INVALID_RECORD_STATE);
    assertThat(one.fetch(9)).containsExactly("2x2");
    assertThat(offsets().startOffset()).isEqualTo(1);
    assertThat(offsets().lag()).isEqualTo(2);
  }

  @Test
  void aLateReleaseDoesNotUseUpADeliveryThatIsNotSentYet() {
    produce("a");
    ShareCaller slow = member();
    slow.fetch(1);
    node.world.runFor(31_000);

    int fetch = slow.caller.send(slow.request(1, 0), 2);
    int release = slow.caller.send(slow.acknowledgement(RELEASE, 0, 0), 2);

    assertThat(slow.acquired((ShareFetchResponse) slow.caller.await(ApiKey.SHARE_FETCH, 2, fetch)))
        .containsExactly("0x2");
    assertThat(ErrorCode.firstIn(slow.caller.await(ApiKey.SHARE_ACKNOWLEDGE, 2, release)))
        .isEqualTo(ErrorCode.INVALID_RECORD_STATE);
  }

  @Test
  void aLockExpiresUnlessItIsRenewed() {
    produce("a", "b");
    ShareCaller slow = member();
    slow.fetch(2);

    node.world.runFor(20_000);
    slow.must(RENEW, 1, 1);
    node.world.runFor(11_000);

    assertThat(member().fetch(9)).containsExactly("0x2");
    assertThat(slow.acknowledge(ACCEPT, 0, 0)).isEqualTo(ErrorCode.INVALID_RECORD_STATE);
    slow.must(ACCEPT, 1, 1);
  }

  @ParameterizedTest
  @CsvSource({
    "'1s, 10s', off, 1000, 10000, 10000",
    "'1s, 10s', fixed, 1000, 10000, 10000",
    "'', off, 0, 0, 0",
    "'', fixed, 1500, 1500, 1500",
    "'', exponential, 1500, 3000, 5000"
  })
  void aWaitingFetchGetsARetryAfterItsBackoff(
      String own, String mode, long firstMs, long secondMs, long thirdMs) {
    configure("share.retry.backoff", own);
    configure("share.release.backoff.mode", mode);
    configure("share.release.backoff.ms", "1500");
    configure("share.release.backoff.max.ms", "5000");
    produce("a");
    ShareCaller worker = member();
    worker.fetch(1);

    for (long delayMs : List.of(firstMs, secondMs, thirdMs)) {
      long releasedMs = node.machine.wallMs();
      worker.must(RELEASE, 0, 0);

      assertThat(worker.fetch(1, 19_000)).hasSize(1);
      assertThat(node.machine.wallMs() - releasedMs).isBetween(delayMs, delayMs + 50);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NONE", "GZIP"})
  void scheduledRecordsDoNotBlockOthersAndSurviveARestart(Compression codec) {
    long dueMs = node.machine.wallMs() + 600_000;
    var batch = new BatchBuilder().compression(CompressionChoice.of(codec));
    for (int i = 0; i < 5_000; i++) {
      batch.append(node.machine.wallMs(), null, bytes("later"), List.of(DueTime.header(dueMs + i)));
    }
    produce(batch.append(node.machine.wallMs(), null, bytes("now")));
    ShareCaller first = member();
    assertThat(first.fetch(9, 1_000)).containsExactly("5000x1");
    first.must(ACCEPT, 5_000, 5_000);

    restart();
    ShareCaller second = member();

    assertThat(second.fetch(9, 1_000)).isEmpty();
    node.world.runFor(dueMs - 500 - node.machine.wallMs());
    assertThat(member().fetch(1, 1_000)).containsExactly("0x1");
    assertThat(node.machine.wallMs()).isBetween(dueMs, dueMs + 50);
  }

  @Test
  void aRestartKeepsAcceptedRecordsAndWaitsForOldLocks() {
    produce("a", "b", "c");
    ShareCaller before = member();
    before.fetch(2);
    before.must(ACCEPT, 0, 0);

    restart();
    ShareCaller after = member();

    assertThat(after.fetch(9)).containsExactly("2x1");
    after.must(ACCEPT, 2, 2);
    assertThat(after.fetch(9, 19_000)).isEmpty();
    assertThat(after.fetch(9, 19_000)).containsExactly("1x2");
  }

  @Test
  void aKeyIsHeldByOneMemberAndAFailingKeyHoldsUpOnlyItself() {
    configure("share.key.ordering.enable", "true");
    configure("share.retry.backoff", "10s");
    produce("a", "a", "b", "b", "a");
    ShareCaller one = member();
    ShareCaller two = member();

    assertThat(one.fetch(9)).containsExactly("0x1", "2x1");
    assertThat(two.fetch(9)).isEmpty();
    one.must(RELEASE, 0, 0);
    one.must(ACCEPT, 2, 2);
    assertThat(two.fetch(9)).containsExactly("3x1");
    two.must(ACCEPT, 3, 3);
    restart();

    ShareCaller three = member();
    assertThat(three.fetch(9, 19_000)).containsExactly("0x2");
    three.must(REJECT, 0, 0);
    assertThat(three.fetch(9)).containsExactly("1x1");
  }

  @Test
  void aLostConnectionReleasesRecordsUnlessKeysAreOrdered() {
    produce("a");
    ShareCaller lost = member();
    lost.fetch(1);
    lost.caller.close();
    ShareCaller next = member();
    assertThat(next.fetch(1, 1_000)).containsExactly("0x2");

    configure("share.key.ordering.enable", "true");
    next.caller.close();

    assertThat(member().fetch(1, 19_000)).isEmpty();
    assertThat(member().fetch(1, 19_000)).containsExactly("0x3");
  }

  @Test
  void anAttemptThatIsAllowedAfterARestartWaitsForItsBackoff() {
    configure("share.delivery.count.limit", "2");
    configure("share.retry.backoff", "1s, 60s");
    produce("a");
    ShareCaller before = member();
    before.fetch(1);
    before.must(RELEASE, 0, 0);
    assertThat(before.fetch(1, 5_000)).containsExactly("0x2");
    restart();
    assertThat(member().fetch(1, 2_000)).isEmpty();

    configure("share.delivery.count.limit", "3");

    node.world.runFor(40_000);
    assertThat(member().fetch(1, 2_000)).isEmpty();
    node.world.runFor(50_000);
    assertThat(member().fetch(1, 2_000)).containsExactly("0x3");
  }

  @Test
  void theLastAttemptAfterATimeoutIsMadeAlone() {
    configure("share.delivery.count.limit", "2");
    produce("a", "b");
    member().fetch(9);
    node.world.runFor(31_000);

    assertThat(member().fetch(9)).containsExactly("0x2");
  }

  @Test
  void aLastAttemptIsAloneInItsResponse() {
    configure("share.delivery.count.limit", "2");
    Uuid id = node.createTopic("wide", 4);
    for (int partition = 0; partition < 4; partition++) {
      node.caller()
          .call(
              OneNode.produce("wide", partition, OneNode.batch("a", "b")),
              11,
              ProduceResponse.class);
    }
    var worker = new ShareCaller(node.caller(), "m", id, 4);
    worker.join("wide");
    while (!worker.fetch(9, 100).isEmpty()) {
      assertThat(worker.records).isNotEmpty();
    }

    node.world.runFor(31_000);

    assertThat(Stream.generate(() -> worker.fetch(9, 100)).limit(8))
        .allMatch(got -> got.size() == 1);
  }

  @Test
  void waitingRecordsAreListedAfterARestartWithoutAWorker() {
    configure("share.retry.backoff", "1h");
    produce("a");
    ShareCaller worker = member();
    worker.fetch(1);
    worker.must(RELEASE, 0, 0);

    restart();

    var queue = node.caller().call(new DescribeQueueRequest("g", 9), DescribeQueueResponse.class);
    assertThat(queue.partitions().getFirst().records()).hasSize(1);
  }

  @Test
  void aScheduledRecordIsReportedBeforeItsHoldGivesWay() {
    node.configure("jobs", "retention.ms", "600000");
    node.configure("jobs", "retention.hold.max.ms", "3000000");
    node.configure("jobs", "segment.ms", "60000");
    long nowMs = node.machine.wallMs();
    produce(
        new BatchBuilder()
            .append(nowMs, null, bytes("late"), List.of(DueTime.header(nowMs + 7_200_000)))
            .append(nowMs, null, bytes("now")));
    ShareCaller worker = member();
    worker.fetch(9, 1_000);
    worker.must(ACCEPT, 1, 1);

    node.world.runFor(50 * 60_000);

    LagReport report = node.snapshot().lag();
    assertThat(report.endangered()).singleElement().extracting(Lag::records).isEqualTo(1L);
    ShareProgress counts =
        requireNonNull(report.groups().getFirst().positions().getFirst().queue());
    assertThat(List.of((long) counts.delayed(), counts.acceptedTotal())).containsExactly(1L, 1L);
  }

  @Test
  void deletingOffsetsThatAGroupDoesNotHaveIsAnError() {
    ShareCaller worker = member();
    worker.fetch(1);
    worker.leave();
    var delete =
        new DeleteShareGroupOffsetsRequest(
            "g", List.of(new DeleteShareGroupOffsetsRequest.WantedTopic("jobs")));

    assertThat(ErrorCode.firstIn(guarded.call(delete))).isEqualTo(ErrorCode.NONE);
    assertThat(ErrorCode.firstIn(guarded.call(delete)))
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  @Test
  void theFirstMemberLeavesMostKeysToLaterOnes() {
    configure("share.key.ordering.enable", "true");
    produce(IntStream.range(0, 400).mapToObj(Integer::toString).toArray(String[]::new));
    ShareCaller first = member();

    assertThat(first.fetch(500)).hasSize(10);
    first.must(ACCEPT, 0, 9);

    assertThat(first.fetch(500)).hasSize(20);
    assertThat(member().fetch(500)).hasSize(10);
  }

  @Test
  void readCommittedSkipsAbortedRecordsAndStopsAtOpenOnes() {
    configure("share.isolation.level", "read_committed");
    Uuid id = node.createTopic("flights", 1);
    var producer = new TransactionalCaller(node, "t", true);
    producer.init();
    producer.send(0, 0);
    var worker = new ShareCaller(node.caller(), "m", id, 1);
    worker.join("flights");
    assertThat(worker.fetch(9)).isEmpty();

    producer.end(false);
    producer.send(0, 0);
    producer.end(true);

    assertThat(worker.fetch(9, 1_000)).containsExactly("2x1");
  }

  @Test
  void aResetNeedsAnEmptyGroupAndReachesALeaderThatHadNothingToDeliver() {
    produce("a", "b");
    ShareCaller worker = member();
    worker.fetch(9);
    worker.must(ACCEPT, 0, 1);
    var offset = new AlterShareGroupOffsetsRequest.PartitionOffset(0, 1, null);
    var reset =
        new AlterShareGroupOffsetsRequest(
            "g", List.of(new AlterShareGroupOffsetsRequest.TopicOffsets("jobs", List.of(offset))));
    assertThat(ErrorCode.firstIn(guarded.call(reset))).isEqualTo(ErrorCode.NON_EMPTY_GROUP);

    worker.leave();
    assertThat(ErrorCode.firstIn(guarded.call(reset))).isEqualTo(ErrorCode.NONE);

    assertThat(member().fetch(9, 1_000)).containsExactly("1x1");
  }

  @Test
  void aShareGroupsIdIsNotFreeForOtherTypesUntilItIsDeleted() {
    ShareCaller worker = member();
    worker.fetch(1);
    var join = Requests.subscribe("c", "jobs", 1_000);
    var delete = new DeleteGroupsRequest(List.of("g"));
    assertThat(ErrorCode.firstIn(guarded.call(join))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    assertThat(ErrorCode.firstIn(guarded.call(delete))).isEqualTo(ErrorCode.NON_EMPTY_GROUP);

    node.world.runFor(46_000);
    assertThat(ErrorCode.firstIn(guarded.call(delete))).isEqualTo(ErrorCode.NONE);

    assertThat(ErrorCode.firstIn(guarded.call(join))).isEqualTo(ErrorCode.NONE);
    assertThat(worker.join("jobs").errorCode()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND.code());
  }

  @Test
  void aSessionOutlivesNoPermission() {
    produce("a");
    var worker = new ShareCaller(guarded.caller, "m", topicId, 1);
    worker.join("jobs");
    worker.fetch(1);

    guarded.grant("READ GROUP");

    assertThat(worker.acknowledge(ACCEPT, 0, 0)).isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    assertThat(ErrorCode.firstIn(guarded.call(worker.request(1, 0).withTopics(List.of()))))
        .isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }
}
