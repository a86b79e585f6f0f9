package barnabas.compat.java;

import static barnabas.compat.harness.JavaCluster.bytes;
import static barnabas.compat.harness.Scenarios.check;
import static barnabas.compat.harness.Scenarios.equal;

import barnabas.compat.harness.ClusterView;
import barnabas.compat.harness.Scenarios;
import barnabas.harness.JavaProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Runs Kafka's `TransactionalMessageCopier`. One process per partition copies it in small
/// transactions, together with its offsets, and aborts some of them at random.
public final class CopierScenarios {

  private static final int PARTITIONS = 2;
  private static final int RECORDS = 20_000;

  private final ClusterView cluster;
  private final String input;
  private final String output;

  /// Arguments: the bootstrap address, and a prefix for the names of topics and groups.
  public static void main(String[] args) throws Exception {
    var copiers = new CopierScenarios(new ClusterView(args[0], args[1]));
    var all = new Scenarios();
    all.add(
        "two copiers abort transactions at random and are killed, and each of 20,000 records is"
            + " copied once and in order",
        copiers::copy);
    all.play(args.length > 2 ? args[2] : "");
  }

  private CopierScenarios(ClusterView cluster) throws Exception {
    this.cluster = cluster;
    input = cluster.topics().topic("original", PARTITIONS);
    output = cluster.topics().topic("copy", PARTITIONS);
  }

  private void copy() throws Exception {
    var records = new ArrayList<ProducerRecord<byte[], byte[]>>();
    for (int i = 0; i < RECORDS; i++) {
      records.add(new ProducerRecord<>(input, i % PARTITIONS, bytes(i % PARTITIONS), bytes(i)));
    }
    cluster.topics().produce(records, Map.of());
    List<Process> killed = List.of(start(0), start(1));
    cluster.awaitReadable(output, RECORDS / 5);

    for (Process copier : killed) {
      check(copier.isAlive(), "the kill came too late to prove anything");
      copier.destroyForcibly().waitFor();
    }
    for (Process copier : List.of(start(0), start(1))) {
      check(copier.waitFor(Scenarios.RECOVERY_S, TimeUnit.SECONDS), "a copier does not exit");
      equal(copier.exitValue(), 0);
    }

    check(cluster.texts(output).equals(cluster.texts(input)), "the copy differs");
    check(cluster.abortedCount(output) > 0, "no transaction was aborted");
    cluster.awaitCommitted("copiers", input);
  }

  /// A copier reads its position before it fences its predecessor, and gives up after a minute. If
  /// the predecessor's open transaction has offsets, that transaction must time out sooner.
  private Process start(int partition) {
    String arguments =
        ("--broker-list %s --input-topic %s --input-partition %d --output-topic %s --consumer-group"
                + " %s --transactional-id %2$s-%3$d --transaction-size 100 --enable-random-aborts"
                + " --transaction-timeout 20000")
            .formatted(
                cluster.bootstrap(), input, partition, output, cluster.topics().named("copiers"));
    return JavaProcess.start(
        ProcessBuilder.Redirect.DISCARD,
        "org.apache.kafka.tools.TransactionalMessageCopier",
        List.of(arguments.split(" ")));
  }
}
