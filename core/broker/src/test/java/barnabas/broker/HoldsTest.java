package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.readiness.Need;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.Holds;
import barnabas.wire.ErrorCode;
import barnabas.wire.OffsetFetchRequest;
import barnabas.wire.OffsetFetchResponse;
import barnabas.wire.ProblemKind;
import barnabas.wire.SqlNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Retention and the removal of tombstones wait for a topic's holds.
class HoldsTest extends HeldTopicRig {
  /// The kind of topic goes round; the rest is drawn.
  @ParameterizedTest
  @MethodSource("seeds")
  void noReplicaLosesWhatAStoppedGroupLacksAndAllDeleteItOnceItIsRead(long seed) {
    var random = new Random(seed * 7_919);
    List<String> kinds =
        List.of(
            BY_TIME,
            "retention.bytes=" + RECORD_BYTES,
            BY_TIME + " " + TIERED,
            COMPACTED,
            COMPACTED + " " + TIERED);
    start(
        seed,
        random.nextBoolean() ? 3 : 1,
        random.nextBoolean() ? Map.of() : Map.of("log.unload.idle.ms", "2000"));
    create(kinds.get((int) (seed % kinds.size())) + " retention.holds=fast,slow");
    write(4);
    long position = random.nextInt(4);
    if (position > 0) {
      commit("slow", position);
    }

    // This is also longer than offsets are retained.
    for (long ms = 0; ms < 5 * RETENTION_MS; ms += 10_000) {
      write(1 + random.nextInt(3));
      commit("fast", end);
      restart(1 + random.nextInt(count), random.nextInt(4));
      nodes.world.runFor(10_000);
      assertThat(removedOffsets()).allMatch(offset -> offset <= position);
    }

    long read = end;
    Stream.of("fast", "slow").forEach(group -> commit(group, read));
    for (int i = 0; i < 100 && removedOffsets().stream().anyMatch(each -> each < 4); i++) {
      write(1);
      nodes.world.runFor(5_000);
    }
    assertThat(removedOffsets()).allMatch(offset -> offset >= 4 && offset <= read);
  }

  @Test
  void theOffsetsOfAHoldDoNotExpireUntilItIsRemoved() {
    start(1, 1, Map.of());
    create(BY_TIME + " retention.holds=slow");
    write(2);
    Stream.of("slow", "other").forEach(group -> commit(group, 1));

    nodes.world.runFor(100_000);
    assertThat(lags()).map(lag -> lag.place().group()).containsExactly("slow");

    nodes.configure(ConfigResource.topic("t"), Holds.GROUPS, "");
    nodes.world.runFor(20_000);
    assertThat(lags()).isEmpty();
    assertThat(removedOffsets()).containsExactly(2L);
  }

  @Test
  void aQueueHoldsTheRecordsThatItHasNotFinished() {
    start(1, 1, Map.of());
    create(BY_TIME + " retention.holds=g");
    write(3);
    nodes.world.runFor(3 * RETENTION_MS);
    ShareCaller worker = worker();

    assertThat(worker.fetch(1, 10_000)).containsExactly("0x1");
    worker.must(ShareCaller.ACCEPT, 0, 0);
    nodes.world.runFor(3 * RETENTION_MS);

    assertThat(removedOffsets()).containsExactly(1L);
  }

