package barnabas.bench;

import barnabas.bench.load.Latencies;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Measures transactional Java producers with default settings. Each commits one transaction after
/// the other, with ten records of 100 bytes over the same three partitions. Latency runs from the
/// start of a transaction until its commit returns.
record TransactionRow(String name, int producers) implements Row {
  private static final int PARTITIONS = 3;
  private static final int RECORDS = 10;
  private static final int VALUE_BYTES = 100;

  @Override
  public Map<String, Double> measure(MeasurementContext stage, String topic)
      throws IOException, InterruptedException {
    stage.createEmpty(topic, PARTITIONS, Map.of());
    var all = new ArrayList<KafkaProducer<byte[], byte[]>>();
    try (ExecutorService threads = Executors.newFixedThreadPool(producers)) {
      for (int i = 0; i < producers; i++) {
        all.add(producer(stage, topic + "-" + i));
        all.getLast().initTransactions();
      }
      load(threads, all, topic, stage.warmSeconds());
      Meter.Reading before = stage.meter().begin();
      long began = System.nanoTime();
      Latencies latencies = load(threads, all, topic, stage.seconds());
      double seconds = (System.nanoTime() - began) / 1e9;
      double cpuSeconds = stage.meter().end(before).cpuSeconds();
      var figures = new LinkedHashMap<String, Double>();
      figures.put("transactions/s", latencies.count() / seconds);
      figures.put("CPU µs/transaction", cpuSeconds * 1e6 / latencies.count());
      figures.put("p50 ms", latencies.micros(0.5) / 1e3);
      figures.put("p99 ms", latencies.micros(0.99) / 1e3);
      return figures;
    } catch (ExecutionException | KafkaException refused) {
      throw new IllegalStateException(refused);
    } finally {
      all.forEach(producer -> producer.close(Duration.ZERO));
    }
  }

  private static KafkaProducer<byte[], byte[]> producer(MeasurementContext stage, String id) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", stage.bootstrapServers(), "transactional.id", id),
        new ByteArraySerializer(),
        new ByteArraySerializer());
  }

  private static Latencies load(
      ExecutorService threads,
      List<KafkaProducer<byte[], byte[]>> producers,
      String topic,
      double seconds)
      throws InterruptedException, ExecutionException {
    long endNanos = System.nanoTime() + (long) (seconds * 1e9);
    var tasks = new ArrayList<Callable<Latencies>>();
    producers.forEach(producer -> tasks.add(() -> commitUntil(endNanos, producer, topic)));
    var all = new Latencies();
    for (Future<Latencies> each : threads.invokeAll(tasks)) {
      all.addAll(each.get());
    }
    return all;
  }

  private static Latencies commitUntil(
      long endNanos, KafkaProducer<byte[], byte[]> producer, String topic) {
    var latencies = new Latencies();
    byte[] value = new byte[VALUE_BYTES];
    do {
      long began = System.nanoTime();
      producer.beginTransaction();
      for (int i = 0; i < RECORDS; i++) {
        // A record that fails makes the commit fail.
        var _ = producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, value));
      }
      producer.commitTransaction();
      latencies.add(System.nanoTime() - began);
    } while (System.nanoTime() - endNanos < 0);
    return latencies;
  }
}
