package barnabas.compat.answers;

import barnabas.wire.OffsetFetchResponse;
import java.util.List;

/// Offsets where they are hard to tell: by times that repeat, of records that are gone, of topics
/// that are gone, and with epochs.
final class OffsetQuestions {
  static List<Script> all() {
    return List.of(
        new Script("times that repeat", OffsetQuestions::times),
        new Script("times over segments", OffsetQuestions::segments),
        new Script("epochs of offsets", OffsetQuestions::epochs),
        new Script("offsets of a deleted topic", OffsetQuestions::deletedTopic));
  }

  private static final long FIRST_MS = 1_700_000_000_000L;

  private static void times(Requester broker) {
    broker.topic("ties", 1, "");
    broker.topic("stamps", 1, ", configs: [{name: message.timestamp.type, value: LogAppendTime}]");
    for (String topic : List.of("ties", "stamps")) {
      int count = 0;
      for (String codec : List.of("none", "gzip", "zstd")) {
        broker.let("batch", OddBatches.ofTimes(codec, FIRST_MS, FIRST_MS + 20, FIRST_MS + 10));
        write(broker, topic, count++);
      }
      ask(broker, topic, "all");
      broker.once(
          "%s begins later | DeleteRecords timeoutMs: 5000, topics: [{name: %1$s, partitions: [{partitionIndex: 0, offset: 2}]}]"
              .formatted(topic));
      ask(broker, topic, "from 2 on");
      broker.once(
          "%s is emptied | DeleteRecords timeoutMs: 5000, topics: [{name: %1$s, partitions: [{partitionIndex: 0, offset: -1}]}]"
              .formatted(topic));
      ask(broker, topic, "none");
    }
  }

  /// Each record that is later than those before it begins a segment.
  private static void segments(Requester broker) {
    broker.topic("rolled", 1, ", configs: [{name: segment.ms, value: 1}]");
    List<Long> times = List.of(20L, 10L, 30L, 5L, 40L, 40L, 0L);
    for (int i = 0; i < times.size(); i++) {
      long first = FIRST_MS + times.get(i);
      broker.let("batch", OddBatches.ofTimes("none", first, first, first - 3));
      write(broker, "rolled", i);
    }
    broker.let("batch", OddBatches.ofTimes("none", -1, -1, -1));
    write(broker, "rolled", times.size());
    ask(broker, "rolled", "all");
    for (long time = FIRST_MS + 25; time < FIRST_MS + 45; time += 5) {
      ask(broker, "rolled", "all", time);
    }
  }

  private static void write(Requester broker, String topic, int count) {
    broker.once(
        ("%s %d | Produce acks: -1, timeoutMs: 5000, topicData: [{name: %1$s, topicId: $%1$s,"
                + " partitionData: [{index: 0, records: $batch}]}]")
            .formatted(topic, count));
  }

  private static void ask(Requester broker, String topic, String kept) {
    for (long time :
        List.of(
            -1L, -2L, -3L, -4L, -5L, -6L, FIRST_MS, FIRST_MS + 5, FIRST_MS + 11, FIRST_MS + 21)) {
      ask(broker, topic, kept, time);
    }
  }

  private static void ask(Requester broker, String topic, String kept, long time) {
    broker.each(
        ("%s kept of %s, at %d | ListOffsets replicaId: -1, timeoutMs: 5000, topics: [{name: %2$s,"
                + " partitions: [{partitionIndex: 0, timestamp: %3$d}]}]")
            .formatted(kept, topic, time));
  }

