package barnabas.broker;

import static barnabas.broker.TwoDisks.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.Cordons;
import barnabas.metadata.image.Features;
import barnabas.record.BatchBuilder;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.DescribeLogDirsResponse.DescribeLogDirsPartition;
import barnabas.wire.ErrorCode;
import barnabas.wire.ProduceResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests moving a log between the directories of a standalone node.
final class DirectoryMovesTest {
  private final SimWorld world = new SimWorld(1, SimTuning.CALM);
  private final Nodes nodes =
      new Nodes(
          world,
          1,
          1,
          Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1"));
  private final TwoDisks disks = TwoDisks.of(nodes, 1);
  private final List<String> written = new ArrayList<>();

  @AfterEach
  void nothingFailed() {
    assertThat(nodes.failures).isEmpty();
  }

  @Test
  void noAppendIsRefusedOrReorderedByTheSwitch() {
    fill(3, 1_000);
    String target = disks.other();
    disks.disk(target).faults(_ -> new DiskFaults.Slow(200_000));
    Caller producer = nodes.caller(1);

    disks.beginMove();
    int held = 0;
    for (int i = 0; i < 100; i++) {
      written.add("during " + i);
      producer.send(OneNode.produce(TOPIC, 0, (short) 0, OneNode.batch(written.getLast())), 9);
      world.runFor(1);
      held += nodes.poll(1, TOPIC, 0, partition -> partition.log().isSwitching() ? 1 : 0);
    }
    disks.awaitOnlyIn(target);
    world.runFor(100);

    assertThat(held).isGreaterThan(3);
    assertThat(disks.values(0)).isEqualTo(written);
  }

  @Test
  void aCopyThatWasDamagedDoesNotReplaceTheLog() throws IOException {
    fill(20, 10_000);
    String home = disks.home();
    disks.throttle(50_000);
    String target = disks.beginMove();
    world.runFor(2_000);

    String folder = nodes.image().topic(TOPIC).id() + ".0.future";
    String segment =
        disks.disk(target).list(folder).stream()
            .filter(name -> name.endsWith(".log"))
            .findFirst()
            .orElseThrow();
    disks.disk(target).flipBit(folder + "/" + segment, 1_000, 3);

    disks.awaitOnlyIn(home);
    assertThat(disks.values(0)).isEqualTo(written);
  }

  @Test
  void theRateHoldsForAllLoopsTogetherAndProgressShows() {
    nodes.createTopic(TOPIC, 2);
    disks.ask(TwoDisks.request(TOPIC, "data", 0, 1));
    nodes.produce(TOPIC, 0, "x".repeat(50_000));
    nodes.produce(TOPIC, 1, "x".repeat(50_000));
    world.runFor(100);
    disks.throttle(10_000);

    disks.ask(TwoDisks.request(TOPIC, "more", 0, 1));
    world.runFor(4_000);

    var copies = disks.describe("more").topics().getFirst().partitions();
    assertThat(copies).hasSize(2).allMatch(copy -> copy.isFutureKey() && copy.offsetLag() == 1);
    assertThat(copies.stream().mapToLong(DescribeLogDirsPartition::partitionSize).sum())
        .isBetween(38_000L, 42_000L);
    world.runFor(7_000);
    assertThat(disks.folders()).containsExactly("more/0", "more/1");
  }

  @Test
  void namingTheDirectoryThatItIsInCancelsTheMove() {
    fill(3, 1_000);
    String home = disks.home();
    beginSlowMove();

    assertThat(disks.moveTo(home)).isEqualTo(ErrorCode.NONE);

    disks.throttle(Long.MAX_VALUE);
    disks.awaitOnlyIn(home);
    disks.awaitOnlyIn(disks.beginMove());
    assertThat(disks.values(0)).isEqualTo(written);
  }

  @Test
  void aMoveOutlastsARestart() {
    fill(3, 1_000);
    String target = beginSlowMove();

    nodes.stop(1);
    nodes.start(1);

    disks.awaitOnlyIn(target);
    assertThat(disks.values(0)).isEqualTo(written);
  }

  @Test
  void segmentsComeAndGoDuringAMove() {
    fill(3, 600_000, "segment.bytes", "1048576");
    disks.throttle(1_000_000);
    String target = disks.beginMove();
    world.runFor(900);

    nodes.poll(
        1,
        TOPIC,
        0,
        partition -> {
          partition.deleteRecords(2, 1_000, _ -> {});
          return true;
        });
    produce(600_000);
    disks.awaitOnlyIn(target);
    cutPower();

    assertThat(disks.fetch(2).logStartOffset()).isEqualTo(2);
    assertThat(disks.values(2)).isEqualTo(written.subList(2, 4));
  }

  @Test
  void compactionRestsDuringAMoveAndGoesOnBehindIt() {
    nodes.createTopic(TOPIC, 1, "cleanup.policy", "compact", "max.compaction.lag.ms", "1000");
    for (int i = 0; i < 5; i++) {
      var batch =
          new BatchBuilder()
              .append(SimNode.WALL_START_MS, ByteBuffer.allocate(1), ByteBuffer.allocate(20_000));
      nodes
          .caller(1)
          .call(OneNode.produce(TOPIC, 0, batch.build().bytes()), 9, ProduceResponse.class);
    }
    String target = beginSlowMove();
    world.runFor(40_000);
    assertThat(disks.values(0)).hasSize(5);

    disks.throttle(Long.MAX_VALUE);
    disks.awaitOnlyIn(target);
    world.runFor(40_000);
    disks.awaitOnlyIn(disks.beginMove());

    assertThat(disks.values(0)).hasSize(1);
  }

  @Test
  void transactionsMoveWithTheLogAndTheirCoordinator() {
    nodes.createTopic(TOPIC, 1);
    var producer = new TransactionalCaller(nodes, "tx", true);
    producer.init();
    producer.send(0, 0);
    producer.end(false);
    world.runFor(100);
    producer.send(0, 0);

    for (String path : TwoDisks.PATHS) {
      disks.ask(TwoDisks.request(InternalTopic.TRANSACTION_STATE.topicName(), path, 0));
      disks.awaitOnlyIn(disks.beginMove());
    }
    cutPower();
    producer.reconnect();

    assertThat(disks.fetch(0).lastStableOffset()).isEqualTo(2);
    assertThat(disks.fetch(0).abortedTransactions()).hasSize(1);
    assertThat(producer.send(0, 0)).as("a duplicate").isEqualTo(ErrorCode.NONE);
    assertThat(producer.end(true)).isEqualTo(ErrorCode.NONE);
    world.runFor(100);
    assertThat(disks.fetch(0).lastStableOffset()).isEqualTo(4);
  }

  @Test
  void aLogLeavesAFullDiskWhileProducersKeepTrying() {
    fill(3, 10_000);
    disks.throttle(30_000);
    SimMedium full = disks.disk(disks.home());
    // The checkpoint flushes the records into the reserve.
    full.capacity(full.usedBytes());
    world.runFor(61_000);
    full.capacity(full.usedBytes());

    String target = disks.beginMove();
    int refused = 0;
    while (produce(10_000) != ErrorCode.NONE && ++refused < 100) {
      world.runFor(50);
    }

    assertThat(refused).isBetween(10, 30);
    disks.awaitOnlyIn(target);
    assertThat(disks.values(0)).isEqualTo(written);
  }

  @Test
  void aLogThatDoesNotFitStays() {
    fill(3, 10_000);
    String home = disks.home();
    SimMedium small = disks.disk(disks.other());
    small.capacity(small.usedBytes() + 20_000);

    disks.beginMove();

    disks.awaitOnlyIn(home);
    assertThat(produce(10)).isEqualTo(ErrorCode.NONE);
  }

  @ParameterizedTest(name = "segment {0}")
  @ValueSource(longs = {0, 1})
  void aLogStaysIfAFileOfItsCopyIsLost(long baseOffset) throws IOException {
    fill(2, 600_000, "segment.bytes", "1048576");
    String home = disks.home();
    disks.throttle(1_000_000);
    String target = disks.beginMove();
    world.runFor(800);

    disks.disk(target).lose(segment(baseOffset).replace("/", ".future/"));
    world.runFor(2_000);

    assertThat(disks.values(0)).isEqualTo(written);
    disks.awaitOnlyIn(home);
  }

  @Test
  void aLogThatHasLostBytesCanStillLeaveItsDisk() throws IOException {
    fill(2, 600_000, "segment.bytes", "1048576");
    disks.disk(disks.home()).cut(segment(0), 1_000);

    disks.awaitOnlyIn(disks.beginMove());

    assertThat(disks.values(1)).isEqualTo(written.subList(1, 2));
  }

  @Test
  void aPausedLogGoesOnIfTheOtherDiskHangs() {
    fill(3, 1_000);
    String home = disks.home();
    disks
        .disk(disks.other())
        .faults(
            op ->
                op.path().contains(".future/facts")
                    ? new DiskFaults.Hangs()
                    : DiskFaults.Fault.NONE);

    disks.beginMove();
    world.runFor(8_000);

    assertThat(produce(10)).isEqualTo(ErrorCode.NONE);
    assertThat(disks.home()).isEqualTo(home);
  }

  @Test
  void aCordonedDirectoryGetsNothingNew() {
    disks.set(Cordons.KEY, "more");

    nodes.createTopic(TOPIC, 2);

    assertThat(disks.folders()).containsExactly("data/0", "data/1");
    assertThat(disks.moveTo("more")).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(disks.describe("more").isCordoned()).isTrue();
    assertThat(disks.describe("data").isCordoned()).isFalse();
  }

  @Test
  void whatIsUnknownOrOfflineIsRefused() {
    fill(1, 10);
    disks.moveTo("data");
    disks.awaitOnlyIn("data");

    disks.disk("more").faults(_ -> DiskFaults.Fault.broken());

    assertThat(disks.moveTo("more")).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    assertThat(disks.describe("more").errorCode()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR.code());
    assertThat(disks.nodes().snapshot(disks.broker()).offlineDirectories()).isOne();
    assertThat(disks.moveTo("../data")).isEqualTo(ErrorCode.LOG_DIR_NOT_FOUND);
    assertThat(disks.ask(TwoDisks.request(TOPIC, "data", -1)))
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  @Test
  void nothingMovesBeforeTheUpgradeIsFinalized() {
    var old = new Nodes(new SimWorld(1, SimTuning.CALM), 1, 1, Map.of(Features.LEVEL_MAX_KEY, "1"));
    old.createTopic(TOPIC, 1);

    assertThat(TwoDisks.of(old, 1).moveTo("more")).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
  }

  private String beginSlowMove() {
    disks.throttle(1_000);
    String target = disks.beginMove();
    world.runFor(1_000);
    assertThat(disks.folders()).contains(target + "/0.future");
    return target;
  }

  private String segment(long baseOffset) {
    return LogFiles.segment(new LogId(nodes.image().topic(TOPIC).id(), 0), baseOffset);
  }

  private void cutPower() {
    nodes.machine(1).cutPower();
    nodes.machine(1).powerOn();
    nodes.start(1);
    world.runFor(100);
  }

  private void fill(int records, int bytes, String... configs) {
    nodes.createTopic(TOPIC, 1, configs);
    for (int i = 0; i < records; i++) {
      assertThat(produce(bytes)).isEqualTo(ErrorCode.NONE);
    }
  }

  private ErrorCode produce(int bytes) {
    String value = written.size() + "x".repeat(bytes);
    ErrorCode error = nodes.produce(TOPIC, 0, value);
    if (error == ErrorCode.NONE) {
      written.add(value);
    }
    return error;
  }
}
