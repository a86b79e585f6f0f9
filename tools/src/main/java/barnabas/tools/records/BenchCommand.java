package barnabas.tools.records;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.ToolLoop;
import barnabas.admin.text.Progress;
import barnabas.admin.text.ToolFailure;
import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.application.Refused;
import barnabas.client.ClientSettings;
import barnabas.client.ProducerRecord;
import barnabas.client.ProducerSettings;
import barnabas.client.TopicPartition;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.Units;
import barnabas.tools.output.ShutdownHook;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Measures a cluster with one producer and one consumer, on a topic of its own.
@Command(
    name = "bench",
    description = {
      "Writes random records to a new topic, reads them back, and deletes the topic.",
      "It takes all the rate it can get, unless --rate is given; then it shows the latency at that rate."
    },
    footer = {
      "  ./barnabas bench",
      "  ./barnabas bench --records 20000 --rate 1000 -X linger.ms=0"
    })
public final class BenchCommand implements Runnable {
  private static final int RECORD_BYTES_MAX = 1_000_000;
  private static final String BATCH_BYTES = "262144";
  private static final int SAMPLES_MAX = 1_000_000;

  /// Records are slices of this many random bytes, so that they don't compress.
  private static final int RANDOM_BYTES = 8 << 20;

  private static final Duration POLL = Duration.ofSeconds(30);

  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  @Option(names = "--records", paramLabel = "N", description = "How many (default: 1000000).")
  long records = 1_000_000;

  @Option(
      names = "--size",
      converter = Units.Bytes.class,
      paramLabel = "BYTES",
      description = "Of each record (default: 1000).")
  int recordBytes = 1_000;

  @Option(names = "--rate", paramLabel = "N", description = "Records a second.")
  int rate;

  @Option(names = "--partitions", paramLabel = "N", description = "Of the topic (default: 6).")
  int partitions = 6;

  @Option(names = "--json", description = "As a JSON list.")
  boolean json;

