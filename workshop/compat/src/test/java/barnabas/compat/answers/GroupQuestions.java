package barnabas.compat.answers;

import barnabas.wire.ConsumerGroupHeartbeatResponse;
import barnabas.wire.FindCoordinatorResponse;
import barnabas.wire.JoinGroupResponse;
import barnabas.wire.OffsetFetchResponse;
import java.util.List;

/// Groups of both protocols in each of their states, and their offsets.
final class GroupQuestions {
  static List<Script> all() {
    return List.of(
        new Script("coordinators", GroupQuestions::coordinators),
        new Script("no group", GroupQuestions::noGroup),
        new Script("joining", GroupQuestions::joining),
        new Script("a classic group", GroupQuestions::classic),
        new Script("a static member", GroupQuestions::staticMember),
        new Script("offsets without members", GroupQuestions::offsets),
        new Script("a consumer group", GroupQuestions::consumer),
        new Script("subscriptions", GroupQuestions::subscriptions));
  }

  private static void coordinators(Requester broker) {
    broker.await(
        "FindCoordinator coordinatorKeys: [first]",
        FindCoordinatorResponse.class,
        answer -> answer.coordinators().getFirst().errorCode() == 0);
    for (String group :
        List.of("g", "classic", "static", "stored", "modern", "pair", "duet", "mixed", "")) {
      broker.await(
          "OffsetFetch groups: [{groupId: '%s', topics: null}]".formatted(group),
          OffsetFetchResponse.class,
          answer -> answer.groups().getFirst().errorCode() == 0);
    }
    broker.each(
        """
        of a group           | FindCoordinator key: g, coordinatorKeys: [g]
        of an empty group    | FindCoordinator key: '', coordinatorKeys: ['']
        of two groups        | FindCoordinator key: g, coordinatorKeys: [g, h]
        of one group twice   | FindCoordinator key: g, coordinatorKeys: [g, g]
        of nothing           | FindCoordinator
        of an unknown kind   | FindCoordinator key: g, keyType: 9, coordinatorKeys: [g]
        of a share group     | FindCoordinator key: g, keyType: 2, coordinatorKeys: [g]
        """);
  }

  private static final String EACH_API =
      """
      is kept alive        | Heartbeat groupId: %1$s, generationId: %2$s, memberId: %3$s
      is synced            | SyncGroup groupId: %1$s, generationId: %2$s, memberId: %3$s, protocolType: consumer, protocolName: range
      is left              | LeaveGroup groupId: %1$s, memberId: %3$s, members: [{memberId: %3$s}]
      commits              | OffsetCommit groupId: %1$s, generationIdOrMemberEpoch: %2$s, memberId: %3$s, retentionTimeMs: -1, topics: [{name: read, topicId: $read, partitions: [{partitionIndex: 0, committedOffset: 5}]}]
      """;

  private static void noGroup(Requester broker) {
    broker.topic("read", 2, "");
    broker.each(EACH_API.formatted("g", "1", "nobody"));
    broker.each(
        EACH_API
            .formatted("''", "1", "nobody")
            .replaceAll("(?m)^(.*?) *\\|", "$1, an empty group |"));
    broker.each(
        """
        is described         | DescribeGroups groups: [nope]
        with operations      | DescribeGroups groups: [nope], includeAuthorizedOperations: true
        an empty one told    | DescribeGroups groups: ['']
        one told twice       | DescribeGroups groups: [nope, nope]
        none told            | DescribeGroups
        is a consumer group  | ConsumerGroupDescribe groupIds: [nope]
        is an empty one      | ConsumerGroupDescribe groupIds: ['']
        is deleted           | DeleteGroups groupsNames: [nope]
        an empty one deleted | DeleteGroups groupsNames: ['']
        deleted twice        | DeleteGroups groupsNames: [nope, nope]
        has no offsets       | OffsetFetch groupId: nope, topics: [{name: read, partitionIndexes: [0]}], groups: [{groupId: nope, topics: [{name: read, topicId: $read, partitionIndexes: [0]}]}]
        has none at all      | OffsetFetch groupId: nope, topics: null, groups: [{groupId: nope, topics: null}]
        has none of a topic  | OffsetFetch groupId: nope, topics: [{name: nope, partitionIndexes: [0]}], groups: [{groupId: nope, topics: [{name: nope, topicId: $nobody, partitionIndexes: [0]}]}]
        has none of nothing  | OffsetFetch groupId: nope, topics: [], groups: [{groupId: nope, topics: []}]
        twice                | OffsetFetch groupId: nope, topics: [], groups: [{groupId: nope, topics: []}, {groupId: nope, topics: null}]
        of a member          | OffsetFetch groupId: nope, topics: [], groups: [{groupId: nope, memberId: m, memberEpoch: 5, topics: []}]
        stable ones          | OffsetFetch groupId: nope, requireStable: true, topics: [{name: read, partitionIndexes: [0]}], groups: [{groupId: nope, topics: [{name: read, topicId: $read, partitionIndexes: [0]}]}]
        deletes offsets      | OffsetDelete groupId: nope, topics: [{name: read, partitions: [{partitionIndex: 0}]}]
        groups               | ListGroups
        empty groups         | ListGroups statesFilter: [Empty]
        unknown states       | ListGroups statesFilter: [Nope]
        groups of no type    | ListGroups typesFilter: [nope]
        """);
  }

