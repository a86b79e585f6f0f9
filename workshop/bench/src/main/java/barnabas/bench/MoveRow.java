package barnabas.bench;

import barnabas.bench.load.Latencies;
import barnabas.bench.load.Requests;
import barnabas.bench.load.Responses;
import barnabas.bench.load.SteadyProducer;
import barnabas.harness.CloudVolume;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// Measures a reassignment in which a fourth node takes over one of the three replicas of every
/// partition of a large topic, all at once. A producer writes to the topic at a steady rate
/// meanwhile. Leaders do not change. On volumes, the topic is read from the disk, and the producer
/// writes 1 MB/s.
///
/// @param gigabytes of all replicas together, of which a third moves
/// @param throttleBytesPerSecond of the fourth node; 0 for none
record MoveRow(double gigabytes, long throttleBytesPerSecond) implements ClusterRow {
  private static final String TOPIC = "moved";
  private static final int PARTITIONS_EACH = 8;

  /// Four nodes on two cores have time to spare at this rate. Saturation would hide the move.
  private static final int RECORDS_PER_SECOND = 500;

  /// The same beside four emulators.
  private static final int VOLUME_RECORDS_PER_SECOND = 100;

  private static final int KEYS = 256;

  /// The row is measured once and begins cold, so it takes this many times as long as the others.
  private static final int PERIODS = 4;

  private static final double POLL_SECONDS = 0.5;
  private static final double MOVE_SECONDS_MAX = 3_600;

  @Override
  public String name() {
    return "a fourth node takes over a third of %.1f GB".formatted(gigabytes);
  }

  /// A move on volumes is too short to warm the nodes up, so it is repeated.
  @Override
  public boolean warmsUp(Options options) {
    return options.volume() != null;
  }

  @Override
  public int rounds(Options options) {
    return warmsUp(options) ? options.roundsOf(name()) : 1;
  }

  @Override
  public Map<String, Double> measure(Cluster cluster, Options options, int round)
      throws IOException, InterruptedException, ExecutionException {
    CloudVolume.Type volume = options.volume();
    if (cluster.processes().size() < Cluster.FOURTH) {
      prepare(cluster);
    } else {
      move(cluster.admin(), true);
    }
    MeasurementContext.settle();
    for (int id = 1; id <= Cluster.NODES && volume != null; id++) {
      ConsumerRow.evict(cluster.dataFolder(id));
    }
    int periods = volume == null ? PERIODS : 1;
    try (var producer =
        volume != null
            ? SteadyProducer.ofOneMegabyte(
                cluster.bootstrapServers(), TOPIC, VOLUME_RECORDS_PER_SECOND, KEYS)
            : new SteadyProducer(cluster.bootstrapServers(), TOPIC, RECORDS_PER_SECOND, KEYS)) {
      MeasurementContext.pause(periods * options.warmSeconds());
      producer.takeAcknowledged();
      return underLoad(cluster, producer, periods * options.seconds(), volume);
    }
  }

  private void prepare(Cluster cluster)
      throws IOException, InterruptedException, ExecutionException {
    // The old replicas go only when the new ones are whole.
    double neededBytes = 1.5e9 * gigabytes;
    if (Files.getFileStore(cluster.folder(1)).getUsableSpace() < neededBytes) {
      throw new IOException("the disk needs %.0f GB of free space".formatted(neededBytes / 1e9));
    }
    if (Files.getFileStore(cluster.dataFolder(1)).getUsableSpace() < neededBytes / Cluster.NODES) {
      throw new IOException("a volume is too small for a third of %.0f GB".formatted(gigabytes));
    }
    cluster.create(TOPIC, PARTITIONS_EACH);
    fill(cluster);
    cluster.addFourth();
    if (throttleBytesPerSecond > 0) {
      set(
          cluster,
          new ConfigResource(ConfigResource.Type.TOPIC, TOPIC),
          "follower.replication.throttled.replicas",
          "*");
      set(
          cluster,
          new ConfigResource(ConfigResource.Type.BROKER, "" + Cluster.FOURTH),
          "follower.replication.throttled.rate",
          "" + throttleBytesPerSecond);
    }
  }

