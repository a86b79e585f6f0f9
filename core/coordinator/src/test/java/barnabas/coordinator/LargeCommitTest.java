package barnabas.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.coordinator.assignment.FakeTopics;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ErrorCode;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.OffsetCommitRequest.OffsetCommitRequestPartition;
import barnabas.wire.OffsetCommitRequest.OffsetCommitRequestTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A commit may be as large as a batch of `__consumer_offsets`, and no larger.
class LargeCommitTest {
  private static final short VERSION = 8;

  private final MemoryLog log = new MemoryLog();
  private final GroupCoordinator coordinator =
      TestCoordinators.loaded(
          new SimWorld(1).node("n"), TestSettings.CONSUMER, new FakeTopics(), log);

  @Test
  void oneConsumerCommitsTwelveThousandPartitions() {
    assertThat(commit(12_000)).containsOnly(ErrorCode.NONE);
  }

  @Test
  void whatFitsIntoNoBatchIsRefused() {
    assertThat(commit(17_000)).containsOnly(ErrorCode.INVALID_COMMIT_OFFSET_SIZE);
  }

  private List<ErrorCode> commit(int partitions) {
    List<OffsetCommitRequestPartition> offsets =
        IntStream.range(0, partitions)
            .mapToObj(i -> OffsetCommitRequestPartition.DEFAULT.withPartitionIndex(i))
            .toList();
    List<ErrorCode> codes = new ArrayList<>();
    coordinator.commitOffsets(
        OffsetCommitRequest.DEFAULT
            .withGroupId("billing")
            .withTopics(
                List.of(
                    OffsetCommitRequestTopic.DEFAULT.withName("invoices").withPartitions(offsets))),
        VERSION,
        answer ->
            answer
                .topics()
                .getFirst()
                .partitions()
                .forEach(each -> codes.add(ErrorCode.of(each.errorCode()))));
    log.commit(log.end());
    coordinator.committed(log.end());
    return codes;
  }
}
