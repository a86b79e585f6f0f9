package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.measure.Lag;
import barnabas.metadata.config.ConfigResource;
import barnabas.record.BatchBuilder;
import barnabas.replica.Partition;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.DeleteGroupsRequest;
import barnabas.wire.DeleteGroupsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.FindCoordinatorResponse;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.OffsetCommitResponse;
import barnabas.wire.OffsetFetchRequest;
import barnabas.wire.OffsetFetchResponse;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import barnabas.wire.ProduceResponse;
import barnabas.wire.Uuid;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Simulated brokers with the topic `t`, for the tests of holds.
abstract class HeldTopicRig {
  static final long RETENTION_MS = 20_000;
  static final int RECORD_BYTES = 1_000;
  static final String BY_TIME = "retention.ms=" + RETENTION_MS;
  static final String TIERED = "remote.storage.enable=true local.retention.ms=1000";
  static final String COMPACTED =
      "cleanup.policy=compact min.cleanable.dirty.ratio=0 delete.retention.ms=" + RETENTION_MS;

  Nodes nodes;
  int count;
  Uuid topicId;
  long end;

  static LongStream seeds() {
    return LongStream.range(0, Integer.getInteger("barnabas.seeds", 10));
  }

  void start(long seed, int brokers, Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(TieredTopic.SETTINGS);
    settings.put("log.retention.check.interval.ms", "1000");
    settings.put("log.unload.replicas.threshold", "0");
    settings.put("offsets.retention.minutes", "1");
    settings.put("offsets.retention.check.interval.ms", "5000");
    settings.putAll(more);
    count = brokers;
    nodes = new Nodes(new SimWorld(seed), brokers, brokers, settings);
  }

  void create(String configs) {
    topicId = nodes.createTopic("t", 1, ("segment.ms=1000 " + configs).split("[ =]", -1));
  }

  /// Writes each record to a segment of its own.
  void write(int records) {
    for (int i = 0; i < records; i++) {
      append(1);
      nodes.world.runFor(1_500);
    }
  }

  /// In a compacted topic, each record is the tombstone of a key of its own.
  void append(int records) {
    boolean compacted =
        nodes.image().configs(ConfigResource.topic("t")).containsKey("cleanup.policy");
    var batch = new BatchBuilder();
    for (int i = 0; i < records; i++) {
      batch.append(
          SimNode.WALL_START_MS + nodes.world.nanos() / 1_000_000,
          ByteBuffer.allocate(Long.BYTES).putLong(0, end++),
          compacted ? null : ByteBuffer.allocate(RECORD_BYTES));
    }
    var request = OneNode.produce("t", 0, batch.build().bytes());
    retry("t", caller -> OneNode.only(caller.call(request, 9, ProduceResponse.class)).errorCode());
  }

  void commit(String group, long offset) {
    commit(group, offset, -1);
  }

  void commit(String group, long offset, int leaderEpoch) {
    var plain = Requests.commit(group, "t", offset);
    var topic = plain.topics().getFirst();
    var partition = topic.partitions().getFirst().withCommittedLeaderEpoch(leaderEpoch);
    commit(plain.withTopics(List.of(topic.withPartitions(List.of(partition)))));
  }

  void commit(OffsetCommitRequest request) {
    askCoordinator(
        request.groupId(),
        caller ->
            caller
                .call(request, 9, OffsetCommitResponse.class)
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .errorCode());
  }

  /// The offset at which a consumer of the group would begin; -1 if `auto.offset.reset` decides.
  long fetchOffset(String group) {
    var request =
        OffsetFetchRequest.DEFAULT
            .withGroupId(group)
            .withTopics(
                List.of(
                    OffsetFetchRequest.OffsetFetchRequestTopic.DEFAULT
                        .withName("t")
                        .withPartitionIndexes(List.of(0))));
    long[] offset = {0};
    askCoordinator(
        group,
        caller -> {
          var response = caller.call(request, 7, OffsetFetchResponse.class);
          if (response.errorCode() == 0) {
            offset[0] = response.topics().getFirst().partitions().getFirst().committedOffset();
          }
          return response.errorCode();
        });
    return offset[0];
  }

  void deleteGroup(String group) {
    askCoordinator(
        group,
        caller ->
            caller
                .call(
                    DeleteGroupsRequest.DEFAULT.withGroupsNames(List.of(group)),
                    DeleteGroupsResponse.class)
                .results()
                .getFirst()
                .errorCode());
  }

  void askCoordinator(String group, Function<Caller, Short> request) {
    Caller finder = nodes.caller(nodes.state("t", 0).leader());
    finder.call(
        FindCoordinatorRequest.DEFAULT.withCoordinatorKeys(List.of(group)),
        FindCoordinatorResponse.class);
    finder.close();
    nodes.await("the offsets' topic", () -> nodes.image().topic("__consumer_offsets") != null);
    retry("__consumer_offsets", request);
  }

  /// A worker of the queue `g`, on a single broker.
  ShareCaller worker() {
    var worker = new ShareCaller(nodes.caller(1), "m", topicId, 1);
    while (worker.join("t").errorCode() != 0) {
      nodes.world.runFor(100);
    }
    return worker;
  }

  /// @param multiple the disk's capacity, as a multiple of its used space
  void limitDisk(int id, double multiple) {
    var disk = nodes.machine(id).medium("data");
    disk.capacity((long) (multiple * disk.usedBytes()));
  }

  void retry(String topic, Function<Caller, Short> request) {
    for (int attempt = 0; ; attempt++) {
      nodes.await("a leader", () -> !nodes.state(topic, 0).leaderless());
      Caller caller = nodes.caller(nodes.state(topic, 0).leader());
      ErrorCode error = ErrorCode.of(request.apply(caller));
      caller.close();
      if (error == ErrorCode.NONE) {
        return;
      }
      assertThat(attempt).as("attempts that got %s", error).isLessThan(100);
      nodes.world.runFor(100);
    }
  }

  /// @param way 0 for a kill, 1 for a clean stop, and else none
  void restart(int id, int way) {
    if (way == 0) {
      nodes.kill(id);
    } else if (way == 1) {
      nodes.stop(id);
    } else {
      return;
    }
    nodes.world.runFor(5_000);
    nodes.start(id);
  }

  /// For each replica, the offset before which records or tombstones are gone.
  List<Long> removedOffsets() {
    return IntStream.rangeClosed(1, count)
        .mapToObj(id -> nodes.poll(id, "t", 0, HeldTopicRig::removedOffset))
        .toList();
  }

  long removedByLeader() {
    return nodes.poll(nodes.state("t", 0).leader(), "t", 0, HeldTopicRig::removedOffset);
  }

  static long removedOffset(Partition partition) {
    return Math.max(
        partition.startOffset(),
        Math.max(
            partition.log().purgedOffset(),
            partition.leadership().remote().compaction().purgedOffset()));
  }

  List<Lag> lags() {
    return List.copyOf(nodes.snapshot(1).lag().lags().values());
  }

  List<ProblemKind> problems() {
    return problems(1);
  }

  List<ProblemKind> problems(int id) {
    return nodes.problems(id).stream().map(Problem::kind).toList();
  }
}
