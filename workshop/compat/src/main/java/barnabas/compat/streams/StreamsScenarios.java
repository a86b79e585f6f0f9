package barnabas.compat.streams;

import static barnabas.compat.harness.JavaCluster.bytes;
import static barnabas.compat.harness.Scenarios.equal;

import barnabas.compat.harness.ClusterView;
import barnabas.compat.harness.JavaCluster;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.streams.StreamsApplication.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.LongDeserializer;

/// Tests basic use of Kafka Streams.
public final class StreamsScenarios {

  private static final String[] WORDS = "the quick brown fox jumps over one lazy dog".split(" ");
  private static final int LINES = 600;

  private final ClusterView cluster;

  /// Arguments: the bootstrap address, and a prefix for the names of topics and applications.
  public static void main(String[] args) {
    var streams = new StreamsScenarios(new ClusterView(args[0], args[1]));
    var all = new Scenarios();
    all.add("counts words, stops, and counts on from its state", streams::wordsAreCounted);
    all.add("counts words with exactly_once_v2", () -> streams.exactlyOnce("once", false));
    if (!GroupProtocol.isStreams()) {
      all.add(
          "counts words with the streams protocol", () -> streams.exactlyOnce("protocol", true));
    }
    all.play(args.length > 2 ? args[2] : "");
  }

  private StreamsScenarios(ClusterView cluster) {
    this.cluster = cluster;
  }

  private void wordsAreCounted() throws Exception {
    String lines = cluster.topics().topic("lines", 3);
    String counts = cluster.topics().topic("counts", 2);
    Map<String, String> settings = StreamsProcess.settings(cluster, "words");
    settings.put("repartition.purge.interval.ms", "500");
    Map<String, List<String>> expected = new TreeMap<>();

    for (int half = 0; half < 2; half++) {
      int words = produceLines(lines, half * LINES / 2, LINES / 2, expected);
      try (var application = StreamsProcess.start(Kind.WORDS, lines, counts, settings)) {
        application.awaitWord("STATE RUNNING");
        cluster.awaitRecords(counts, words);
        cluster.awaitCommitted("words", lines);
        repartitionedRecordsGo();
      }
    }

    equal(cluster.texts(counts), expected);
    changelogHoldsTheCounts(expected);
  }

  /// Returns the number of words so far, in these lines and the earlier ones.
  private int produceLines(String topic, int from, int count, Map<String, List<String>> expected)
      throws Exception {
    var records = new ArrayList<ProducerRecord<byte[], byte[]>>();
    for (int i = from; i < from + count; i++) {
      var line = new ArrayList<String>();
      for (int j = 0; j <= i % 5; j++) {
        String word = WORDS[(i * 7 + j * j) % WORDS.length];
        List<String> counted = expected.computeIfAbsent(word, key -> new ArrayList<>());
        counted.add(String.valueOf(counted.size() + 1));
        line.add(word);
      }
      records.add(new ProducerRecord<>(topic, null, bytes(String.join(" ", line))));
    }
    cluster.topics().produce(records, Map.of());
    return expected.values().stream().mapToInt(List::size).sum();
  }

  /// Streams deletes the records of the topic between its two halves once they are counted.
  private void repartitionedRecordsGo() throws Exception {
    String topic = cluster.topics().named("words-words-repartition");
    equal(
        cluster.settings(topic, "cleanup.policy", "retention.ms"),
        Map.of("cleanup.policy", "delete", "retention.ms", "-1"));
    cluster.awaitCommitted("words", topic);
    Scenarios.await(
        "the counted records of " + topic + " to be deleted",
        () ->
            cluster
                .offsets(topic, OffsetSpec.earliest())
                .equals(cluster.offsets(topic, OffsetSpec.latest())));
  }

  private void changelogHoldsTheCounts(Map<String, List<String>> expected) throws Exception {
    String topic = cluster.topics().named("words-words-changelog");
    equal(cluster.settings(topic, "cleanup.policy"), Map.of("cleanup.policy", "compact"));
    var last = new TreeMap<String, Long>();
    try (var number = new LongDeserializer()) {
      for (var record : cluster.contents(topic)) {
        last.put(JavaCluster.text(record.key()), number.deserialize(topic, record.value()));
      }
    }
    var counted = new TreeMap<String, Long>();
    expected.forEach((word, counts) -> counted.put(word, (long) counts.size()));
    equal(last, counted);
  }

  private void exactlyOnce(String id, boolean streamsProtocol) throws Exception {
    String lines = cluster.topics().topic("lines-" + id, 1);
    String counts = cluster.topics().topic("counts-" + id, 2);
    Map<String, String> settings = StreamsProcess.settings(cluster, id);
    if (streamsProtocol) {
      GroupProtocol.useStreams(settings);
    }
    settings.put("processing.guarantee", "exactly_once_v2");
    Map<String, List<String>> expected = new TreeMap<>();
    int words = produceLines(lines, 0, LINES, expected);

    try (var _ = StreamsProcess.start(Kind.WORDS, lines, counts, settings)) {
      cluster.awaitReadable(counts, words);
      cluster.awaitCommitted(id, lines);
    }

    equal(cluster.texts(counts), expected);
  }
}
