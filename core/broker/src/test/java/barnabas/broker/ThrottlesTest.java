package barnabas.broker;

import static barnabas.broker.ThreeReplicas.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.config.ConfigResource;
import barnabas.replica.Partition;
import barnabas.wire.ErrorCode;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// The throttles of replication (KIP-73), at either end.
@ParameterizedClass
@ValueSource(strings = {"leader", "follower"})
class ThrottlesTest {
  private static final String LARGE = "a".repeat(10_000);

  private final ThreeReplicas three = new ThreeReplicas();
  private final String end;

  ThrottlesTest(String end) {
    this.end = end;
  }

  @Test
  void allLoopsOfABrokerShareOneRate() {
    three.create("wide", 4);
    three.nodes.stop(3);
    for (int i = 0; i < 40; i++) {
      three.nodes.produce("wide", i % 4, LARGE);
    }
    throttle("wide", "*", 20_000);

    three.nodes.start(3);
    long began = three.world.nanos();
    three.nodes.await("all are in sync", () -> IntStream.range(0, 4).allMatch(this::isWhole));

    assertThat((three.world.nanos() - began) / 1e9).isBetween(18.5, 21.0);
  }

  @Test
  void replicasInSyncAreNotThrottled() {
    throttle(TOPIC, "*", 0);

    three.commit(LARGE);

    three.assertAllHave(1);
    assertThat(three.state().partitionEpoch()).isZero();
  }

  @Test
  void aStarvedReplicaBlocksNobodyAndGoesOnWhenTheRateIsRaised() {
    three.create("wide", 4);
    three.nodes.stop(3);
    for (int i = 0; i < 16; i++) {
      three.nodes.produce("wide", i % 4, LARGE);
    }
    throttle("wide", "0:1, 0:3, 1:2", 1);

    three.nodes.start(3);
    three.world.runFor(40_000);

    assertThat(IntStream.range(0, 4).filter(this::isWhole)).containsExactly(1, 2, 3);
    assertThat(three.nodes.produce("wide", 0, "b")).isEqualTo(ErrorCode.NONE);
    rate(1_000_000);
    three.world.runFor(500);
    assertThat(isWhole(0)).isTrue();
  }

  @Test
  void aReplicaGoesOnWhenItIsTakenOffTheList() {
    three.nodes.stop(3);
    three.commit("a");
    throttle(TOPIC, "*", 0);
    three.nodes.start(3);
    three.world.runFor(2_000);
    assertThat(three.poll(3, Partition::replicaLag)).isEqualTo(1);
    assertThat(three.nodes.snapshot(3).shards())
        .anyMatch(each -> each.totals().replicaLagMax() == 1);

    throttle(TOPIC, "", 0);

    assertThat(three.awaitIsr(1, 2, 3)).isLessThan(200);
  }

  @Test
  void aThrottledReplicaJoinsUnderSteadyLoad() {
    three.nodes.stop(3);
    three.commit(LARGE);
    throttle(TOPIC, "*", 10_000);
    three.nodes.start(3);

    for (int i = 0; i < 400 && three.state().isr().size() < 3; i++) {
      three.send(1, 1, "a").caller().close();
    }

    assertThat(three.state().isr()).containsExactly(1, 2, 3);
  }

  @Test
  void aReplicaThatWritesNeedIsNotThrottled() {
    three.nodes.stop(3);
    three.commit("a");
    throttle(TOPIC, "*", 0);
    three.nodes.start(3);

    three.nodes.stop(2);

    assertThat(three.awaitIsr(1, 3)).isLessThan(500);
  }

  @Test
  void duringAMoveOnlyTheNewReplicaIsThrottled() {
    three.configure(ConfigResource.topic(TOPIC), "min.insync.replicas", "1");
    three.move(1, 2);
    three.nodes.stop(2);
    three.commit("a");
    throttle(TOPIC, "*", 0);
    three.move(1, 2, 3);

    three.nodes.start(2);
    three.world.runFor(1_000);

    assertThat(three.state().isr()).containsExactly(1, 2);
  }

  private void throttle(String topic, String replicas, long bytesPerSecond) {
    rate(bytesPerSecond);
    three.configure(ConfigResource.topic(topic), end + ".replication.throttled.replicas", replicas);
  }

  private void rate(long bytesPerSecond) {
    three.configure(
        ConfigResource.ALL_BROKERS, end + ".replication.throttled.rate", "" + bytesPerSecond);
  }

  private boolean isWhole(int partition) {
    return three.nodes.state("wide", partition).isr().size() == 3;
  }
}
