package barnabas.compat.answers;

import java.util.List;

/// Questions that may leave a broker without its groups, asked behind all others.
final class LastQuestions {
  static List<Script> all() {
    return List.of(new Script("internal topics", LastQuestions::internalTopics));
  }

  private static void internalTopics(Requester broker) {
    Batches.name(broker);
    broker.let("offsets", broker.topicId("__consumer_offsets"));
    broker.each(
        """
        is told              | Metadata topics: [{name: __consumer_offsets}], allowAutoTopicCreation: false, includeTopicAuthorizedOperations: true
        is told by page      | DescribeTopicPartitions topics: [{name: __consumer_offsets}], responsePartitionLimit: 3
        is made              | CreateTopics timeoutMs: 5000, topics: [{name: __consumer_offsets, numPartitions: 1, replicationFactor: 1}]
        grows                | CreatePartitions timeoutMs: 5000, validateOnly: true, topics: [{name: __consumer_offsets, count: 60, assignments: null}]
        is written to        | Produce acks: -1, timeoutMs: 5000, topicData: [{name: __consumer_offsets, topicId: $offsets, partitionData: [{index: 0, records: $one}]}]
        is shortened         | DeleteRecords timeoutMs: 5000, topics: [{name: __consumer_offsets, partitions: [{partitionIndex: 0, offset: 0}, {partitionIndex: 99, offset: 0}]}]
        has settings         | DescribeConfigs resources: [{resourceType: 2, resourceName: __consumer_offsets, configurationKeys: [cleanup.policy, compression.type, segment.bytes, retention.ms]}]
        is set               | IncrementalAlterConfigs validateOnly: true, resources: [{resourceType: 2, resourceName: __consumer_offsets, configs: [{name: cleanup.policy, value: delete}]}]
        its first offset     | ListOffsets replicaId: -1, topics: [{name: __consumer_offsets, partitions: [{partitionIndex: 0, timestamp: -2}]}]
        the metadata's log   | CreateTopics timeoutMs: 5000, validateOnly: true, topics: [{name: __cluster_metadata, numPartitions: 1, replicationFactor: 1}]
        a topic to be made   | Metadata topics: [{name: auto-$v}], allowAutoTopicCreation: true
        told of that         | Metadata topics: [{name: __cluster_metadata}], allowAutoTopicCreation: false
        """);
  }

  private LastQuestions() {}
}
