package barnabas.broker;

import static barnabas.broker.LostQuorum.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.readiness.Need;
import barnabas.metadata.command.ElectLeaders;
import barnabas.record.BatchBuilder;
import barnabas.replica.model.Marker;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.Mutant;
import barnabas.sim.ports.SimMedium;
import barnabas.wire.DeleteRecordsRequest;
import barnabas.wire.DeleteRecordsRequest.DeleteRecordsPartition;
import barnabas.wire.DeleteRecordsRequest.DeleteRecordsTopic;
import barnabas.wire.DeleteRecordsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.ProduceResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A producer retries a batch that the leader can't read, because it is deleted or damaged.
@Tag("slow")
final class DeletedRetryTest {
  private final LostQuorum cluster =
      new LostQuorum(1, 5, Map.of("min.insync.replicas", "1", "log.segment.bytes", "1048576"));
  private final Nodes nodes = cluster.nodes;

  @Test
  void aFollowerLearnsTheProducersOfDeletedBatches() {
    cluster.create(TOPIC, 1, 2, 3);
    nodes.stop(2);
    assertThat(send(1)).isZero();
    cluster.commit(TOPIC, "deleted", "kept in the same batch");
    deleteRecords(1, 2);

    nodes.start(2);
    cluster.awaitInSync(TOPIC, 3);
    cluster.end(2);
    nodes.start(2);
    cluster.awaitInSync(TOPIC, 3);
    nodes.stop(1);
    cluster.awaitInSync(TOPIC, 2);

    assertThat(send(2)).isZero();
  }

  @Test
  void aRetryWaitsForTheRepairOfItsFirstCopy() throws IOException {
    startDamagedLeaderWithoutDonor();
    assertRetryRefusedAfter(500);
    assertRetryRefusedAfter(62_000);

    nodes.start(5);

    assertRetryIsDuplicateAfter(5_000);
  }

  @Test
  void aRetryWaitsForADonorThatCannotOpenItsLog() throws IOException {
    startDamagedLeaderWithoutDonor();
    nodes.start(5);
    String folder = folder();
    var fault = new DiskFaults.Fails("Too many open files");
    cluster.disk(5).faults(each -> each.path().startsWith(folder) ? fault : DiskFaults.Fault.NONE);
    assertRetryRefusedAfter(60_000);

    cluster.disk(5).faults(DiskFaults.NONE);

    assertRetryIsDuplicateAfter(60_000);
  }

  @Test
  void aMarkerWaitsForTheRepairOfItsProducersEpoch() throws IOException {
    startDamagedLeaderWithoutDonor();
    cluster.world.runFor(500);
    assertThat(appendFencedMarker()).containsExactly(ErrorCode.NOT_ENOUGH_REPLICAS);

    nodes.start(5);
    cluster.world.runFor(5_000);

    assertThat(appendFencedMarker()).containsExactly(ErrorCode.INVALID_PRODUCER_EPOCH);
  }

  @Test
  void aRetryThatLoadsADamagedLogWaitsForItsRepair() throws IOException {
    damageIdleLeader();

    assertRetryRefusedAfter(0);
    assertRetryIsDuplicateAfter(5_000);
  }

  @Test
  void aRetryWaitsForTheRepairOfAMissingFirstSegment() throws IOException {
    cluster.create(TOPIC, 4, 5);
    assertThat(send(4)).isZero();
    cluster.commit(TOPIC, "x".repeat(600_000));
    cluster.commit(TOPIC, "x".repeat(600_000));
    nodes.stop(5);
    nodes.stop(4);
    loseFiles(4, name -> name.endsWith(".producers") || name.startsWith("00000000000000000000."));
    startAsLeader();
    assertRetryRefusedAfter(500);

    nodes.start(5);

    assertRetryIsDuplicateAfter(5_000);
  }

  @Test
  void theProducersOfDeletedDamageComeFromADonor() throws IOException {
    damageIdleLeader();
    nodes.stop(5);
    assertRetryRefusedAfter(0);
    deleteRecords(4, 2);
    assertRetryRefusedAfter(0);
    assertRetryRefusedAfter(60_000);

    nodes.start(5);

    assertRetryIsDuplicateAfter(5_000);
  }

  @Test
  void damageIsNotDeletedIfNoFileCanNameIt() throws IOException {
    damageIdleLeader();
    nodes.stop(5);
    assertRetryRefusedAfter(0);
    cluster
        .disk(4)
        .faults(
            each ->
                each.path().contains("deleted-producers")
                    ? DiskFaults.Fault.full()
                    : DiskFaults.Fault.NONE);

    deleteRecords(4, 2);

    assertThat(nodes.<Long>poll(4, TOPIC, 0, each -> each.log().startOffset())).isZero();
  }

  @Test
  void aResetFollowerDoesNotGetIncompleteProducers() throws IOException {
    damageIdleLeader();
    nodes.stop(5);
    cluster.commit(TOPIC, "beyond the follower's log");
    deleteRecords(4, 3);

    nodes.start(5);
    cluster.awaitInSync(TOPIC, 2);
    nodes.stop(4);

    assertRetryIsDuplicateAfter(5_000);
  }

  @ParameterizedTest
  @ValueSource(strings = {".producers", "producers"})
  void theProducersOfADamagedOrMissingFileComeFromADonor(String lostSuffix) throws IOException {
    cluster.create(TOPIC, 4, 5);
    assertThat(send(4)).isZero();
    cluster.commit(TOPIC, "x".repeat(600_000));
    cluster.commit(TOPIC, "x".repeat(600_000));
    deleteRecords(4, 2);
    nodes.stop(5);
    nodes.stop(4);
    cluster.disk(4).flipBit(folder() + "/deleted-producers", 20, 0);
    loseFiles(4, name -> name.endsWith(lostSuffix));
    startAsLeader();

    nodes.start(5);

    assertRetryIsDuplicateAfter(10_000);
  }

