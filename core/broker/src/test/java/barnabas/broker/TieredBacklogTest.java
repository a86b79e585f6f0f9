package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.config.ConfigResource;
import barnabas.record.BatchBuilder;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimObjectStore.Faults;
import barnabas.wire.ErrorCode;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.FindCoordinatorResponse;
import barnabas.wire.ProduceResponse;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The total retention of records that wait for their upload.
class TieredBacklogTest {
  @ParameterizedTest
  @CsvSource({"retention.ms,100000,400,400", "retention.bytes,3000000,198,250"})
  void retentionFreesAllDisksDuringAnOutage(String key, String limit, long min, long max) {
    var topic = new TieredTopic(3, key, limit);
    topic.write(100);
    topic.awaitOnlyRemote();
    topic.store.faults(Faults.OUTAGE);
    topic.write(300);

    topic.nodes.world.runFor(140_000);

    long start = topic.listOffset(-2);
    assertThat(start).isBetween(min, max);
    for (int id = 1; id <= 3; id++) {
      assertThat(topic.nodes.<Long>poll(id, "t", 0, each -> each.log().startOffset()))
          .isEqualTo(start);
    }
    topic.configure(key, "-1");
    topic.store.faults(Faults.NONE);
    topic.write(10);
    topic.awaitOnlyRemote();
    topic.assertReadsFrom(start);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void uploadsGetPriorityOnlyIfTheirBacklogGrows(boolean grows) {
    var topic = new TieredTopic(1, "remote.storage.enable", "false");
    topic.nodes.configure(
        ConfigResource.ALL_BROKERS, "remote.log.manager.copy.max.bytes.per.second", "300000");
    topic.write(400);

    topic.configure("remote.storage.enable", "true");
    for (int second = 0; grows && second < 25; second++) {
      topic.write(30);
      topic.nodes.world.runFor(1_000);
    }
    topic.awaitOnlyRemote();

    assertThat(topic.store.lateTasks() > 0).isEqualTo(grows);
    topic.assertReadsFrom(0);
  }

  @Test
  void slowUploadsSkipExpiredSegments() {
    var topic = new TieredTopic(1, "retention.bytes", "3000000");
    topic.nodes.configure(
        ConfigResource.ALL_BROKERS, "remote.log.manager.copy.max.bytes.per.second", "50000");

    topic.write(600);
    topic.nodes.world.runFor(5_000);

    assertThat(topic.end - topic.listOffset(-2)).isBetween(150L, 202L);
    topic.awaitOnlyRemote();
    topic.assertReadsFrom(topic.listOffset(-2));
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, SimNode.WALL_START_MS + 200_000})
  void oldLocalRecordsDoNotExpireNewerRemoteOnes(long timestampMs) {
    var topic = new TieredTopic(1, "retention.ms", "100000");
    topic.nodes.world.runFor(110_000);
    append(topic, timestampMs);
    topic.awaitOnlyRemote();
    topic.store.faults(Faults.OUTAGE);

    topic.write(100);
    topic.nodes.world.runFor(timestampMs < 0 ? 10_000 : 120_000);

    assertThat(topic.listOffset(-2)).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oldRecordsAfterARestartDoNotExpireTheNewerOnesOfTheirSegment(boolean crashes) {
    var topic = new TieredTopic(1, "retention.ms", "100000");
    topic.write(10);
    topic.awaitOnlyRemote();
    topic.store.faults(Faults.OUTAGE);
    topic.write(120);
    append(topic, SimNode.WALL_START_MS + 1_000_000);
    topic.write(20);
    topic.nodes.world.runFor(40_000);
    if (crashes) {
      topic.nodes.kill(1);
    } else {
      topic.nodes.stop(1);
    }
    topic.nodes.start(1);
    topic.await(() -> topic.listOffset(-1) == topic.end);

    topic.write(60);
    topic.nodes.world.runFor(200_000);

    assertThat(topic.listOffset(-2)).isBetween(100L, 130L);
  }

  @Test
  void aFailedUploadStoresNoManifestForObjectsThatAHoldKeeps() {
    var topic = heldDuringAnOutage();
    long number = topic.pointer().number();
    while (topic.status().problem() == null) {
      topic.nodes.world.runFor(50);
    }

    topic.store.faults(Faults.NONE);
    topic.awaitOnlyRemote();

    assertThat(topic.pointer().number()).isEqualTo(number + 1);
  }

  @Test
  void uploadsStayOverdueWhileAHoldLeavesRetentionNothingToDelete() {
    var topic = heldDuringAnOutage();
    topic.write(100);

    topic.nodes.world.runFor(100_000);

    assertThat(topic.status().overdueMs()).isGreaterThan(90_000);
    assertThat(topic.status().problem()).isNotNull();
  }

  /// A hold keeps the topic's expired object by its last record, and an upload is due.
  private static TieredTopic heldDuringAnOutage() {
    var topic = new TieredTopic(1, "retention.ms", "10000", "retention.holds", "slow");
    topic.write(2);
    topic.awaitOnlyRemote();
    var find = FindCoordinatorRequest.DEFAULT.withCoordinatorKeys(List.of("slow"));
    topic.call(find, 4, FindCoordinatorResponse.class);
    topic.await(
        () -> topic.nodes.caller(1).commit(Requests.commit("slow", "t", 1), 9) == ErrorCode.NONE);
    topic.nodes.world.runFor(70_000);
    topic.store.faults(Faults.OUTAGE);
    topic.write(2);
    return topic;
  }

  private static void append(TieredTopic topic, long timestampMs) {
    var batch = new BatchBuilder();
    batch.append(timestampMs, null, ByteBuffer.allocate(100_000).putLong(0, topic.end++));
    topic.call(OneNode.produce("t", 0, batch.build().bytes()), 9, ProduceResponse.class);
  }
}
