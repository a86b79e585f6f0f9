package barnabas.bench;

import barnabas.bench.load.LeanConsumer;
import barnabas.bench.load.LeanProducer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/// Measures a cluster that loses a node under full load. A lean producer writes keyed records of
/// 100 B, and three groups read them all. The node is killed after a third of the time and stays
/// down. The rate is that of the slowest group over the whole time, the fail-over included.
///
/// A group is one lean consumer that has all partitions and commits its offsets. It does not join
/// the group, so there is no rebalance.
record NodeLossRow() implements ClusterRow {
  private static final int PARTITIONS = 32;
  private static final int GROUPS = 3;

  /// Batches of 15 KiB.
  private static final LeanProducer.Shape SHAPE =
      new LeanProducer.Shape(PARTITIONS, 2, 135, 100, Double.POSITIVE_INFINITY);

  /// As `auto.commit.interval.ms` of Kafka's consumer.
  private static final double COMMIT_SECONDS = 5;

  @Override
  public String name() {
    return "RF 3, 32 partitions by key, three groups, one node killed";
  }

  @Override
  public boolean isLoad() {
    return true;
  }

  @Override
  public Map<String, Double> measure(Cluster cluster, Options options, int round)
      throws IOException, InterruptedException, ExecutionException {
    String topic = "node-loss-" + round;
    Timing timing = options.timing(true, round);
    cluster.createFilled(topic, PARTITIONS, timing);
    List<InetSocketAddress> nodes =
        IntStream.rangeClosed(1, Cluster.NODES).mapToObj(cluster::address).toList();
    var groups = new ArrayList<LeanConsumer>();
    Map<String, Double> figures;
    try (var producer = new LeanProducer(nodes, topic, SHAPE)) {
      long[] tail = ConsumerRow.awaitTail(producer);
      for (int i = 0; i < GROUPS; i++) {
        groups.add(new LeanConsumer(nodes, topic, tail));
      }
      // A warm-up round kills no node, because that node would start cold.
      figures = new Run(cluster, topic, producer, groups).measure(timing, round > 0);
    } finally {
      groups.forEach(LeanConsumer::close);
    }
    cluster.bringInSync();
    cluster.delete(topic);
    return figures;
  }

  /// The clients of one measurement.
  private record Run(
      Cluster cluster, String topic, LeanProducer producer, List<LeanConsumer> groups) {

    Map<String, Double> measure(Timing timing, boolean kills)
        throws IOException, InterruptedException, ExecutionException {
      // The first commit creates the topic of offsets.
      commit().get();
      keepCommitting(timing.warmSeconds());
      int victim = 1 + cluster.controller() % Cluster.NODES;
      // Only the warm-up reads this measurement.
      Meter.Reading before = cluster.meter().begin();
      long began = System.nanoTime();
      long written = producer.records();
      long[] read = positions();
      keepCommitting(timing.seconds() / 3);
      double healthyRate = slowest(read) / secondsSince(began);
      cluster.meter().end(before);
      if (kills) {
        producer.expectFaults();
        groups.forEach(LeanConsumer::expectFaults);
        cluster.kill(victim);
      }
      keepCommitting(timing.seconds() * 2 / 3);
      var figures = new LinkedHashMap<String, Double>();
      figures.put(Row.RECORDS_PER_SECOND, slowest(read) / secondsSince(began));
      figures.put("records/s before the kill", healthyRate);
      figures.put(
          "records/s of the producer", (producer.records() - written) / secondsSince(began));
      producer.close();
      for (LeanConsumer group : groups) {
        group.await(producer.endOffsets());
      }
      commit().get();
      return figures;
    }

    /// Does not wait for the commits, like a consumer that commits automatically.
    private void keepCommitting(double seconds) throws InterruptedException {
      for (double left = seconds; left > 0; left -= COMMIT_SECONDS) {
        var _ = commit();
        MeasurementContext.pause(Math.min(left, COMMIT_SECONDS));
      }
    }

    private KafkaFuture<Void> commit() {
      var commits = new KafkaFuture<?>[GROUPS];
      for (int i = 0; i < GROUPS; i++) {
        long[] offsets = groups.get(i).offsets();
        var committed = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
          committed.put(
              new TopicPartition(topic, partition), new OffsetAndMetadata(offsets[partition]));
        }
        commits[i] = cluster.admin().alterConsumerGroupOffsets("group" + i, committed).all();
      }
      return KafkaFuture.allOf(commits);
    }

    /// By group, the sum of its offsets.
    private long[] positions() {
      return groups.stream().mapToLong(group -> LongStream.of(group.offsets()).sum()).toArray();
    }

    /// The fewest records that a group has read since these positions.
    private long slowest(long[] before) {
      long[] now = positions();
      return IntStream.range(0, GROUPS).mapToLong(i -> now[i] - before[i]).min().orElseThrow();
    }

    private static double secondsSince(long nanos) {
      return (System.nanoTime() - nanos) / 1e9;
    }
  }
}
