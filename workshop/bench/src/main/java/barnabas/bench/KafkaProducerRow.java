package barnabas.bench;

import barnabas.bench.load.SaturatingProducer;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/// Measures one of Kafka's Java producers with default settings, unthrottled.
record KafkaProducerRow(int valueBytes, int partitions, String compression) implements Row {
  static final String CPU_PER_RECORD = "CPU µs/record";
  static final int KIB = 1 << 10;

  /// Without compression.
  KafkaProducerRow(int valueBytes, int partitions) {
    this(valueBytes, partitions, "none");
  }

  @Override
  public String name() {
    return "Kafka's producer, %s, %s%s"
        .formatted(
            valueBytes % KIB == 0 ? valueBytes / KIB + " KiB" : valueBytes + " B",
            compression.equals("none") ? "" : compression + ", ",
            partitions == 1
                ? "one partition"
                : String.format(Locale.ROOT, "%,d partitions", partitions));
  }

  @Override
  public boolean isThroughput() {
    return true;
  }

  @Override
  public Map<String, Double> measure(MeasurementContext stage, String topic)
      throws IOException, InterruptedException {
    stage.createFilled(topic, partitions);
    return measure(stage.bootstrapServers(), topic, stage.meter(), stage.timing(), 1);
  }

  Map<String, Double> measure(String servers, String topic, Meter meter, Timing timing, int clients)
      throws IOException, InterruptedException {
    try (var producer = new SaturatingProducer(servers, topic, valueBytes, compression, clients)) {
      producer.send(timing.warmSeconds());
      meter.flushVolumes();
      Meter.Reading before = meter.begin();
      producer.takeLatencies();
      long records = producer.send(timing.seconds());
      meter.flushVolumes();
      Meter.Usage usage = meter.end(before);
      var figures = new LinkedHashMap<String, Double>();
      figures.put(RECORDS_PER_SECOND, records / usage.seconds());
      figures.put(CPU_PER_RECORD, usage.cpuSeconds() * 1e6 / records);
      figures.put("p99 ms", producer.takeLatencies().micros(0.99) / 1e3);
      usage.addProduceFigures(figures, (double) records * valueBytes);
      producer.finish();
      return figures;
    }
  }

  /// The same with three replicas and several producers.
  record Replicated(KafkaProducerRow producer) implements ClusterRow {
    private static final int CLIENTS = 6;

    @Override
    public String name() {
      return "RF 3, " + producer.name();
    }

    @Override
    public boolean isLoad() {
      return true;
    }

    @Override
    public Map<String, Double> measure(Cluster cluster, Options options, int round)
        throws IOException, InterruptedException, ExecutionException {
      String topic = "produced-" + round;
      Timing timing = options.timing(true, round);
      cluster.createFilled(topic, producer.partitions(), timing);
      try {
        return producer.measure(
            cluster.bootstrapServers(), topic, cluster.meter(), timing, CLIENTS);
      } finally {
        cluster.delete(topic);
      }
    }
  }
}
