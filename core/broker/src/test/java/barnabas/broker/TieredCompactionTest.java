package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.MovePartitions;
import barnabas.metadata.command.TakeOverStores;
import barnabas.metadata.config.ConfigResource;
import barnabas.record.BatchBuilder;
import barnabas.record.RecordBatch;
import barnabas.replica.remote.NewestManifest;
import barnabas.replica.remote.PartitionTakeOver;
import barnabas.replica.remote.RemoteLog;
import barnabas.replica.remote.RemotePrefix;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimObjectStore;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchResponse;
import barnabas.wire.OwnTimestamps;
import barnabas.wire.ProduceResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Topics that are both tiered and compacted, as clients see them.
@Tag("slow")
class TieredCompactionTest {
  private static final int DELETE = -1;

  /// The offset of each live key.
  private final Map<Integer, Long> table = new TreeMap<>();

  private TieredTopic topic;

  @Test
  void aTombstoneStaysForItsRetentionAndThenNeitherCacheNorReplicaHasItsKey() {
    create(3, "delete.retention.ms", "20000");
    write(1, 10);
    write(2, 10);
    awaitClean();
    topic.awaitOnlyRemote();
    assertThat(read()).isEqualTo(2);
    set("local.retention.bytes", "-1");
    set("max.compaction.lag.ms", "1000");

    write(1, DELETE);
    awaitClean();
    topic.nodes.world.runFor(15_000);
    assertThat(read()).isEqualTo(2);
    topic.await(() -> topic.listOffset(OwnTimestamps.PURGED) == 3);

    assertThat(read()).isEqualTo(1);
    for (int id = 1; id <= 3; id++) {
      assertThat((long) topic.nodes.poll(id, "t", 0, each -> each.log().startOffset()))
          .isEqualTo(3);
    }
    topic.await(() -> topic.objects(".data").size() == 1);
    int follower = topic.leader() % 3 + 1;
    long purgeable =
        topic.nodes.poll(follower, "t", 0, each -> each.log().segmented().fullyReplicatedOffset());
    assertThat(purgeable).as("what a follower with stale configs could purge").isZero();
  }

  @Test
  void theDirtyRatioTheLagsAndABackupDecideWhenAPassBegins() {
    create(1);
    set("min.cleanable.dirty.ratio", "0.5");
    write(1, 10_000);
    awaitClean();
    write(1, 10);
    topic.nodes.world.runFor(10_000);
    long requests = topic.store.count(SimObjectStore.Request.GET);
    topic.nodes.world.runFor(10_000);
    assertThat(topic.store.count(SimObjectStore.Request.GET)).isEqualTo(requests);
    assertThat(read()).isEqualTo(2);

    set("min.compaction.lag.ms", "30000");
    set("max.compaction.lag.ms", "30000");
    set("min.cleanable.dirty.ratio", "0");
    topic.nodes.world.runFor(5_000);
    assertThat(read()).isEqualTo(2);

    set("min.cleanable.dirty.ratio", "1");
    pauseCompaction(1, 20_000);
    topic.nodes.world.runFor(19_000);
    assertThat(read()).isEqualTo(2);
    topic.nodes.world.runFor(3_000);
    assertThat(read()).isEqualTo(1);
  }

  @Test
  void aPassObeysTheCopyQuotaAndLetsUploadsPass() {
    create(1, "cleanup.policy", "delete");
    for (int i = 0; i < 8; i++) {
      write(i, 600_000);
    }
    topic.awaitOnlyRemote();
    topic.nodes.configure(
        ConfigResource.ALL_BROKERS, "remote.log.manager.copy.max.bytes.per.second", "300000");
    set("cleanup.policy", "compact");
    topic.nodes.world.runFor(3_000);

    write(1, 10);
    topic.await(() -> topic.pointer().endOffset() == topic.end);

    assertThat(topic.pointer().compaction().cleanOffset()).isZero();
    awaitClean();
    assertThat(read()).isEqualTo(8);
  }