  /// Members that stay outlast the test: later lists of groups must not depend on its pace.
  private static void joining(Requester broker) {
    broker.each(
        Requester.rows(
            "JoinGroup groupId: %s, sessionTimeoutMs: %s, rebalanceTimeoutMs: 600000, memberId:"
                + " '%s', protocolType: %s, protocols: [%s]",
            """
            without an id        | join-$v    | 600000  |        | consumer | {name: range, metadata: 0x0001}
            with an unknown id   | unknown-$v | 10000   | nobody | consumer | {name: range, metadata: 0x0001}
            an empty group       | ''         | 10000   |        | consumer | {name: range, metadata: 0x0001}
            too short a session  | short-$v   | 5       |        | consumer | {name: range, metadata: 0x0001}
            too long a session   | long-$v    | 9999999 |        | consumer | {name: range, metadata: 0x0001}
            no protocol          | bare-$v    | 10000   |        | consumer |
            no type              | type-$v    | 10000   |        | ''       | {name: range, metadata: 0x0001}
            """));
  }

  static String join(String group, String member) {
    return "JoinGroup groupId: %s, sessionTimeoutMs: 600000, rebalanceTimeoutMs: 600000, memberId: '%s', protocolType: consumer, protocols: [{name: range, metadata: 0x00010000}]"
        .formatted(group, member);
  }

  static final String STATES =
      """
      told                 | DescribeGroups groups: [%1$s]
      told as a consumer group | ConsumerGroupDescribe groupIds: [%1$s]
      offsets deleted      | OffsetDelete groupId: %1$s, topics: [{name: read, partitions: [{partitionIndex: 0}]}, {name: nope, partitions: [{partitionIndex: 0}]}]
      an older generation  | Heartbeat groupId: %1$s, generationId: 0, memberId: $member
      a later generation   | Heartbeat groupId: %1$s, generationId: 99, memberId: $member
      this generation      | Heartbeat groupId: %1$s, generationId: %2$s, memberId: $member
      an unknown member    | Heartbeat groupId: %1$s, generationId: %2$s, memberId: nobody
      no member            | Heartbeat groupId: %1$s, generationId: -1, memberId: ''
      committed            | OffsetCommit groupId: %1$s, generationIdOrMemberEpoch: %2$s, memberId: $member, retentionTimeMs: -1, topics: [{name: read, topicId: $read, partitions: [{partitionIndex: 0, committedOffset: 5, committedMetadata: m}]}]
      committed before     | OffsetCommit groupId: %1$s, generationIdOrMemberEpoch: 0, memberId: $member, retentionTimeMs: -1, topics: [{name: read, topicId: $read, partitions: [{partitionIndex: 0, committedOffset: 5, committedMetadata: m}]}]
      committed by none    | OffsetCommit groupId: %1$s, generationIdOrMemberEpoch: -1, memberId: '', retentionTimeMs: -1, topics: [{name: read, topicId: $read, partitions: [{partitionIndex: 0, committedOffset: 6}]}]
      committed by another | OffsetCommit groupId: %1$s, generationIdOrMemberEpoch: %2$s, memberId: nobody, retentionTimeMs: -1, topics: [{name: read, topicId: $read, partitions: [{partitionIndex: 0, committedOffset: 6}]}]
      left by a stranger   | LeaveGroup groupId: %1$s, memberId: nobody, members: [{memberId: nobody}, {memberId: '', groupInstanceId: nobody}]
      """;