  @ParameterizedTest
  @ValueSource(longs = 1)
  void aQueueHoldsItsTopicWithoutAConfigUntilItIsDeleted(long seed) {
    start(seed, 1, Map.of());
    create(BY_TIME);
    ShareCaller worker = worker();
    worker.fetch(1, 1_000);
    write(3);
    assertThat(worker.fetch(1, 10_000)).containsExactly("0x1");
    worker.must(ShareCaller.ACCEPT, 0, 0);
    worker.leave();

    restart(1, 0);
    nodes.world.runFor(3 * RETENTION_MS);
    assertThat(removedOffsets()).containsExactly(1L);
    assertThat(nodes.image().configs(ConfigResource.topic("t")))
        .containsOnlyKeys("segment.ms", "retention.ms");

    deleteGroup("g");
    nodes.world.runFor(RETENTION_MS);
    assertThat(removedOffsets()).containsExactly(3L);
    assertThat(Holds.of(nodes.image(), "t")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void aSqlQueryHoldsItsSourceUntilItsOffsetsAreGone(long seed) {
    String query = SqlNames.GROUP_PREFIX + "CSAS_COPY_1";
    start(seed, 1, Map.of("offsets.retention.minutes", "3"));
    create(BY_TIME + " retention.hold.max.ms=300000");
    write(3);
    commit(query, 1);
    commit("other", 0);

    nodes.world.runFor(180_000 + 3 * RETENTION_MS);
    assertThat(removedOffsets()).containsExactly(1L);

    if (seed % 2 == 0) {
      deleteGroup(query);
    }
    nodes.world.runFor(seed % 2 == 0 ? RETENTION_MS : 300_000);
    assertThat(removedOffsets()).containsExactly(3L);
    assertThat(Holds.of(nodes.image(), "t")).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aHoldWithoutAnOffsetBeginsAtTheOldestRecord(long seed) {
    var random = new Random(seed * 7_919);
    start(seed, random.nextBoolean() ? 3 : 1, Map.of());
    create(random.nextBoolean() ? BY_TIME : BY_TIME + " " + TIERED);
    write(1 + random.nextInt(3));
    nodes.world.runFor(2 * RETENTION_MS);
    long oldest = end;
    nodes.configure(ConfigResource.topic("t"), Holds.GROUPS, "slow");
    write(2);
    nodes.world.runFor(2 * RETENTION_MS);

    assertThat(fetchOffset("slow")).isEqualTo(oldest);
    assertThat(fetchOffset("other")).isEqualTo(-1);
  }

  @Test
  void theLeadersOfAHoldsTopicsAreAskedAtOnce() {
    start(1, 3, Map.of());
    var topics = new ArrayList<OffsetFetchRequest.OffsetFetchRequestTopic>();
    for (int i = 0; i < 63; i++) {
      nodes.createTopic("t" + i, 1, Holds.GROUPS, "slow");
      topics.add(
          OffsetFetchRequest.OffsetFetchRequestTopic.DEFAULT
              .withName("t" + i)
              .withPartitionIndexes(List.of(0)));
    }
    create(BY_TIME);
    commit("other", 0);
    nodes.world.runFor(1_000);

    assertThat(nanosOfFetch(topics.subList(3, 63)))
        .isLessThan(4 * nanosOfFetch(topics.subList(0, 3)));
  }

  /// In simulated time.
  private long nanosOfFetch(List<OffsetFetchRequest.OffsetFetchRequestTopic> topics) {
    var request = OffsetFetchRequest.DEFAULT.withGroupId("slow").withTopics(topics);
    long[] nanos = {0};
    askCoordinator(
        "slow",
        caller -> {
          long before = nodes.world.nanos();
          short code = caller.call(request, 7, OffsetFetchResponse.class).errorCode();
          nanos[0] = nodes.world.nanos() - before;
          return code;
        });
    return nanos[0];
  }

  /// Many applications commit the last record's offset plus 1, and repeat that commit.
  @ParameterizedTest
  @MethodSource("seeds")
  void markersAndAbortedRecordsAreNotHeldAndTheGroupGoesOnAfterThem(long seed) {
    var random = new Random(seed * 7_919);
    start(seed, random.nextBoolean() ? 3 : 1, Map.of());
    create(
        (random.nextBoolean() ? BY_TIME : BY_TIME + " " + TIERED)
            + " retention.holds=slow retention.hold.max.ms=100000");
    var producer = new TransactionalCaller(nodes, "p", true);
    producer.topic = "t";
    nodes.await("a producer id", () -> producer.init() == ErrorCode.NONE);
    int transactions = 1 + random.nextInt(3);
    for (int i = 0; i < transactions; i++) {
      assertThat(producer.send(0, 0)).isEqualTo(ErrorCode.NONE);
      assertThat(producer.end(i == 0)).isEqualTo(ErrorCode.NONE);
      nodes.world.runFor(random.nextInt(1_000));
    }
    commit("slow", 1);

    nodes.world.runFor(3 * RETENTION_MS);
    assertThat(removedOffsets()).containsOnly(2L * transactions);

    restart(1 + random.nextInt(count), random.nextInt(3));
    commit("slow", 1);
    write(1);
    nodes.world.runFor(RETENTION_MS);
    assertThat(fetchOffset("slow")).isEqualTo(2L * transactions);
    assertThat(IntStream.rangeClosed(1, count).mapToObj(this::problems)).allMatch(List::isEmpty);
  }

  @Test
  void aQueueHoldsNoAbortedRecords() {
    start(1, 1, Map.of());
    create(BY_TIME);
    ShareCaller worker = worker();
    worker.fetch(1, 1_000);
    worker.leave();
    var producer = new TransactionalCaller(nodes, "p", true);
    producer.topic = "t";
    nodes.await("a producer id", () -> producer.init() == ErrorCode.NONE);
    producer.send(0, 0);
    producer.end(false);
    write(1);

    nodes.world.runFor(3 * RETENTION_MS);

    assertThat(removedOffsets()).allMatch(offset -> offset <= 2);
    assertThat(nodes.<Long>poll(1, "t", 0, each -> each.hold().offset())).isEqualTo(2);
    assertThat(problems()).isEmpty();
  }

  @Test
  void anOffsetBeyondTheEndReleasesNothing() {
    start(1, 1, Map.of());
    create(BY_TIME + " retention.holds=slow");
    commit("slow", 100);
    write(2);

    nodes.world.runFor(3 * RETENTION_MS);
    assertThat(removedOffsets()).containsExactly(0L);
    assertThat(problems()).containsExactly(ProblemKind.HOLD_WITHOUT_OFFSET);

    append(150);
    nodes.world.runFor(3 * RETENTION_MS);
    assertThat(removedOffsets()).containsExactly(0L);
  }

  @Test
  void afterAnUncleanElectionAHoldIsAtTheEndOfItsEpoch() {
    start(1, 3, Map.of());
    int epoch = replaceRecords(BY_TIME);
    commit("slow", 5, epoch);

    nodes.world.runFor(3 * RETENTION_MS);

    assertThat(removedOffsets()).containsOnly(2L);
  }

  @Test
  void anOffsetOfALostEpochIsNotMovedPastAMarker() {
    start(1, 3, Map.of());
    int epoch = replaceRecords(BY_TIME);
    var producer = new TransactionalCaller(nodes, "p", true);
    producer.topic = "t";
    nodes.await("a producer id", () -> producer.init() == ErrorCode.NONE);
    assertThat(producer.send(0, 0)).isEqualTo(ErrorCode.NONE);
    assertThat(producer.end(true)).isEqualTo(ErrorCode.NONE);
    commit("slow", 9, epoch);

    nodes.world.runFor(3 * RETENTION_MS);

    assertThat(removedOffsets()).containsOnly(2L);
  }

  @Test
  void theEndOfAHoldsEpochIsFoundInRemoteStorage() {
    start(1, 3, Map.of());
    int epoch = replaceRecords(BY_TIME + " " + TIERED);
    nodes.world.runFor(3 * RETENTION_MS);

    commit("slow", 5, epoch);
    nodes.world.runFor(3 * RETENTION_MS);

    int leader = nodes.state("t", 0).leader();
    assertThat(nodes.<Long>poll(leader, "t", 0, each -> each.log().startOffset())).isGreaterThan(2);
    assertThat(nodes.<Long>poll(leader, "t", 0, each -> each.hold().offset())).isEqualTo(2);
  }

  @Test
  void anUnloadedLogIsLoadedOnceToFindTheEndOfAHoldsEpoch() {
    start(1, 3, Map.of("log.unload.idle.ms", "2000"));
    int epoch = replaceRecords(BY_TIME);
    commit("slow", 6);
    nodes.world.runFor(3 * RETENTION_MS);
    int leader = nodes.state("t", 0).leader();
    assertThat(isLoaded(leader)).isFalse();

    commit("slow", 1, epoch);
    nodes.world.runFor(RETENTION_MS);

    assertThat(problems(leader)).containsExactly(ProblemKind.HOLD_EXCEEDED);
    for (int i = 0; i < 10; i++) {
      assertThat(isLoaded(leader)).isFalse();
      nodes.world.runFor(700);
    }
  }

  @Test
  void aGroupThatIsMovedBackHoldsTheRecordsAgain() {
    start(1, 1, Map.of());
    create(BY_TIME + " retention.holds=slow");
    write(4);
    commit("slow", 4);
    nodes.world.runFor(3_000);

    commit("slow", 1);
    nodes.world.runFor(3 * RETENTION_MS);

    assertThat(removedOffsets()).containsExactly(1L);
  }

  @Test
  void aHoldOfATieredTopicCostsNoRequests() {
    start(1, 1, Map.of());
    create(BY_TIME + " " + TIERED + " retention.holds=slow");
    append(2);
    commit("slow", 1);
    nodes.world.runFor(2 * RETENTION_MS);
    var before = nodes.image().remoteLogs().pointers();

    nodes.world.runFor(2 * RETENTION_MS);

    assertThat(nodes.image().remoteLogs().pointers()).isEqualTo(before);
  }

  @Test
  void heldRemoteTombstonesAreCompactedAgainOnlyWhenTheirReaderHasMoved() {
    start(1, 1, Map.of());
    create(COMPACTED + " " + TIERED + " retention.holds=slow");
    write(2);
    commit("slow", 0);
    nodes.world.runFor(4 * RETENTION_MS);
    long manifest = manifestNumber();

    nodes.world.runFor(4 * RETENTION_MS);
    assertThat(manifestNumber()).isEqualTo(manifest);

    commit("slow", 2);
    nodes.world.runFor(3 * RETENTION_MS);
    assertThat(removedOffsets()).allMatch(offset -> offset > 0);
  }

  @Test
  void aTableHoldsByDefaultWithoutAStoredConfig() {
    start(1, 1, Map.of());
    nodes.createTopic("made", 1, Holds.TABLE, "true");
    nodes.createTopic("refusing", 1, Holds.TABLE, "true", Holds.OF_TABLE, "false");
    nodes.createTopic("altered", 1);
    nodes.configure(ConfigResource.topic("altered"), Holds.TABLE, "true");
    nodes.configure(ConfigResource.topic("refusing"), "retention.ms", "1000");

    assertThat(Holds.of(nodes.image(), "made")).containsExactly("_barnabas_tables_made");
    assertThat(Holds.of(nodes.image(), "altered")).containsExactly("_barnabas_tables_altered");
    assertThat(Holds.of(nodes.image(), "refusing")).isEmpty();
    assertThat(nodes.image().configs(ConfigResource.topic("made"))).containsOnlyKeys(Holds.TABLE);
    assertThat(nodes.image().configs(ConfigResource.topic("altered")))
        .containsOnlyKeys(Holds.TABLE);
    nodes.configure(ConfigResource.topic("made"), Holds.TABLE, "false");
    assertThat(Holds.of(nodes.image(), "made")).isEmpty();
  }

  @Test
  void aClusterThatMayRollBackStoresNoHold() {
    start(1, 1, Map.of(Features.LEVEL_MAX_KEY, "6"));
    nodes.createTopic("t", 1, Holds.TABLE, "true");

    var answer = nodes.submit(Requests.setConfig(ConfigResource.topic("t"), Holds.GROUPS, "g"));

    assertThat(answer.resources().getFirst().refusal().message()).contains("finalize");
    assertThat(nodes.image().configs(ConfigResource.topic("t"))).containsOnlyKeys(Holds.TABLE);
  }

  /// Creates the topic with a hold at 0. An unclean election replaces the offsets 2 to 4, and the
  /// log then ends at 8.
  ///
  /// @return the leader epoch of the lost records
  private int replaceRecords(String configs) {
    create(
        configs
            + " retention.holds=slow min.insync.replicas=1 unclean.leader.election.enable=true");
    write(2);
    commit("slow", 0);
    int leader = nodes.state("t", 0).leader();
    int epoch = nodes.state("t", 0).leaderEpoch();
    int[] followers = IntStream.rangeClosed(1, 3).filter(id -> id != leader).toArray();
    IntStream.of(followers).forEach(nodes::stop);
    write(3);
    nodes.kill(leader);
    nodes.start(followers);
    nodes.await("an election", () -> nodes.state("t", 0).uncleanEpoch() >= 0);
    nodes.start(leader);
    write(6);
    return epoch;
  }

  private long manifestNumber() {
    return nodes.poll(1, "t", 0, each -> each.leadership().remote().number());
  }

  private boolean isLoaded(int id) {
    return nodes.poll(id, "t", 0, partition -> partition.log().isReady(Need.READ));
  }
}