  @Test
  void aMissingObjectIsReportedAndStopsNoUpload() {
    create(1);
    write(1, 10);
    awaitClean();
    String name = topic.objects(".data").getFirst();
    byte[] content = topic.store.objects().remove(name);

    write(1, DELETE);
    topic.nodes.world.runFor(80_000);
    write(2, 10);
    topic.awaitOnlyRemote();

    assertThat(topic.status().problem()).contains("can't be compacted", name);
    topic.store.objects().put(name, content);
    topic.await(() -> read() == 1);
  }

  @Test
  void aLogThatWasCompactedBeforeIsCommittedWhole() {
    int leader = compactOnlyFollowers();

    set("remote.storage.enable", "true");
    topic.nodes.await("a commit", () -> topic.pointer().hasRecords());

    assertThat(topic.pointer().endOffset()).isEqualTo(topic.end);
    topic.nodes.stop(leader);
    awaitClean();
    read();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLogThatOnlyFollowersHaveCompactedIsCommittedWhole(boolean inEarlierEpoch) {
    int leader = compactOnlyFollowers();
    set("cleanup.policy", "delete");
    if (inEarlierEpoch) {
      topic.nodes.stop(leader);
      topic.nodes.start(leader);
      topic.await(() -> topic.leader() == leader);
    }

    set("remote.storage.enable", "true");
    topic.nodes.await("a commit", () -> topic.pointer().hasRecords());

    assertThat(topic.pointer().endOffset()).isEqualTo(topic.end);
    topic.nodes.stop(leader);
    set("cleanup.policy", "compact");
    awaitClean();
    read();
  }

  @Test
  void aLogThatWasNeverCompactedIsCommittedWholeOnlyWhileAFollowerIsUnknown() {
    topic = new TieredTopic(3, "remote.log.delete.on.disable", "true");
    set("remote.storage.enable", "false");
    topic.write(500);
    int absent = topic.leader();
    topic.nodes.kill(absent);
    topic.await(() -> topic.leader() != absent);
    topic.nodes.configure(
        ConfigResource.ALL_BROKERS, "remote.log.manager.copy.max.bytes.per.second", "500000");
    set("remote.storage.enable", "true");
    topic.await(() -> topic.objects(".data").size() > 1);
    assertThat(topic.pointer().hasRecords()).isFalse();

    topic.nodes.start(absent);
    topic.await(() -> topic.pointer().hasRecords());

    assertThat(topic.pointer().endOffset()).isLessThan(topic.end);
  }

  @Test
  void theBrokersDefaultPolicyCompactsAndProtectsTheRemoteKeys() {
    topic = new TieredTopic(1, "remote.log.delete.on.disable", "true");
    write(1, 10);
    write(1, 10);
    topic.awaitOnlyRemote();

    topic.nodes.configure(ConfigResource.ALL_BROKERS, "log.cleanup.policy", "compact");
    awaitClean();
    set("local.retention.ms", "5000");
    set("retention.ms", "1");
    set("local.retention.bytes", "-2");
    write(2, 10);
    topic.awaitOnlyRemote();

    assertThat(read()).isEqualTo(2);
    set("local.retention.ms", "-2");
    assertThat(topic.configure("remote.log.copy.disable", "true"))
        .isEqualTo(ErrorCode.INVALID_CONFIG);
    assertThat(topic.configure("remote.storage.enable", "false"))
        .isEqualTo(ErrorCode.INVALID_CONFIG);
    set("cleanup.policy", "delete");
    set("remote.storage.enable", "false");
  }

  @Test
  void retentionDeletesOldKeysAlthoughSmallObjectsAreMerged() {
    create(1, "retention.ms", "20000");
    set("cleanup.policy", "compact,delete");
    write(1, 10);
    for (int second = 0; second < 30; second++) {
      write(2, 10);
      topic.nodes.world.runFor(1_000);
    }

    table.remove(1);
    assertThat(read()).isEqualTo(1);
  }

  @Test
  void anUncleanLeaderThatMissedAPurgedTombstoneDoesNotServeItsKey() {
    create(5, "unclean.leader.election.enable", "true", "min.insync.replicas", "1");
    topic.nodes.submit(
        new MovePartitions(
            List.of(new MovePartitions.Wanted("t", 0, List.of(4, 5))), true, "a test"));
    topic.await(() -> topic.nodes.state("t", 0).move() == null);
    set("local.retention.bytes", "-1");
    set("max.compaction.lag.ms", "1000");
    write(1, 10);
    write(2, 10);
    topic.nodes.stop(5);
    write(1, DELETE);
    topic.await(() -> topic.listOffset(OwnTimestamps.PURGED) == 3);

    topic.nodes.kill(4);
    topic.nodes.start(5);
    topic.await(() -> topic.leader() == 5 && topic.listOffset(-1) == 3);

    assertThat(read()).isEqualTo(1);
  }

  @Test
  void keysSurviveRestartsStoreFaultsAndPolicyChanges() {
    for (int seed = 0; seed < Integer.getInteger("barnabas.seeds", 1); seed++) {
      var random = new Random(seed);
      table.clear();
      create(3, "segment.ms", "2000");
      set("remote.storage.enable", "false");
      int tieredFrom = random.nextInt(12);
      for (int round = 0; round < 16; round++) {
        set("remote.storage.enable", String.valueOf(round >= tieredFrom));
        set("cleanup.policy", random.nextInt(5) == 0 ? "delete" : "compact");
        topic.store.faults(new SimObjectStore.Faults(5, 5, 500, 5, 100));
        for (int i = 0; i < 5; i++) {
          write(random.nextInt(20), random.nextInt(3) == 0 ? DELETE : random.nextInt(100_000));
        }
        topic.nodes.world.runFor(random.nextInt(5_000));
        if (random.nextInt(3) == 0) {
          int id = random.nextBoolean() ? topic.leader() : 1 + random.nextInt(3);
          topic.nodes.stop(id);
          topic.nodes.start(id);
          topic.nodes.world.runFor(3_000);
        }
        topic.store.faults(SimObjectStore.Faults.NONE);
        read();
      }
      set("cleanup.policy", "compact");
      topic.await(() -> read() == table.size());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void objectsThatARecoveryHasForgottenDoNotRestoreADeletedKey(boolean trimmed) {
    purgeWhileTieringIsForgotten(trimmed);

    assertThat(read()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTakeOverGivesSuchAPartitionALeaderAgain(boolean keepsOwn) throws IOException {
    purgeWhileTieringIsForgotten(true);
    topic.nodes.stop(topic.leader());
    topic.nodes.world.runFor(5_000);

    var prefix = new RemotePrefix(topic.nodes.image().clusterId(), topic.id);
    RemoteLog newest = NewestManifest.find(topic.store, prefix);
    var decision =
        new PartitionTakeOver(topic.store, prefix, topic.pointer(), newest, null).decide(keepsOwn);
    var choice =
        new TakeOverStores.Partition(topic.id, decision.adoption(), decision.replacedEndOffset());
    int generation = topic.nodes.image().remoteLogs().tiers().token().generation();
    topic.nodes.submit(
        new TakeOverStores(generation, newest.name().leaderEpoch(), 0, List.of(choice)));

    assertThat(decision.losses()).isNotEmpty();
    topic.await(() -> topic.listOffset(-1) == (keepsOwn ? 4 : 2));
  }

  private void purgeWhileTieringIsForgotten(boolean trimmed) {
    create(3, "remote.storage.enable", "false");
    var cluster = new LostQuorum(topic.nodes);
    write(1, 600_000);
    write(2, 600_000);
    cluster.end(1);
    cluster.awaitInSync("t", 2);
    set("remote.storage.enable", "true");
    topic.awaitOnlyRemote();
    cluster.end(2, 3);
    cluster.recover(1);
    topic.nodes.start(1);
    cluster.rejoin(2);
    cluster.rejoin(3);
    topic.nodes.start(2, 3);
    cluster.awaitInSync("t", 3);
    if (trimmed) {
      set("cleanup.policy", "compact,delete");
      topic.deleteRecords(1);
    }
    write(1, DELETE);
    write(3, 600_000);
    topic.await(() -> topic.listOffset(OwnTimestamps.PURGED) == 3);

    set("remote.storage.enable", "true");
    topic.await(
        () ->
            trimmed
                ? String.valueOf(topic.status().problem()).contains("keys would return")
                : topic.listOffset(-4) == topic.end);
  }

  private void create(int brokers, String... configs) {
    topic =
        new TieredTopic(
            brokers,
            "cleanup.policy",
            "compact",
            "delete.retention.ms",
            "2000",
            "min.cleanable.dirty.ratio",
            "0",
            "remote.log.delete.on.disable",
            "true");
    for (int i = 0; i < configs.length; i += 2) {
      set(configs[i], configs[i + 1]);
    }
  }

  /// Makes an untiered topic in which only the leader, which is returned, has key 1 and its
  /// tombstone.
  private int compactOnlyFollowers() {
    create(3, "remote.storage.enable", "false");
    int leader = topic.leader();
    pauseCompaction(leader, 1_000_000);
    for (int key = 1; key <= 4; key++) {
      write(key, 600_000);
    }
    write(1, DELETE);
    write(5, 600_000);
    for (int id : new int[] {leader % 3 + 1, (leader + 1) % 3 + 1}) {
      topic.await(() -> topic.nodes.poll(id, "t", 0, each -> each.log().purgedOffset() == 5));
    }
    topic.store.faults(new SimObjectStore.Faults(0, 0, 0, 0, 200));
    return leader;
  }

  private void pauseCompaction(int id, long ms) {
    topic.nodes.node(id).shards().forEach(each -> each.loop().post(() -> each.pauseCompaction(ms)));
  }

  private void set(String key, String value) {
    assertThat(topic.configure(key, value)).as(key).isEqualTo(ErrorCode.NONE);
  }

  private void write(int key, int valueBytes) {
    long nowMs = SimNode.WALL_START_MS + topic.nodes.world.nanos() / 1_000_000;
    var batch =
        new BatchBuilder()
            .append(
                nowMs,
                ByteBuffer.allocate(4).putInt(0, key),
                valueBytes == DELETE ? null : ByteBuffer.allocate(valueBytes));
    var response =
        topic.call(OneNode.produce("t", 0, batch.build().bytes()), 9, ProduceResponse.class);
    assertThat(OneNode.only(response).baseOffset()).isEqualTo(topic.end);
    table.compute(key, (_, _) -> valueBytes == DELETE ? null : topic.end);
    topic.end++;
  }

  private void awaitClean() {
    topic.await(() -> topic.pointer().compaction().cleanOffset() == topic.end);
  }

  /// Checks that a consumer from the start gets the live keys, and returns its number of records.
  private int read() {
    Map<Integer, Long> found = new TreeMap<>();
    int records = 0;
    long next = topic.listOffset(-2);
    for (int fetches = 0; next < topic.end; fetches++) {
      FetchResponse.PartitionData data = topic.fetch(next);
      assertThat(fetches).as("fetches up to %s", data).isLessThan(200);
      for (RecordBatch batch : TieredTopic.batches(data)) {
        for (var record : batch.records(1 << 20)) {
          found.compute(
              record.key().slice().getInt(),
              (_, _) -> record.value() == null ? null : record.offset());
          records++;
        }
        next = batch.nextOffset();
      }
    }
    assertThat(found).isEqualTo(table);
    return records;
  }
}