  static String in(String state, String questions) {
    return questions.replaceAll("(?m)^(.*?) *\\|", state + ", $1 |");
  }

  private static void classic(Requester broker) {
    var first = broker.newest("an id is asked for", join("classic", ""), JoinGroupResponse.class);
    broker.let("member", first.memberId());
    broker.each(in("before it joins", STATES.formatted("classic", 1)));
    broker.newest("joined", join("classic", "$member"), JoinGroupResponse.class);
    String deleted = "%s, deleted | DeleteGroups groupsNames: [%s]";
    broker.each(deleted.formatted("joined", "classic"));
    broker.each(in("joined", STATES.formatted("classic", 1)));
    broker.each(
        """
        another protocol     | SyncGroup groupId: classic, generationId: 1, memberId: $member, protocolType: consumer, protocolName: nope
        another type         | SyncGroup groupId: classic, generationId: 1, memberId: $member, protocolType: connect, protocolName: range
        an old generation    | SyncGroup groupId: classic, generationId: 0, memberId: $member, protocolType: consumer, protocolName: range
        """);
    broker.each(
        "synced | SyncGroup groupId: classic, generationId: 1, memberId: $member, protocolType:"
            + " consumer, protocolName: range, assignments: [{memberId: $member, assignment:"
            + " 0x000100000000}]");
    broker.each(in("stable", STATES.formatted("classic", 1)));
    broker.each(
        """
        listed               | ListGroups statesFilter: [Stable]
        listed in small      | ListGroups statesFilter: [stable]
        listed by type       | ListGroups typesFilter: [classic]
        as the other type    | ListGroups typesFilter: [consumer]
        another type joins   | JoinGroup groupId: classic, sessionTimeoutMs: 10000, rebalanceTimeoutMs: 10000, memberId: '', protocolType: connect, protocols: [{name: range, metadata: 0x0001}]
        another protocol joins | JoinGroup groupId: classic, sessionTimeoutMs: 10000, rebalanceTimeoutMs: 10000, memberId: '', protocolType: consumer, protocols: [{name: other, metadata: 0x0001}]
        offsets read         | OffsetFetch groupId: classic, topics: null, groups: [{groupId: classic, topics: null}]
        a consumer's heartbeat | ConsumerGroupHeartbeat groupId: classic, memberId: m, memberEpoch: 0, rebalanceTimeoutMs: 10000, subscribedTopicNames: [nope], topicPartitions: []
        """);
    broker.once(
        """
        left                 | LeaveGroup groupId: classic, members: [{memberId: $member, reason: done}]
        left again           | LeaveGroup groupId: classic, members: [{memberId: $member, reason: done}]
        """);
    broker.each(in("empty", STATES.formatted("classic", 1)));
    broker.each(deleted.formatted("empty", "classic"));
  }

