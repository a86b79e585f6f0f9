package barnabas.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.coordinator.assignment.FakeTopics;
import barnabas.coordinator.membership.ClientIdentity;
import barnabas.coordinator.membership.StreamsGroupSettings;
import barnabas.coordinator.state.GroupMemory;
import barnabas.log.retention.TrustedClock;
import barnabas.sim.ports.SimLoop;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ErrorCode;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.OffsetCommitRequest.OffsetCommitRequestPartition;
import barnabas.wire.OffsetCommitRequest.OffsetCommitRequestTopic;
import barnabas.wire.OffsetCommitResponse;
import barnabas.wire.StreamsGroupDescribeResponse.DescribedGroup;
import barnabas.wire.StreamsGroupHeartbeatRequest;
import barnabas.wire.StreamsGroupHeartbeatRequest.Subtopology;
import barnabas.wire.StreamsGroupHeartbeatRequest.TaskIds;
import barnabas.wire.StreamsGroupHeartbeatRequest.TopicInfo;
import barnabas.wire.StreamsGroupHeartbeatRequest.Topology;
import barnabas.wire.StreamsGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// A coordinator on a simulated loop, whose log commits immediately, and members of its streams
/// group `g`. Their topology reads the topic `in` of four partitions, and has the changelog `log`.
final class StreamsFixture {
  static final int REBALANCE_TIMEOUT_MS = 20_000;
  static final int MEMORY_BYTES = 1 << 20;

  final SimWorld world;
  final FakeTopics topics = new FakeTopics();
  StreamsGroupSettings settings = TestSettings.STREAMS;
  GroupMemory memory;
  GroupCoordinator coordinator;

  private final SimNode node;
  private final MemoryLog log = new MemoryLog();

  StreamsFixture(long seed) {
    world = new SimWorld(seed);
    node = world.node("n");
    topics.put("in", 4);
    topics.put("log", 4);
    log.commitsAtOnce = true;
    start();
  }

  /// Replaces the coordinator by one that knows only the log.
  void restart() {
    node.kill();
    start();
  }

  private void start() {
    SimLoop loop = node.loop("loop");
    memory = new GroupMemory(MEMORY_BYTES, MEMORY_BYTES);
    coordinator =
        new GroupCoordinator(
            0,
            loop,
            node.randomness(),
            TestSettings.withStreams(_ -> settings),
            memory,
            new TrustedClock(loop.wallMs(), loop.nanos()),
            topics,
            new FakeTopics(),
            log);
    log.coordinator = coordinator;
    coordinator.load(_ -> {});
  }

  static Topology topology(String source) {
    return new Topology(
        0,
        List.of(
            Subtopology.DEFAULT
                .withSubtopologyId("0")
                .withSourceTopics(List.of(source))
                .withStateChangelogTopics(List.of(TopicInfo.DEFAULT.withName("log")))));
  }

  Member member(String id, String processId) {
    return new Member(id, processId);
  }

  /// Sends enough heartbeats for any reconciliation.
  void settle(Member... members) {
    for (int round = 0; round < 5; round++) {
      List.of(members).forEach(Member::beat);
    }
    assertThat(describe().groupState()).isEqualTo("Stable");
  }

  StreamsGroupHeartbeatResponse send(StreamsGroupHeartbeatRequest request) {
    var client = new ClientIdentity("c", "/h");
    return answer(done -> coordinator.streams().heartbeat(request, (short) 1, client, done));
  }

  DescribedGroup describe() {
    return answer(done -> coordinator.streamsDescriptions().describe("g", true, done));
  }

  ErrorCode commit(String memberId, int epoch, int partition) {
    var topic =
        OffsetCommitRequestTopic.DEFAULT
            .withName("in")
            .withPartitions(
                List.of(OffsetCommitRequestPartition.DEFAULT.withPartitionIndex(partition)));
    var request =
        OffsetCommitRequest.DEFAULT
            .withGroupId("g")
            .withMemberId(memberId)
            .withGenerationIdOrMemberEpoch(epoch)
            .withTopics(List.of(topic));
    OffsetCommitResponse response =
        answer(done -> coordinator.commitOffsets(request, (short) 9, done));
    return ErrorCode.of(response.topics().getFirst().partitions().getFirst().errorCode());
  }

  /// The one answer that a call gives at once.
  static <A> A answer(Consumer<Consumer<A>> call) {
    List<A> answers = new ArrayList<>();
    call.accept(answers::add);
    assertThat(answers).hasSize(1);
    return answers.getFirst();
  }

  /// A member that runs the tasks of its last response, and reports them with its next heartbeat.
  final class Member {
    final String id;
    final String processId;
    String instanceId;
    int epoch;
    List<Integer> active = List.of();
    List<Integer> standby = List.of();

    private Member(String id, String processId) {
      this.id = id;
      this.processId = processId;
    }

    StreamsGroupHeartbeatRequest request() {
      return StreamsGroupHeartbeatRequest.DEFAULT
          .withGroupId("g")
          .withMemberId(id)
          .withMemberEpoch(epoch)
          .withInstanceId(instanceId)
          .withProcessId(processId)
          .withRebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
          .withTopology(epoch == 0 ? topology("in") : null)
          .withActiveTasks(List.of(new TaskIds("0", active)))
          .withStandbyTasks(List.of(new TaskIds("0", standby)))
          .withWarmupTasks(List.of());
    }

    StreamsGroupHeartbeatResponse beat() {
      StreamsGroupHeartbeatResponse response = send(request());
      if (response.errorCode() == ErrorCode.NONE.code()) {
        epoch = response.memberEpoch();
        active = partitions(response.activeTasks());
        standby = partitions(response.standbyTasks());
      }
      return response;
    }

    private static List<Integer> partitions(List<StreamsGroupHeartbeatResponse.TaskIds> tasks) {
      return tasks.stream().flatMap(each -> each.partitions().stream()).toList();
    }
  }
}
