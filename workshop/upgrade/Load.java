import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Applications with Apache Kafka's client, which append what they see to files in the current
/// folder. Each line of input starts one. Any exception ends the process, since a rolling restart
/// must cause none.
final class Load {
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final int PAUSE_MS = 500;
  private static final int RECORDS_PER_TRANSACTION = 10;

  private String servers = "";

  void main(String[] arguments) {
    servers = arguments[0];
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) -> {
          Logger.getGlobal().log(Level.SEVERE, thread.getName(), failure);
          Runtime.getRuntime().halt(1);
        });
    for (String line = IO.readln(); line != null; line = IO.readln()) {
      String[] words = line.split(" ");
      Thread.ofPlatform().daemon().name(line).start(() -> run(words[0], words[1]));
    }
  }

  private void run(String kind, String name) {
    try {
      switch (kind) {
        case "write" -> write(name);
        case "copy" -> copy(name);
        case "work" -> work(name);
        case "read" -> read(name);
        default -> throw new IllegalArgumentException(kind);
      }
    } catch (IOException | InterruptedException failure) {
      throw new IllegalStateException(failure);
    }
  }

  /// Commits the ids from 0 on, until the file `stop` exists. Aborted records have the id -1.
  private void write(String topic) throws IOException, InterruptedException {
    var producer = producer("writer");
    for (int first = 0; !Files.exists(Path.of("stop")); first += RECORDS_PER_TRANSACTION) {
      if (first % 50 == 0) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, "" + first, event(-1)));
        producer.flush();
        producer.abortTransaction();
      }
      var events =
          IntStream.range(first, first + RECORDS_PER_TRANSACTION).mapToObj(Load::event).toList();
      producer.beginTransaction();
      events.forEach(event -> producer.send(new ProducerRecord<>(topic, event, event)));
      // So that a restart or a backup finds an open transaction.
      TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
      producer.commitTransaction();
      append("written", events);
    }
    append("stopped", List.of("true"));
  }

  /// Copies each event once, in a group of the given protocol.
  private void copy(String protocol) throws InterruptedException {
    String name = "copies_" + protocol;
    var producer = producer(name);
    var consumer = consumer(Map.of("group.id", name, "group.protocol", protocol));
    consumer.subscribe(List.of("events"));
    while (true) {
      var records = consumer.poll(POLL);
      if (!records.isEmpty()) {
        producer.beginTransaction();
        records.forEach(
            each -> producer.send(new ProducerRecord<>(name, each.key(), each.value())));
        producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
        TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
        producer.commitTransaction();
      }
    }
  }

  /// Releases a tenth of the events once, and rejects another tenth.
  private void work(String queue) throws IOException, InterruptedException {
    var settings = settings(Map.of("group.id", queue, "share.acknowledgement.mode", "explicit"));
    var worker =
        new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    worker.subscribe(List.of("events"));
    Set<String> confirmed = new HashSet<>();
    while (true) {
      Map<Integer, List<String>> finished = new HashMap<>();
      for (var each : worker.poll(POLL)) {
        if (confirmed.contains(each.value())) {
          throw new AssertionError("delivered after it was finished: " + each);
        }
        if (each.value().contains("\"K\":7") && each.deliveryCount().orElseThrow() == 1) {
          worker.acknowledge(each, AcknowledgeType.RELEASE);
        } else {
          boolean bad = each.value().contains("\"K\":3");
          worker.acknowledge(each, bad ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
          finished.computeIfAbsent(each.partition(), _ -> new ArrayList<>()).add(each.value());
        }
      }
      append(queue, finished.values().stream().flatMap(List::stream).toList());
      for (var answer : worker.commitSync().entrySet()) {
        if (answer.getValue().isEmpty()) {
          confirmed.addAll(finished.getOrDefault(answer.getKey().partition(), List.of()));
        }
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
    }
  }

  /// Reads the committed records of all topics that match, into a file for each.
  private void read(String pattern) throws IOException, InterruptedException {
    var consumer = consumer(Map.of("metadata.max.age.ms", 2_000));
    while (true) {
      consumer.assign(
          consumer.listTopics().values().stream()
              .flatMap(List::stream)
              .filter(each -> each.topic().matches(pattern))
              .map(each -> new TopicPartition(each.topic(), each.partition()))
              .toList());
      var records = consumer.poll(POLL);
      for (var partition : records.partitions()) {
        append(
            partition.topic(),
            records.records(partition).stream().map(ConsumerRecord::value).toList());
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
    }
  }

  private KafkaProducer<String, String> producer(String id) {
    var settings = settings(Map.of("transactional.id", id));
    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  private KafkaConsumer<String, String> consumer(Map<String, Object> own) {
    var settings = settings(own);
    settings.put("isolation.level", "read_committed");
    settings.put("auto.offset.reset", "earliest");
    settings.put("enable.auto.commit", false);
    settings.put("max.poll.records", 100_000);
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  private Map<String, Object> settings(Map<String, Object> own) {
    var settings = new HashMap<>(own);
    settings.put("bootstrap.servers", servers);
    return settings;
  }

  private static String event(int id) {
    return "{\"ID\":%d,\"K\":%d,\"TS\":%d}".formatted(id, id % 10, id + 2);
  }

  private static void append(String file, List<String> lines) throws IOException {
    Files.write(Path.of(file), lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }
}