  private static void staticMember(Requester broker) {
    String join = join("static", "").replace("memberId", "groupInstanceId: one, memberId");
    var joined = broker.newest("joined", join, JoinGroupResponse.class);
    broker.let("member", joined.memberId());
    broker.once(
        "synced | SyncGroup groupId: static, generationId: 1, memberId: $member, groupInstanceId:"
            + " one, protocolType: consumer, protocolName: range, assignments: [{memberId: $member,"
            + " assignment: 0x0001}]");
    broker.each(
        """
        told                 | DescribeGroups groups: [static]
        is alive             | Heartbeat groupId: static, generationId: 1, memberId: $member, groupInstanceId: one
        under another name   | Heartbeat groupId: static, generationId: 1, memberId: $member, groupInstanceId: two
        with another id      | Heartbeat groupId: static, generationId: 1, memberId: nobody, groupInstanceId: one
        commits              | OffsetCommit groupId: static, generationIdOrMemberEpoch: 1, memberId: $member, groupInstanceId: one, topics: [{name: read, topicId: $read, partitions: [{partitionIndex: 0, committedOffset: 5}]}]
        another id commits   | OffsetCommit groupId: static, generationIdOrMemberEpoch: 1, memberId: nobody, groupInstanceId: one, topics: [{name: read, topicId: $read, partitions: [{partitionIndex: 0, committedOffset: 5}]}]
        another id syncs     | SyncGroup groupId: static, generationId: 1, memberId: nobody, groupInstanceId: one, protocolType: consumer, protocolName: range
        another id leaves    | LeaveGroup groupId: static, memberId: nobody, members: [{memberId: nobody, groupInstanceId: one}]
        another joins so     | JoinGroup groupId: static, sessionTimeoutMs: 10000, rebalanceTimeoutMs: 10000, memberId: nobody, groupInstanceId: one, protocolType: consumer, protocols: [{name: range, metadata: 0x00010000}]
        """);
    broker.newest("comes back", join, JoinGroupResponse.class);
    broker.once(
        """
        the older one        | Heartbeat groupId: static, generationId: 1, memberId: $member, groupInstanceId: one
        is removed           | LeaveGroup groupId: static, members: [{memberId: '', groupInstanceId: one, reason: old}]
        is removed again     | LeaveGroup groupId: static, members: [{memberId: '', groupInstanceId: one, reason: old}]
        """);
  }

  private static void offsets(Requester broker) {
    broker.each(
        """
        committed            | OffsetCommit groupId: stored, generationIdOrMemberEpoch: -1, retentionTimeMs: -1, topics: [{name: read, topicId: $read, partitions: [{partitionIndex: 0, committedOffset: 7, committedLeaderEpoch: 0, committedMetadata: x}, {partitionIndex: 1, committedOffset: 8, committedMetadata: null}]}]
        one twice            | OffsetCommit groupId: stored, generationIdOrMemberEpoch: -1, retentionTimeMs: -1, topics: [{name: read, topicId: $read, partitions: [{partitionIndex: 0, committedOffset: 7}, {partitionIndex: 0, committedOffset: 9}]}]
        below 0              | OffsetCommit groupId: stored, generationIdOrMemberEpoch: -1, retentionTimeMs: -1, topics: [{name: read, topicId: $read, partitions: [{partitionIndex: 0, committedOffset: -5}]}]
        unknown ones         | OffsetCommit groupId: stored, generationIdOrMemberEpoch: -1, retentionTimeMs: -1, topics: [{name: read, topicId: $read, partitions: [{partitionIndex: 9, committedOffset: 5}]}, {name: nope, topicId: $nobody, partitions: [{partitionIndex: 0, committedOffset: 5}]}]
        nothing              | OffsetCommit groupId: stored, generationIdOrMemberEpoch: -1, retentionTimeMs: -1
        much metadata        | OffsetCommit groupId: stored, generationIdOrMemberEpoch: -1, retentionTimeMs: -1, topics: [{name: read, topicId: $read, partitions: [{partitionIndex: 0, committedOffset: 5, committedMetadata: %s}]}]
        by a member          | OffsetCommit groupId: stored, generationIdOrMemberEpoch: -1, memberId: m, retentionTimeMs: -1, topics: [{name: read, topicId: $read, partitions: [{partitionIndex: 0, committedOffset: 5}]}]
        in generation 0      | OffsetCommit groupId: stored, generationIdOrMemberEpoch: 0, retentionTimeMs: -1, topics: [{name: read, topicId: $read, partitions: [{partitionIndex: 0, committedOffset: 5}]}]
        a new group          | OffsetCommit groupId: made-$v, generationIdOrMemberEpoch: 3, memberId: m, retentionTimeMs: -1, topics: [{name: read, topicId: $read, partitions: [{partitionIndex: 0, committedOffset: 5}]}]
        all read             | OffsetFetch groupId: stored, topics: null, groups: [{groupId: stored, topics: null}]
        some read            | OffsetFetch groupId: stored, topics: [{name: read, partitionIndexes: [1, 9]}], groups: [{groupId: stored, topics: [{name: read, topicId: $read, partitionIndexes: [1, 9]}]}]
        one read twice       | OffsetFetch groupId: stored, topics: [{name: read, partitionIndexes: [1, 1]}], groups: [{groupId: stored, topics: [{name: read, topicId: $read, partitionIndexes: [1, 1]}]}]
        for a member         | OffsetFetch groups: [{groupId: stored, memberId: m, memberEpoch: 3, topics: null}]
        told                 | DescribeGroups groups: [stored]
        told as a consumer group | ConsumerGroupDescribe groupIds: [stored]
        unknown ones deleted | OffsetDelete groupId: stored, topics: [{name: nope, partitions: [{partitionIndex: 0}]}, {name: read, partitions: [{partitionIndex: 9}]}]
        one deleted          | OffsetDelete groupId: stored, topics: [{name: read, partitions: [{partitionIndex: 0}]}]
        nothing deleted      | OffsetDelete groupId: stored
        """
            .formatted("x".repeat(5000)));
    broker.once(
        """
        deleted              | DeleteGroups groupsNames: [stored, nope]
        deleted again        | DeleteGroups groupsNames: [stored]
        """);
  }

