package barnabas.chaos;

import barnabas.chaos.process.BrokerProcess;
import barnabas.chaos.process.Plan;
import barnabas.chaos.process.Storage;
import barnabas.harness.Folders;
import barnabas.harness.Ports;
import barnabas.harness.Wait;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Fills a broker's disk with records, and frees it in three ways. On the full disk the broker must
/// reject writes with an error, serve every acknowledged record, and restart. Unlike in the
/// scenario FULL, only the broker writes to the disk, so it may not refuse a start. Needs root.
final class FullDiskCheck implements AutoCloseable {
  private static final int DISK_MIB = 96;
  private static final int REJECTED_ROUNDS = 8;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration RECOVERY = Duration.ofSeconds(15);
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final List<TopicPartition> PARTITIONS =
      IntStream.range(0, 4).mapToObj(index -> new TopicPartition("full", index)).toList();

  private final BrokerProcess broker;
  private final Map<String, Object> client;
  private final Admin admin;
  private final KafkaProducer<String, String> producer;
  private final String value;

  /// The keys of each partition's acknowledged records, by offset.
  private final List<TreeMap<Long, String>> acknowledged =
      PARTITIONS.stream().map(_ -> new TreeMap<Long, String>()).toList();

  private long sent;

  private FullDiskCheck(Plan plan, Storage disk, int recordBytes) throws IOException {
    int port = Ports.free();
    List<String> settings =
        List.of(
            "listeners=PLAINTEXT://127.0.0.1:" + port,
            "log.dirs=" + disk.data(),
            "log.segment.bytes=1048576",
            "log.segment.delete.delay.ms=1000");
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    broker =
        new BrokerProcess(
            List.of(plan.launcher()), address, settings, plan.folder().resolve("broker.log"));
    client = Map.of("bootstrap.servers", "127.0.0.1:" + port);
    admin = Admin.create(client);
    var unretried = new HashMap<>(client);
    unretried.putAll(Map.of("retries", 0, "linger.ms", 0));
    producer = new KafkaProducer<>(unretried, new StringSerializer(), new StringSerializer());
    value = "f".repeat(recordBytes);
  }

  /// @param recordBytes small records go through the journal, and large ones bypass it
  static void run(Plan plan, int recordBytes) throws Exception {
    System.out.println("the broker's log is in " + plan.folder());
    try (var disk = Storage.SmallDisk.mount(plan.folder(), DISK_MIB);
        var check = new FullDiskCheck(plan, disk, recordBytes)) {
      check.fillAndDelete();
      check.fillAndRestart(disk);
    }
    System.out.println("all checks passed");
    if (!Boolean.getBoolean("chaos.keep")) {
      Folders.delete(plan.folder());
    }
  }

  private void fillAndDelete() throws Exception {
    var topics =
        List.of(
            new NewTopic("full", PARTITIONS.size(), (short) 1),
            new NewTopic("other", 1, (short) 1));
    admin.createTopics(topics).all().get();
    for (int i = 0; i < 32; i++) {
      producer.send(new ProducerRecord<>("other", "o".repeat(500_000))).get();
    }
    fill();
    for (TopicPartition partition : PARTITIONS) {
      TreeMap<Long, String> keys = acknowledged.get(partition.partition());
      long middle = keys.lastKey() / 2;
      keys.headMap(middle).clear();
      admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(middle))).all().get();
    }
    requireWrites("after DeleteRecords");
    admin.deleteTopics(List.of("other")).all().get();
    requireWrites("after DeleteTopics");
  }

  private void fillAndRestart(Storage.SmallDisk disk) throws Exception {
    fill();
    broker.stop();
    restart("on the full disk after a clean stop");
    restart("on the full disk after SIGKILL");
    disk.resize(2 * DISK_MIB);
    requireWrites("on the larger disk");
    restart("on the larger disk after SIGKILL");
  }

  private void fill() throws InterruptedException, IOException {
    for (int rejected = 0; rejected < REJECTED_ROUNDS; ) {
      rejected = writeToEach() == 0 ? rejected + 1 : 0;
    }
    requireRecords("on the full disk");
  }

  private void restart(String when) throws IOException {
    broker.node().kill();
    broker.startAgain();
    requireRecords(when);
  }

  /// Returns the number of partitions that accept a record.
  private int writeToEach() throws InterruptedException {
    int accepted = 0;
    for (int index = 0; index < PARTITIONS.size(); index++) {
      var record = new ProducerRecord<>("full", index, "key-" + sent++, value);
      try {
        if (acknowledged.get(index).put(producer.send(record).get().offset(), record.key())
            != null) {
          throw new Violation("an offset is assigned once", record.key());
        }
        accepted++;
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof KafkaStorageException)) {
          throw new Violation("a full disk causes a clean error", String.valueOf(e.getCause()));
        }
      }
    }
    return accepted;
  }

  private void requireWrites(String when) throws InterruptedException, IOException {
    if (!Wait.poll(RECOVERY, PAUSE, () -> writeToEach() == PARTITIONS.size())) {
      throw new Violation("writes resume when there is space", "rejected " + when);
    }
    requireRecords(when);
  }

  private void requireRecords(String when) throws IOException {
    if (broker.awaitServing(TIMEOUT.toMillis()) < 0) {
      throw new Violation("the broker serves " + when, broker.node().output());
    }
    try (var consumer =
        new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
      for (TopicPartition partition : PARTITIONS) {
        var missing = new TreeMap<>(acknowledged.get(partition.partition()));
        consumer.assign(List.of(partition));
        consumer.seek(partition, missing.firstKey());
        Wait.Condition<RuntimeException> allRead =
            () -> {
              consumer.poll(PAUSE).forEach(record -> missing.remove(record.offset(), record.key()));
              return missing.isEmpty();
            };
        if (!Wait.poll(RECOVERY, Duration.ZERO, allRead)) {
          throw new Violation(
              "acknowledged records are readable " + when,
              partition + " lacks " + missing.firstEntry());
        }
      }
    }
    System.out.println(acknowledged.stream().mapToInt(Map::size).sum() + " records read " + when);
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
    admin.close(Duration.ZERO);
    broker.node().kill();
  }
}
