package barnabas.compat.answers;

import java.util.List;

/// Topics and their partitions: made, told of, grown and deleted.
final class TopicQuestions {
  static List<Script> all() {
    return List.of(
        new Script("topics", TopicQuestions::topics),
        new Script("new topics", TopicQuestions::creation),
        new Script("partitions", TopicQuestions::partitions),
        new Script("moves", TopicQuestions::moves),
        new Script("deletion", TopicQuestions::deletion));
  }

  private static void topics(Requester broker) {
    broker.topic("flights", 3, "");
    broker.topic("trains", 1, "");
    broker.each(
        """
        two                  | Metadata topics: [{name: trains}, {name: flights}], allowAutoTopicCreation: false
        no topics            | Metadata topics: [], allowAutoTopicCreation: false
        all topics           | Metadata topics: null, allowAutoTopicCreation: false
        one twice            | Metadata topics: [{name: trains}, {name: trains}], allowAutoTopicCreation: false
        an empty name        | Metadata topics: [{name: ''}], allowAutoTopicCreation: false
        a bad name           | Metadata topics: [{name: 'a b'}], allowAutoTopicCreation: false
        a bad name to make   | Metadata topics: [{name: 'a b'}], allowAutoTopicCreation: true
        with operations      | Metadata topics: [{name: trains}], allowAutoTopicCreation: false, includeClusterAuthorizedOperations: true, includeTopicAuthorizedOperations: true
        by id                | Metadata topics: [{name: null, topicId: $flights}], allowAutoTopicCreation: false
        by an unknown id     | Metadata topics: [{name: null, topicId: $nobody}], allowAutoTopicCreation: false
        neither name nor id  | Metadata topics: [{name: null}], allowAutoTopicCreation: false
        name and id          | Metadata topics: [{name: trains, topicId: $flights}], allowAutoTopicCreation: false
        names and ids        | Metadata topics: [{name: trains}, {name: null, topicId: $flights}], allowAutoTopicCreation: false
        all, page by page    | DescribeTopicPartitions responsePartitionLimit: 2000
        a page of two        | DescribeTopicPartitions topics: [{name: trains}, {name: flights}], responsePartitionLimit: 2
        the next page        | DescribeTopicPartitions topics: [{name: trains}, {name: flights}], responsePartitionLimit: 2, cursor: {topicName: flights, partitionIndex: 2}
        a page of none       | DescribeTopicPartitions topics: [{name: trains}, {name: flights}], responsePartitionLimit: 0
        a negative page      | DescribeTopicPartitions topics: [{name: trains}], responsePartitionLimit: -1
        an unknown topic     | DescribeTopicPartitions topics: [{name: nope}, {name: trains}], responsePartitionLimit: 10
        one topic twice      | DescribeTopicPartitions topics: [{name: trains}, {name: trains}], responsePartitionLimit: 10
        from a topic gone    | DescribeTopicPartitions topics: [{name: trains}, {name: flights}], responsePartitionLimit: 10, cursor: {topicName: g, partitionIndex: 0}
        from a partition < 0 | DescribeTopicPartitions topics: [{name: flights}], responsePartitionLimit: 10, cursor: {topicName: flights, partitionIndex: -1}
        a bad topic name     | DescribeTopicPartitions topics: [{name: 'a b'}], responsePartitionLimit: 10
        directories          | DescribeLogDirs topics: [{topic: flights, partitions: [0, 2]}]
        an unknown partition | DescribeLogDirs topics: [{topic: flights, partitions: [7]}, {topic: nope, partitions: [0]}]
        of no partition      | DescribeLogDirs topics: []
        elections            | ElectLeaders topicPartitions: [{topic: flights, partitions: [0, 7]}, {topic: nope, partitions: [0]}], timeoutMs: 5000
        an election twice    | ElectLeaders topicPartitions: [{topic: flights, partitions: [0, 0]}], timeoutMs: 5000
        unclean elections    | ElectLeaders electionType: 1, topicPartitions: [{topic: flights, partitions: [0]}], timeoutMs: 5000
        no such election     | ElectLeaders electionType: 7, topicPartitions: [{topic: flights, partitions: [0]}], timeoutMs: 5000
        elections of all     | ElectLeaders topicPartitions: null, timeoutMs: 5000
        elections of none    | ElectLeaders topicPartitions: [], timeoutMs: 5000
        """);
  }

