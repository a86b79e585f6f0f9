package barnabas.broker;

import static barnabas.broker.ShareCaller.ACCEPT;
import static barnabas.broker.ShareCaller.REJECT;
import static barnabas.broker.ShareCaller.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.config.ConfigResource;
import barnabas.sim.ports.SimObjectStore.Faults;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchResponse;
import barnabas.wire.ShareFetchResponse;
import org.junit.jupiter.api.Test;

/// A queue whose records are only in remote storage.
final class TieredQueueTest {
  private static final int WAIT_MS = 10_000;

  private final TieredTopic topic = new TieredTopic(1);
  private final Nodes nodes = topic.nodes;

  TieredQueueTest() {
    configure("share.auto.offset.reset", "earliest");
    topic.write(4);
  }

  @Test
  void localRetentionDropsNeitherWaitingNorUnreadRecords() {
    configure("share.retry.backoff", "20s");
    ShareCaller worker = member();
    assertThat(worker.fetch(1, WAIT_MS)).containsExactly("0x1");
    worker.must(RELEASE, 0, 0);

    topic.awaitOnlyRemote();
    nodes.world.runFor(30_000);
    worker = memberAfterRestart();

    assertThat(worker.fetch(2, WAIT_MS)).containsExactly("0x2", "1x1");
    assertThat(worker.records.getLast().value().getLong()).isOne();
  }

  @Test
  void aFetchDoesNotWaitForASlowStore() {
    topic.awaitOnlyRemote();
    ShareCaller worker = member();
    topic.store.faults(new Faults(0, 0, 0, 0, 10_000));
    long beganNanos = nodes.world.nanos();

    assertThat(worker.fetch(1, 100)).isEmpty();

    assertThat(nodes.world.nanos() - beganNanos).isLessThan(1_000_000_000);
    topic.store.faults(Faults.NONE);
    assertThat(worker.fetch(1, 2 * WAIT_MS)).containsExactly("0x1");
  }

  @Test
  void anOutageCountsNoDeliveryAndTheDeadLetterHasItsRecord() {
    nodes.createTopic("dlq.t", 1, "errors.deadletterqueue.group.enable", "true");
    configure("errors.deadletterqueue.topic.name", "dlq.t");
    configure("errors.deadletterqueue.copy.record.enable", "true");
    topic.awaitOnlyRemote();
    ShareCaller worker = member();
    topic.store.faults(Faults.OUTAGE);

    for (int i = 0; i < 10; i++) {
      assertThat(
              ErrorCode.firstIn(
                  worker.caller.call(worker.request(4, WAIT_MS), ShareFetchResponse.class)))
          .isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    }
    topic.store.faults(Faults.NONE);
    nodes.world.runFor(5_000);

    assertThat(worker.fetch(4, WAIT_MS)).containsExactly("0x1", "1x1", "2x1", "3x1");
    worker.must(ACCEPT, 0, 2);
    worker.must(REJECT, 3, 3);
    nodes.world.runFor(3_000);
    var letters = OneNode.only(topic.call(OneNode.fetch("dlq.t", 0, 0), 12, FetchResponse.class));
    assertThat(letters.highWatermark()).isOne();
    assertThat(letters.records().size()).isGreaterThan(TieredTopic.RECORD_BYTES);
  }

  @Test
  void aDeadLetterWithoutACopyIsWrittenDuringAnOutage() {
    nodes.createTopic("dlq.t", 1, "errors.deadletterqueue.group.enable", "true");
    configure("errors.deadletterqueue.topic.name", "dlq.t");
    nodes.configure(ConfigResource.topic("dlq.t"), "errors.deadletterqueue.group.enable", "false");
    ShareCaller worker = member();
    assertThat(worker.fetch(4, WAIT_MS)).hasSize(4);
    worker.must(REJECT, 0, 3);
    topic.awaitOnlyRemote();
    memberAfterRestart().fetch(1, 100);

    topic.store.faults(Faults.OUTAGE);
    nodes.configure(ConfigResource.topic("dlq.t"), "errors.deadletterqueue.group.enable", "true");
    nodes.world.runFor(60_000);

    var letters = OneNode.only(topic.call(OneNode.fetch("dlq.t", 0, 0), 12, FetchResponse.class));
    assertThat(letters.highWatermark()).isEqualTo(4);
  }

  private ShareCaller memberAfterRestart() {
    nodes.stop(1);
    nodes.start(1);
    return member();
  }

  private ShareCaller member() {
    var member = new ShareCaller(nodes.caller(1), "m", topic.id.topicId(), 1);
    topic.await(() -> member.join("t").errorCode() == 0);
    return member;
  }

  private void configure(String key, String value) {
    nodes.configure(ConfigResource.group("g"), key, value);
  }
}
