package barnabas.bench.tier;

import barnabas.bench.load.LeanProducer;
import barnabas.harness.Wait;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// A topic on broker 1, filled with 15-KiB batches.
record BenchTopic(InetSocketAddress broker, Admin admin, String name, int partitions) {
  private static final Duration PATIENCE = Duration.ofMinutes(15);
  private static final int RECORD_BYTES = 1_015;

  static final Map<String, String> REMOTE =
      Map.of("remote.storage.enable", "true", "segment.bytes", "" + (128 << 20));

  BenchTopic create(Map<String, String> configs) throws Exception {
    Map<Integer, List<Integer>> replicas =
        IntStream.range(0, partitions)
            .boxed()
            .collect(Collectors.toMap(each -> each, _ -> List.of(1)));
    admin.createTopics(List.of(new NewTopic(name, replicas).configs(configs))).all().get();
    Wait.until(name + " is known", PATIENCE, () -> admin.listTopics().names().get().contains(name));
    var _ = offsets(OffsetSpec.latest());
    return this;
  }

  String servers() {
    return broker.getHostString() + ":" + broker.getPort();
  }

  LeanProducer producer(double bytesPerSecond) {
    return new LeanProducer(
        List.of(broker),
        name,
        new LeanProducer.Shape(partitions, 4, 15, RECORD_BYTES, bytesPerSecond));
  }

  void fill(double bytes, double bytesPerSecond) {
    try (LeanProducer producer = producer(bytesPerSecond)) {
      Wait.until(name + " is filled", PATIENCE, () -> producer.bytes() >= bytes);
    }
  }

  void deleteLocalCopy() throws InterruptedException, ExecutionException {
    var change =
        new AlterConfigOp(new ConfigEntry("local.retention.ms", "1000"), AlterConfigOp.OpType.SET);
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, name), List.of(change)))
        .all()
        .get();
    long[] ends = offsets(OffsetSpec.latest());
    Wait.until(
        name + " is only remote",
        PATIENCE,
        () -> Arrays.equals(offsets(OffsetSpec.earliestLocal()), ends));
  }

  /// Reads all records with Kafka's consumer, and checks that no offset is skipped.
  ///
  /// @return the size of their values
  long readAll() {
    var bytes = new ByteArrayDeserializer();
    long[] ends = offsets(OffsetSpec.latest());
    long[] next = new long[partitions];
    long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
    try (var consumer =
        new KafkaConsumer<>(
            Map.<String, Object>of("bootstrap.servers", servers(), "auto.offset.reset", "none"),
            bytes,
            bytes)) {
      consumer.assign(all());
      all().forEach(each -> consumer.seek(each, 0));
      while (!Arrays.equals(next, ends)) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          if (record.offset() != next[record.partition()]++) {
            throw new IllegalStateException(name + " skips to offset " + record.offset());
          }
        }
        if (System.nanoTime() - deadlineNanos > 0) {
          throw new IllegalStateException(name + " was read only up to " + Arrays.toString(next));
        }
      }
    }
    return LongStream.of(ends).sum() * RECORD_BYTES;
  }

  long[] offsets(OffsetSpec spec) {
    var found =
        admin
            .listOffsets(all().stream().collect(Collectors.toMap(each -> each, _ -> spec)))
            .all()
            .toCompletionStage()
            .toCompletableFuture()
            .join();
    return all().stream()
        .mapToLong(each -> Objects.requireNonNull(found.get(each)).offset())
        .toArray();
  }

  private List<TopicPartition> all() {
    return IntStream.range(0, partitions).mapToObj(each -> new TopicPartition(name, each)).toList();
  }
}