  private static void consumer(Requester broker) {
    broker.each(
        """
        an empty group       | ConsumerGroupHeartbeat groupId: '', memberId: m, memberEpoch: 0, rebalanceTimeoutMs: 10000, subscribedTopicNames: [read], topicPartitions: []
        no member id         | ConsumerGroupHeartbeat groupId: none-$v, memberId: '', memberEpoch: 0, rebalanceTimeoutMs: 10000, subscribedTopicNames: [read], topicPartitions: []
        no time              | ConsumerGroupHeartbeat groupId: none-$v, memberId: m, memberEpoch: 0, subscribedTopicNames: [read], topicPartitions: []
        no topics            | ConsumerGroupHeartbeat groupId: none-$v, memberId: m, memberEpoch: 0, rebalanceTimeoutMs: 10000, subscribedTopicNames: null, topicPartitions: []
        partitions at first  | ConsumerGroupHeartbeat groupId: none-$v, memberId: m, memberEpoch: 0, rebalanceTimeoutMs: 10000, subscribedTopicNames: [read], topicPartitions: [{topicId: $read, partitions: [0]}]
        no partitions given  | ConsumerGroupHeartbeat groupId: none-$v, memberId: m, memberEpoch: 0, rebalanceTimeoutMs: 10000, subscribedTopicNames: [read], topicPartitions: null
        an unknown assignor  | ConsumerGroupHeartbeat groupId: none-$v, memberId: m, memberEpoch: 0, rebalanceTimeoutMs: 10000, subscribedTopicNames: [read], topicPartitions: [], serverAssignor: nope
        a bad pattern        | ConsumerGroupHeartbeat groupId: none-$v, memberId: m, memberEpoch: 0, rebalanceTimeoutMs: 10000, subscribedTopicNames: [read], topicPartitions: [], subscribedTopicRegex: '('
        an epoch of no group | ConsumerGroupHeartbeat groupId: none-$v, memberId: m, memberEpoch: 5
        leaves no group      | ConsumerGroupHeartbeat groupId: none-$v, memberId: m, memberEpoch: -1
        epoch -3             | ConsumerGroupHeartbeat groupId: none-$v, memberId: m, memberEpoch: -3
        static, no name      | ConsumerGroupHeartbeat groupId: none-$v, memberId: m, memberEpoch: -2
        """);
    var joined =
        broker.newest(
            "joined",
            "ConsumerGroupHeartbeat groupId: modern, memberId: m1, memberEpoch: 0,"
                + " rebalanceTimeoutMs: 10000, subscribedTopicNames: [read], topicPartitions: []",
            ConsumerGroupHeartbeatResponse.class);
    broker.let("member", "m1");
    broker.let("epoch", joined.memberEpoch());
    broker.each(in("joined", STATES.formatted("modern", "$epoch")));
    broker.each(
        """
        is alive             | ConsumerGroupHeartbeat groupId: modern, memberId: m1, memberEpoch: $epoch
        tells what it has    | ConsumerGroupHeartbeat groupId: modern, memberId: m1, memberEpoch: $epoch, topicPartitions: [{topicId: $read, partitions: [0, 1]}]
        an epoch ahead       | ConsumerGroupHeartbeat groupId: modern, memberId: m1, memberEpoch: 9
        an unknown member    | ConsumerGroupHeartbeat groupId: modern, memberId: m9, memberEpoch: 1
        a stranger leaves    | ConsumerGroupHeartbeat groupId: modern, memberId: m9, memberEpoch: -1
        listed               | ListGroups typesFilter: [consumer]
        offsets read         | OffsetFetch groupId: modern, topics: null, groups: [{groupId: modern, memberId: m1, memberEpoch: $epoch, topics: null}]
        read by a stranger   | OffsetFetch groups: [{groupId: modern, memberId: m9, memberEpoch: 1, topics: null}]
        read in an old epoch | OffsetFetch groups: [{groupId: modern, memberId: m1, memberEpoch: 0, topics: null}]
        an unreadable one    | JoinGroup groupId: modern, sessionTimeoutMs: 10000, rebalanceTimeoutMs: 10000, memberId: nobody, protocolType: consumer, protocols: [{name: range, metadata: 0x0001}]
        one of another type  | JoinGroup groupId: modern, sessionTimeoutMs: 10000, rebalanceTimeoutMs: 10000, memberId: nobody, protocolType: connect, protocols: [{name: range, metadata: 0x0001}]
        a classic sync       | SyncGroup groupId: modern, generationId: $epoch, memberId: m1, protocolType: consumer, protocolName: range
        a classic end        | LeaveGroup groupId: modern, memberId: m9, members: [{memberId: m9}]
        """);
    broker.once("left | ConsumerGroupHeartbeat groupId: modern, memberId: m1, memberEpoch: -1");
    broker.each(in("empty", STATES.formatted("modern", "$epoch")));
  }

