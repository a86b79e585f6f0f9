package barnabas.compat.answers;

import barnabas.wire.ShareFetchResponse;
import barnabas.wire.ShareGroupHeartbeatResponse;
import barnabas.wire.Uuid;
import java.util.List;

/// Requests of share groups and streams groups.
final class ShareQuestions {
  private static final String ACKNOWLEDGE =
      "ShareAcknowledge groupId: queue, memberId: $member, shareSessionEpoch: %s, topics: [{topicId: $tasks, partitions: [{acknowledgementBatches: [{firstOffset: %s, lastOffset: %s, acknowledgeTypes: [%s]}]}]}]";

  static List<Script> all() {
    return List.of(
        new Script("share groups", ShareQuestions::mistakes),
        new Script("a queue", ShareQuestions::work),
        new Script("streams groups", ShareQuestions::streams));
  }

  private static void mistakes(Requester broker) {
    broker.topic("tasks", 1, "");
    broker.let("member", new Uuid(7, 7).toString());
    broker.each(
        """
        no group id    | ShareGroupHeartbeat memberId: $member, subscribedTopicNames: [tasks]
        no member id   | ShareGroupHeartbeat groupId: queue, subscribedTopicNames: [tasks]
        no topics      | ShareGroupHeartbeat groupId: queue, memberId: $member
        absent         | ShareGroupHeartbeat groupId: absent, memberId: $member, memberEpoch: 5
        absent         | ShareGroupDescribe groupIds: [absent]
        no session     | ShareFetch groupId: queue, memberId: $member, shareSessionEpoch: 5, maxRecords: 1
        no session     | ShareAcknowledge groupId: queue, memberId: $member, shareSessionEpoch: 5
        a first epoch  | ShareAcknowledge groupId: queue, memberId: $member
        absent         | DescribeShareGroupOffsets groups: [{groupId: absent, topics: null}]
        absent         | DeleteShareGroupOffsets groupId: absent, topics: [{topicName: tasks}]
        """);
  }

  private static void work(Requester broker) {
    Batches.name(broker);
    broker.once(
        """
        a record   | Produce acks: -1, timeoutMs: 5000, topicData: [{topicId: $tasks, partitionData: [{records: $one}]}]
        the start  | AlterShareGroupOffsets groupId: queue, topics: [{topicName: tasks, partitions: [{startOffset: 0}]}]
        """);
    broker.await(
        "ShareGroupHeartbeat groupId: queue, memberId: $member, subscribedTopicNames: [tasks]",
        ShareGroupHeartbeatResponse.class,
        answer -> answer.errorCode() == 0);
    broker.await(
        "ShareFetch groupId: queue, memberId: $member, maxWaitMs: 500, maxRecords: 10, batchSize: 10, topics: [{topicId: $tasks, partitions: [{partitionIndex: 0}]}]",
        ShareFetchResponse.class,
        answer ->
            answer.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition -> !partition.acquiredRecords().isEmpty()));
    broker.once(
        Requester.rows(
            ACKNOWLEDGE,
            """
            an unknown type | 1 | 0 | 0 | 9
            backwards       | 2 | 1 | 0 | 1
            released        | 3 | 0 | 0 | 2
            released twice  | 4 | 0 | 0 | 2
            a wrong epoch   | 9 | 0 | 0 | 1
            """));
    broker.once(
        "again | ShareFetch groupId: queue, memberId: $member, shareSessionEpoch: 5, maxWaitMs: 5000, maxRecords: 10, batchSize: 10");
    broker.once("accepted |" + ACKNOWLEDGE.formatted(6, 0, 0, 1));
    broker.each(
        """
        in use | DescribeShareGroupOffsets groups: [{groupId: queue, topics: null}]
        in use | AlterShareGroupOffsets groupId: queue, topics: [{topicName: tasks, partitions: [{startOffset: 0}]}]
        in use | DeleteShareGroupOffsets groupId: queue, topics: [{topicName: tasks}]
        in use | DeleteGroups groupsNames: [queue]
        """);
    broker.await(
        "ShareGroupHeartbeat groupId: queue, memberId: $member, memberEpoch: -1",
        ShareGroupHeartbeatResponse.class,
        answer -> answer.errorCode() == 0);
    broker.once("empty | DeleteGroups groupsNames: [queue]");
  }

  private static void streams(Requester broker) {
    broker.each(
        """
        no group id | StreamsGroupHeartbeat memberId: m, memberEpoch: 5
        absent      | StreamsGroupHeartbeat groupId: absent, memberId: m, memberEpoch: 5
        absent      | StreamsGroupDescribe groupIds: [absent]
        absent      | StreamsGroupTopologyDescriptionUpdate groupId: absent, memberId: m
        """);
  }

  private ShareQuestions() {}
}
