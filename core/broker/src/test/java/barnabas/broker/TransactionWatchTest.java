package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.measure.BlockingTransaction;
import barnabas.broker.measure.Lag;
import barnabas.broker.measure.PartitionMetrics;
import barnabas.broker.session.SessionLimits;
import barnabas.broker.shard.Shard;
import barnabas.coordinator.transaction.TransactionSnapshot;
import barnabas.metadata.image.Topic;
import barnabas.record.BatchBuilder;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ErrorCode;
import barnabas.wire.ProduceResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that a broker detects the transactions that block consumers, and counts neither markers
/// nor aborted records as a group's lag.
class TransactionWatchTest {
  private static final long MINUTE_MS = 60_000;

  private final OneNode node =
      new OneNode(
          new SimWorld(1),
          2,
          SessionLimits.DEFAULT,
          Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "2"));
  private final TransactionalCaller producer = new TransactionalCaller(node, "billing", true);

  @BeforeEach
  void begin() {
    node.createTopic("flights", 2, "retention.ms", "600000", "segment.ms", "60000");
    producer.init();
    assertThat(producer.send(0, 0)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void anOldTransactionIsToldWithItsHolderUntilItTimesOut() {
    appendPlain();
    node.world.runFor(20_000);
    producer.send(1, 0);
    assertThat(blocking()).isEmpty();

    node.world.runFor(11_000);

    assertThat(blocking()).hasSize(1);
    assertThat(blocking().getFirst().printableId()).isEqualTo("billing");
    assertThat(blocking().getFirst().records()).isEqualTo(3);
    assertThat(partition().lastStableOffset()).isZero();
    assertThat(partition().openTransactionMs()).isBetween(31_000L, 33_000L);

    node.world.runFor(31_000);

    assertThat(blocking()).isEmpty();
    assertThat(partition().lastStableOffset()).isEqualTo(3);
    assertThat(node.snapshot().transactions().coordinated())
        .isEqualTo(new TransactionSnapshot(1, 0, 1, 1, List.of()));
  }

  @Test
  void itsHolderIsKnownAfterARestart() {
    node.stop();
    node.start();

    node.world.runFor(31_000);

    assertThat(blocking()).extracting(BlockingTransaction::printableId).containsExactly("billing");
  }

  @Test
  void oneThatNoCoordinatorKnowsHangs() {
    Topic topic = node.image().topic("flights");
    Shard owner = node.owner(topic.id(), 1);
    BatchBuilder stray =
        new BatchBuilder()
            .producer(4711, (short) 0, -1)
            .transactional()
            .append(SimNode.WALL_START_MS, null, ByteBuffer.allocate(1));
    owner.loop().post(() -> owner.partition(topic, 1).appendOwn(stray.build()));

    node.world.runFor(2 * MINUTE_MS);

    assertThat(blocking()).singleElement().matches(BlockingTransaction::hangs);
  }

  @Test
  void markersAndAbortedRecordsAreNeitherLagNorLoss() {
    readTheFirstRecord();
    producer.send(0, 0);
    producer.send(0, 1);
    assertThat(lag().records()).isEqualTo(2);

    producer.end(false);

    for (int minute = 0; minute < 20; minute++) {
      assertThat(lag().records()).isZero();
      assertThat(lag().endangered()).isFalse();
      node.world.runFor(MINUTE_MS);
    }
    assertThat(lag().startOffset()).isEqualTo(5);
    assertThat(node.snapshot().lag().lostRecords()).isZero();
  }

  @Test
  void aRecordBetweenAbortedOnesIsUnread() {
    readTheFirstRecord();
    producer.send(0, 0);
    appendPlain();
    producer.send(0, 1);
    producer.end(false);

    node.world.runFor(9 * MINUTE_MS);

    assertThat(lag().oldest().offset()).isEqualTo(3);
    assertThat(lag().endangered()).isTrue();
  }

  @Test
  void aCommittedRecordBehindAbortedOnesOfItsProducerIsUnread() {
    readTheFirstRecord();
    producer.send(0, 0);
    producer.end(false);
    producer.send(0, 0);
    producer.end(true);

    assertThat(lag().oldest().offset()).isEqualTo(4);
  }

  private void readTheFirstRecord() {
    producer.commitOffset(1);
    assertThat(producer.end(true)).isEqualTo(ErrorCode.NONE);
  }

  private void appendPlain() {
    producer.caller.call(
        OneNode.produce("flights", 0, OneNode.batch("plain")), 9, ProduceResponse.class);
  }

  private List<BlockingTransaction> blocking() {
    return node.snapshot().transactions().blocking();
  }

  private Lag lag() {
    return node.snapshot().lag().lags().values().iterator().next();
  }

  private PartitionMetrics partition() {
    return node.metrics("flights", 0);
  }
}
