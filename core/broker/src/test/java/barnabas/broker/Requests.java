package barnabas.broker;

import barnabas.metadata.command.AlterConfigs;
import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.config.ConfigResource;
import barnabas.wire.ConsumerGroupHeartbeatRequest;
import barnabas.wire.CreateTopicsRequest;
import barnabas.wire.CreateTopicsRequest.CreatableTopic;
import barnabas.wire.IncrementalAlterConfigsRequest;
import barnabas.wire.IncrementalAlterConfigsRequest.AlterConfigsResource;
import barnabas.wire.IncrementalAlterConfigsRequest.AlterableConfig;
import barnabas.wire.JoinGroupRequest;
import barnabas.wire.JoinGroupRequest.JoinGroupRequestProtocol;
import barnabas.wire.ListOffsetsRequest;
import barnabas.wire.ListOffsetsRequest.ListOffsetsPartition;
import barnabas.wire.ListOffsetsRequest.ListOffsetsTopic;
import barnabas.wire.MetadataRequest;
import barnabas.wire.MetadataRequest.MetadataRequestTopic;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.OffsetCommitRequest.OffsetCommitRequestPartition;
import barnabas.wire.OffsetCommitRequest.OffsetCommitRequestTopic;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Builds the requests and controller commands that several tests send.
final class Requests {

  static CreateTopicsRequest createTopic(String name, int partitions, int replicas) {
    var topic = CreatableTopic.DEFAULT.withName(name).withNumPartitions(partitions);
    return CreateTopicsRequest.DEFAULT.withTopics(
        List.of(topic.withReplicationFactor((short) replicas)));
  }

  /// A consumer's search in partition 0.
  static ListOffsetsRequest listOffsets(String topic, long timestamp) {
    var partitions = List.of(ListOffsetsPartition.DEFAULT.withTimestamp(timestamp));
    return ListOffsetsRequest.DEFAULT
        .withReplicaId(-1)
        .withTopics(List.of(new ListOffsetsTopic(topic, partitions)));
  }

  static JoinGroupRequest join(String group, byte[] subscription) {
    return JoinGroupRequest.DEFAULT
        .withGroupId(group)
        .withSessionTimeoutMs(10_000)
        .withRebalanceTimeoutMs(10_000)
        .withProtocolType("consumer")
        .withProtocols(
            List.of(new JoinGroupRequestProtocol("range", ByteBuffer.wrap(subscription))));
  }

  /// The first heartbeat of a member of the consumer group `g`.
  static ConsumerGroupHeartbeatRequest subscribe(String member, String topic, int rebalanceMs) {
    return ConsumerGroupHeartbeatRequest.DEFAULT
        .withGroupId("g")
        .withMemberId(member)
        .withRebalanceTimeoutMs(rebalanceMs)
        .withSubscribedTopicNames(List.of(topic))
        .withTopicPartitions(List.of());
  }

  static MetadataRequest metadata(String topic) {
    return MetadataRequest.DEFAULT.withTopics(
        List.of(MetadataRequestTopic.DEFAULT.withName(topic)));
  }

  static IncrementalAlterConfigsRequest alterConfig(
      int type, String name, String key, String value) {
    var set = new AlterableConfig(key, (byte) 0, value, List.of());
    return IncrementalAlterConfigsRequest.DEFAULT.withResources(
        List.of(new AlterConfigsResource((byte) type, name, List.of(set), List.of())));
  }

  /// Commits the same offset and metadata in each partition, from outside the group.
  static OffsetCommitRequest commit(
      String group, String topic, IntStream partitions, long offset, String metadata) {
    var one =
        OffsetCommitRequestPartition.DEFAULT
            .withCommittedOffset(offset)
            .withCommittedMetadata(metadata);
    var all = partitions.mapToObj(one::withPartitionIndex).toList();
    return OffsetCommitRequest.DEFAULT
        .withGroupId(group)
        .withTopics(List.of(OffsetCommitRequestTopic.DEFAULT.withName(topic).withPartitions(all)));
  }

  /// Commits an offset in partition 0.
  static OffsetCommitRequest commit(String group, String topic, long offset) {
    return commit(group, topic, IntStream.of(0), offset, "");
  }

  static AlterConfigs setConfig(ConfigResource resource, String key, String value) {
    var set = new AlterConfigs.Operation(key, AlterConfigs.ChangeKind.SET, value);
    return new AlterConfigs(List.of(new AlterConfigs.Change(resource, List.of(set))), false, false);
  }

  /// Creates a topic whose partitions all have the same replicas.
  ///
  /// @param configs keys and values in turn
  static CreateTopics assignTopic(
      String name, int partitions, List<Integer> replicas, String... configs) {
    var assignment = new TreeMap<Integer, List<Integer>>();
    IntStream.range(0, partitions).forEach(index -> assignment.put(index, replicas));
    List<CreateTopics.Config> settings = new ArrayList<>();
    for (int i = 0; i < configs.length; i += 2) {
      settings.add(new CreateTopics.Config(configs[i], configs[i + 1]));
    }
    return new CreateTopics(
        List.of(new CreateTopics.Wanted(name, -1, -1, assignment, settings)), false);
  }

  private Requests() {}
}
