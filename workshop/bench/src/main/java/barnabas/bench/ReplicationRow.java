package barnabas.bench;

import barnabas.bench.load.Turns;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;

/// Measures closed-loop producers with acks=all, spread over the nodes. Throughput counts the
/// produced bytes once; CPU time and the bytes to the device are those of all nodes.
///
/// @param producers with the connections to all nodes, and the partitions that one node leads
record ReplicationRow(ProduceRow producers) implements ClusterRow {
  static final ReplicationRow SIX_PARTITIONS =
      new ReplicationRow(
          new ProduceRow(
              "RF 3, 15 KiB to 2 of 6 partitions, 12 x 5 in flight", 12, 5, 2, 15, 1015));
  static final ReplicationRow HUNDRED_PARTITIONS =
      new ReplicationRow(
          new ProduceRow(
              "RF 3, 15 KiB to 11 of 99 partitions, 6 x 5 in flight", 6, 5, 11, 3, 15, 1015));

  /// With one request in flight on a connection, and the same partitions in each.
  ReplicationRow(String name, int connections, int partitions, int records, int valueBytes) {
    this(new ProduceRow(name, connections, 1, partitions, records, valueBytes));
  }

  @Override
  public String name() {
    return producers.name();
  }

  @Override
  public boolean isLoad() {
    return true;
  }

  @Override
  public Map<String, Double> measure(Cluster cluster, Options options, int round)
      throws IOException, InterruptedException, ExecutionException {
    String topic = "row" + ClusterRow.all().indexOf(this) + "-" + round;
    Timing timing = options.timing(producers.isThroughput(), round);
    cluster.createFilled(topic, Cluster.NODES * producers.partitionsInAll(), timing);
    try (var load = new Load()) {
      var leaders = IntStream.rangeClosed(1, Cluster.NODES).mapToObj(cluster::address).toList();
      int requestBytes = producers.connect(load, leaders, null, topic, options);
      Load.Measured shown =
          load.measure(cluster.meter(), timing.warmSeconds(), timing.seconds(), Turns.WHOLE);
      Map<String, Double> figures = producers.figures(shown, requestBytes);
      if (producers.records() > 1) {
        long records = shown.requests() * producers.partitions() * producers.records();
        figures.put(Row.RECORDS_PER_SECOND, records / shown.seconds());
      }
      return figures;
    } finally {
      cluster.delete(topic);
    }
  }
}
