package barnabas.bench;

import barnabas.bench.load.Requests;
import barnabas.bench.load.Responses;
import barnabas.bench.load.Turns;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/// Measures closed-loop producers with acks=all, spread over the nodes. Throughput counts the
/// produced bytes once; CPU time and the bytes to the device are those of all nodes.
///
/// @param partitions that each request writes a batch to
/// @param records in a batch
record ReplicationRow(String name, int connections, int partitions, int records, int valueBytes)
    implements ClusterRow {
  @Override
  public boolean isLoad() {
    return true;
  }

  @Override
  public Map<String, Double> measure(Cluster cluster, Options options, int round)
      throws IOException, InterruptedException, ExecutionException {
    String topic = "row" + ClusterRow.all().indexOf(this) + "-" + round;
    Timing timing = options.timing(connections > 1, round);
    cluster.createFilled(topic, Cluster.NODES * partitions, timing);
    try (var load = new Load()) {
      for (int i = 0; i < connections; i++) {
        int node = 1 + i % Cluster.NODES;
        load.connect(
            cluster.address(node),
            List.of(request(topic, node)),
            1,
            Responses.producedTo(topic, partitions));
      }
      Load.Measured shown =
          load.measure(cluster.meter(), timing.warmSeconds(), timing.seconds(), Turns.WHOLE);
      int batchBytes = Requests.batch(records, valueBytes).sizeInBytes();
      Map<String, Double> figures = ProduceRow.figures(shown, records, partitions * batchBytes);
      if (records > 1) {
        figures.put(
            Row.RECORDS_PER_SECOND, shown.requests() * partitions * records / shown.seconds());
      }
      return figures;
    } finally {
      cluster.delete(topic);
    }
  }

  private ByteBuffer request(String topic, int node) {
    return Requests.produce(
        topic, (node - 1) * partitions, partitions, Requests.batch(records, valueBytes));
  }
}
