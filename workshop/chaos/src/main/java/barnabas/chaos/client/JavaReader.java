package barnabas.chaos.client;

import barnabas.chaos.process.Library;
import barnabas.chaos.process.ScenarioContext;
import barnabas.client.TopicPartition;
import barnabas.sim.history.Values;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// A Java consumer that is assigned all partitions of one topic. Each client instance starts at the
/// beginning, or at an offset that an earlier instance has reached.
public final class JavaReader extends RestartingWorkload {
  private static final Duration POLL = Duration.ofMillis(200);

  private final ScenarioContext.Topic topic;
  private final Map<TopicPartition, Long> next = new ConcurrentHashMap<>();

  JavaReader(
      ScenarioContext context, String name, ScenarioContext.Topic topic, SplittableRandom random) {
    super(context, name, random);
    this.topic = topic;
  }

  @Override
  void runInstance(String session) {
    long end = instanceEndNanos(5_000, 60_000);
    Map<String, Object> settings = settings(context.bootstrap(), session, random);
    settings.putAll(context.racks().consumerSettings(session, Library.JAVA, random));
    try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(settings)) {
      begin(consumer, session);
      while (!isOver(end)) {
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
          read(context, session, record);
        }
        consumer.assignment().forEach(p -> next.put(of(p), consumer.position(p)));
      }
    }
  }

  private void begin(KafkaConsumer<byte[], byte[]> consumer, String session) {
    List<org.apache.kafka.common.TopicPartition> partitions = CommittedReader.partitions(topic);
    consumer.assign(partitions);
    consumer.seekToBeginning(partitions);
    for (org.apache.kafka.common.TopicPartition partition : partitions) {
      context.witness().began(session, of(partition));
      long known = next.getOrDefault(of(partition), 0L);
      if (known > 0 && random.nextBoolean()) {
        consumer.seek(partition, random.nextLong(known));
      }
      next.remove(of(partition));
    }
  }

  /// Reports a consumed record.
  ///
  /// @return its id
  static long read(ScenarioContext context, String reader, ConsumerRecord<byte[], byte[]> record) {
    TopicPartition place = new TopicPartition(record.topic(), record.partition());
    long id = id(record);
    context.witness().read(reader, place, record.offset(), id);
    return id;
  }

  /// The id in a record's value, whose bytes are verified.
  static long id(ConsumerRecord<byte[], byte[]> record) {
    String where = record.topic() + "-" + record.partition() + " " + record.offset();
    return Values.id(record.value() == null ? null : ByteBuffer.wrap(record.value()), where);
  }

  public static TopicPartition of(org.apache.kafka.common.TopicPartition partition) {
    return new TopicPartition(partition.topic(), partition.partition());
  }

  static Map<String, Object> settings(String bootstrap, String session, SplittableRandom random) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", bootstrap);
    settings.put("client.id", session);
    settings.put("key.deserializer", ByteArrayDeserializer.class);
    settings.put("value.deserializer", ByteArrayDeserializer.class);
    settings.put("enable.auto.commit", false);
    settings.put("auto.offset.reset", "earliest");
    settings.put("max.poll.records", 1 + random.nextInt(800));
    settings.put("fetch.min.bytes", 1 << random.nextInt(13));
    settings.put("fetch.max.wait.ms", 20 + random.nextInt(400));
    settings.put("max.partition.fetch.bytes", 16_000 << random.nextInt(7));
    settings.put("request.timeout.ms", 4_000);
    settings.put("default.api.timeout.ms", 20_000);
    settings.put("retry.backoff.ms", 20);
    settings.put("retry.backoff.max.ms", 200);
    settings.put("reconnect.backoff.ms", 20);
    settings.put("reconnect.backoff.max.ms", 200);
    return settings;
  }

  @Override
  public boolean done(Map<TopicPartition, Long> ends) {
    return IntStream.range(0, topic.partitions())
        .mapToObj(index -> new TopicPartition(topic.name(), index))
        .allMatch(p -> next.getOrDefault(p, -1L) >= ends.getOrDefault(p, 0L));
  }
}
