package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.replica.Partition;
import barnabas.wire.AlterShareGroupOffsetsRequest;
import barnabas.wire.AlterShareGroupOffsetsRequest.PartitionOffset;
import barnabas.wire.AlterShareGroupOffsetsRequest.TopicOffsets;
import barnabas.wire.AlterShareGroupOffsetsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.ProblemKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A partition's replicas delete the same held records, and none that an acknowledged offset needs.
@Tag("slow")
class HoldDecisionTest extends HeldTopicRig {
  private enum Reset {
    COMMIT,
    TRANSACTION,
    DELETION,
    QUEUE
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aHoldGivesWayOnAllReplicasOnceTooFewHaveSpaceForWrites(long seed) {
    var random = new Random(seed * 7_919);
    start(seed, 3, random.nextBoolean() ? Map.of() : Map.of("log.unload.idle.ms", "2000"));
    int inSyncMin = 1 + random.nextInt(2);
    create(
        (random.nextBoolean() ? BY_TIME : COMPACTED)
            + " retention.holds=slow min.insync.replicas="
            + inSyncMin);
    write(8);
    commit("slow", 0);
    List<Integer> ids = new ArrayList<>(List.of(1, 2, 3));
    Collections.shuffle(ids, random);
    List<Integer> full = ids.subList(0, 1 + (int) (seed % 3));

    full.forEach(id -> limitDisk(id, 1.5));
    nodes.world.runFor(8 * RETENTION_MS);
    boolean givesWay = count - full.size() < inSyncMin;
    if (!givesWay) {
      full.forEach(id -> assertThat(problems(id)).contains(ProblemKind.HOLD_LACKS_SPACE));
    }
    full.forEach(id -> limitDisk(id, 100));
    restart(nodes.state("t", 0).leader(), random.nextInt(2));
    nodes.world.runFor(RETENTION_MS);

    assertThat(removedOffsets()).containsOnly(removedOffsets().getFirst());
    assertThat(removedOffsets().getFirst() > 0).isEqualTo(givesWay);
  }

  /// The reset comes shortly before the records expire, so that it races with their deletion.
  @ParameterizedTest
  @MethodSource("seeds")
  void retentionDoesNotPassAnOffsetThatWasAcknowledged(long seed) {
    var random = new Random(seed * 7_919);
    Reset reset = Reset.values()[(int) (seed % Reset.values().length)];
    start(
        seed,
        random.nextBoolean() ? 3 : 1,
        Map.of(
            "log.retention.check.interval.ms", "10000",
            "log.cleaner.backoff.ms", "500",
            "offsets.retention.minutes", "60"));
    List<String> kinds =
        List.of(BY_TIME, BY_TIME + " " + TIERED, COMPACTED, COMPACTED + " " + TIERED);
    create(kinds.get(random.nextInt(kinds.size())) + " retention.holds=g");
    var producer = new TransactionalCaller(nodes, "p", true);
    producer.topic = "t";
    nodes.await("a producer id", () -> producer.init() == ErrorCode.NONE);

    for (int round = 0; round < 4; round++) {
      write(8);
      moveTo(reset, end);
      nodes.world.runFor(random.nextInt((int) RETENTION_MS));
      long wanted = removedByLeader();

      switch (reset) {
        case COMMIT, QUEUE -> moveTo(reset, wanted);
        case DELETION -> deleteGroup("g");
        case TRANSACTION -> {
          nodes.await("a commit", () -> producer.commitOffset(wanted) == ErrorCode.NONE);
          nodes.await("its end", () -> producer.end(true) == ErrorCode.NONE);
        }
      }
      long removed = removedByLeader();
      nodes.world.runFor(2 * RETENTION_MS);

      assertThat(removedOffsets()).allMatch(offset -> offset <= removed);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void aFormerLeaderCopiesTheRecordsAgainThatOnlyItHasDeleted(long seed) throws IOException {
    returnAfterALoneDeletion(seed, false);

    assertThat(removedOffsets()).containsOnly(0L);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void aFormerLeaderKeepsItsLogIfTheRecordsThatItLacksAreDamaged(long seed) throws IOException {
    int first = returnAfterALoneDeletion(seed, true);

    assertThat(nodes.<Long>poll(first, "t", 0, Partition::startOffset)).isEqualTo(3);
  }

  @Test
  void aFormerLeaderKeepsItsLogIfNoGroupNeedsWhatItHasDeleted() {
    int first = failAfterALoneDeletion(1);

    nodes.start(first);

    for (int step = 0; step < 600 && nodes.state("t", 0).isr().size() < 3; step++) {
      nodes.world.runFor(100);
      assertThat(nodes.<Long>poll(first, "t", 0, Partition::startOffset)).isEqualTo(3);
    }
    assertThat(nodes.state("t", 0).isr()).hasSize(3);
  }

  /// The first leader deletes records that the group has read, and fails before its followers learn
  /// of that.
  ///
  /// @return the first leader
  private int failAfterALoneDeletion(long seed) {
    start(
        seed,
        3,
        Map.of("offsets.retention.minutes", "60", "log.retention.check.interval.ms", "30000"));
    create("retention.ms=50000 retention.holds=slow");
    write(3);
    commit("slow", 3);
    int first = nodes.state("t", 0).leader();
    while (nodes.<Long>poll(first, "t", 0, each -> each.hold().offset()) < 3) {
      nodes.world.runFor(100);
    }
    int[] others = IntStream.rangeClosed(1, 3).filter(id -> id != first).toArray();
    IntStream.of(others).forEach(nodes::kill);
    nodes.world.runFor(5 * RETENTION_MS);
    assertThat(nodes.<Long>poll(first, "t", 0, Partition::startOffset)).isEqualTo(3);
    nodes.kill(first);

    nodes.start(others);
    nodes.await(
        "another leader",
        () ->
            nodes.state("t", 0).leader() == others[0] || nodes.state("t", 0).leader() == others[1]);
    return first;
  }

  /// After [#failAfterALoneDeletion], the group moves back, and the first leader joins the ISR
  /// again.
  ///
  /// @param damages whether the followers' first record is damaged meanwhile
  private int returnAfterALoneDeletion(long seed, boolean damages) throws IOException {
    int first = failAfterALoneDeletion(seed);
    int[] others = IntStream.rangeClosed(1, 3).filter(id -> id != first).toArray();
    commit("slow", 0);
    nodes.world.runFor(RETENTION_MS);
    for (int id : damages ? others : new int[0]) {
      nodes
          .machine(id)
          .medium("data")
          .flipBit(nodes.image().topic("t").id() + ".0/00000000000000000000.log", 70, 0);
    }
    nodes.start(first);
    nodes.await("a full ISR", () -> nodes.state("t", 0).isr().size() == 3);
    nodes.world.runFor(RETENTION_MS);
    return first;
  }

  private void moveTo(Reset reset, long offset) {
    if (reset != Reset.QUEUE) {
      commit("g", offset);
      return;
    }
    var topic =
        TopicOffsets.DEFAULT
            .withTopicName("t")
            .withPartitions(List.of(PartitionOffset.DEFAULT.withStartOffset(offset)));
    var request = AlterShareGroupOffsetsRequest.DEFAULT.withGroupId("g").withTopics(List.of(topic));
    askCoordinator(
        "g", caller -> caller.call(request, AlterShareGroupOffsetsResponse.class).errorCode());
  }
}