  private static Map<String, Double> underLoad(
      Cluster cluster,
      SteadyProducer producer,
      double calmSeconds,
      CloudVolume.@Nullable Type volume)
      throws IOException, InterruptedException, ExecutionException {
    MeasurementContext.pause(calmSeconds);
    // Only the warm-up reads this measurement.
    Meter.Reading reading = cluster.meter().begin();
    Latencies before = producer.takeAcknowledged();
    double seconds = move(cluster.admin(), false);
    Latencies during = producer.takeAcknowledged();
    cluster.meter().end(reading);
    long bytes = movedBytes(cluster.admin());
    // The last of the old replicas are deleted in this time.
    MeasurementContext.pause(calmSeconds);
    producer.finish();

    var figures = new LinkedHashMap<String, Double>();
    figures.put("moved MB/s", bytes / 1e6 / seconds);
    if (volume != null) {
      figures.put(Meter.BANDWIDTH_SHARE, bytes / seconds / volume.bytesPerSecond());
    }
    figures.put("the move, s", seconds);
    figures.put("p50 before, µs", before.micros(0.5));
    figures.put("p50 during, µs", during.micros(0.5));
    figures.put("p99 before, µs", before.micros(0.99));
    figures.put("p99 during, µs", during.micros(0.99));
    figures.put("p99 after, µs", producer.takeAcknowledged().micros(0.99));
    figures.put("longest during, µs", during.micros(1));
    return figures;
  }

  private void fill(Cluster cluster) throws IOException {
    for (int id = 1; id <= Cluster.NODES; id++) {
      ByteBuffer request =
          Requests.produce(
              TOPIC, (id - 1) * PARTITIONS_EACH, PARTITIONS_EACH, Requests.batch(500, 1015));
      double ledBytes = gigabytes * 1e9 / Cluster.NODES / Cluster.NODES;
      Load.exchange(
          cluster.address(id),
          request,
          (int) Math.ceil(ledBytes / request.limit()),
          Responses::produced);
    }
  }

  private static void set(Cluster cluster, ConfigResource resource, String key, String value)
      throws InterruptedException, ExecutionException {
    var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    cluster.admin().incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
  }

  /// @param back whether the fourth node gives its replicas back
  /// @return the seconds that it took
  private static double move(Admin admin, boolean back)
      throws IOException, InterruptedException, ExecutionException {
    var moves = new HashMap<TopicPartition, Optional<NewPartitionReassignment>>();
    for (TopicPartitionInfo each : partitions(admin)) {
      int first = each.replicas().get(0).id();
      int second = each.replicas().get(1).id();
      var target = List.of(first, second, back ? 1 + 2 + 3 - first - second : Cluster.FOURTH);
      moves.put(
          new TopicPartition(TOPIC, each.partition()),
          Optional.of(new NewPartitionReassignment(target)));
    }
    long began = System.nanoTime();
    admin.alterPartitionReassignments(moves).all().get();
    while (!partitions(admin).stream().allMatch(each -> hasMoved(each, back))) {
      if (System.nanoTime() - began > MOVE_SECONDS_MAX * 1e9) {
        throw new IOException("the reassignment did not finish in " + MOVE_SECONDS_MAX + " s");
      }
      MeasurementContext.pause(POLL_SECONDS);
    }
    return (System.nanoTime() - began) / 1e9;
  }

  private static boolean hasMoved(TopicPartitionInfo partition, boolean back) {
    return partition.replicas().size() == Cluster.NODES
        && partition.isr().stream().anyMatch(node -> node.id() == Cluster.FOURTH) != back;
  }

  private static List<TopicPartitionInfo> partitions(Admin admin)
      throws InterruptedException, ExecutionException {
    return admin.describeTopics(List.of(TOPIC)).allTopicNames().get().values().stream()
        .flatMap(topic -> topic.partitions().stream())
        .toList();
  }

  private static long movedBytes(Admin admin) throws InterruptedException, ExecutionException {
    return admin.describeLogDirs(List.of(Cluster.FOURTH)).allDescriptions().get().values().stream()
        .flatMap(directories -> directories.values().stream())
        .flatMap(directory -> directory.replicaInfos().values().stream())
        .mapToLong(replica -> replica.size())
        .sum();
  }
}
