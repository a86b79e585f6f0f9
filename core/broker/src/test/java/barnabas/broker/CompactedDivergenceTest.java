package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import barnabas.log.readiness.Need;
import barnabas.metadata.command.ElectLeaders;
import barnabas.metadata.config.ConfigResource;
import barnabas.record.BatchBuilder;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.replica.Partition;
import barnabas.replica.model.Marker;
import barnabas.sim.ports.Mutant;
import barnabas.sim.ports.SimMedium;
import barnabas.wire.AlterPartitionReassignmentsRequest;
import barnabas.wire.AlterPartitionReassignmentsRequest.ReassignablePartition;
import barnabas.wire.AlterPartitionReassignmentsRequest.ReassignableTopic;
import barnabas.wire.AlterPartitionReassignmentsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchResponse;
import barnabas.wire.Payload;
import barnabas.wire.ProduceResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A compacted partition, with the replicas 4 and 5, loses records in an unclean election.
@Tag("slow")
final class CompactedDivergenceTest {
  private static final String TOPIC = "prices";

  private final LostQuorum cluster =
      new LostQuorum(
          1,
          5,
          Map.of(
              "min.insync.replicas",
              "1",
              "log.cleanup.policy",
              "compact",
              "replica.fetch.max.bytes",
              "1000",
              "log.roll.ms",
              "1000",
              "log.cleaner.min.cleanable.ratio",
              "0"));
  private final Nodes nodes = cluster.nodes;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theFormerLeaderGetsBackWhatTheLostRecordsHaveSuperseded(boolean losesCheckpoint) {
    cluster.create(TOPIC, 4, 5);
    write(1);
    nodes.stop(5);
    cluster.awaitInSync(TOPIC, 1);
    write(1);
    write(2);

    assertOffsetZeroIsCompactedAndReturns(losesCheckpoint);
  }

  @Test
  void theFormerLeaderGetsBackWhatALostMarkerHasAborted() {
    cluster.create(TOPIC, 4, 5);
    RecordBatch open = record(1).producer(7, (short) 0, 0).transactional().build();
    onLeader(
        partition ->
            partition
                .log()
                .whenReady(
                    Need.FILES,
                    () -> partition.appendOwn(open),
                    refusal -> fail(refusal.reason())));
    write(2);
    nodes.stop(5);
    cluster.awaitInSync(TOPIC, 1);
    var abort = new Marker(7, (short) 0, false, 0, false, Long.MAX_VALUE, -1);
    onLeader(
        partition ->
            partition.appendMarker(abort, error -> assertThat(error).isEqualTo(ErrorCode.NONE)));

    assertOffsetZeroIsCompactedAndReturns(false);
  }

