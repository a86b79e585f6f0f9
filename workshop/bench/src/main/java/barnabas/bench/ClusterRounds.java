package barnabas.bench;

import barnabas.harness.Folders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;

/// Runs the cluster benchmarks for each broker under comparison, one cluster at a time, because
/// three idle nodes would take CPU time from the measured ones. Each row has a new cluster.
record ClusterRounds(Options options, Path scratch, Results results) {
  private static final int LOG_LINES = 30;

  void run() throws IOException, InterruptedException {
    for (ClusterRow row : options.clusterRows()) {
      if (results.begin(row.name(), options.contendersOf(row))) {
        for (String name : options.contendersOf(row)) {
          run(row, name);
        }
        results.finish(row.name());
      }
    }
  }

  private void run(ClusterRow row, String contender) throws IOException, InterruptedException {
    Path folder = Files.createDirectory(scratch.resolve(contender));
    List<String> settings = row.isLoad() ? Retention.BROKER_SETTINGS : List.of();
    try (var cluster = new Cluster(contender, options, folder, settings)) {
      try {
        if (row.warmsUp(options) && !options.isQuick()) {
          for (int round = 0; WarmUp.needsRound(round, cluster.meter().measured()); round--) {
            measure(cluster, row.after(results, options), contender, round);
          }
        }
        for (int round = 1; round <= row.rounds(options); round++) {
          measure(cluster, row.after(results, options), contender, round);
        }
      } catch (IOException
          | UncheckedIOException
          | IllegalStateException
          | ExecutionException
          | KafkaException failed) {
        fail(cluster, row.name(), failed);
      }
    }
    Folders.delete(folder);
    MeasurementContext.settle();
  }

  private void measure(Cluster cluster, ClusterRow row, String contender, int round)
      throws IOException, InterruptedException, ExecutionException {
    cluster.makeWhole();
    if (row.isLoad() && round > 0) {
      results.machine(Rounds.baseline(options, scratch, List.of()));
    }
    cluster.processes().getFirst().profile(round > 0 ? options.profileOf(contender) : null);
    Map<String, Double> figures = row.measure(cluster, options, round);
    if (round > 0) {
      results.row(row.name(), cluster.name(), figures);
    }
  }

  private void fail(Cluster cluster, String row, Exception cause) throws IOException {
    results.failure(row, cluster.name(), cause);
    for (int id = 1; id <= Cluster.NODES; id++) {
      List<String> lines = Files.readAllLines(cluster.folder(id).resolve("broker.log"));
      results.say("the last lines of node " + id);
      lines.stream().skip(Math.max(0, lines.size() - LOG_LINES)).forEach(System.err::println);
    }
  }
}
