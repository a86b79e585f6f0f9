package barnabas.bench;

import barnabas.bench.load.Latencies;
import barnabas.bench.load.Reader;
import barnabas.bench.load.SteadyProducer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Measures end-to-end latency with Kafka's Java clients at their defaults: one producer at a
/// steady rate, and several groups that each consume all records.
///
/// @param producerSettings that differ from the defaults
record ClientsRow(
    String name, int recordsPerSecond, int groups, Map<String, String> producerSettings)
    implements Row {
  private static final int PARTITIONS = 6;

  /// The 99.9th percentile needs many records.
  private static final int TIMES_AS_LONG = 3;

  @Override
  public Map<String, Double> measure(MeasurementContext stage, String topic)
      throws IOException, InterruptedException {
    stage.createEmpty(topic, PARTITIONS, Map.of());
    var readers = new ArrayList<Reader>();
    var settings = new HashMap<String, Object>(producerSettings);
    settings.put("bootstrap.servers", stage.bootstrapServers());
    try (var producer = new SteadyProducer(settings, topic, recordsPerSecond, 0)) {
      for (int i = 0; i < groups; i++) {
        readers.add(new Reader(stage.bootstrapServers(), topic, topic + "-group" + i));
      }
      for (Reader reader : readers) {
        reader.await(1);
      }
      MeasurementContext.pause(stage.warmSeconds());
      Meter.Reading before = stage.meter().begin();
      readers.forEach(Reader::beginMeasuring);
      double seconds = stage.seconds() * TIMES_AS_LONG;
      MeasurementContext.pause(seconds);
      double cpuSeconds = stage.meter().end(before).cpuSeconds();
      return figures(finish(readers, producer.finish()), cpuSeconds / seconds);
    } finally {
      readers.forEach(Reader::close);
    }
  }

  private static Latencies finish(List<Reader> readers, long records)
      throws IOException, InterruptedException {
    var all = new Latencies();
    for (Reader reader : readers) {
      reader.await(records);
      all.addAll(reader.takeLatencies());
    }
    return all;
  }

  private static Map<String, Double> figures(Latencies latencies, double cores) {
    var figures = new LinkedHashMap<String, Double>();
    figures.put("p50 ms", latencies.micros(0.5) / 1e3);
    figures.put("p99 ms", latencies.micros(0.99) / 1e3);
    figures.put("p99.9 ms", latencies.micros(0.999) / 1e3);
    figures.put("CPU, % of a core", cores * 100);
    return figures;
  }
}
