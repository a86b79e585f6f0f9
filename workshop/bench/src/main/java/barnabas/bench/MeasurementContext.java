package barnabas.bench;

import barnabas.bench.load.Requests;
import barnabas.bench.load.Responses;
import barnabas.bench.load.Turns;
import barnabas.harness.Program;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The context of one measurement: the running broker and the durations.
///
/// @param address of its plain listener
/// @param tls null unless the load is to come over TLS
/// @param machine the machine's baseline, measured just before; see `MachineBaseline`
record MeasurementContext(
    Contender contender,
    BrokerProcess broker,
    InetSocketAddress address,
    @Nullable Tls tls,
    Map<String, Double> machine,
    Meter meter,
    Retention retention,
    Timing timing,
    Options options) {

  private static final double UP_SECONDS_MAX = 180;
  private static final long RETRY_NANOS = 2_000_000;

  Turns turns() {
    return options.turns();
  }

  Path dataFolder() {
    return meter.dataFolders().getFirst();
  }

  double warmSeconds() {
    return timing.warmSeconds();
  }

  double seconds() {
    return timing.seconds();
  }

  /// As Kafka's clients want it.
  String bootstrapServers() {
    return address.getHostString() + ":" + address.getPort();
  }

  /// Creates a topic, and waits until each of its partitions has accepted a record.
  void create(String topic, int partitions, Map<String, String> configs) throws IOException {
    until(Requests.createTopic(topic, partitions, configs), Responses::created);
    awaitWritable(topic, partitions);
  }

  /// Waits until each partition has accepted a record.
  void awaitWritable(String topic, int partitions) throws IOException {
    until(Requests.produce(topic, 0, partitions, Requests.batch(1, 100)), Responses::produced);
  }

  /// By partition, the earliest or the latest offset.
  long[] offsets(String topic, int partitions, OffsetSpec which)
      throws IOException, InterruptedException {
    List<TopicPartition> all =
        IntStream.range(0, partitions).mapToObj(index -> new TopicPartition(topic, index)).toList();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers()))) {
      var found =
          admin
              .listOffsets(all.stream().collect(Collectors.toMap(each -> each, _ -> which)))
              .all()
              .get();
      return all.stream()
          .mapToLong(each -> Objects.requireNonNull(found.get(each)).offset())
          .toArray();
    } catch (ExecutionException refused) {
      throw new IOException(refused);
    }
  }

  /// Creates a topic with [Retention], and fills it if the measurement is sustained.
  void createFilled(String topic, int partitions) throws IOException, InterruptedException {
    create(topic, partitions, retention.topicConfigs(partitions));
    if (timing.isSustained()) {
      Retention.fill(address, topic, 0, partitions, retention.bytes());
      if (!retention.fillClosesSegments(partitions)) {
        // Apache Kafka syncs a segment when it closes it. Here the whole fill is still dirty, and
        // its write-back would be charged to the measurement.
        settle();
      }
    }
  }

  /// Creates a topic, and waits until each of its partitions has a leader. Otherwise Apache Kafka
  /// may reject a producer's first batch and accept the second, after which the first is
  /// permanently out of order.
  void createEmpty(String topic, int partitions, Map<String, String> configs) throws IOException {
    until(Requests.createTopic(topic, partitions, configs), Responses::created);
    until(Requests.fetch(topic, partitions, 0, 1), answer -> Responses.fetched(answer, 0));
  }

  /// The size of a topic's first partition.
  long sizeBytes(String topic) throws IOException {
    var size = new AtomicLong();
    once(Requests.describeSize(topic), answer -> size.set(Responses.size(answer)));
    return size.get();
  }

  static void pause(double seconds) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep((long) (seconds * 1_000));
  }

  void once(ByteBuffer request, Consumer<ByteBuffer> verify) throws IOException {
    Load.exchange(address, request, 1, verify);
  }

  /// Waits until the page cache is flushed, so that earlier writes do not affect the measurement.
  static void settle() throws IOException, InterruptedException {
    Program.output("sync");
  }

  /// Asks again and again: the broker may be starting, or have no leader for the topic yet.
  private void until(ByteBuffer request, Consumer<ByteBuffer> verify) throws IOException {
    long began = System.nanoTime();
    while (true) {
      try {
        once(request, verify);
        return;
      } catch (IOException | IllegalStateException notYet) {
        if (!broker.isAlive() || System.nanoTime() - began > UP_SECONDS_MAX * 1e9) {
          throw new IOException("the broker does not respond: " + notYet.getMessage(), notYet);
        }
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }
}
