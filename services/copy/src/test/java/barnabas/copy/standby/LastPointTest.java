package barnabas.copy.standby;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.TopicPartition;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.metadata.schema.StagedPoint;
import barnabas.wire.Uuid;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LastPointTest {
  @Test
  void aCommitCountsOnlyInAPartitionThatHasReachedThePoint() {
    var id = new Uuid(1, 2);
    var topic = new TopicDefinition("t", id.toString(), 2, 1, new TreeMap<>(), new TreeMap<>());
    var reached = new StagedPoint.DecidedCommit(id, 0, 7, 0);
    var last =
        LastPoint.damaged(
            StagedPoint.DEFAULT
                .withTopics(
                    List.of(
                        new StagedPoint.CoveredTopic(
                            id, List.of(5L, 5L), List.of(3, 4), List.of())))
                .withCommits(List.of(reached, new StagedPoint.DecidedCommit(id, 1, 7, 0))));
    var ends = Map.of(new TopicPartition("t", 0), 5L, new TopicPartition("t", 1), 4L);

    assertThat(last.commitsWithin(List.of(topic), ends))
        .isEqualTo(Map.of(new TopicPartition("t", 0), Map.of(7L, 0L)));
    assertThat(LastPoint.unreached(last.point(), List.of(topic), ends))
        .containsOnlyKeys(new TopicPartition("t", 1))
        .allSatisfy((_, staged) -> assertThat(staged.leaderEpoch()).isEqualTo(4));
  }
}
