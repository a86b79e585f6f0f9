package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.ElectLeaders;
import barnabas.metadata.command.MovePartitions;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.PartitionId;
import barnabas.record.BatchBuilder;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimObjectStore;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchRequest;
import barnabas.wire.FetchResponse;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.FindCoordinatorResponse;
import barnabas.wire.ProduceResponse;
import barnabas.wire.Uuid;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// New leaders of a tiered partition, whose local logs know too little about the uploaded records.
final class TieredElectionTest {
  @Test
  void aConsumerKeepsItsPositionAfterACrashOfAnEmptiedLog() {
    var topic = new TieredTopic(1);
    topic.write(2);
    // The clean stop stores the first epoch.
    topic.nodes.stop(1);
    topic.nodes.start(1);
    crash(topic);
    // Retention begins, and the checkpoint of the start is over.
    topic.nodes.world.runFor(35_000);
    topic.write(2);
    topic.awaitOnlyRemote();

    crash(topic);

    assertThat(divergence(topic, 4, topic.pointer().manifest().lastEpoch())).isEqualTo(-1);
  }

  @Test
  void aConsumerOfLostRecordsGoesBackToTheirUploadedReplacements() {
    TieredTopic topic = withOutdatedReplica();
    int epoch = topic.nodes.state("t", 0).leaderEpoch();

    replaceLostRecords(topic);

    assertThat(divergence(topic, 4, epoch)).isEqualTo(2);
  }

  @Test
  void aQueueDeliversTheUploadedReplacementsOfLostRecords() {
    TieredTopic topic = withOutdatedReplica();
    topic.nodes.configure(ConfigResource.group("g"), "share.auto.offset.reset", "earliest");
    topic.call(FindCoordinatorRequest.DEFAULT.withKey("g"), 3, FindCoordinatorResponse.class);
    topic.nodes.world.runFor(1_000);
    ShareCaller worker = worker(topic, "first");
    assertThat(worker.fetch(4, 1_000)).hasSize(4);
    worker.must(ShareCaller.ACCEPT, 0, 3);

    replaceLostRecords(topic);

    assertThat(worker(topic, "second").fetch(1, 1_000)).containsExactly("2x1");
  }

  @Test
  void switchingOffAfterARecoveryAlsoDeletesTheForgottenManifests() {
    var cluster = new LostQuorum(1, 3, TieredTopic.SETTINGS);
    Nodes nodes = cluster.nodes;
    Uuid id =
        nodes.createTopic(
            "t",
            1,
            "remote.storage.enable",
            "true",
            "local.retention.bytes",
            "0",
            "remote.log.delete.on.disable",
            "true");
    for (int upload = 0; upload < 4; upload++) {
      cluster.commit("t", "a");
      nodes.world.runFor(2_000);
      if (upload == 0) {
        nodes.stop(1);
      }
    }
    cluster.end(2, 3);
    nodes.store.faults(SimObjectStore.Faults.OUTAGE);
    cluster.recover(1);
    nodes.start(1);

    nodes.configure(ConfigResource.topic("t"), "remote.storage.enable", "false");
    nodes.submit(new ElectLeaders(true, null));
    nodes.submit(
        new MovePartitions(List.of(new MovePartitions.Wanted("t", 0, List.of(1))), true, "a test"));
    nodes.store.faults(SimObjectStore.Faults.NONE);
    nodes.world.runFor(10_000);

    assertThat(nodes.store.objects().keySet())
        .filteredOn(name -> name.contains(id + "/"))
        .hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true"})
  void damageInTheOnlyLocalCopyCostsNoReplicaAndNoRecordWhileTieringEnds(
      boolean foundAtStart, boolean aloneInIsr) throws IOException {
    var topic = new TieredTopic(3, "min.insync.replicas", "1");
    Nodes nodes = topic.nodes;
    int whole = endTieringWithoutTheWholeReplica(topic);
    int other = whole % 3 + 1;
    damage(nodes.machine(whole).medium("data"), topic.id.topicId(), 100_000, foundAtStart);

    nodes.start(whole);
    topic.await(() -> topic.leader() == whole);
    if (aloneInIsr) {
      nodes.world.runFor(1_000);
      nodes.stop(other);
      nodes.world.runFor(30_000);
      nodes.start(other);
    }
    nodes.world.runFor(60_000);

    assertThat(nodes.state("t", 0).isr()).hasSize(3);
    topic.assertReadsFrom(0);
    assertThat(topic.status().problem()).contains("no replica has offsets 0 to 5");

    topic.deleteRecords(6);

    topic.await(() -> topic.objects(".data").isEmpty() && nodes.state("t", 0).isr().size() == 3);
    topic.assertReadsFrom(6);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100, 1_000, 60_000})
  void aTrimBetweenTwoDamagedRangesKeepsTheObjectsOfTheSecond(int trimAfterMs) throws IOException {
    var topic = new TieredTopic(3, "min.insync.replicas", "1");
    int whole = endTieringWithoutTheWholeReplica(topic);
    SimMedium disk = topic.nodes.machine(whole).medium("data");
    damage(disk, topic.id.topicId(), 100_000, true);
    damage(disk, topic.id.topicId(), 620_000, false);
    topic.nodes.start(whole);
    topic.await(() -> topic.leader() == whole);
    topic.nodes.stop(whole % 3 + 1);
    topic.nodes.world.runFor(trimAfterMs);

    topic.deleteRecords(10);
    topic.nodes.world.runFor(60_000);

    topic.assertReadsFrom(10);
  }

