package barnabas.compat.answers;

import barnabas.wire.FetchResponse;
import barnabas.wire.InitProducerIdResponse;
import java.util.List;

/// Records: written, read, found by time and deleted, with what clients get wrong.
final class RecordQuestions {
  private static final String PRODUCE =
      "Produce acks: -1, timeoutMs: 5000,"
          + " topicData: [{name: %s, topicId: $%1$s, partitionData: [{index: 0, records: %s}]}]";

  static List<Script> all() {
    return List.of(
        new Script("producing", RecordQuestions::producing),
        new Script("idempotence", RecordQuestions::idempotence),
        new Script("fetching", RecordQuestions::fetching),
        new Script("limits of a fetch", RecordQuestions::limits),
        new Script("a topic made again", RecordQuestions::madeAgain),
        new Script("compressed records", RecordQuestions::compressed),
        new Script("fetch sessions", RecordQuestions::sessions),
        new Script("offsets", RecordQuestions::offsets),
        new Script("deleted records", RecordQuestions::deletion));
  }

  private static void producing(Requester broker) {
    broker.topic("produced", 1, "");
    broker.topic("compacted", 1, ", configs: [{name: cleanup.policy, value: compact}]");
    broker.topic("stamped", 1, ", configs: [{name: message.timestamp.type, value: LogAppendTime}]");
    broker.topic("small", 1, ", configs: [{name: max.message.bytes, value: 100}]");
    broker.topic("garbled", 1, "");
    broker.topic("transacted", 1, "");
    Batches.name(broker);
    broker.each(
        Requester.rows(
            PRODUCE,
            """
            one record           | produced | $one
            three in gzip        | produced | $gzip
            in zstd              | produced | $zstd
            two batches          | produced | $two
            no records           | produced | 0x
            a broken checksum    | produced | $broken
            half a batch         | produced | $half
            a batch and garbage  | garbled  | $garbage
            a batch of nothing   | produced | $empty
            a wrong count        | produced | $miscounted
            a base offset of 7   | produced | $seventh
            magic 1              | produced | $magic1
            magic 0              | produced | $magic0
            magic 9              | produced | $magic9
            a control batch      | produced | $control
            a transactional one  | produced | $transactional
            far in the future    | produced | $future
            without a time       | produced | $undated
            without a key        | compacted | $keyless
            a key                | compacted | $one
            the broker's time    | stamped  | $one
            too large            | small    | $gzip
            an unknown codec     | produced | $codec7
            """));
    broker.each(
        """
        acknowledged by one  | Produce acks: 1, timeoutMs: 5000, topicData: [{name: produced, topicId: $produced, partitionData: [{index: 0, records: $one}]}]
        acknowledged by two  | Produce acks: 2, timeoutMs: 5000, topicData: [{name: produced, topicId: $produced, partitionData: [{index: 0, records: $one}]}]
        an unknown partition | Produce acks: -1, timeoutMs: 5000, topicData: [{name: produced, topicId: $produced, partitionData: [{index: 9, records: $one}]}]
        a partition below 0  | Produce acks: -1, timeoutMs: 5000, topicData: [{name: produced, topicId: $produced, partitionData: [{index: -1, records: $one}]}]
        an unknown topic     | Produce acks: -1, timeoutMs: 5000, topicData: [{name: nope, topicId: $nobody, partitionData: [{index: 0, records: $one}]}]
        no topic             | Produce acks: -1, timeoutMs: 5000
        a partition twice    | Produce acks: -1, timeoutMs: 5000, topicData: [{name: produced, topicId: $produced, partitionData: [{index: 0, records: $one}, {index: 0, records: $one}]}]
        a transactional id   | Produce transactionalId: t, acks: -1, timeoutMs: 5000, topicData: [{name: transacted, topicId: $transacted, partitionData: [{index: 0, records: $one}]}]
        """);
    broker.once("null for records |" + PRODUCE.formatted("produced", "null"));
  }

