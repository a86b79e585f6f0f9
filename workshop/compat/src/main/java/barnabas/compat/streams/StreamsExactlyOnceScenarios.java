package barnabas.compat.streams;

import static barnabas.compat.harness.JavaCluster.bytes;
import static barnabas.compat.harness.Scenarios.check;
import static barnabas.compat.harness.Scenarios.equal;

import barnabas.compat.harness.Broker;
import barnabas.compat.harness.ClusterView;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.streams.StreamsApplication.Kind;
import barnabas.harness.Folders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Tests a Kafka Streams word count with `exactly_once_v2`, a repartition topic and a store with a
/// changelog. Whether the application, the broker or both are killed during a transaction, each
/// word's results must be 1, 2, 3 and so on up to its total. The scenarios run in sequence, on
/// their own broker.
public final class StreamsExactlyOnceScenarios {

  private final Broker broker;
  private final ClusterView cluster;
  private final String message;
  private final String counts;
  private final Map<String, String> settings;
  private final Map<String, List<String>> expected = new TreeMap<>();
  private int written;
  private StreamsProcess application;

  /// Arguments: an address, which is not used, and a prefix for the names of topics.
  public static void main(String[] args) throws Exception {
    // Long enough for the application to find a restarted broker before its session ends.
    Broker broker = GroupProtocol.startBroker(15_000);
    var streams = new StreamsExactlyOnceScenarios(broker, args[1]);
    var all = new Scenarios();
    all.add("sums hold when the application is killed in a transaction", streams::applicationDies);
    all.add("sums hold when the broker is killed in a transaction", streams::brokerDies);
    all.add("sums hold when both are killed and the local state is lost", streams::bothDie);
    all.play(args.length > 2 ? args[2] : "");
  }

  private StreamsExactlyOnceScenarios(Broker broker, String prefix) throws Exception {
    this.broker = broker;
    cluster = new ClusterView(broker.address(), prefix);
    message = cluster.topics().topic("words", 2);
    counts = cluster.topics().topic("counts", 2);
    settings = StreamsProcess.settings(cluster, "once");
    settings.put("processing.guarantee", "exactly_once_v2");
    // Long enough for a kill to find a transaction open.
    settings.put("commit.interval.ms", "3000");
    settings.put("transaction.timeout.ms", "20000");
    application = start();
  }

  private StreamsProcess start() {
    return StreamsProcess.start(Kind.WORDS, message, counts, settings);
  }

  /// The next one has the same transactional id, and so aborts the open transaction.
  private void applicationDies() throws Exception {
    sumsHold();
    cluster.feedUntilOpen(counts, this::write);

    application.kill();
    application = start();

    sumsHold();
    check(cluster.abortedCount(counts) > 0, "the kill came too late to prove anything");
  }

  private void brokerDies() throws Exception {
    cluster.feedUntilOpen(counts, this::write);

    broker.killAndRestart();

    sumsHold();
  }

  /// The next one has another transactional id: the restarted broker has to time out the open
  /// transaction.
  private void bothDie() throws Exception {
    int aborted = cluster.abortedCount(counts);
    cluster.feedUntilOpen(counts, this::write);

    application.kill();
    broker.killAndRestart();
    settings.put("state.dir", Folders.temporary().toString());
    application = start();

    sumsHold();
    application.close();
    check(cluster.texts(counts).equals(expected), "unexpected results after the last one");
    check(cluster.abortedCount(counts) > aborted, "the kill came too late to prove anything");
  }

  private void write() throws Exception {
    var records = new ArrayList<ProducerRecord<byte[], byte[]>>();
    for (int i = 0; i < 100; i++) {
      String word = "word-" + written++ * 31 % 97 % 17;
      List<String> counted = expected.computeIfAbsent(word, key -> new ArrayList<>());
      counted.add(String.valueOf(counted.size() + 1));
      records.add(new ProducerRecord<>(message, i % 2, null, bytes(word)));
    }
    cluster.topics().produce(records, Map.of());
  }

  private void sumsHold() throws Exception {
    write();
    cluster.awaitReadable(counts, written);
    equal(application.said("ERROR"), List.of());
    Map<String, List<String>> results = cluster.texts(counts);
    expected.forEach((word, counted) -> equal(results.get(word), counted));
  }
}
