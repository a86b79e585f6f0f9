package barnabas.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.journal.JournalSettings;
import barnabas.log.producer.AbortedIndex;
import barnabas.metadata.config.ConfigResource;
import barnabas.quorum.QuorumSettings;
import barnabas.record.BatchBuilder;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ErrorCode;
import barnabas.wire.ProduceRequest;
import barnabas.wire.ProduceResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The disks of nodes that have written every kind of file, and have then all ended.
///
/// @param disks by node and log directory
/// @param older earlier states of the disks of node 1, which was the preferred leader of all topics
/// @param view what clients saw at the end
/// @param sent the acknowledged requests of idempotent producers, one for each producer
record UsedDisks(
    History history,
    List<Map<String, SimMedium.Image>> disks,
    List<Map<String, SimMedium.Image>> older,
    ClientView view,
    List<ProduceRequest> sent,
    long endMs) {

  private static final Map<History, UsedDisks> MADE = new HashMap<>();
  private static final int CACHED_MAX = 4;
  private static final int LARGE_BYTES = 40_000;

  enum End {
    STOP,
    KILL,
    POWER_CUT
  }

  /// @param lagging whether node 3 has missed the last records and the last topic
  /// @param unloading whether there are small and unloaded logs
  record History(int count, End end, boolean lagging, boolean unloading, List<String> directories) {
    static History of(int count, End end) {
      return new History(count, end, count > 1, true, List.of("data"));
    }

    private Nodes nodes(SimWorld world) {
      Nodes nodes =
          Nodes.stopped(
              world,
              count,
              Map.of(
                  "offsets.topic.num.partitions",
                  "1",
                  "transaction.state.log.num.partitions",
                  "1",
                  "log.unload.replicas.threshold",
                  unloading ? "0" : "2000",
                  "log.unload.idle.ms",
                  unloading ? "20000" : "3600000"));
      nodes.quorum = new QuorumSettings(4 << 20, 40, 8 << 20, 16 << 20);
      nodes.journal = new JournalSettings(1 << 20, 1 << 20, 64 << 10, 32 << 10).withBusyShare(0);
      for (int id = 1; id <= count; id++) {
        nodes.directories(id, directories.toArray(String[]::new));
      }
      return nodes;
    }
  }

  static UsedDisks of(History history) {
    if (MADE.size() >= CACHED_MAX && !MADE.containsKey(history)) {
      MADE.clear();
    }
    return MADE.computeIfAbsent(history, _ -> new Workload(history).run());
  }

  @Override
  public String toString() {
    return history.toString();
  }

  /// Machines with copies of these disks, and no process yet.
  Nodes machines(long seed) {
    var world = new SimWorld(seed, SimTuning.CALM);
    world.runFor(endMs);
    Nodes nodes = history.nodes(world);
    for (int id = 1; id <= history.count; id++) {
      SimNode machine = nodes.machine(id);
      disks.get(id - 1).forEach((path, image) -> machine.medium(path).become(image));
    }
    return nodes;
  }

  private static final class Workload {
    private final SimWorld world = new SimWorld(-1, SimTuning.CALM);
    private final List<Map<String, SimMedium.Image>> older = new ArrayList<>();
    private final List<ProduceRequest> sent = new ArrayList<>();
    private final History history;
    private final Nodes nodes;
    private final List<Integer> ids;
    private int serial;

    Workload(History history) {
      this.history = history;
      this.nodes = history.nodes(world);
      this.ids = IntStream.rangeClosed(1, history.count).boxed().toList();
    }

    UsedDisks run() {
      nodes.start(ids.stream().mapToInt(id -> id).toArray());
      create("flights", 1);
      create("small", 4);
      create("idle", 2);
      create("large", 2, "segment.ms", "30000");
      create(
          "compacted",
          1,
          "cleanup.policy",
          "compact",
          "segment.ms",
          "1000",
          "delete.retention.ms",
          "1000",
          "min.cleanable.dirty.ratio",
          "0.01");
      var deleted =
          new BatchBuilder()
              .producer(7, (short) 0, 0)
              .append(nodes.machine(1).wallMs(), null, ByteBuffer.allocate(1));
      nodes
          .caller(nodes.state("large", 1).leader())
          .call(OneNode.produce("large", 1, deleted.build().bytes()), 9, ProduceResponse.class);
      transact(AbortedIndex.PAGE_ENTRIES);
      for (int round = 0; round < 5; round++) {
        if (round == 4 && history.lagging) {
          nodes.kill(3);
          world.runFor(3_000);
        }
        write(round);
        if (round == 2 && history.count > 1) {
          diverge();
        }
        if (round == 1 || round == 3) {
          restartLeader(round == 1);
        }
        world.runFor(65_000);
        copyDisk();
      }
      write(5);
      world.runFor(65_000);
      return end();
    }

    /// The last records are only in the journal, or after the recovery point.
    private UsedDisks end() {
      copyDisk();
      create("late", 1);
      // Each roll stores the extents of a segment.
      create("unsorted", 1, "segment.ms", "1000");
      transact(2);
      for (int i = 0; i < 3; i++) {
        produce("large", 0, null, LARGE_BYTES);
        IntStream.range(0, 3).forEach(_ -> produce("unsorted", 0, null, LARGE_BYTES / 4));
        List.of("idle", "small", "late").forEach(topic -> produce(topic, 0, null, 20));
        world.runFor(1_000);
        if (i == 0) {
          copyDisk();
        }
      }
      var disks = images();
      // Reading loads the logs, so the disks of killed nodes are taken before.
      ClientView view = ClientView.of(nodes);
      assertThat(view.refused()).isEmpty();
      if (history.end == End.STOP) {
        ids.reversed().stream().filter(nodes::serves).forEach(nodes::stop);
        disks = images();
      } else if (history.end == End.POWER_CUT) {
        ids.forEach(id -> nodes.machine(id).cutPower());
        disks = images();
      }
      return new UsedDisks(history, disks, older, view, sent, world.nanos() / 1_000_000);
    }

    private List<Map<String, SimMedium.Image>> images() {
      return ids.stream().map(this::images).toList();
    }

    private Map<String, SimMedium.Image> images(int id) {
      return history.directories.stream()
          .collect(Collectors.toMap(path -> path, path -> nodes.machine(id).medium(path).image()));
    }

    private void copyDisk() {
      older.add(images(1));
    }

    /// Node 1 gets records that it must truncate, which begins a new generation of these logs.
    private void diverge() {
      nodes.isolate(1);
      for (String topic : List.of("large", "idle", "small")) {
        nodes.caller(1).send(OneNode.produce(topic, 1, (short) 1, OneNode.batch("lost")), 9);
      }
      world.runFor(5_000);
      copyDisk();
      world.wires().healAll();
    }

    private void restartLeader(boolean cleanly) {
      if (cleanly) {
        nodes.stop(1);
      } else {
        nodes.kill(1);
      }
      copyDisk();
      world.runFor(3_000);
      nodes.start(1);
    }

    private void write(int round) {
      transact(2);
      for (int index = 0; index < 2; index++) {
        produce("idle", index, null, 3_000);
        for (int i = 0; i < 3; i++) {
          produce("large", index, null, LARGE_BYTES);
        }
      }
      for (int index = 0; index < 3; index++) {
        produce("small", index, null, round == 5 && index == 2 ? 5_000 : 20);
      }
      produce("compacted", 0, "deleted-" + round, 20);
      produce("compacted", 0, "deleted-" + (round - 1), -1);
      produce("compacted", 0, "changed", 20);
      produce("compacted", 0, "kept-" + round, 20);
      nodes.poll(
          nodes.state("large", 1).leader(),
          "large",
          1,
          partition -> {
            partition.deleteRecords(round, 5_000, _ -> {});
            return partition;
          });
      for (int i = 0; i < 6; i++) {
        nodes.submit(
            Requests.setConfig(
                ConfigResource.topic("flights"), "max.message.bytes", "" + (1_000_000 + serial++)));
      }
      world.runFor(1_000);
    }

    /// Aborts some transactions, and commits one.
    private void transact(int aborts) {
      var producer = new TransactionalCaller(nodes, "producer", true);
      assertThat(producer.init()).isEqualTo(ErrorCode.NONE);
      for (int i = 0; i <= aborts; i++) {
        assertThat(producer.send(0, 0)).isEqualTo(ErrorCode.NONE);
        if (i == aborts) {
          assertThat(producer.commitOffset(serial++)).isEqualTo(ErrorCode.NONE);
        }
        assertThat(producer.end(i == aborts)).isEqualTo(ErrorCode.NONE);
        world.runFor(5);
      }
    }

    /// @param bytes of the value; -1 for a tombstone
    private void produce(String topic, int index, String key, int bytes) {
      byte[] value = new byte[Math.max(0, bytes)];
      Arrays.fill(value, (byte) (1 + serial++ % 200));
      boolean idempotent = bytes == LARGE_BYTES;
      var batch =
          (idempotent
                  ? new BatchBuilder().producer(1_000_000L + serial, (short) 0, 0)
                  : new BatchBuilder())
              .append(
                  nodes.machine(1).wallMs(),
                  key == null ? null : UTF_8.encode(key),
                  bytes < 0 ? null : ByteBuffer.wrap(value));
      ProduceRequest request = OneNode.produce(topic, index, batch.build().bytes());
      if (idempotent) {
        sent.add(request);
      }
      Caller caller = nodes.caller(nodes.state(topic, index).leader());
      var answer = caller.call(request, 9, ProduceResponse.class);
      caller.close();
      assertThat(ErrorCode.of(OneNode.only(answer).errorCode())).isEqualTo(ErrorCode.NONE);
    }

    private void create(String topic, int partitions, String... configs) {
      nodes.submit(Requests.assignTopic(topic, partitions, ids, configs));
      world.runFor(200);
    }
  }
}