  private static void idempotence(Requester broker) {
    broker.topic("once", 1, "");
    // Ids come in blocks, and the first has to be fetched.
    long producer =
        broker
            .await(
                "InitProducerId transactionalId: null, transactionTimeoutMs: 60000",
                InitProducerIdResponse.class,
                answer -> answer.errorCode() == 0)
            .producerId();
    broker.each(
        """
        an id                | InitProducerId transactionalId: null, transactionTimeoutMs: 60000
        no time              | InitProducerId transactionalId: null, transactionTimeoutMs: 0
        an id to go on with  | InitProducerId transactionalId: null, transactionTimeoutMs: 60000, producerId: 5, producerEpoch: 3
        an id without epoch  | InitProducerId transactionalId: null, transactionTimeoutMs: 60000, producerId: 5
        an epoch without id  | InitProducerId transactionalId: null, transactionTimeoutMs: 60000, producerEpoch: 5
        an empty transaction | InitProducerId transactionalId: '', transactionTimeoutMs: 60000
        """);
    broker.let("first", Batches.of(producer, 0, 0));
    broker.let("second", Batches.of(producer, 0, 1));
    broker.let("later", Batches.of(producer, 0, 5));
    broker.let("newer", Batches.of(producer, 1, 0));
    broker.let("newest", Batches.of(producer, 2, 4));
    broker.once(
        Requester.rows(
            PRODUCE,
            """
            first                | once | $first
            the same again       | once | $first
            a gap                | once | $later
            next                 | once | $second
            older                | once | $first
            a new epoch          | once | $newer
            a new epoch's gap    | once | $newest
            an old epoch         | once | $second
            """));
    broker.each(
        """
        producers            | DescribeProducers topics: [{name: once, partitionIndexes: [0]}]
        of an unknown part   | DescribeProducers topics: [{name: once, partitionIndexes: [7]}, {name: nope, partitionIndexes: [0]}]
        of one part twice    | DescribeProducers topics: [{name: once, partitionIndexes: [0, 0]}]
        of nothing           | DescribeProducers
        """);
  }

  private static void fetching(Requester broker) {
    broker.topic("fetched", 2, "");
    Batches.name(broker);
    broker.once(
        Requester.rows(
            PRODUCE,
            """
            the first record     | fetched | $one
            three more           | fetched | $gzip
            another              | fetched | $one
            """));
    broker.each(
        Requester.rows(
            "Fetch replicaId: -1, maxWaitMs: 50, minBytes: 1, maxBytes: 100000, %s topics: [{topic:"
                + " fetched, topicId: $fetched, partitions: [{partition: %s, partitionMaxBytes:"
                + " 10000, %s}]}]",
            """
            from the start       | | 0 | fetchOffset: 0
            from within a batch  | | 0 | fetchOffset: 2
            from the end         | | 0 | fetchOffset: 5
            from behind the end  | | 0 | fetchOffset: 6
            from before the start| | 0 | fetchOffset: -1
            an empty partition   | | 1 | fetchOffset: 0
            an unknown partition | | 9 | fetchOffset: 0
            a partition below 0  | | -1 | fetchOffset: 0
            a newer epoch        | | 0 | fetchOffset: 0, currentLeaderEpoch: 9
            this epoch           | | 0 | fetchOffset: 0, currentLeaderEpoch: 0
            an epoch below 0     | | 0 | fetchOffset: 0, currentLeaderEpoch: -5
            a fetched epoch      | | 0 | fetchOffset: 1, lastFetchedEpoch: 0
            a fetched epoch ahead| | 0 | fetchOffset: 1, lastFetchedEpoch: 7
            a few bytes          | | 0 | fetchOffset: 0, partitionMaxBytes: 1
            no bytes             | | 0 | fetchOffset: 0, partitionMaxBytes: 0
            what is committed    | isolationLevel: 1, | 0 | fetchOffset: 0
            an unknown isolation | isolationLevel: 7, | 0 | fetchOffset: 0
            another cluster      | clusterId: nope, | 0 | fetchOffset: 0
            a rack               | rackId: r1, | 0 | fetchOffset: 0
            a follower           | replicaId: 1, replicaState: {replicaId: 1, replicaEpoch: 1}, | 0 | fetchOffset: 0
            the debugger         | replicaId: -2, replicaState: {replicaId: -2}, | 0 | fetchOffset: 0
            """));
    broker.each(
        """
        an unknown topic     | Fetch replicaId: -1, maxWaitMs: 50, minBytes: 1, topics: [{topic: nope, topicId: $nobody, partitions: [{partition: 0, partitionMaxBytes: 10000}]}]
        no topic             | Fetch replicaId: -1, maxWaitMs: 50, minBytes: 1
        a partition twice    | Fetch replicaId: -1, maxWaitMs: 50, minBytes: 1, topics: [{topic: fetched, topicId: $fetched, partitions: [{partition: 0, partitionMaxBytes: 10000}, {partition: 0, fetchOffset: 4, partitionMaxBytes: 10000}]}]
        at most no bytes     | Fetch replicaId: -1, maxWaitMs: 50, minBytes: 1, maxBytes: 0, topics: [{topic: fetched, topicId: $fetched, partitions: [{partition: 0, partitionMaxBytes: 10000}]}]
        """);
  }

