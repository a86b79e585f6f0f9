package barnabas.bench;

import barnabas.bench.load.Gap;
import barnabas.bench.load.SteadyProducer;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Kills a node under load, and measures the longest gap between acknowledgements for each client.
/// The node leads a third of the partitions, and is the group and transaction coordinator. It stays
/// down until all clients have resumed.
///
/// @param controller whether the node is the controller too
record FailOverRow(String name, boolean controller) implements ClusterRow {
  private static final String TOPIC = "fail-over";

  /// For the group and the changes of configuration.
  private static final String IDLE_TOPIC = "idle";

  private static final int PARTITIONS_EACH = 2;
  private static final int RECORDS_PER_SECOND = 2_000;
  private static final int KEYS = 64;
  private static final int NAMES_MAX = 50;
  private static final long STEADY_NANOS = 700_000_000;

  @Override
  public int rounds(Options options) {
    return options.kills();
  }

  @Override
  public Map<String, Double> measure(Cluster cluster, Options options, int round)
      throws IOException, InterruptedException, ExecutionException {
    if (!cluster.admin().listTopics().names().get().contains(TOPIC)) {
      cluster.create(TOPIC, PARTITIONS_EACH);
      cluster.create(IDLE_TOPIC, 1);
    }
    int victim =
        controller ? cluster.controller() : 1 + (cluster.controller() + round % 2) % Cluster.NODES;

    String prefix = (controller ? "c" : "b") + round + "-";
    var repeaters = new LinkedHashMap<String, Repeater>();
    try {
      repeaters.put(
          "offset commits",
          at(victim, n -> RepeatedRequest.Commit.of(cluster, IDLE_TOPIC, prefix + n)));
      repeaters.put(
          "transactions",
          at(victim, n -> RepeatedRequest.Transaction.of(cluster, TOPIC, prefix + n)));
      if (controller) {
        repeaters.put(
            "metadata changes", at(victim, _ -> RepeatedRequest.Change.of(cluster, IDLE_TOPIC)));
      }
      return underLoad(cluster, victim, repeaters);
    } finally {
      for (Repeater each : repeaters.values()) {
        each.stop();
      }
    }
  }

  private Map<String, Double> underLoad(
      Cluster cluster, int victim, Map<String, Repeater> repeaters)
      throws IOException, InterruptedException, ExecutionException {
    // One for each partition: those of the other nodes would hide the gap.
    List<Gap> partitions =
        Stream.generate(Gap::new).limit(Cluster.NODES * PARTITIONS_EACH).toList();
    try (var producer =
        new SteadyProducer(cluster.bootstrapServers(), TOPIC, RECORDS_PER_SECOND, KEYS)) {
      producer.watch((place, due) -> partitions.get(place.partition()).acknowledged(due));
      kill(
          cluster,
          victim,
          () -> Stream.concat(partitions.stream(), repeaters.values().stream().map(Repeater::gap)));
      var figures = new LinkedHashMap<String, Double>();
      figures.put(
          "gap in a partition's records, ms",
          partitions.stream().mapToDouble(Gap::longestMs).max().orElseThrow());
      repeaters.forEach(
          (what, each) -> figures.put("gap in " + what + ", ms", each.gap().longestMs()));
      producer.finish();
      return figures;
    }
  }

  private void kill(Cluster cluster, int victim, Supplier<Stream<Gap>> gaps)
      throws IOException, InterruptedException, ExecutionException {
    awaitSteady(gaps);
    if (controller != (cluster.controller() == victim)) {
      throw new IllegalStateException("the controller has changed without a fault");
    }
    gaps.get().forEach(Gap::clear);
    cluster.kill(victim);
    awaitSteady(gaps);
  }

  /// Waits until all clients get on, and a while longer: a second gap may follow the first.
  private static void awaitSteady(Supplier<Stream<Gap>> gaps)
      throws IOException, InterruptedException {
    for (long later : new long[] {0, STEADY_NANOS}) {
      long mark = System.nanoTime() + later;
      Cluster.await("acknowledgements", () -> gaps.get().allMatch(gap -> gap.hasPassed(mark)));
    }
  }

  /// Tries names until the given node is the request's coordinator.
  private static Repeater at(int node, IntFunction<RepeatedRequest> named)
      throws InterruptedException, ExecutionException {
    for (int name = 0; name < NAMES_MAX; name++) {
      RepeatedRequest call = named.apply(name);
      call.run(0);
      if (call.decider() == node) {
        return new Repeater(call);
      }
      call.close();
    }
    throw new IllegalStateException("node " + node + " coordinates nothing");
  }
}
