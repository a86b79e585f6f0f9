package barnabas.bench;

import barnabas.bench.load.Latencies;
import barnabas.bench.load.LeanConsumer;
import barnabas.bench.load.Requests;
import barnabas.bench.load.Responses;
import barnabas.bench.load.SteadyProducer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;

/// Measures the replay of a topic that has just been written at the full rate, with a cold page
/// cache, and the latency of a producer of 1 MB/s beside it. Unlike [InterferenceRow], it leaves
/// the broker no time to reorganize the records.
///
/// @param producers write the topic
/// @param isWhole whether a group reads all partitions; else one consumer reads one of them
record ReplayRow(ProduceRow producers, boolean isWhole) implements Row {
  static final String P99_BESIDE = "the producer's p99 ms";

  private static final double GIGABYTES = 4;
  private static final int WARM_UP_DIVISOR = 10;
  private static final int MEMBERS = 4;

  @Override
  public String name() {
    return String.format(
        Locale.ROOT,
        "replay of %s of %,d partitions just written, %d KiB",
        isWhole ? "all" : "one",
        producers.partitionsInAll(),
        producers.records());
  }

  @Override
  public Map<String, Double> measure(MeasurementContext stage, String topic)
      throws IOException, InterruptedException {
    String beside = topic + "-beside";
    long bytes = stage.options().parameters().bytesOr(GIGABYTES);
    stage.create(topic, producers.partitionsInAll(), Map.of());
    stage.create(beside, 1, Map.of());
    try (var producer = SteadyProducer.ofOneMegabyte(stage.bootstrapServers(), beside, 1_000, 0)) {
      producers.write(stage, topic, stage.timing().round() > 0 ? bytes : bytes / WARM_UP_DIVISOR);
      long[] ends = stage.offsets(topic, producers.partitionsInAll(), OffsetSpec.latest());
      MeasurementContext.settle();
      ConsumerRow.evict(stage.dataFolder());

      Meter.Reading before = stage.meter().begin();
      var latencies = new Latencies();
      // Earlier records may still wait behind the full load.
      producer.watch(
          (_, due) -> {
            if (due - before.nanos() >= 0) {
              latencies.add(System.nanoTime() - due);
            }
          });
      long read = replay(stage, topic, ends);
      Meter.Usage usage = stage.meter().end(before);
      producer.finish();

      var figures = new LinkedHashMap<String, Double>();
      figures.put(MB_PER_SECOND, read / 1e6 / usage.seconds());
      figures.put("the producer's p50 ms", latencies.micros(0.5) / 1e3);
      figures.put(P99_BESIDE, latencies.micros(0.99) / 1e3);
      usage.addReadFigures(figures, read);
      return figures;
    } finally {
      stage.once(Requests.deleteTopics(List.of(beside)), Responses::deleted);
    }
  }

  /// @return the bytes that were read
  private long replay(MeasurementContext stage, String topic, long[] ends) throws IOException {
    var consumers = new ArrayList<LeanConsumer>();
    try {
      for (int member : IntStream.range(0, isWhole ? MEMBERS : 1).toArray()) {
        IntPredicate assigned = index -> isWhole ? index % MEMBERS == member : index == 0;
        consumers.add(
            new LeanConsumer(List.of(stage.address()), topic, new long[ends.length], assigned));
      }
      for (LeanConsumer consumer : consumers) {
        consumer.await(ends);
      }
      return consumers.stream().mapToLong(LeanConsumer::bytes).sum();
    } finally {
      consumers.forEach(LeanConsumer::close);
    }
  }
}