  /// Who knows the topic's id still asks for the one that was deleted.
  private static void madeAgain(Requester broker) {
    broker.topic("again", 1, "");
    broker.let("before", broker.topicId("again"));
    Batches.name(broker);
    broker.once("a record |" + PRODUCE.formatted("again", "$one"));
    broker.once("deleted | DeleteTopics timeoutMs: 10000, topics: [{name: again}]");
    broker.awaitGone("again");
    broker.topic("again", 1, "");
    broker.each(
        """
        the old id           | Metadata topics: [{name: null, topicId: $before}], allowAutoTopicCreation: false
        is written to        | Produce acks: -1, timeoutMs: 5000, topicData: [{name: again, topicId: $before, partitionData: [{index: 0, records: $one}]}]
        is read              | Fetch replicaId: -1, maxWaitMs: 50, minBytes: 1, topics: [{topic: again, topicId: $before, partitions: [{partition: 0, partitionMaxBytes: 10000}]}]
        is committed         | OffsetCommit groupId: stored, generationIdOrMemberEpoch: -1, retentionTimeMs: -1, topics: [{name: again, topicId: $before, partitions: [{partitionIndex: 0, committedOffset: 7}]}]
        is deleted           | DeleteTopics timeoutMs: 10000, topics: [{name: null, topicId: $before}], topicNames: [gone]
        its first offset     | ListOffsets replicaId: -1, topics: [{name: again, partitions: [{partitionIndex: 0, timestamp: -1}]}]
        """);
  }

  /// Which partitions have room in an answer.
  private static void limits(Requester broker) {
    broker.topic("wide", 3, "");
    Batches.name(broker);
    for (int partition = 0; partition < 3; partition++) {
      broker.once(
          "records of %1$d | Produce acks: -1, timeoutMs: 5000, topicData: [{name: wide, topicId: $wide, partitionData: [{index: %1$d, records: $three}]}]"
              .formatted(partition));
    }
    broker.each(
        Requester.rows(
            "Fetch replicaId: -1, maxWaitMs: 50, minBytes: %s, maxBytes: %s, topics: [{topic: wide,"
                + " topicId: $wide, partitions: [{partition: 2, partitionMaxBytes: %s}, {partition:"
                + " 0, partitionMaxBytes: %3$s}, {partition: 1, fetchOffset: 3, partitionMaxBytes:"
                + " %3$s}]}]",
            """
            room for all         | 1       | 100000 | 10000
            room for one         | 1       | 1      | 10000
            room for one of each | 1       | 100000 | 1
            room for one and half| 1       | 150    | 10000
            more than there is   | 1000000 | 100000 | 10000
            no bytes at least    | 0       | 100000 | 10000
            """));
  }

  /// zstd came with Fetch 10, and older clients can't read it.
  private static void compressed(Requester broker) {
    broker.topic("squeezed", 1, "");
    broker.topic("zstd-here", 1, ", configs: [{name: compression.type, value: zstd}]");
    Batches.name(broker);
    broker.once(
        Requester.rows(
            PRODUCE,
            """
            in zstd              | squeezed | $zstd
            to be compressed     | zstd-here | $three
            """));
    broker.each(
        Requester.rows(
            "Fetch replicaId: -1, maxWaitMs: 50, minBytes: 1, topics: [{topic: %s, topicId: $%1$s,"
                + " partitions: [{partition: 0, partitionMaxBytes: 10000}]}]",
            """
            is read              | squeezed
            is read, too         | zstd-here
            """));
  }