  public BenchCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    if (records < 1
        || partitions < 1
        || rate < 0
        || recordBytes < 0
        || recordBytes > RECORD_BYTES_MAX) {
      throw ToolFailure.usage(
          "--records, --partitions and --rate must be positive, and --size from 0 to "
              + RECORD_BYTES_MAX);
    }
    // After Ctrl-C, the producer must not create the deleted topic again.
    var defaults = Map.of("batch.size", BATCH_BYTES, "allow.auto.create.topics", "false");
    var _ = connecting.settings(defaults, ProducerSettings::of, ProducerSettings::unknownKeys);
    Map<String, String> ofProducer = known(defaults, ProducerSettings::unknownKeys);
    String topic = "barnabas-bench-" + UUID.randomUUID();
    try (ToolLoop loop = connecting.loop();
        Cluster cluster = Cluster.of(known(Map.of(), ClientSettings::unknownKeys))) {
      connecting.reach(loop, List.of());
      var admin =
          new BlockingAdmin(
              loop, connecting.settings(Map.of(), ClientSettings::of, _ -> List.of()));
      admin.createTopic(
          topic,
          partitions,
          (short) -1,
          Map.of("retention.ms", "3600000", "retention.bytes", "-1", "cleanup.policy", "delete"));
      Runnable delete = () -> admin.deleteTopic(topic);
      try (var _ = new ShutdownHook(delete)) {
        measure(cluster, ofProducer, topic).print(terminal.out(), json);
      } catch (Refused refused) {
        throw new ToolFailure(refused.code(), String.valueOf(refused.getMessage()));
      } finally {
        delete.run();
      }
    }
  }

  /// The given settings, without those that a file has for other kinds of clients.
  private Map<String, String> known(
      Map<String, String> defaults, Function<Map<String, String>, List<String>> unknown) {
    Map<String, String> settings = new TreeMap<>(defaults);
    settings.putAll(connecting.given());
    List.copyOf(unknown.apply(settings)).forEach(settings::remove);
    return settings;
  }

  private Table measure(Cluster cluster, Map<String, String> ofProducer, String topic) {
    var table =
        new Table("STEP", "RECORDS PER SECOND", "MB PER SECOND", "P50 MS", "P99 MS", "MAX MS");
    long step = Math.ceilDiv(records, SAMPLES_MAX);
    long[] latencies = new long[(int) Math.ceilDiv(records, step)];
    try (Producer producer = cluster.producer(ofProducer);
        Progress progress = terminal.progress()) {
      double seconds = produce(producer, topic, step, latencies, progress);
      Arrays.sort(latencies);
      table.add(
          "produce",
          Math.round(records / seconds),
          megabytes(seconds),
          ms(latencies, 0.5),
          ms(latencies, 0.99),
          ms(latencies, 1));
    }
    try (Progress progress = terminal.progress()) {
      double seconds = consume(cluster, topic, progress);
      table.add("consume", Math.round(records / seconds), megabytes(seconds), null, null, null);
    }
    return table;
  }

  /// With a rate, a latency counts from when its record was due, so that a stall is not hidden.
  ///
  /// @param latencies gets that of every `step`-th record, until its acknowledgement
  /// @return the seconds until all were acknowledged
  private double produce(
      Producer producer, String topic, long step, long[] latencies, Progress progress) {
    byte[] random = new byte[RANDOM_BYTES + recordBytes];
    new SplittableRandom().nextBytes(random);
    var done = new CompletableFuture<Long>();
    var left = new AtomicLong(records);
    try {
      // Connecting is not measured.
      producer.send(ProducerRecord.of(topic, null, ByteBuffer.allocate(0))).join();
      long beganNanos = System.nanoTime();
      for (long i = 0; i < records && !done.isDone(); i++) {
        long dueNanos = rate == 0 ? System.nanoTime() : beganNanos + (long) (i * 1e9 / rate);
        for (long early; rate > 0 && (early = dueNanos - System.nanoTime()) > 0; ) {
          LockSupport.parkNanos(early);
        }
        int sample = i % step == 0 ? (int) (i / step) : -1;
        ByteBuffer value =
            ByteBuffer.wrap(random, (int) (i * recordBytes % RANDOM_BYTES), recordBytes);
        var _ =
            producer
                .send(ProducerRecord.of(topic, null, value))
                .whenComplete(
                    (_, failure) -> {
                      long nowNanos = System.nanoTime();
                      if (sample >= 0) {
                        latencies[sample] = nowNanos - dueNanos;
                      }
                      if (failure != null) {
                        done.completeExceptionally(failure);
                      } else if (left.decrementAndGet() == 0) {
                        done.complete(nowNanos - beganNanos);
                      }
                    });
        progress.report(i, "records written", (double) i / records);
      }
      return done.join() / 1e9;
    } catch (CompletionException e) {
      throw e.getCause() instanceof Refused refused ? refused : e;
    }
  }

  private double consume(Cluster cluster, String topic, Progress progress) {
    try (var consumer = cluster.consumer(Map.of("auto.offset.reset", "earliest"))) {
      long beganNanos = System.nanoTime();
      consumer.assign(
          IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(topic, i)).toList());
      for (long read = 0; read < records; ) {
        int count = consumer.poll(POLL).size();
        if (count == 0) {
          throw new ToolFailure("only %d of %d records could be read".formatted(read, records));
        }
        read += count;
        progress.report(read, "records read", (double) read / records);
      }
      return (System.nanoTime() - beganNanos) / 1e9;
    }
  }

  private double megabytes(double seconds) {
    return Math.round((double) records * recordBytes / seconds / 1e5) / 10.0;
  }

  private static double ms(long[] sortedNanos, double share) {
    return Math.round(sortedNanos[(int) ((sortedNanos.length - 1) * share)] / 1e4) / 100.0;
  }
}
