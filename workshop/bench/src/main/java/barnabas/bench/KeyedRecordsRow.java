package barnabas.bench;

import barnabas.bench.load.Latencies;
import barnabas.bench.load.Reader;
import barnabas.bench.load.SteadyProducer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/// Measures the standard load of the OpenMessaging Benchmark: Kafka's Java producers with
/// `linger.ms=1` send random records of 1 KiB with keys to three replicas, and a group reads them.
/// All rounds use one topic, so the warm-up rounds fill it.
///
/// @param isPaced whether the rate is half of Apache Kafka's highest, or that of `--rate`
/// @param recordsPerSecond of all producers if the row is paced; 0 until it is known
record KeyedRecordsRow(int partitions, boolean isPaced, int recordsPerSecond)
    implements ClusterRow {
  static final String END_TO_END_P99 = "end to end, p99 ms";
  static final String ACKNOWLEDGED_P99 = "acknowledgement, p99 ms";

  private static final String TOPIC = "keyed";
  private static final int PRODUCERS = 4;
  private static final int KEYS = Integer.MAX_VALUE;

  KeyedRecordsRow(int partitions, boolean isPaced) {
    this(partitions, isPaced, 0);
  }

  @Override
  public String name() {
    return String.format(
        Locale.ROOT,
        "RF 3, keyed records on %,d partitions, %s",
        partitions,
        isPaced ? "paced" : "full rate");
  }

  @Override
  public boolean isLoad() {
    return true;
  }

  @Override
  public ClusterRow after(Results results, Options options) {
    String fullRate = new KeyedRecordsRow(partitions, false).name();
    double highest = results.median(fullRate, Row.RECORDS_PER_SECOND, Contender.KAFKA);
    int rate = options.parameters().recordsPerSecond().orElse((int) (highest / 2));
    if (isPaced && rate < PRODUCERS) {
      throw new IllegalStateException(
          "this row needs --rate, or Apache Kafka's result of: " + fullRate);
    }
    return new KeyedRecordsRow(partitions, isPaced, rate);
  }

  @Override
  public Map<String, Double> measure(Cluster cluster, Options options, int round)
      throws IOException, InterruptedException, ExecutionException {
    if (!cluster.admin().listTopics().names().get().contains(TOPIC)) {
      cluster.createWithRetention(TOPIC, partitions);
    }
    Map<String, Object> settings = cluster.clientSettings();
    settings.put("linger.ms", "1");
    int each = isPaced ? recordsPerSecond / PRODUCERS : SteadyProducer.UNTHROTTLED;
    var producers = new ArrayList<SteadyProducer>();
    try (var reader = new Reader(cluster.bootstrapServers(), TOPIC, "group" + round, "latest")) {
      while (producers.size() < PRODUCERS) {
        producers.add(new SteadyProducer(settings, TOPIC, each, KEYS));
      }
      reader.await(1);
      Map<String, Double> figures =
          measure(cluster.meter(), options.timing(true, round), producers, reader);
      for (SteadyProducer producer : producers) {
        producer.requireNoFailure();
      }
      return figures;
    } finally {
      producers.forEach(SteadyProducer::close);
    }
  }

  private Map<String, Double> measure(
      Meter meter, Timing timing, List<SteadyProducer> producers, Reader reader)
      throws IOException, InterruptedException {
    MeasurementContext.pause(timing.warmSeconds());
    meter.flushVolumes();
    Meter.Reading before = meter.begin();
    producers.forEach(SteadyProducer::takeAcknowledged);
    long readBefore = reader.records();
    reader.beginMeasuring();
    MeasurementContext.pause(timing.seconds());
    var acknowledged = new Latencies();
    producers.forEach(producer -> acknowledged.addAll(producer.takeAcknowledged()));
    // A record counts when it is both written and read.
    long records = Math.min(acknowledged.count(), reader.records() - readBefore);
    Latencies endToEnd = reader.takeLatencies();
    meter.flushVolumes();
    Meter.Usage usage = meter.end(before);

    var figures = new LinkedHashMap<String, Double>();
    figures.put(Row.RECORDS_PER_SECOND, records / usage.seconds());
    figures.put("records/s written", acknowledged.count() / usage.seconds());
    figures.put(Row.CPU_PER_GB, usage.cpuSeconds() * 1e9 / records / SteadyProducer.RECORD_BYTES);
    if (isPaced) {
      figures.put(ACKNOWLEDGED_P99, acknowledged.micros(0.99) / 1e3);
      figures.put("end to end, p50 ms", endToEnd.micros(0.5) / 1e3);
      figures.put(END_TO_END_P99, endToEnd.micros(0.99) / 1e3);
    }
    usage.addProduceFigures(figures, (double) acknowledged.count() * SteadyProducer.RECORD_BYTES);
    return figures;
  }
}