  private static void sessions(Requester broker) {
    broker.topic("watched", 2, "");
    broker.each(
        """
        an unknown session   | Fetch replicaId: -1, maxWaitMs: 50, minBytes: 1, sessionId: 77, sessionEpoch: 1
        an unknown one ends  | Fetch replicaId: -1, maxWaitMs: 50, minBytes: 1, sessionId: 77, sessionEpoch: -1
        a session's wrong end| Fetch replicaId: -1, maxWaitMs: 50, minBytes: 1, sessionId: 77, sessionEpoch: 0
        an epoch, no session | Fetch replicaId: -1, maxWaitMs: 50, minBytes: 1, sessionId: 0, sessionEpoch: 5
        """);
    FetchResponse begun =
        broker.newest(
            "a session begins",
            "Fetch replicaId: -1, maxWaitMs: 50, minBytes: 1, sessionId: 0, sessionEpoch: 0,"
                + " topics: [{topic: watched, topicId: $watched, partitions: [{partition: 0,"
                + " partitionMaxBytes: 10000}, {partition: 1, partitionMaxBytes: 10000}]}]",
            FetchResponse.class);
    broker.let("session", begun.sessionId());
    broker.once(
        Requester.rows(
            "Fetch replicaId: -1, maxWaitMs: 50, minBytes: 1, sessionId: $session, %s",
            """
            nothing new          | sessionEpoch: 1
            a wrong epoch        | sessionEpoch: 7
            one more             | sessionEpoch: 2, topics: [{topic: watched, topicId: $watched, partitions: [{partition: 5, partitionMaxBytes: 10000}]}]
            it goes              | sessionEpoch: 3, forgottenTopicsData: [{topic: watched, topicId: $watched, partitions: [5]}]
            a topic that isn't   | sessionEpoch: 4, topics: [{topic: nope, topicId: $nobody, partitions: [{partition: 0, partitionMaxBytes: 10000}]}]
            still not there      | sessionEpoch: 5
            the end              | sessionEpoch: -1
            behind the end       | sessionEpoch: 6
            """));
  }