  @Test
  void theNewLeaderIsRepairedBeforeTheFormerOneDiscardsItsLog() throws IOException {
    cluster.create(TOPIC, 4, 5);
    List.of(1, 2, 3).forEach(this::write);
    nodes.stop(5);
    cluster.awaitInSync(TOPIC, 1);
    write(4);
    cluster.world.runFor(100_000);
    nodes.stop(4);
    String segment = nodes.image().topic(TOPIC).id() + ".0/00000000000000000000.log";
    cluster.disk(5).flipBit(segment, 1_000, 0);

    nodes.start(5);
    assertOffsetZeroReturnsAfterElection();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFollowerThatHasForgottenTheHighWatermarkKeepsTheOnlyIntactCopy(boolean leaderCannotCommit)
      throws IOException {
    cluster.create(TOPIC, 4, 5);
    List.of(1, 2, 3).forEach(this::write);
    nodes.stop(5);
    cluster.awaitInSync(TOPIC, 1);
    nodes.stop(4);
    loseCheckpoints(leaderCannotCommit);
    cluster
        .disk(5)
        .flipBit(nodes.image().topic(TOPIC).id() + ".0/00000000000000000000.log", 1_000, 0);

    nodes.start(5);

    assertOffsetZeroReturnsAfterElection();
  }

  @Test
  void aFollowerThatHasCopiedOnlyACompactedPrefixGetsBackItsRecords() {
    copyOnlyACompactedPrefix();

    nodes.start(5);

    assertOffsetZeroReturnsAfterElection();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFollowerThatWasKeptForARepairCopiesAgainAfterIt(boolean leaderCannotCommit)
      throws IOException {
    copyOnlyACompactedPrefix();
    loseCheckpoints(leaderCannotCommit);
    cluster
        .disk(5)
        .flipBit(nodes.image().topic(TOPIC).id() + ".0/00000000000000000000.log", 7_000, 0);

    nodes.start(5);

    assertOffsetZeroReturnsAfterElection();
  }

  @Test
  void aFollowerThatReturnsAfterManyFailedRepairsKeepsTheOnlyIntactCopy() throws IOException {
    cluster.create(TOPIC, 4, 5);
    List.of(1, 2, 3).forEach(this::write);
    nodes.stop(5);
    cluster.awaitInSync(TOPIC, 1);
    write(4);
    nodes.stop(4);
    loseCheckpoint(5);
    cluster
        .disk(5)
        .flipBit(nodes.image().topic(TOPIC).id() + ".0/00000000000000000000.log", 1_000, 0);
    nodes.start(5);
    cluster.world.runFor(50_000);

    assertOffsetZeroReturnsAfterElection();
  }

  @Test
  void aWaitingFollowerRepairsTheFirstBatchOfAForgottenEpoch() throws IOException {
    cluster.create(TOPIC, 4, 5);
    write(1);
    nodes.stop(4);
    nodes.start(4);
    cluster.awaitInSync(TOPIC, 2);
    List.of(2, 3).forEach(this::write);
    nodes.stop(5);
    cluster.awaitInSync(TOPIC, 1);
    nodes.stop(4);
    loseCheckpoint(5);
    String folder = nodes.image().topic(TOPIC).id() + ".0/";
    cluster.disk(5).revert(folder + "epochs", SimMedium.Image.EMPTY);
    cluster.disk(5).flipBit(folder + "00000000000000000001.log", 1_000, 0);
    nodes.start(5);

    assertOffsetZeroReturnsAfterElection();
  }

  @Test
  void aFollowerStartsOverIfARepairPurgesATombstoneThatItHasYetToCopy() throws IOException {
    cluster.create(TOPIC, 3, 5);
    nodes.configure(ConfigResource.broker(5), "log.cleaner.min.compaction.lag.ms", "999999999");
    nodes.configure(ConfigResource.topic(TOPIC), "delete.retention.ms", "1");
    IntStream.rangeClosed(1, 20).forEach(this::write);
    write(new BatchBuilder().append(nodes.machine(4).wallMs(), ByteBuffer.allocate(1), null));
    write(21);
    cluster.world.runFor(100_000);
    write(22);
    nodes.stop(3);
    nodes.start(3);
    cluster.awaitInSync(TOPIC, 2);
    assertThat(recordsAtOffsetZero()).isOne();
    throttleFollowers("*");
    var target = new ReassignablePartition(0, List.of(5, 3, 4), List.of());
    leader()
        .call(
            AlterPartitionReassignmentsRequest.DEFAULT.withTopics(
                List.of(new ReassignableTopic(TOPIC, List.of(target), List.of()))),
            AlterPartitionReassignmentsResponse.class);
    cluster.world.runFor(10_000);
    assertThat(nodes.<Long>poll(4, TOPIC, 0, each -> each.log().endOffset())).isBetween(1L, 15L);

    cluster
        .disk(5)
        .flipBit(nodes.image().topic(TOPIC).id() + ".0/00000000000000000018.log", 1_000, 0);
    nodes.poll(
        5,
        TOPIC,
        0,
        each -> {
          each.log().suspect(18);
          return each;
        });
    cluster.world.runFor(5_000);
    throttleFollowers("");
    cluster.awaitInSync(TOPIC, 3);
    assertThat(recordsAtOffsetZero()).isZero();
    nodes.stop(5);
    nodes.stop(3);

    assertThat(recordsAtOffsetZero()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "leader.Followers, mustCopyAgain, aFollowerThatHasCopiedOnlyACompactedPrefixGetsBackItsRecords",
    "leader.LeaderDamage, overlaps, aFollowerThatReturnsAfterManyFailedRepairsKeepsTheOnlyIntactCopy",
    "repair.BrokerDonor, isInSync, aWaitingFollowerRepairsTheFirstBatchOfAForgottenEpoch",
    "follower.Follower, isOvertakenByPurge, aFollowerStartsOverIfARepairPurgesATombstoneThatItHasYetToCopy"
  })
  void aTestRevealsAMissingSafeguard(String type, String method, String test) throws Exception {
    Object mutant =
        new Mutant("replica." + type, method, "replica", "coordinator", "broker")
            .create(getClass());

    assertThat(Mutant.fails(mutant, test)).isTrue();
  }

  /// Leaves node 4 without offset 0, and without the lost record that has superseded it.
  private void copyOnlyACompactedPrefix() {
    cluster.create(TOPIC, 3, 4, 5);
    nodes.stop(4);
    IntStream.rangeClosed(1, 20).forEach(this::write);
    nodes.stop(5);
    cluster.awaitInSync(TOPIC, 1);
    List.of(1, 21).forEach(this::write);
    cluster.world.runFor(100_000);
    assertThat(recordsAtOffsetZero()).isZero();
    throttleFollowers("*");
    nodes.start(4);
    cluster.world.runFor(10_000);
    nodes.kill(3);
    cluster.world.runFor(30_000);
    assertThat(nodes.<Long>poll(4, TOPIC, 0, each -> each.log().endOffset())).isBetween(2L, 20L);
    nodes.stop(4);
    throttleFollowers("");
  }

  private void throttleFollowers(String replicas) {
    nodes.configure(ConfigResource.ALL_BROKERS, "leader.replication.throttled.rate", "2000");
    nodes.configure(ConfigResource.topic(TOPIC), "leader.replication.throttled.replicas", replicas);
  }

  private void loseCheckpoints(boolean leaderCannotCommit) {
    loseCheckpoint(4);
    if (leaderCannotCommit) {
      nodes.configure(ConfigResource.topic(TOPIC), "min.insync.replicas", "2");
      loseCheckpoint(5);
    }
  }

  private void loseCheckpoint(int node) {
    cluster.disk(node).revert("summaries", SimMedium.Image.EMPTY);
    cluster.disk(node).revert("checkpoint", SimMedium.Image.EMPTY);
  }

  private Caller leader() {
    return nodes.caller(nodes.state(TOPIC, 0).leader());
  }

  /// @param losesCheckpoint whether the former leader forgets its high watermark
  private void assertOffsetZeroIsCompactedAndReturns(boolean losesCheckpoint) {
    cluster.world.runFor(100_000);
    assertThat(recordsAtOffsetZero()).isZero();

    nodes.stop(4);
    if (losesCheckpoint) {
      loseCheckpoint(4);
    }
    nodes.start(5);
    cluster.world.runFor(1_000);
    assertOffsetZeroReturnsAfterElection();
  }

  private void assertOffsetZeroReturnsAfterElection() {
    nodes.submit(new ElectLeaders(true, null));
    nodes.start(4);
    cluster.awaitInSync(TOPIC, 2);
    nodes.stop(5);
    cluster.awaitInSync(TOPIC, 1);

    assertThat(recordsAtOffsetZero()).isOne();
  }

  /// Each record begins a segment.
  private void write(int key) {
    write(record(key));
  }

  private void write(BatchBuilder batch) {

    var response =
        leader().call(OneNode.produce(TOPIC, 0, batch.build().bytes()), 9, ProduceResponse.class);
    assertThat(ErrorCode.firstIn(response)).isEqualTo(ErrorCode.NONE);
    cluster.world.runFor(2_000);
  }

  private BatchBuilder record(int key) {
    return new BatchBuilder()
        .append(nodes.machine(4).wallMs(), ByteBuffer.allocate(key), ByteBuffer.allocate(5_000));
  }

  private void onLeader(Consumer<Partition> action) {
    nodes.poll(
        4,
        TOPIC,
        0,
        partition -> {
          action.accept(partition);
          return partition;
        });
    cluster.world.runFor(2_000);
  }

  private int recordsAtOffsetZero() {
    var fetched = OneNode.only(leader().call(OneNode.fetch(TOPIC, 0, 0), 12, FetchResponse.class));
    RecordBatch first =
        RecordBatches.in(((Payload.Memory) fetched.records()).bytes()).iterator().next();
    return first.baseOffset() == 0 ? first.recordCount() : 0;
  }
}