  private static void creation(Requester broker) {
    broker.each(
        """
        one                  | CreateTopics timeoutMs: 10000, topics: [{name: made.1-$v, numPartitions: 2, replicationFactor: 1}]
        one that is there    | CreateTopics timeoutMs: 10000, topics: [{name: made.1-$v, numPartitions: 2, replicationFactor: 1}]
        by default           | CreateTopics timeoutMs: 10000, topics: [{name: default-$v, numPartitions: -1, replicationFactor: -1}]
        none                 | CreateTopics timeoutMs: 10000
        only checked         | CreateTopics timeoutMs: 10000, validateOnly: true, topics: [{name: checked-$v, numPartitions: 2, replicationFactor: 1, configs: [{name: retention.ms, value: 5000}]}]
        with a config        | CreateTopics timeoutMs: 10000, topics: [{name: configured-$v, numPartitions: 1, replicationFactor: 1, configs: [{name: cleanup.policy, value: compact}]}]
        one twice            | CreateTopics timeoutMs: 10000, topics: [{name: twice-$v, numPartitions: 1, replicationFactor: 1}, {name: twice-$v, numPartitions: 2, replicationFactor: 1}]
        one twice and a good | CreateTopics timeoutMs: 10000, topics: [{name: two-$v, numPartitions: 1, replicationFactor: 1}, {name: two-$v, numPartitions: 2, replicationFactor: 1}, {name: good-$v, numPartitions: 1, replicationFactor: 1}]
        an empty name        | CreateTopics timeoutMs: 10000, topics: [{name: '', numPartitions: 1, replicationFactor: 1}]
        a dot                | CreateTopics timeoutMs: 10000, topics: [{name: ., numPartitions: 1, replicationFactor: 1}]
        a space              | CreateTopics timeoutMs: 10000, topics: [{name: 'a b', numPartitions: 1, replicationFactor: 1}]
        a colliding name     | CreateTopics timeoutMs: 10000, topics: [{name: made_1-$v, numPartitions: 1, replicationFactor: 1}, {name: a.b-$v, numPartitions: 1, replicationFactor: 1}, {name: a_b-$v, numPartitions: 1, replicationFactor: 1}]
        no partitions        | CreateTopics timeoutMs: 10000, topics: [{name: bad, numPartitions: 0, replicationFactor: 1}]
        partitions -2        | CreateTopics timeoutMs: 10000, topics: [{name: bad, numPartitions: -2, replicationFactor: 1}]
        no replicas          | CreateTopics timeoutMs: 10000, topics: [{name: bad, numPartitions: 1, replicationFactor: 0}]
        replicas -2          | CreateTopics timeoutMs: 10000, topics: [{name: bad, numPartitions: 1, replicationFactor: -2}]
        too many replicas    | CreateTopics timeoutMs: 10000, topics: [{name: bad, numPartitions: 1, replicationFactor: 3}]
        assigned             | CreateTopics timeoutMs: 10000, topics: [{name: assigned-$v, numPartitions: -1, replicationFactor: -1, assignments: [{partitionIndex: 0, brokerIds: [1]}, {partitionIndex: 1, brokerIds: [1]}]}]
        assigned and counted | CreateTopics timeoutMs: 10000, topics: [{name: bad, numPartitions: 1, replicationFactor: 1, assignments: [{partitionIndex: 0, brokerIds: [1]}]}]
        assigned and replicas| CreateTopics timeoutMs: 10000, topics: [{name: bad, numPartitions: -1, replicationFactor: 1, assignments: [{partitionIndex: 0, brokerIds: [1]}]}]
        assigned with a gap  | CreateTopics timeoutMs: 10000, topics: [{name: bad, numPartitions: -1, replicationFactor: -1, assignments: [{partitionIndex: 1, brokerIds: [1]}]}]
        assigned twice       | CreateTopics timeoutMs: 10000, topics: [{name: bad, numPartitions: -1, replicationFactor: -1, assignments: [{partitionIndex: 0, brokerIds: [1]}, {partitionIndex: 0, brokerIds: [1]}]}]
        assigned to nobody   | CreateTopics timeoutMs: 10000, topics: [{name: bad, numPartitions: -1, replicationFactor: -1, assignments: [{partitionIndex: 0, brokerIds: []}]}]
        to an unknown broker | CreateTopics timeoutMs: 10000, topics: [{name: bad, numPartitions: -1, replicationFactor: -1, assignments: [{partitionIndex: 0, brokerIds: [9]}]}]
        to one broker twice  | CreateTopics timeoutMs: 10000, topics: [{name: bad, numPartitions: -1, replicationFactor: -1, assignments: [{partitionIndex: 0, brokerIds: [1, 1]}]}]
        unequal replicas     | CreateTopics timeoutMs: 10000, topics: [{name: bad, numPartitions: -1, replicationFactor: -1, assignments: [{partitionIndex: 0, brokerIds: [1]}, {partitionIndex: 1, brokerIds: [1, 2]}]}]
        an unknown config    | CreateTopics timeoutMs: 10000, topics: [{name: bad, numPartitions: 1, replicationFactor: 1, configs: [{name: nope, value: 1}]}]
        a bad config         | CreateTopics timeoutMs: 10000, topics: [{name: bad, numPartitions: 1, replicationFactor: 1, configs: [{name: retention.ms, value: soon}]}]
        a null config        | CreateTopics timeoutMs: 10000, topics: [{name: bad, numPartitions: 1, replicationFactor: 1, configs: [{name: retention.ms, value: null}]}]
        an empty config      | CreateTopics timeoutMs: 10000, topics: [{name: bad, numPartitions: 1, replicationFactor: 1, configs: [{name: retention.ms, value: ''}]}]
        a config twice       | CreateTopics timeoutMs: 10000, topics: [{name: config-twice-$v, numPartitions: 1, replicationFactor: 1, configs: [{name: retention.ms, value: 5000}, {name: retention.ms, value: 6000}]}]
        no time              | CreateTopics timeoutMs: 0, validateOnly: true, topics: [{name: hasty-$v, numPartitions: 1, replicationFactor: 1}]
        a marked internal one| CreateTopics timeoutMs: 10000, topics: [{name: __mine-$v, numPartitions: 1, replicationFactor: 1}]
        """);
  }