  private static void offsets(Requester broker) {
    broker.topic("dated", 2, "");
    for (int i = 0; i < 3; i++) {
      broker.let("record", Batches.one(1_700_000_000_000L + i * 1000));
      broker.once("record %d |%s".formatted(i, PRODUCE.formatted("dated", "$record")));
    }
    for (int partition = 0; partition < 2; partition++) {
      for (String time :
          "-1 -2 -3 -4 -5 -6 -7 0 1700000001000 1700000001001 1700000009000".split(" ")) {
        broker.each(
            ("partition %d at %s | ListOffsets replicaId: -1, timeoutMs: 5000, topics: [{name:"
                    + " dated, partitions: [{partitionIndex: %1$d, timestamp: %2$s}]}]")
                .formatted(partition, time));
      }
    }
    broker.each(
        """
        a newer epoch        | ListOffsets replicaId: -1, topics: [{name: dated, partitions: [{partitionIndex: 0, timestamp: -1, currentLeaderEpoch: 9}]}]
        this epoch           | ListOffsets replicaId: -1, topics: [{name: dated, partitions: [{partitionIndex: 0, timestamp: -1, currentLeaderEpoch: 0}]}]
        what is committed    | ListOffsets replicaId: -1, isolationLevel: 1, topics: [{name: dated, partitions: [{partitionIndex: 0, timestamp: -1}]}]
        an unknown isolation | ListOffsets replicaId: -1, isolationLevel: 7, topics: [{name: dated, partitions: [{partitionIndex: 0, timestamp: -1}]}]
        one twice            | ListOffsets replicaId: -1, topics: [{name: dated, partitions: [{partitionIndex: 0, timestamp: -1}, {partitionIndex: 0, timestamp: -2}]}]
        unknown ones         | ListOffsets replicaId: -1, topics: [{name: dated, partitions: [{partitionIndex: 9, timestamp: -1}]}, {name: nope, partitions: [{partitionIndex: 0, timestamp: -1}]}]
        an empty topic name  | ListOffsets replicaId: -1, topics: [{name: '', partitions: [{partitionIndex: 0, timestamp: -1}]}]
        nothing              | ListOffsets replicaId: -1
        replica 0            | ListOffsets replicaId: 0, topics: [{name: dated, partitions: [{partitionIndex: 0, timestamp: -1}]}]
        replica 1            | ListOffsets replicaId: 1, topics: [{name: dated, partitions: [{partitionIndex: 0, timestamp: -1}]}]
        the debugger         | ListOffsets replicaId: -2, topics: [{name: dated, partitions: [{partitionIndex: 0, timestamp: -1}]}]
        epochs               | OffsetForLeaderEpoch replicaId: -1, topics: [{topic: dated, partitions: [{partition: 0, leaderEpoch: 0, currentLeaderEpoch: -1}]}]
        a future epoch       | OffsetForLeaderEpoch replicaId: -1, topics: [{topic: dated, partitions: [{partition: 0, leaderEpoch: 9, currentLeaderEpoch: -1}]}]
        a past epoch         | OffsetForLeaderEpoch replicaId: -1, topics: [{topic: dated, partitions: [{partition: 0, leaderEpoch: -1, currentLeaderEpoch: -1}]}]
        ahead of the leader  | OffsetForLeaderEpoch replicaId: -1, topics: [{topic: dated, partitions: [{partition: 0, leaderEpoch: 0, currentLeaderEpoch: 9}]}]
        of an empty partition| OffsetForLeaderEpoch replicaId: -1, topics: [{topic: dated, partitions: [{partition: 1, leaderEpoch: 0, currentLeaderEpoch: 0}]}]
        of an unknown one    | OffsetForLeaderEpoch replicaId: -1, topics: [{topic: dated, partitions: [{partition: 9, leaderEpoch: 0, currentLeaderEpoch: 0}]}, {topic: nope, partitions: [{partition: 0}]}]
        of one twice         | OffsetForLeaderEpoch replicaId: -1, topics: [{topic: dated, partitions: [{partition: 0, leaderEpoch: 0, currentLeaderEpoch: 0}, {partition: 0, leaderEpoch: 0, currentLeaderEpoch: 0}]}]
        of nothing           | OffsetForLeaderEpoch replicaId: -1
        epochs for replica 0 | OffsetForLeaderEpoch replicaId: 0, topics: [{topic: dated, partitions: [{partition: 0, leaderEpoch: 0, currentLeaderEpoch: -1}]}]
        """);
  }

  private static void deletion(Requester broker) {
    broker.topic("shortened", 2, "");
    Batches.name(broker);
    broker.once("records |" + PRODUCE.formatted("shortened", "$three"));
    broker.each(
        Requester.rows(
            "DeleteRecords timeoutMs: 5000, topics: [{name: shortened, partitions:"
                + " [{partitionIndex: %s, offset: %s}]}]",
            """
            before the first     | 0 | 0
            before the second    | 0 | 1
            before the first now | 0 | 0
            behind the end       | 0 | 9
            below 0              | 0 | -2
            all                  | 0 | -1
            all of none          | 1 | -1
            an unknown partition | 9 | 0
            """));
    broker.each(
        """
        a compacted topic    | DeleteRecords timeoutMs: 5000, topics: [{name: compacted, partitions: [{partitionIndex: 0, offset: 0}, {partitionIndex: 99, offset: 0}]}]
        an unknown topic     | DeleteRecords timeoutMs: 5000, topics: [{name: nope, partitions: [{partitionIndex: 0, offset: 0}]}]
        one twice            | DeleteRecords timeoutMs: 5000, topics: [{name: shortened, partitions: [{partitionIndex: 0, offset: 0}, {partitionIndex: 0, offset: 1}]}]
        an empty topic name  | DeleteRecords timeoutMs: 5000, topics: [{name: '', partitions: [{partitionIndex: 0, offset: 0}]}]
        nothing              | DeleteRecords timeoutMs: 5000
        from the start       | Fetch replicaId: -1, maxWaitMs: 50, minBytes: 1, topics: [{topic: shortened, topicId: $shortened, partitions: [{partition: 0, partitionMaxBytes: 10000}]}]
        """);
  }

  private RecordQuestions() {}
}
