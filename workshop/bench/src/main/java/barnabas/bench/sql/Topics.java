package barnabas.bench.sql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// The benchmark's input and result topics.
final class Topics implements AutoCloseable {
  static final String BROKER = "127.0.0.1:29092";
  static final int PARTITIONS = 4;

  /// Of users, and of items.
  private static final int KEYS = 10_000;

  private static final int PURCHASES = 3_000_000;
  private static final int ORDERS = 400_000;
  private static final Map<String, Integer> SIZES =
      Map.of("purchases", PURCHASES, "users", KEYS, "orders", ORDERS, "shipments", ORDERS);

  /// A committed offset may stand before the markers that end transactions.
  private static final int MARKERS_MAX = 4;

  private static final String NOTE = ",\"note\":\"" + "n".repeat(40) + "\"";
  private static final Pattern AMOUNT = Pattern.compile("(?i)\"amount\":(\\d+)");

  private final Admin admin = Admin.create(Map.of("bootstrap.servers", BROKER));

  static int records(Query query) {
    return query.inputs().stream().mapToInt(topic -> requireNonNull(SIZES.get(topic))).sum();
  }

  static KafkaProducer<String, String> producer() {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", BROKER, "batch.size", 128 << 10),
        new StringSerializer(),
        new StringSerializer());
  }

  /// A `read_committed` consumer at the start of a topic. It reads a character for each byte.
  static KafkaConsumer<String, String> consumer(String topic) {
    var bytes = new StringDeserializer();
    bytes.configure(Map.of("deserializer.encoding", ISO_8859_1.name()), false);
    var consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers", BROKER,
                "isolation.level", "read_committed",
                "auto.offset.reset", "earliest"),
            bytes,
            bytes);
    consumer.assign(partitions(topic));
    return consumer;
  }

  /// Writes the inputs, with timestamps one millisecond apart.
  void fill() throws InterruptedException, ExecutionException {
    for (String topic : List.of("purchases", "users", "orders", "shipments", "pings")) {
      create(topic);
    }
    long start = System.currentTimeMillis() - PURCHASES;
    var random = new Random(1);
    try (var producer = producer()) {
      for (int id = 0; id < PURCHASES; id++) {
        String user = "user" + random.nextInt(KEYS);
        String item = "\"item\":\"item" + random.nextInt(KEYS) + "\"";
        String purchase =
            "{\"id\":" + id + "," + item + ",\"amount\":" + random.nextInt(100) + NOTE + "}";
        String place = "{\"region\":\"region" + id % 50 + "\"}";
        var _ = producer.send(new ProducerRecord<>("purchases", null, start + id, user, purchase));
        if (id < ORDERS) {
          var _ = producer.send(new ProducerRecord<>("orders", null, start + id, user, purchase));
          var _ = producer.send(new ProducerRecord<>("shipments", null, start + id, user, place));
        }
        if (id < KEYS) {
          var _ = producer.send(new ProducerRecord<>("users", null, start - 1, "user" + id, place));
        }
      }
    }
  }

  void create(String topic) throws InterruptedException, ExecutionException {
    admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1))).all().get();
  }

  /// Whether a group has committed all of a query's inputs, and of its repartition topics.
  boolean isDone(String group, Query query) throws InterruptedException, ExecutionException {
    var committed = admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
    Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
    committed.keySet().forEach(partition -> wanted.put(partition, OffsetSpec.latest()));
    for (String input : query.inputs()) {
      partitions(input).forEach(partition -> wanted.put(partition, OffsetSpec.latest()));
    }
    for (var end : admin.listOffsets(wanted).all().get().entrySet()) {
      var offset = committed.get(end.getKey());
      if (offset == null || offset.offset() < end.getValue().offset() - MARKERS_MAX) {
        return false;
      }
    }
    return true;
  }

  /// The number of a result's rows, and the sum of their amounts. A table counts its final rows.
  static List<Long> summary(String topic, boolean table) {
    Map<Object, Long> amounts = new HashMap<>();
    try (var consumer = consumer(topic)) {
      Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
      while (ends.entrySet().stream().anyMatch(e -> consumer.position(e.getKey()) < e.getValue())) {
        for (var record : consumer.poll(Duration.ofMillis(100))) {
          Matcher amount = AMOUNT.matcher(record.value());
          if (!amount.find()) {
            throw new IllegalStateException("a result without an amount: " + record);
          }
          amounts.put(table ? record.key() : amounts.size(), Long.parseLong(amount.group(1)));
        }
      }
    }
    return List.of((long) amounts.size(), amounts.values().stream().mapToLong(it -> it).sum());
  }

  @Override
  public void close() {
    admin.close();
  }

  private static Collection<TopicPartition> partitions(String topic) {
    return IntStream.range(0, PARTITIONS).mapToObj(at -> new TopicPartition(topic, at)).toList();
  }
}