  /// How members of the consumer protocol say what they want to read, and who they are.
  private static void subscriptions(Requester broker) {
    String joins =
        "ConsumerGroupHeartbeat groupId: %s-$v, memberId: %s, memberEpoch: %s, rebalanceTimeoutMs:"
            + " 10000, topicPartitions: [], %s";
    broker.each(
        Requester.rows(
            joins,
            """
            by range             | ranged    | m1 | 0  | subscribedTopicNames: [read], serverAssignor: range
            by uniform           | uniform   | m1 | 0  | subscribedTopicNames: [read], serverAssignor: uniform
            an unknown topic     | unknown   | m1 | 0  | subscribedTopicNames: [nope]
            no topic             | none      | m1 | 0  | subscribedTopicNames: []
            a topic twice        | twice     | m1 | 0  | subscribedTopicNames: [read, read]
            a static one         | static    | m1 | 0  | subscribedTopicNames: [read], instanceId: one
            another of that name | static    | m2 | 0  | subscribedTopicNames: [read], instanceId: one
            it goes for a while  | static    | m1 | -2 | instanceId: one
            another comes for it | static    | m2 | 0  | subscribedTopicNames: [read], instanceId: one
            the old one is back  | static    | m1 | 0  | subscribedTopicNames: [read], instanceId: one
            an empty name        | static    | m3 | 0  | subscribedTopicNames: [read], instanceId: ''
            an empty rack        | racked    | m1 | 0  | subscribedTopicNames: [read], rackId: ''
            a rack               | racked    | m1 | 0  | subscribedTopicNames: [read], rackId: r1
            """));
    broker.once(
        Requester.rows(
            joins,
            """
            a pattern            | pattern   | m1 | 0  | subscribedTopicNames: [], subscribedTopicRegex: rea.
            a pattern of nothing | nothing   | m1 | 0  | subscribedTopicNames: [], subscribedTopicRegex: zzz.*
            an empty pattern     | empty     | m1 | 0  | subscribedTopicNames: [], subscribedTopicRegex: ''
            a broken pattern     | broken    | m1 | 0  | subscribedTopicNames: [], subscribedTopicRegex: '(rea'
            """));
    broker.each(
        """
        the static group     | ConsumerGroupDescribe groupIds: [static-1], includeAuthorizedOperations: true
        those of patterns    | ConsumerGroupDescribe groupIds: [nothing-1, unknown-1, none-1]
        stable ones          | ListGroups statesFilter: [Stable], typesFilter: [consumer]
        by small letters     | ListGroups statesFilter: [stable], typesFilter: [Consumer]
        a consumer group     | DescribeGroups groups: [static-1], includeAuthorizedOperations: true
        """);
  }

  private GroupQuestions() {}
}