  @Test
  void producersContinueAfterTheRetryWindowIfDamageWithoutADonorIsTrimmed() throws IOException {
    startDamagedLeaderWithoutDonor();
    assertRetryRefusedAfter(610_000);

    deleteRecords(4, 2);
    assertRetryRefusedAfter(2_000);
    cluster.world.runFor(10_000);

    assertThat(send(4)).isEqualTo(2);
  }

  @Test
  void aLeaderSkipsDamageThatAllFollowersHaveDeleted() throws IOException {
    cluster.create(TOPIC, 5, 4);
    cluster.commit(TOPIC, "a", "b");
    cluster.commit(TOPIC, "x".repeat(20_000));
    nodes.stop(5);
    deleteRecords(4, 2);
    nodes.stop(4);
    cluster.disk(5).flipBit(folder() + "/00000000000000000000.log", 65, 0);
    nodes.start(5);
    nodes.submit(new ElectLeaders(true, null));

    nodes.start(4);
    cluster.awaitInSync(TOPIC, 2);
    cluster.commit(TOPIC, "c");
    cluster.world.runFor(10_000);

    assertThat(nodes.<Long>poll(5, TOPIC, 0, each -> each.log().startOffset())).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({
    "Followers, needsProducers, aFollowerLearnsTheProducersOfDeletedBatches",
    "LeaderDamage, trimDeleted, aLeaderSkipsDamageThatAllFollowersHaveDeleted",
    "Appender, awaitsProducerState, aRetryWaitsForTheRepairOfItsFirstCopy"
  })
  void aTestRevealsAMissingSafeguard(String type, String method, String test) throws Exception {
    Object mutant =
        new Mutant("replica.leader." + type, method, "replica", "coordinator", "broker")
            .create(getClass());

    assertThat(Mutant.fails(mutant, test)).isTrue();
  }

  private void startDamagedLeaderWithoutDonor() throws IOException {
    cluster.create(TOPIC, 4, 5);
    assertThat(send(4)).isZero();
    cluster.commit(TOPIC, "x".repeat(20_000));
    nodes.stop(5);
    nodes.stop(4);
    damageFirstBatch(4);
    startAsLeader();
  }

  private void damageIdleLeader() throws IOException {
    cluster.create(TOPIC, 4, 5);
    assertThat(send(4)).isZero();
    cluster.commit(TOPIC, "x".repeat(20_000));
    cluster.world.runFor(200_000);
    assertThat(nodes.<Boolean>poll(4, TOPIC, 0, each -> each.log().isReady(Need.READ))).isFalse();
    damageFirstBatch(4);
  }

  private void startAsLeader() {
    nodes.start(4);
    nodes.submit(new ElectLeaders(true, null));
  }

  private void assertRetryRefusedAfter(long ms) {
    cluster.world.runFor(ms);
    assertThat(ErrorCode.firstIn(produce(4))).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
  }

  private void assertRetryIsDuplicateAfter(long ms) {
    cluster.world.runFor(ms);
    assertThat(send(nodes.state(TOPIC, 0).leader())).isZero();
  }

  private List<ErrorCode> appendFencedMarker() {
    List<ErrorCode> answers = new ArrayList<>();
    nodes.poll(
        4,
        TOPIC,
        0,
        partition -> {
          partition.appendMarker(new Marker(7, (short) 0, false, 0, false, -1, -1), answers::add);
          return partition;
        });
    cluster.world.runFor(500);
    return answers;
  }

  private String folder() {
    return nodes.image().topic(TOPIC).id() + ".0";
  }

  private void loseFiles(int node, Predicate<String> names) throws IOException {
    for (String name : cluster.disk(node).list(folder()).stream().filter(names).toList()) {
      cluster.disk(node).lose(folder() + "/" + name);
    }
  }

  /// Also empties the snapshot that knows its producer.
  private void damageFirstBatch(int node) throws IOException {
    cluster.disk(node).revert(folder() + "/00000000000000000002.producers", SimMedium.Image.EMPTY);
    cluster.disk(node).flipBit(folder() + "/00000000000000000000.log", 65, 0);
  }

  private void deleteRecords(int leader, long offset) {
    var topic =
        new DeleteRecordsTopic(
            TOPIC, List.of(new DeleteRecordsPartition(0, offset, List.of())), List.of());
    nodes
        .caller(leader)
        .call(
            DeleteRecordsRequest.DEFAULT.withTimeoutMs(2_000).withTopics(List.of(topic)),
            DeleteRecordsResponse.class);
  }

  /// Returns the batch's offset.
  private long send(int leader) {
    var response = produce(leader);
    assertThat(ErrorCode.firstIn(response)).isEqualTo(ErrorCode.NONE);
    return response.responses().getFirst().partitionResponses().getFirst().baseOffset();
  }

  private ProduceResponse produce(int leader) {
    var batch =
        new BatchBuilder()
            .producer(7, (short) 1, 0)
            .append(nodes.machine(leader).wallMs(), null, ByteBuffer.allocate(1))
            .build();
    return nodes
        .caller(leader)
        .call(OneNode.produce(TOPIC, 0, batch.bytes()), 9, ProduceResponse.class);
  }
}
