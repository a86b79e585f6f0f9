package barnabas.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.coordinator.assignment.FakeTopics;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ErrorCode;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.OffsetCommitRequest.OffsetCommitRequestPartition;
import barnabas.wire.OffsetCommitRequest.OffsetCommitRequestTopic;
import barnabas.wire.Uuid;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A commit may be as large as a batch of `__consumer_offsets`, and no larger.
class LargeCommitTest {
  private static final short VERSION = 8;

  private final MemoryLog log = new MemoryLog();
  private final FakeTopics topics = new FakeTopics();
  private final GroupCoordinator coordinator =
      TestCoordinators.loaded(new SimWorld(1).node("n"), TestSettings.CONSUMER, topics, log);

  @Test
  void oneConsumerCommitsTwelveThousandPartitions() {
    assertThat(commit(12_000)).containsOnly(ErrorCode.NONE);
  }

  @Test
  void whatFitsIntoNoBatchIsRefused() {
    assertThat(commit(17_000)).containsOnly(ErrorCode.INVALID_COMMIT_OFFSET_SIZE);
  }

  /// Measured in allocated bytes, which are the same on every machine.
  @Test
  void theOffsetsOfAHoldCostTheSameForEachPartition() {
    topics.put("invoices", 2_000);
    Uuid id = topics.named("invoices").id();
    commit(2_000);
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    List<Long> found = new ArrayList<>();

    long before = threads.getCurrentThreadAllocatedBytes();
    coordinator
        .heldOffsets()
        .release(
            "billing",
            id,
            answer -> found.addAll(answer.stream().map(each -> each.offset()).toList()),
            _ -> {});
    long bytes = threads.getCurrentThreadAllocatedBytes() - before;

    assertThat(found).hasSize(2_000).containsOnly(0L);
    assertThat(bytes / 2_000).isLessThan(2_000);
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
