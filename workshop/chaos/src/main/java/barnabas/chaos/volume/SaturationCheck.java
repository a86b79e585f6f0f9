package barnabas.chaos.volume;

import barnabas.chaos.process.Pause;
import barnabas.chaos.process.Plan;
import barnabas.harness.CloudVolume;
import barnabas.sim.check.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/// Saturates the volumes of three nodes with a producer and a replay, and then with the replay
/// alone. That must change no controller, leader or ISR, and each node must report the limit.
public final class SaturationCheck {
  private static final int READERS_PER_NODE = 2;
  private static final String DEVICE_RATE = "device_bytes_per_second";

  /// So slow that the volumes are the limit, also when three new JVMs share two slow cores.
  private static final CloudVolume.Type VOLUME = new CloudVolume.Type(10, 3_000, 700, "xfs");

  private final VolumeCluster cluster;
  private final List<String> unsaturated = new ArrayList<>();
  private volatile boolean replaying = true;

  private SaturationCheck(VolumeCluster cluster) {
    this.cluster = cluster;
  }

  public static void run(Plan plan) throws Exception {
    try (var cluster = new VolumeCluster(plan.folder(), 3)) {
      cluster.form(plan.launcher(), VOLUME, Load.BULK);
      new SaturationCheck(cluster).play();
    }
  }

  private void play() throws Exception {
    cluster.write(List.of(Load.BULK));
    Pause.ms(500);
    cluster.settle();
    List<String> before = leadership();
    cluster.write(List.of(Load.BULK));
    // Gives the replay its records, and aligns the next loads with the samples.
    awaitDeviceSamples();
    awaitDeviceSamples();
    try (var threads = Executors.newCachedThreadPool()) {
      List<Future<?>> replays = new ArrayList<>();
      try {
        for (VolumeNode node : cluster.nodes()) {
          for (var ends : shares(node)) {
            replays.add(threads.submit(() -> replay(node, ends)));
          }
        }
        observe("a producer and a replay");
        cluster.write(List.of());
        observe("a replay");
      } finally {
        replaying = false;
      }
      for (Future<?> replay : replays) {
        replay.get();
      }
    }
    cluster.settle();
    List<String> changes = leadership();
    changes.removeAll(before);
    if (!changes.isEmpty()) {
      throw new Violation("saturation changes no controller, leader or ISR", changes.toString());
    }
    System.out.println("no election, leader change or ISR change");
    if (!unsaturated.isEmpty()) {
      throw new Violation("a node reports the limit of bandwidth", "not " + unsaturated);
    }
  }

  /// Has counters and epochs, so that a change shows even if it was undone.
  private List<String> leadership() throws Exception {
    List<String> facts = new ArrayList<>();
    facts.add("term " + cluster.admin().describeMetadataQuorum().quorumInfo().get().leaderEpoch());
    for (VolumeNode node : cluster.nodes()) {
      facts.add(
          "ISR shrinks on node " + node.id() + ": " + node.metrics().sum("isr_shrinks_total"));
    }
    Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
    Load.BULK.topicPartitions().forEach(partition -> latest.put(partition, OffsetSpec.latest()));
    var ends = cluster.admin().listOffsets(latest).all().get();
    ends.forEach((name, end) -> facts.add(name + " has epoch " + end.leaderEpoch().orElseThrow()));
    return facts;
  }

  /// Divides the partitions that a node leads among its readers, each with its current end.
  private List<Map<TopicPartition, Long>> shares(VolumeNode node) throws Exception {
    List<Map<TopicPartition, Long>> shares =
        Stream.<Map<TopicPartition, Long>>generate(HashMap::new).limit(READERS_PER_NODE).toList();
    var partitions = cluster.partitions(Load.BULK);
    int count = 0;
    for (var end : cluster.acknowledged().entrySet()) {
      if (partitions.get(end.getKey().partition()).leader().id() == node.id()) {
        shares.get(count++ % READERS_PER_NODE).put(end.getKey(), end.getValue());
      }
    }
    return shares;
  }

  /// @return the number of passes
  private int replay(VolumeNode node, Map<TopicPartition, Long> ends) throws Exception {
    int passes = 0;
    try (LoadReader reader = cluster.reader()) {
      for (; replaying; passes++) {
        for (TopicPartition partition : ends.keySet()) {
          node.evict(partition.partition());
        }
        reader.verify(ends);
      }
    }
    return passes;
  }

  private void observe(String load) throws Exception {
    awaitDeviceSamples();
    for (VolumeNode node : cluster.nodes()) {
      Metrics metrics = node.metrics();
      boolean saturated = metrics.sum("device_saturated", "limit=\"bandwidth\"") == 1;
      String name = "node " + node.id() + " under " + load;
      System.out.printf(
          "%s: %.0f MB/s, %.0f operations/s, %.0f%% busy; limited by bandwidth: %b%n",
          name,
          metrics.sum(DEVICE_RATE) / 1e6,
          metrics.sum("device_operations_per_second"),
          metrics.sum("device_busy_percent"),
          saturated);
      if (!saturated) {
        unsaturated.add(name);
      }
    }
  }

  /// The nodes have started together, so they sample their devices at about the same time.
  private void awaitDeviceSamples() throws Exception {
    List<Double> before = new ArrayList<>();
    for (VolumeNode node : cluster.nodes()) {
      before.add(node.metrics().sum(DEVICE_RATE));
    }
    for (VolumeNode node : cluster.nodes()) {
      cluster.await(
          "a node samples its device",
          () -> node.metrics().sum(DEVICE_RATE) != before.get(node.id() - 1));
    }
  }
}
