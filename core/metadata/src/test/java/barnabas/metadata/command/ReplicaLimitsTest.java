package barnabas.metadata.command;

import static barnabas.wire.ErrorCode.NONE;
import static barnabas.wire.ErrorCode.POLICY_VIOLATION;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.CommandRunner;
import barnabas.metadata.MetadataNode;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Features;
import barnabas.metadata.schema.TopicDeleted;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Each broker holds at most its own number of replicas.
class ReplicaLimitsTest {
  private final CommandRunner cluster =
      new CommandRunner(1, new TreeMap<>(Map.of(ReplicaLimits.KEY, "10")))
          .level(Features.BALANCE_LEVEL)
          .brokers(3);

  @Test
  void aFullClusterTakesMorePartitionsOnNewBrokers() {
    assertThat(cluster.created("a", 15, 2).code()).isEqualTo(NONE);
    assertThat(cluster.created("b", 1, 1).message()).contains("Only 0 of 1", ReplicaLimits.KEY);

    IntStream.of(4, 5).forEach(id -> cluster.decide(MetadataNode.broker(cluster.image, id, true)));

    assertThat(cluster.created("b", 11, 2).code()).isEqualTo(POLICY_VIOLATION);
    assertThat(cluster.created("b", 10, 2).code()).isEqualTo(NONE);
    assertThat(replicas()).containsExactly(10, 10, 10, 10, 10);
  }

  @Test
  void aSmallBrokerGetsItsShareAndTheOthersTheRest() {
    cluster.alter(ConfigResource.broker(2), ReplicaLimits.KEY, AlterConfigs.ChangeKind.SET, "2");

    assertThat(cluster.created("a", 22, 1).code()).isEqualTo(NONE);

    assertThat(replicas()).containsExactly(10, 2, 10);
  }

  @Test
  void assignmentsAndReassignmentsCountAndDeletionsFreeTheirReplicas() {
    IntStream.range(0, 10).forEach(topic -> cluster.assigned("t" + topic, 1));
    cluster.assigned("other", 2);

    assertThat(cluster.assigned("refused", 2, 1).topicId().isZero()).isTrue();
    assertThat(move("other", 1).message()).contains("Broker 1 would have more than 10");
    assertThat(move("t0", 3).code()).isEqualTo(NONE);
    assertThat(replicas()).containsExactly(10, 1, 1);
    cluster.decide(CommandRunner.move("t0", null));
    cluster.image = cluster.image.with(List.of(new TopicDeleted(cluster.image.topic("t1").id())));

    assertThat(replicas()).containsExactly(9, 1, 0);
    assertThat(move("other", 1).code()).isEqualTo(NONE);
  }

  @Test
  void aRaisedLimitOfTheClusterStillRaisesThatOfItsBrokers() {
    cluster.alter(ConfigResource.ALL_BROKERS, "max.partitions", AlterConfigs.ChangeKind.SET, "20");

    assertThat(cluster.created("a", 20, 3).code()).isEqualTo(NONE);
  }

  @Test
  void aBrokerReportsItsRaisedLimitUntilItsOwnIsSet() {
    cluster.alter(ConfigResource.ALL_BROKERS, "max.partitions", AlterConfigs.ChangeKind.SET, "20");

    assertThat(cluster.configs.brokerNumber(cluster.image, ReplicaLimits.KEY)).isEqualTo(20);
    assertThat(cluster.configs.describeBroker(cluster.image, 1))
        .filteredOn(entry -> entry.key().name().equals(ReplicaLimits.KEY))
        .singleElement()
        .matches(entry -> "20".equals(entry.value()));

    cluster.alter(ConfigResource.broker(1), ReplicaLimits.KEY, AlterConfigs.ChangeKind.SET, "12");

    assertThat(cluster.configs.brokerNumber(cluster.image, ReplicaLimits.KEY)).isEqualTo(12);
  }

  @Test
  void theLimitOfTheClusterAtMostTriplesThatOfABroker() {
    cluster.alter(ConfigResource.ALL_BROKERS, "max.partitions", AlterConfigs.ChangeKind.SET, "900");

    assertThat(cluster.created("a", 31, 3).code()).isEqualTo(POLICY_VIOLATION);
  }

  @Test
  void aFullClusterStillGetsItsInternalTopics() {
    assertThat(cluster.created("a", 10, 3).code()).isEqualTo(NONE);

    assertThat(cluster.created("__consumer_offsets", 50, 3).code()).isEqualTo(NONE);
    assertThat(cluster.created("b", 1, 1).code()).isEqualTo(POLICY_VIOLATION);
  }

  @Test
  void anInternalTopicMayBeAssignedAndMovedToAFullBroker() {
    cluster.created("a", 10, 3);
    cluster.alter(ConfigResource.ALL_BROKERS, "max.partitions", AlterConfigs.ChangeKind.SET, "10");

    assertThat(cluster.assigned("__consumer_offsets", 1).topicId().isZero()).isFalse();
    assertThat(move("__consumer_offsets", 2).code()).isEqualTo(NONE);
    assertThat(replicas()).containsExactly(11, 11, 10);
  }

  private Verdict move(String topic, int broker) {
    return cluster.decide(CommandRunner.move(topic, List.of(broker))).partitions().getFirst();
  }

  private List<Integer> replicas() {
    return cluster.image.brokers().keySet().stream().map(cluster.image.replicas()::of).toList();
  }
}
