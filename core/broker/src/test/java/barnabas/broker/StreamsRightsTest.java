package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.wire.ErrorCode;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.StreamsGroupDescribeRequest;
import barnabas.wire.StreamsGroupDescribeResponse;
import barnabas.wire.StreamsGroupHeartbeatRequest;
import barnabas.wire.StreamsGroupHeartbeatRequest.KeyValue;
import barnabas.wire.StreamsGroupHeartbeatRequest.Subtopology;
import barnabas.wire.StreamsGroupHeartbeatRequest.TopicInfo;
import barnabas.wire.StreamsGroupHeartbeatRequest.Topology;
import barnabas.wire.StreamsGroupHeartbeatResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests that a streams group uses, shows and creates topics only with its client's permissions.
class StreamsRightsTest {
  private final GuardedNode guarded = new GuardedNode();

  StreamsRightsTest() {
    guarded.node.createTopic("in", 3);
    guarded.call(FindCoordinatorRequest.DEFAULT.withCoordinatorKeys(List.of(GuardedNode.NAME)));
    guarded.node.world.runFor(1_000);
  }

  @Test
  void aTopologyNeedsTheRightToDescribeItsTopics() {
    join("compact");
    guarded.grant("ALL GROUP");

    var described =
        (StreamsGroupDescribeResponse)
            guarded.call(
                StreamsGroupDescribeRequest.DEFAULT.withGroupIds(List.of(GuardedNode.NAME)));

    assertThat(described.groups().getFirst().errorCode())
        .isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
    assertThat(described.groups().getFirst().topology()).isNull();
    assertThat(join("compact").errorCode()).isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
  }

  @Test
  void anInternalTopicIsCreatedOnlyWithTheRightAndValidConfigs() {
    guarded.grant("READ GROUP", "DESCRIBE TOPIC");
    assertThat(join("compact").status().getLast().statusDetail()).contains("may not CREATE");
    assertThat(guarded.node.image().topic(GuardedNode.NAME)).isNull();

    guarded.grant("READ GROUP", "DESCRIBE TOPIC", "CREATE TOPIC");
    assertThat(join("never").status().getLast().statusDetail()).contains("cleanup.policy");
    join("compact");

    assertThat(guarded.node.image().topic(GuardedNode.NAME).partitions()).hasSize(3);
  }

  private StreamsGroupHeartbeatResponse join(String policy) {
    var changelog =
        TopicInfo.DEFAULT
            .withName(GuardedNode.NAME)
            .withTopicConfigs(List.of(new KeyValue("cleanup.policy", policy)));
    var part =
        Subtopology.DEFAULT
            .withSubtopologyId("0")
            .withSourceTopics(List.of("in"))
            .withStateChangelogTopics(List.of(changelog));
    return (StreamsGroupHeartbeatResponse)
        guarded.call(
            StreamsGroupHeartbeatRequest.DEFAULT
                .withGroupId(GuardedNode.NAME)
                .withMemberId("m")
                .withRebalanceTimeoutMs(1_000)
                .withTopology(new Topology(0, List.of(part)))
                .withActiveTasks(List.of())
                .withStandbyTasks(List.of())
                .withWarmupTasks(List.of()));
  }
}
