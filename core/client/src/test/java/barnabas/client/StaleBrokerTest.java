package barnabas.client;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.record.BatchBuilder;
import barnabas.sim.ports.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests a consumer whose only bootstrap server is a former leader that does not know its
/// successor.
final class StaleBrokerTest {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  private final SimWorld world = new SimWorld(1);
  private final FakeBroker stale = broker("broker", 1, "r0");
  private final FakeBroker successor = broker("successor", 2, "r0", "r1", "r2");

  @Test
  void itFindsTheSuccessorWithoutAnError() {
    Reading reading = readFrom(0);

    world.runUntil(() -> reading.count() == 3, 2_000);

    assertThat(reading.values("t", 0)).containsExactly("r0", "r1", "r2");
  }

  @Test
  void itKeepsAPositionThatOnlyTheSuccessorHas() {
    Reading reading = readFrom(2);

    world.runUntil(() -> reading.count() > 0, 5_000);

    assertThat(reading.values("t", 0)).containsExactly("r2");
  }

  @Test
  void itResetsAPositionThatNobodyHas() {
    Reading reading = readFrom(9);

    world.runUntil(() -> reading.count() == 3, 5_000);

    assertThat(reading.values("t", 0)).containsExactly("r0", "r1", "r2");
  }

  @Test
  void itKeepsPartitionsThatTheFormerLeaderHasNotHeardOf() {
    successor.partitions = stale.partitions + 1;
    Cluster cluster = readFrom(0).consumer.cluster();
    List<Integer> counts = new ArrayList<>();
    cluster.onUpdate(() -> counts.add(cluster.topology().topic("t").partitions().size()));

    world.runUntil(() -> counts.size() == 10, 2_000);

    assertThat(counts).isSorted().endsWith(successor.partitions);
  }

  private Reading readFrom(long offset) {
    Reading reading =
        new Reading(
            world,
            "reader",
            FakeBroker.ADDRESS,
            null,
            Map.of("auto.offset.reset", "earliest", "metadata.max.age.ms", "20"));
    reading.run(
        consumer -> {
          consumer.assign(List.of(PARTITION));
          consumer.seek(PARTITION, offset);
        });
    return reading;
  }

  /// One that believes that it leads, in the epoch of its id.
  private FakeBroker broker(String host, int id, String... values) {
    FakeBroker broker = new FakeBroker(world.node(host));
    broker.hosts = List.of("broker", "successor");
    broker.highestVersion = 12;
    broker.leader = id;
    broker.leaderEpoch = id;
    FakeBroker.Log log = new FakeBroker.Log();
    for (String value : values) {
      BatchBuilder batch = new BatchBuilder();
      batch.append(0, null, Texts.bytes(value), List.of());
      log.append(batch.build());
    }
    broker.logs.put(PARTITION, log);
    return broker;
  }
}