  @Test
  void anUncleanLeaderDoesNotTakeTheObjectsBackWhenItsLogPassesTheirEnd() {
    TieredTopic topic = withOutdatedReplica();
    topic.store.faults(SimObjectStore.Faults.NONE);
    topic.awaitOnlyRemote();
    topic.store.faults(SimObjectStore.Faults.OUTAGE);
    topic.configure("remote.log.delete.on.disable", "true");
    topic.configure("remote.storage.enable", "false");
    topic.nodes.stop(4);
    topic.nodes.start(5);
    topic.nodes.submit(new ElectLeaders(true, null));
    topic.nodes.world.runFor(1_000);
    topic.end = 2;

    topic.write(4);
    topic.nodes.world.runFor(10_000);
    topic.store.faults(SimObjectStore.Faults.NONE);

    topic.await(() -> topic.objects(".data").isEmpty());
    topic.assertReadsFrom(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theObjectsStayWhileNoSecondReplicaHasReadTheOnlyLocalCopy(boolean forgetsHighWatermark)
      throws IOException {
    var topic = new TieredTopic(5, "min.insync.replicas", "1");
    Nodes nodes = topic.nodes;
    nodes.submit(
        new MovePartitions(
            List.of(new MovePartitions.Wanted("t", 0, List.of(4, 5))), true, "a test"));
    topic.await(() -> nodes.state("t", 0).replicas().equals(List.of(4, 5)));
    endTieringWithout(5, topic);
    damage(nodes.machine(5).medium("data"), topic.id.topicId(), 100_000, false);
    nodes.start(5);
    nodes.await("the whole replica leads", () -> nodes.state("t", 0).leader() == 5);

    nodes.kill(4);
    if (forgetsHighWatermark) {
      nodes.await("it is alone", () -> nodes.state("t", 0).isr().size() == 1);
      nodes.stop(5);
      nodes.configure(ConfigResource.topic("t"), "min.insync.replicas", "2");
      nodes.machine(5).medium("data").lose("checkpoint");
      nodes.start(5);
    }
    nodes.world.runFor(30_000);
    nodes.start(4);
    nodes.world.runFor(60_000);

    topic.assertReadsFrom(0);
    assertThat(nodes.state("t", 0).isr()).hasSize(2);
  }

  /// Returns the only replica that has all records, which is stopped.
  private static int endTieringWithoutTheWholeReplica(TieredTopic topic) {
    return endTieringWithout(topic.leader() % 3 + 1, topic);
  }

  private static int endTieringWithout(int whole, TieredTopic topic) {
    topic.store.faults(SimObjectStore.Faults.OUTAGE);
    topic.write(60);
    topic.nodes.stop(whole);
    topic.store.faults(SimObjectStore.Faults.NONE);
    topic.awaitOnlyRemote();
    topic.nodes.world.runFor(5_000);
    topic.configure("remote.log.delete.on.disable", "true");
    assertThat(topic.configure("remote.storage.enable", "false")).isEqualTo(ErrorCode.NONE);
    return whole;
  }

  @Test
  void aRetryOfAnUploadedBatchIsRecognizedAlthoughItsLocalCopyIsDamaged() throws IOException {
    var topic = new TieredTopic(1);
    topic.configure("local.retention.bytes", "-2");
    assertThat(sendFirstSequence(topic)).isEqualTo(topic.end++);
    topic.write(60);
    topic.await(() -> topic.pointer().hasRecords());

    restartDamaged(topic, topic.id.topicId(), 30, true);

    assertThat(sendFirstSequence(topic)).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void uploadsPassDamageThatNoReplicaCanRepairAndReadersDoNot(boolean foundAtStart)
      throws IOException {
    var topic = new TieredTopic(1);
    topic.store.faults(SimObjectStore.Faults.OUTAGE);
    topic.write(60);

    restartDamaged(topic, topic.id.topicId(), 100_000, foundAtStart);
    topic.awaitOnlyRemote();

    assertThat(TieredTopic.batches(topic.fetch(0))).hasSize(2);
    topic.await(() -> topic.fetch(4).records().size() == 0 && topic.status().damage() != null);
    assertThat(topic.status().damage()).contains("offsets 4 to 5", "on the broker's disk");
    topic.write(2);
    topic.deleteRecords(6);
    topic.assertReadsFrom(6);
  }

  @Test
  void uploadedRecordsWhoseMarkerIsDamagedAreOnlyReadUncommitted() throws IOException {
    var topic = new TieredTopic(1);
    topic.store.faults(SimObjectStore.Faults.OUTAGE);
    Uuid id =
        topic.nodes.createTopic(
            "flights", 1, "remote.storage.enable", "true", "local.retention.bytes", "0");
    topic.nodes.produce("flights", 0, "before");
    var producer = new TransactionalCaller(topic.nodes, "p", true);
    producer.init();
    producer.send(0, 0);
    long markerPosition = topic.nodes.poll(1, "flights", 0, each -> each.log().sizeBytes());
    producer.end(false);
    topic.nodes.world.runFor(100);
    assertThat(topic.nodes.produce("flights", 0, "after".repeat(20_000))).isEqualTo(ErrorCode.NONE);

    restartDamaged(topic, id, (int) markerPosition + 30, true);
    topic.await(() -> topic.nodes.poll(1, "flights", 0, each -> each.log().startOffset() == 4));

    assertThat(readable(topic, (byte) 0)).containsExactly(0, 1, 3);
    assertThat(readable(topic, (byte) 1)).containsExactly(0, 3);
  }

  @Test
  void aLookupDoesNotSkipAnUploadedBatchWhoseLocalCopyIsDamaged() throws IOException {
    var topic = new TieredTopic(1);
    topic.configure("local.retention.bytes", "-2");
    topic.write(60);
    topic.await(() -> topic.pointer().hasRecords());

    restartDamaged(topic, topic.id.topicId(), 100_000, false);

    topic.await(() -> topic.listOffset(SimNode.WALL_START_MS + 4) >= 0);
    assertThat(topic.listOffset(SimNode.WALL_START_MS + 4)).isEqualTo(4);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUncleanLeaderTakesALostMarkerFromTheStore(boolean commits) {
    var topic = new TieredTopic(5);
    Nodes nodes = topic.nodes;
    var id =
        new PartitionId(
            nodes.createTopic(
                "flights",
                1,
                "remote.storage.enable",
                "true",
                "min.insync.replicas",
                "1",
                "segment.bytes",
                "1048576"),
            0);
    var producer = new TransactionalCaller(nodes, "p", true);
    nodes.submit(
        new MovePartitions(
            List.of(
                new MovePartitions.Wanted("flights", 0, List.of(4, 5)),
                new MovePartitions.Wanted("__transaction_state", 0, List.of(1, 2, 3))),
            true,
            "a test"));
    nodes.world.runFor(10_000);
    producer.reconnect();
    producer.init();
    producer.send(0, 0);
    for (int i = 0; i < 2; i++) {
      nodes.produce("flights", 0, "x".repeat(600_000));
    }
    nodes.stop(5);
    topic.store.faults(new SimObjectStore.Faults(0, 0, 0, 0, 200));
    producer.end(commits);
    nodes.await("an upload", () -> nodes.image().remoteLogs().pointer(id).hasRecords());
    nodes.kill(4);

    nodes.start(5);
    topic.await(() -> nodes.state("flights", 0).leaderless());
    nodes.submit(new ElectLeaders(true, null));
    nodes.world.runFor(2_000);

    var data =
        OneNode.only(
            nodes
                .caller(5)
                .call(
                    OneNode.fetch("flights", 0, 0).withIsolationLevel((byte) 1),
                    12,
                    FetchResponse.class));
    assertThat(data.lastStableOffset()).isEqualTo(4);
    assertThat(data.abortedTransactions()).hasSize(commits ? 0 : 1);
  }

  private static IntStream readable(TieredTopic topic, byte isolation) {
    return IntStream.range(0, 4)
        .filter(
            offset ->
                OneNode.only(
                            topic.call(
                                OneNode.fetch("flights", 0, offset).withIsolationLevel(isolation),
                                12,
                                FetchResponse.class))
                        .records()
                        .size()
                    > 0);
  }

  private static void restartDamaged(TieredTopic topic, Uuid id, int position, boolean rescans)
      throws IOException {
    topic.nodes.stop(1);
    damage(topic.nodes.machine(1).medium("data"), id, position, rescans);
    topic.nodes.start(1);
    topic.store.faults(SimObjectStore.Faults.NONE);
    topic.nodes.world.runFor(2_000);
  }

  private static void damage(SimMedium disk, Uuid id, int position, boolean rescans)
      throws IOException {
    if (rescans) {
      disk.lose("checkpoint");
      disk.lose("clean-shutdown");
    }
    disk.flipBit(id + ".0/00000000000000000000.log", position, 0);
  }

  private static long sendFirstSequence(TieredTopic topic) {
    var batch =
        new BatchBuilder().producer(7, (short) 0, 0).append(SimNode.WALL_START_MS, null, null);
    return OneNode.only(
            topic.call(OneNode.produce("t", 0, batch.build().bytes()), 9, ProduceResponse.class))
        .baseOffset();
  }

  /// Broker 4 has four records, broker 5 has two, and the store has none.
  private static TieredTopic withOutdatedReplica() {
    var topic = new TieredTopic(5, "min.insync.replicas", "1");
    topic.nodes.submit(
        new MovePartitions(
            List.of(new MovePartitions.Wanted("t", 0, List.of(4, 5))), true, "a test"));
    topic.await(() -> topic.nodes.state("t", 0).replicas().equals(List.of(4, 5)));
    topic.store.faults(SimObjectStore.Faults.OUTAGE);
    topic.write(2);
    topic.nodes.stop(5);
    topic.nodes.world.runFor(1_000);
    topic.write(2);
    return topic;
  }

  private static void replaceLostRecords(TieredTopic topic) {
    topic.nodes.stop(4);
    topic.nodes.start(5);
    topic.store.faults(SimObjectStore.Faults.NONE);
    topic.nodes.submit(new ElectLeaders(true, null));
    topic.nodes.world.runFor(1_000);
    topic.end = 2;
    topic.write(4);
    topic.awaitOnlyRemote();
  }

  private static void crash(TieredTopic topic) {
    topic.nodes.kill(1);
    topic.nodes.start(1);
  }

  private static ShareCaller worker(TieredTopic topic, String id) {
    Nodes nodes = topic.nodes;
    int count = nodes.image().topic("__consumer_offsets").partitions().size();
    int coordinator = nodes.state("__consumer_offsets", "g".hashCode() % count).leader();
    var member = new ShareCaller(nodes.caller(coordinator), id, topic.id.topicId(), 1);
    assertThat(member.join("t").errorCode()).isZero();
    return new ShareCaller(nodes.caller(topic.leader()), id, topic.id.topicId(), 1);
  }

  /// The offset to which the leader sends a consumer back; -1 if it does not.
  private static long divergence(TieredTopic topic, long offset, int lastEpoch) {
    FetchRequest plain = OneNode.fetch("t", 0, offset);
    var asked = plain.topics().getFirst();
    var position = asked.partitions().getFirst().withLastFetchedEpoch(lastEpoch);
    var answer =
        OneNode.only(
            topic.call(
                plain.withTopics(List.of(asked.withPartitions(List.of(position)))),
                12,
                FetchResponse.class));
    assertThat(answer.errorCode()).isZero();
    return answer.divergingEpoch().endOffset();
  }
}
