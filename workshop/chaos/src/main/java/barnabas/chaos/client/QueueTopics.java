package barnabas.chaos.client;

import barnabas.chaos.process.ScenarioContext;
import barnabas.record.DeadLetterHeaders;
import barnabas.record.DueTime;
import barnabas.record.Header;
import barnabas.record.Record;
import barnabas.sim.check.Violation;
import barnabas.sim.ports.SimNode;
import barnabas.sim.queue.Place;
import barnabas.sim.queue.QueueContents;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/// Reads a queue's topic and its dead letters, which are the scenario's first and last topic. It
/// compares the records with those that producers and workers saw. Shared by their threads.
public final class QueueTopics {
  private static final String PROMISE = "an offset has one record for ever";
  private static final long READ_TIMEOUT_NANOS = 120_000_000_000L;

  private final ScenarioContext context;
  private final Map<Place, ByteBuffer> seen = new ConcurrentHashMap<>();

  public QueueTopics(ScenarioContext context) {
    this.context = context;
  }

  /// Notes a value that was acknowledged to a producer, or delivered to a worker.
  void saw(String client, Place place, byte[] value) {
    ByteBuffer before = seen.putIfAbsent(place, ByteBuffer.wrap(value));
    if (before != null && !before.equals(ByteBuffer.wrap(value))) {
      context
          .witness()
          .reportViolation(new Violation(PROMISE, client + " sees another value at " + place));
    }
  }

  /// Reads both topics, after the queue has finished all records.
  public QueueContents contents() {
    SortedMap<Place, Record> records = new TreeMap<>();
    for (var each : read(context.topics().getFirst())) {
      records.put(new Place(each.partition(), each.offset()), record(each));
    }
    seen.forEach(
        (place, value) -> {
          if (!(records.get(place) instanceof Record stored && value.equals(stored.value()))) {
            throw new Violation(PROMISE, "the topic lacks the value that was seen at " + place);
          }
        });
    SortedMap<Place, List<Record>> letters = new TreeMap<>();
    for (var letter : read(context.topics().getLast())) {
      var origin =
          new Place(
              (int) number(letter, DeadLetterHeaders.PARTITION),
              number(letter, DeadLetterHeaders.OFFSET));
      letters.computeIfAbsent(origin, _ -> new ArrayList<>()).add(record(letter));
    }
    return new QueueContents(records, new TreeMap<>(), letters);
  }

  private List<ConsumerRecord<byte[], byte[]>> read(ScenarioContext.Topic topic) {
    List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
    List<TopicPartition> partitions = CommittedReader.partitions(topic);
    try (var consumer =
        new KafkaConsumer<>(
            AdminWorkload.settings(context.bootstrap(), "final"),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      FinalRead.pollUpTo(
          consumer, consumer.endOffsets(partitions), READ_TIMEOUT_NANOS, records::add);
    }
    return records;
  }

  /// The checkers count from the simulator's first wall time, so a due time is shifted to that.
  private Record record(ConsumerRecord<byte[], byte[]> read) {
    List<Header> headers = new ArrayList<>();
    if (read.headers().lastHeader(DueTime.HEADER) != null) {
      long afterMs = number(read, DueTime.HEADER) - context.witness().begunMs();
      headers.add(DueTime.header(SimNode.WALL_START_MS + afterMs));
    }
    return new Record(
        read.offset(), read.timestamp(), buffer(read.key()), buffer(read.value()), headers);
  }

  private static @Nullable ByteBuffer buffer(byte @Nullable [] bytes) {
    return bytes == null ? null : ByteBuffer.wrap(bytes);
  }

  private static long number(ConsumerRecord<byte[], byte[]> record, String name) {
    var header = record.headers().lastHeader(name);
    if (header == null) {
      throw new Violation("a dead letter names its record", record + " lacks " + name);
    }
    return Long.parseLong(new String(header.value(), StandardCharsets.UTF_8));
  }
}