  private static void epochs(Requester broker) {
    broker.each(
        Requester.rows(
            "OffsetCommit groupId: epochs, generationIdOrMemberEpoch: -1, retentionTimeMs: %s,"
                + " topics: [{name: read, topicId: $read, partitions: [{partitionIndex: 0,"
                + " committedOffset: 7, committedLeaderEpoch: %s}]}]",
            """
            epoch 0              | -1   | 0
            epoch 9              | -1   | 9
            epoch -5             | -1   | -5
            kept for long        | 99999999 | -1
            """));
    broker.each(
        """
        with its epoch       | OffsetFetch groupId: epochs, topics: null, groups: [{groupId: epochs, topics: null}]
        one known, one not   | OffsetCommit groupId: epochs, generationIdOrMemberEpoch: -1, retentionTimeMs: -1, topics: [{name: read, topicId: $read, partitions: [{partitionIndex: 0, committedOffset: 7, committedLeaderEpoch: 3}]}, {name: nope, topicId: $nobody, partitions: [{partitionIndex: 0, committedOffset: 7}]}]
        neither name nor id  | OffsetCommit groupId: epochs, generationIdOrMemberEpoch: -1, retentionTimeMs: -1, topics: [{name: '', partitions: [{partitionIndex: 0, committedOffset: 7}]}]
        no partition         | OffsetCommit groupId: epochs, generationIdOrMemberEpoch: -1, retentionTimeMs: -1, topics: [{name: read, topicId: $read}]
        a topic twice        | OffsetCommit groupId: epochs, generationIdOrMemberEpoch: -1, retentionTimeMs: -1, topics: [{name: read, topicId: $read, partitions: [{partitionIndex: 0, committedOffset: 1}]}, {name: read, topicId: $read, partitions: [{partitionIndex: 1, committedOffset: 2}]}]
        by id, one unknown   | OffsetFetch groupId: epochs, topics: [{name: read, partitionIndexes: [0]}, {name: nope, partitionIndexes: [0]}], groups: [{groupId: epochs, topics: [{name: read, topicId: $read, partitionIndexes: [0]}, {name: nope, topicId: $nobody, partitionIndexes: [0]}]}]
        no id                | OffsetFetch groupId: epochs, topics: [{name: '', partitionIndexes: [0]}], groups: [{groupId: epochs, topics: [{name: '', partitionIndexes: [0]}]}]
        none of a topic      | OffsetFetch groupId: epochs, topics: [{name: read, partitionIndexes: []}], groups: [{groupId: epochs, topics: [{name: read, topicId: $read, partitionIndexes: []}]}]
        a topic read twice   | OffsetFetch groupId: epochs, topics: [{name: read, partitionIndexes: [0]}, {name: read, partitionIndexes: [1]}], groups: [{groupId: epochs, topics: [{name: read, topicId: $read, partitionIndexes: [0]}, {name: read, topicId: $read, partitionIndexes: [1]}]}]
        of two groups        | OffsetFetch groups: [{groupId: epochs, topics: null}, {groupId: nope, topics: null}]
        """);
  }

  private static void deletedTopic(Requester broker) {
    broker.topic("doomed", 1, "");
    broker.once(
        """
        committed            | OffsetCommit groupId: mourner, generationIdOrMemberEpoch: -1, topics: [{topicId: $doomed, partitions: [{partitionIndex: 0, committedOffset: 7}]}, {topicId: $read, partitions: [{partitionIndex: 0, committedOffset: 8}]}]
        deleted              | DeleteTopics timeoutMs: 10000, topics: [{name: doomed}]
        """);
    broker.awaitGone("doomed");
    // Version 10 leaves out topics that have no id any more, though their offsets are still there.
    broker.awaitIn(
        9,
        "OffsetFetch groups: [{groupId: mourner, topics: null}]",
        OffsetFetchResponse.class,
        answer -> answer.groups().getFirst().topics().size() == 1);
    broker.each(
        """
        what is left         | OffsetFetch groupId: mourner, topics: null, groups: [{groupId: mourner, topics: null}]
        of the deleted one   | OffsetFetch groupId: mourner, topics: [{name: doomed, partitionIndexes: [0]}], groups: [{groupId: mourner, topics: [{name: doomed, topicId: $doomed, partitionIndexes: [0]}]}]
        its committed offset is deleted | OffsetDelete groupId: mourner, topics: [{name: doomed, partitions: [{partitionIndex: 0}]}]
        """);
  }

  private OffsetQuestions() {}
}