  private static void partitions(Requester broker) {
    for (int version = 0; version <= 3; version++) {
      broker.topic("grows-" + version, 2, "");
    }
    broker.each(
        """
        more                 | CreatePartitions timeoutMs: 10000, topics: [{name: grows-$v, count: 3, assignments: null}]
        as many              | CreatePartitions timeoutMs: 10000, topics: [{name: grows-$v, count: 3, assignments: null}]
        fewer                | CreatePartitions timeoutMs: 10000, topics: [{name: grows-$v, count: 1, assignments: null}]
        none                 | CreatePartitions timeoutMs: 10000, topics: [{name: grows-$v, count: 0, assignments: null}]
        negative             | CreatePartitions timeoutMs: 10000, topics: [{name: grows-$v, count: -1, assignments: null}]
        no topic             | CreatePartitions timeoutMs: 10000
        an unknown topic     | CreatePartitions timeoutMs: 10000, topics: [{name: nope, count: 4, assignments: null}]
        one topic twice      | CreatePartitions timeoutMs: 10000, topics: [{name: grows-$v, count: 4, assignments: null}, {name: grows-$v, count: 5, assignments: null}]
        only checked         | CreatePartitions timeoutMs: 10000, validateOnly: true, topics: [{name: grows-$v, count: 9, assignments: null}]
        assigned             | CreatePartitions timeoutMs: 10000, topics: [{name: grows-$v, count: 4, assignments: [{brokerIds: [1]}]}]
        assigned too few     | CreatePartitions timeoutMs: 10000, topics: [{name: grows-$v, count: 7, assignments: [{brokerIds: [1]}]}]
        assigned none        | CreatePartitions timeoutMs: 10000, topics: [{name: grows-$v, count: 7, assignments: []}]
        to an unknown broker | CreatePartitions timeoutMs: 10000, topics: [{name: grows-$v, count: 5, assignments: [{brokerIds: [9]}]}]
        to nobody            | CreatePartitions timeoutMs: 10000, topics: [{name: grows-$v, count: 5, assignments: [{brokerIds: []}]}]
        to one broker twice  | CreatePartitions timeoutMs: 10000, topics: [{name: grows-$v, count: 5, assignments: [{brokerIds: [1, 1]}]}]
        """);
  }

