package barnabas.compat.connect;

import static barnabas.compat.harness.Scenarios.check;
import static barnabas.compat.harness.Scenarios.equal;

import barnabas.compat.harness.ClusterView;
import barnabas.compat.harness.Scenarios;
import java.util.Map;

/// Tests a Kafka Connect source that writes its records and its offsets in one transaction
/// (KIP-618). Each scenario continues from the previous one.
public final class ConnectExactlyOnceScenarios {

  private final ClusterView cluster;
  private final ConnectFiles files;
  private final Map<String, String> settings;
  private final ConnectWorker first;

  /// Arguments: the bootstrap address, and a prefix for the names of topics, groups and connectors.
  public static void main(String[] args) throws Exception {
    var connect = new ConnectExactlyOnceScenarios(new ClusterView(args[0], args[1]));
    var all = new Scenarios();
    all.add("a source that requires exactly-once carries a file", connect::carries);
    all.add(
        "its worker is killed in a transaction, and the next one carries each line once",
        connect::workerIsKilled);
    all.play(args.length > 2 ? args[2] : "");
  }

  private ConnectExactlyOnceScenarios(ClusterView cluster) throws Exception {
    this.cluster = cluster;
    files = new ConnectFiles(cluster.topics().topic("carried-once", 1));
    settings = ConnectScenarios.settings(cluster, "once");
    settings.put("exactly.once.source.support", "enabled");
    first = ConnectWorker.distributed(settings);
  }

  private void carries() throws Exception {
    Map<String, String> source = files.source(cluster.topics().named("from-file"));
    source.put("exactly.once.support", "required");
    // Long enough for a kill to find a transaction open.
    source.put("transaction.boundary", "interval");
    source.put("transaction.boundary.interval.ms", "5000");

    first.configure(source);

    eachLineIsThereOnce();
  }

  private void workerIsKilled() throws Exception {
    cluster.feedUntilOpen(files.topic(), () -> files.write(50));

    first.kill();

    try (var _ = ConnectWorker.distributed(settings)) {
      eachLineIsThereOnce();
    }
    check(cluster.abortedCount(files.topic()) > 0, "the kill came too late to prove anything");
  }

  private void eachLineIsThereOnce() throws Exception {
    files.write(300);
    cluster.awaitReadable(files.topic(), files.written().size());
    equal(cluster.values(files.topic()), files.written());
  }
}
