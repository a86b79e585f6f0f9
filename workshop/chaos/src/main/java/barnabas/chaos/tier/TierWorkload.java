package barnabas.chaos.tier;

import barnabas.chaos.process.Pause;
import barnabas.chaos.process.Statistics;
import barnabas.harness.Wait;
import barnabas.sim.check.Violation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// A transactional producer, and a consumer that replays the topic from offset 0 again and again.
/// Each has a thread; the check's thread reads their histories once they have stopped.
final class TierWorkload {
  static final String TOPIC = "history";

  /// Only the last one has records deleted, so the consumer replays the others.
  static final List<TopicPartition> PARTITIONS =
      IntStream.range(0, 3).mapToObj(index -> new TopicPartition(TOPIC, index)).toList();

  private static final int VALUE_BYTES = 16_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final String bootstrap;
  private final Statistics figures;
  private final SplittableRandom random;
  private final List<List<Stored>> committed = new ArrayList<>();
  private final List<List<Stored>> inDoubt = new ArrayList<>();
  private final FutureTask<Long> writer = new FutureTask<>(this::write);
  private final FutureTask<List<List<Stored>>> reader = new FutureTask<>(this::replay);
  private volatile boolean stopping;
  private long nextId;

  TierWorkload(String bootstrap, long seed, Statistics figures) {
    this.bootstrap = bootstrap;
    this.random = new SplittableRandom(seed);
    this.figures = figures;
    Thread.ofPlatform().daemon().start(writer);
    Thread.ofPlatform().daemon().start(reader);
  }

  /// Writes records that no check reads to another topic.
  void fill(String topic) throws Exception {
    try (var producer = producer(Map.of())) {
      for (int id = 0; id < 100; id++) {
        producer.send(new ProducerRecord<>(topic, value(id))).get();
      }
    }
  }

  void stop() throws Exception {
    stopping = true;
    figures.count("records sent", writer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    figures.count(
        "replays of a partition", reader.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).size());
    figures.count("transactions committed", committed.size());
    figures.count("transactions in doubt", inDoubt.size());
  }

  /// Compares each partition with the committed transactions, and with all earlier replays.
  ///
  /// @param startOffset of the last partition
  void verify(long startOffset) throws Exception {
    List<List<Stored>> logs =
        PARTITIONS.stream()
            .map(each -> read(each, each.equals(PARTITIONS.getLast()) ? startOffset : 0))
            .toList();
    inDoubt.stream()
        .filter(records -> logs.getFirst().contains(records.getFirst()))
        .forEach(committed::add);
    for (TopicPartition partition : PARTITIONS) {
      List<Stored> expected =
          committed.stream()
              .flatMap(List::stream)
              .filter(each -> each.partition == partition.partition())
              .filter(each -> !partition.equals(PARTITIONS.getLast()) || each.offset >= startOffset)
              .sorted(Comparator.comparingLong(Stored::id))
              .toList();
      requireEqual(
          "the log has exactly the committed records", expected, logs.get(partition.partition()));
      figures.count("records verified", expected.size());
    }
    for (List<Stored> replay : reader.get()) {
      List<Stored> log = logs.get(replay.getFirst().partition);
      requireEqual(
          "a replay is a prefix of the log", log.stream().limit(replay.size()).toList(), replay);
    }
  }

  /// The last producer also ends the transaction that an earlier one has left open.
  private long write() throws InterruptedException {
    while (true) {
      try (var producer = producer(Map.of("transactional.id", TOPIC))) {
        producer.initTransactions();
        while (!stopping) {
          transact(producer);
          Pause.ms(100);
        }
        return nextId;
      } catch (KafkaException | ExecutionException e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
          if (cause instanceof InvalidTxnStateException) {
            throw new Violation("a correct producer gets no INVALID_TXN_STATE", cause.toString());
          }
        }
        System.out.println("the producer is replaced: " + e);
      }
    }
  }

  private void transact(KafkaProducer<byte[], byte[]> producer)
      throws ExecutionException, InterruptedException {
    producer.beginTransaction();
    List<Stored> records = new ArrayList<>();
    for (int i = 0, count = random.nextInt(1, 20); i < count; i++) {
      int partition = i % PARTITIONS.size();
      long id = nextId++;
      long offset =
          producer.send(new ProducerRecord<>(TOPIC, partition, null, value(id))).get().offset();
      records.add(new Stored(partition, offset, id));
    }
    if (random.nextInt(3) == 0) {
      producer.abortTransaction();
    } else {
      inDoubt.add(records);
      producer.commitTransaction();
      committed.add(inDoubt.removeLast());
    }
  }

  private List<List<Stored>> replay() throws InterruptedException {
    List<List<Stored>> replays = new ArrayList<>();
    for (int turn = 0; !stopping; turn++) {
      replays.add(read(PARTITIONS.get(turn % (PARTITIONS.size() - 1)), 0));
      Pause.ms(500);
    }
    replays.removeIf(List::isEmpty);
    return replays;
  }

  /// Any error that reaches the application fails the check, such as a reset of the position.
  private List<Stored> read(TopicPartition partition, long offset) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            bootstrap,
            "auto.offset.reset",
            "none",
            "isolation.level",
            "read_committed",
            "fetch.max.wait.ms",
            100);
    List<Stored> records = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, offset);
      long end = Collections.max(consumer.endOffsets(List.of(partition), TIMEOUT).values());
      Wait.until(
          "the end of " + partition,
          TIMEOUT,
          () -> {
            for (var record : consumer.poll(Duration.ofMillis(200))) {
              var stored =
                  new Stored(
                      record.partition(),
                      record.offset(),
                      ByteBuffer.wrap(record.value()).getLong());
              if (!Arrays.equals(record.value(), value(stored.id))) {
                throw new Violation("records are intact", stored.toString());
              }
              records.add(stored);
            }
            return consumer.position(partition, TIMEOUT) >= end;
          });
    }
    return records;
  }

  private KafkaProducer<byte[], byte[]> producer(Map<String, Object> own) {
    Map<String, Object> settings = new HashMap<>(own);
    settings.putAll(Map.of("bootstrap.servers", bootstrap, "linger.ms", 0));
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  private static byte[] value(long id) {
    byte[] value = new byte[VALUE_BYTES];
    new SplittableRandom(id).nextBytes(value);
    return ByteBuffer.wrap(value).putLong(id).array();
  }

  private static void requireEqual(String promise, List<Stored> expected, List<Stored> found) {
    int index = Arrays.mismatch(expected.toArray(), found.toArray());
    if (index >= 0) {
      throw new Violation(
          promise,
          "expected %s, found %s"
              .formatted(
                  expected.stream().skip(index).limit(3).toList(),
                  found.stream().skip(index).limit(3).toList()));
    }
  }

  private record Stored(int partition, long offset, long id) {}
}