  private static void moves(Requester broker) {
    broker.topic("moved", 1, "");
    broker.each(
        """
        no move              | AlterPartitionReassignments
        where it is          | AlterPartitionReassignments topics: [{name: moved, partitions: [{partitionIndex: 0, replicas: [1]}]}]
        an unknown topic     | AlterPartitionReassignments topics: [{name: nope, partitions: [{partitionIndex: 0, replicas: [1]}]}]
        an unknown partition | AlterPartitionReassignments topics: [{name: moved, partitions: [{partitionIndex: 7, replicas: [1]}]}]
        an unknown broker    | AlterPartitionReassignments topics: [{name: moved, partitions: [{partitionIndex: 0, replicas: [77]}]}]
        a broker < 0         | AlterPartitionReassignments topics: [{name: moved, partitions: [{partitionIndex: 0, replicas: [-1]}]}]
        a broker twice       | AlterPartitionReassignments topics: [{name: moved, partitions: [{partitionIndex: 0, replicas: [1, 1]}]}]
        no replicas          | AlterPartitionReassignments topics: [{name: moved, partitions: [{partitionIndex: 0, replicas: []}]}]
        cancel of none       | AlterPartitionReassignments topics: [{name: moved, partitions: [{partitionIndex: 0, replicas: null}]}]
        a partition twice    | AlterPartitionReassignments topics: [{name: moved, partitions: [{partitionIndex: 0, replicas: [1]}, {partitionIndex: 0, replicas: [1]}]}]
        the same factor      | AlterPartitionReassignments topics: [{name: moved, partitions: [{partitionIndex: 0, replicas: [1]}]}], allowReplicationFactorChange: false
        no directory         | AlterReplicaLogDirs
        an unknown directory | AlterReplicaLogDirs dirs: [{path: '/nope', topics: [{name: moved, partitions: [0]}]}]
        a relative directory | AlterReplicaLogDirs dirs: [{path: 'nope', topics: [{name: moved, partitions: [0]}]}]
        nothing to nowhere   | AlterReplicaLogDirs dirs: [{path: '/nope', topics: [{name: nope, partitions: [0]}]}]
        """);
  }

  private static void deletion(Requester broker) {
    for (int version = 1; version <= 6; version++) {
      broker.topic("goes-" + version, 1, "");
      broker.topic("leaves-" + version, 1, "");
    }
    broker.each(
        """
        one                  | DeleteTopics timeoutMs: 10000, topicNames: [goes-$v], topics: [{name: goes-$v}]
        one that is gone     | DeleteTopics timeoutMs: 10000, topicNames: [goes-$v], topics: [{name: goes-$v}]
        none                 | DeleteTopics timeoutMs: 10000
        one twice            | DeleteTopics timeoutMs: 10000, topicNames: [leaves-$v, leaves-$v], topics: [{name: leaves-$v}, {name: leaves-$v}]
        an empty name        | DeleteTopics timeoutMs: 10000, topicNames: [''], topics: [{name: ''}]
        a bad name           | DeleteTopics timeoutMs: 10000, topicNames: ['a b'], topics: [{name: 'a b'}]
        by an unknown id     | DeleteTopics timeoutMs: 10000, topics: [{name: null, topicId: $nobody}]
        neither name nor id  | DeleteTopics timeoutMs: 10000, topics: [{name: null}]
        name and id          | DeleteTopics timeoutMs: 10000, topics: [{name: leaves-6, topicId: $leaves-6}]
        name and id, one each| DeleteTopics timeoutMs: 10000, topics: [{name: leaves-6}, {name: null, topicId: $leaves-6}]
        by id                | DeleteTopics timeoutMs: 10000, topics: [{name: null, topicId: $leaves-6}]
        """);
  }

  private TopicQuestions() {}
}
