package barnabas.tools.records;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.TopicPartition;
import barnabas.wire.DescribeQueueResponse;
import barnabas.wire.DescribeQueueResponse.QueueHolder;
import barnabas.wire.DescribeQueueResponse.QueuePartition;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class QueueBacklogTest {
  private static final TopicPartition NAME = new TopicPartition("t", 0);
  private static final QueuePartition IDLE = QueuePartition.DEFAULT.withTopic("t");

  @Test
  void aPartitionThatIsLoadingOrWithoutALeaderCounts() {
    assertThat(backlog(IDLE).partitions()).isEmpty();
    assertThat(backlog().partitions()).containsExactly(NAME);
    assertThat(backlog(IDLE.withEndOffset(-1)).partitions()).containsExactly(NAME);
  }

  @Test
  void recordsInTransitCountOnlyForTheirMember() {
    QueueHolder holder = QueueHolder.DEFAULT.withRecords(1);

    assertThat(backlog(IDLE.withHolders(List.of(holder))).partitions()).isEmpty();
    assertThat(backlog(IDLE.withHolders(List.of(holder.withMemberId("own")))).partitions())
        .containsExactly(NAME);
  }

  @Test
  void skippedRecordsAreProgressButAppendedOnesAreNot() {
    QueuePartition before = IDLE.withDeliverable(true).withEndOffset(9).withUnread(5);

    assertThat(backlog(before.withUnread(4))).isNotEqualTo(backlog(before));
    assertThat(backlog(before.withEndOffset(10).withUnread(6))).isEqualTo(backlog(before));
  }

  private static QueueBacklog backlog(QueuePartition... described) {
    return QueueBacklog.of(
        DescribeQueueResponse.DEFAULT.withPartitions(List.of(described)),
        new QueueBacklog.Member("own", Set.of(NAME), List.of()));
  }
}
