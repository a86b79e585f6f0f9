package barnabas.copy.standby;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.admin.records.CheckedBatches;
import barnabas.client.Admin;
import barnabas.client.ClientSettings;
import barnabas.client.CommittedOffset;
import barnabas.client.CopyAdmin;
import barnabas.client.Delivery;
import barnabas.client.GroupMember;
import barnabas.client.Producer;
import barnabas.client.ProducerRecord;
import barnabas.client.ProducerSettings;
import barnabas.client.Reply;
import barnabas.client.TopicPartition;
import barnabas.client.Transactions;
import barnabas.copy.cluster.Endpoint;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimRandomness;
import barnabas.wire.CreateTopicsResponse;
import barnabas.wire.Uuid;
import barnabas.world.Loop;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// The applications of the model, on one simulated machine. Each starts again after any error.
///
/// Writers fill `input`, some in transactions. Two exactly-once stages copy it to `middle` and on
/// to `output`. The second also keeps the last value of each key in the compacted `table`, and
/// trims `middle` as Kafka Streams does. A third application copies `input` to `audit` without
/// transactions.
final class Applications {
  static final int PARTITIONS = 2;
  static final List<String> TOPICS = List.of("input", "middle", "output", "table", "audit");

  private static final int KEYS = 3;

  /// The values that were acknowledged or committed, with the world's time in ms.
  final Map<String, Long> acknowledged;

  boolean writes = true;

  private final SimNode machine;
  private final SimRandomness random;
  private final Loop loop;
  private final String servers;
  private int nextValue;

  Applications(SimNode machine, SimulatedCluster cluster, Map<String, Long> acknowledged) {
    this.machine = machine;
    this.random = machine.world().random().fork();
    this.loop = machine.loop("applications");
    this.servers = cluster.address();
    this.acknowledged = acknowledged;
  }

  /// A transaction's values are `NAME/COUNT/INDEX`.
  static String transactionOf(String value) {
    return value.substring(0, value.lastIndexOf('/'));
  }

  static int sizeOf(String transaction) {
    return Integer.parseInt(transaction.substring(transaction.lastIndexOf('/') + 1));
  }

  static String keyOf(String value) {
    return "key" + Math.floorMod(value.hashCode(), KEYS);
  }

  static void createTopics(Endpoint cluster) {
    for (String topic : TOPICS) {
      Map<String, String> configs =
          topic.equals("table")
              ? Map.of(
                  "cleanup.policy",
                  "compact",
                  "segment.ms",
                  "300",
                  "min.cleanable.dirty.ratio",
                  "0")
              : Map.of();
      cluster.<CreateTopicsResponse.CreatableTopicResult>ask(
          (one, reply) ->
              one.createTopic(topic, PARTITIONS, (short) -1, new TreeMap<>(configs), reply));
    }
  }

  void startWriters() {
    start("writer-1", true, instance -> instance.writeTransaction());
    start("writer-2", true, instance -> instance.writeTransaction());
    start("writer-3", false, instance -> instance.writePlain());
  }

  void startStages() {
    for (int index = 0; index < PARTITIONS; index++) {
      var input = new TopicPartition("input", index);
      var middle = new TopicPartition("middle", index);
      start("first-" + index, true, instance -> instance.resume(input, "middle"));
      start("second-" + index, true, instance -> instance.resume(middle, "output"));
      start("auditor-" + index, false, instance -> instance.resume(input, "audit"));
    }
  }

  void stop() {
    machine.kill();
  }

  private void start(String name, boolean isTransactional, Consumer<Instance> work) {
    loop.after(random.upTo(300), () -> new Instance(name, isTransactional, work).begin());
  }

  private final class Instance {
    private final String name;
    private final boolean isTransactional;
    private final Consumer<Instance> work;
    private final Producer producer;
    private final Admin admin;
    private boolean hasEnded;

    Instance(String name, boolean isTransactional, Consumer<Instance> work) {
      this.name = name;
      this.isTransactional = isTransactional;
      this.work = work;
      Map<String, String> settings = new TreeMap<>();
      settings.put("bootstrap.servers", servers);
      settings.put("request.timeout.ms", "3000");
      settings.put("socket.connection.setup.timeout.ms", "1000");
      admin = new Admin(loop, machine.network(), ClientSettings.of(settings));
      if (isTransactional) {
        settings.put("transactional.id", name);
        settings.put("transaction.timeout.ms", "20000");
        settings.put("transaction.version.max", random.chance(50) ? "2" : "0");
      }
      producer =
          new Producer(
              loop, machine.network(), machine.randomness(), ProducerSettings.of(settings));
    }

    void begin() {
      if (isTransactional) {
        producer.transactions().init(then(_ -> work.accept(this)));
      } else {
        work.accept(this);
      }
    }

    void writeTransaction() {
      int count = 1 + (int) random.upTo(3);
      String transaction = "%s.%d/%d".formatted(machine.name(), nextValue++, count);
      List<String> values = IntStream.range(0, count).mapToObj(i -> transaction + "/" + i).toList();
      Runnable next = () -> later(random.upTo(150), this::writeTransaction);
      Runnable end =
          () -> {
            if (random.chance(15)) {
              producer.transactions().abort(then(_ -> next.run()));
            } else {
              producer.transactions().commit(then(_ -> acknowledge(values, next)));
            }
          };
      if (writes) {
        producer
            .transactions()
            .begin(
                then(
                    _ -> {
                      values.forEach(each -> send("input", random.nextInt(PARTITIONS), each));
                      later(random.chance(5) ? 3_000 : random.upTo(30), end);
                    }));
      }
    }

    void writePlain() {
      String value = "%s.%d/1/0".formatted(machine.name(), nextValue++);
      if (writes) {
        send("input", random.nextInt(PARTITIONS), value);
        afterFlush(
            () -> acknowledge(List.of(value), () -> later(random.upTo(150), this::writePlain)));
      }
    }

    void resume(TopicPartition from, String to) {
      admin
          .groups()
          .committed(
              name,
              then(all -> poll(from, to, all.getOrDefault(from, CommittedOffset.of(0)).offset())));
    }

    private void poll(TopicPartition from, String to, long offset) {
      var position = new CopyAdmin.Position(Uuid.ZERO, offset, -1);
      new CopyAdmin(admin)
          .fetch(
              Map.of(from, position),
              new CopyAdmin.Limits(true, 500, 1 << 20, 0),
              then(
                  all -> {
                    assertThat(all.get(from).isOutOfRange())
                        .as("%s finds its offset %d in %s", name, offset, from)
                        .isFalse();
                    process(from, to, CheckedBatches.of(from, offset, all.get(from)));
                  }));
    }

    private void process(TopicPartition from, String to, CheckedBatches fetched) {
      List<String> values = ClusterContents.values(fetched);
      Runnable next = () -> poll(from, to, fetched.nextOffset());
      Map<TopicPartition, CommittedOffset> offsets =
          Map.of(from, CommittedOffset.of(fetched.nextOffset()));
      if (values.isEmpty()) {
        next.run();
      } else if (!isTransactional) {
        values.forEach(each -> send(to, random.nextInt(PARTITIONS), each));
        afterFlush(() -> admin.groups().commit(name, offsets, then(_ -> next.run())));
      } else {
        Transactions transactions = producer.transactions();
        Runnable commit = () -> transactions.commit(then(_ -> trim(from, next)));
        transactions.begin(
            then(
                _ -> {
                  values.forEach(each -> transform(from, to, each));
                  var member = new GroupMember(name, -1, "", null);
                  transactions.sendOffsets(member, offsets, then(_ -> commit.run()));
                }));
      }
    }

    private void transform(TopicPartition from, String to, String value) {
      if (to.equals("output")) {
        send(to, from.partition(), value);
        send("table", from.partition(), value);
      } else {
        send(to, random.nextInt(PARTITIONS), value);
      }
    }

    /// Only a committed offset that the coordinator shows is safe to trim to.
    private void trim(TopicPartition from, Runnable next) {
      if (!from.topic().equals("middle") || !random.chance(5)) {
        next.run();
        return;
      }
      admin
          .groups()
          .committed(
              name,
              then(
                  all -> {
                    long offset = all.getOrDefault(from, CommittedOffset.of(0)).offset();
                    admin.deleteRecords(Map.of(from, offset), then(_ -> next.run()));
                  }));
    }

    private void send(String topic, int partition, String value) {
      var record =
          new ProducerRecord(
              topic,
              partition,
              ProducerRecord.NOW,
              UTF_8.encode(keyOf(value)),
              UTF_8.encode(value),
              List.of());
      assertThat(producer.send(record, Delivery.of((_, _) -> {}, (_, _) -> restart()))).isTrue();
    }

    private void afterFlush(Runnable task) {
      producer.flush(() -> later(0, task));
    }

    private void acknowledge(List<String> values, Runnable next) {
      values.forEach(each -> acknowledged.put(each, machine.world().nanos() / 1_000_000));
      next.run();
    }

    private void later(long ms, Runnable task) {
      loop.after(
          ms,
          () -> {
            if (!hasEnded) {
              task.run();
            }
          });
    }

    private <T> Reply<T> then(Consumer<T> next) {
      return Reply.of(result -> later(0, () -> next.accept(result)), (_, _) -> restart());
    }

    private void restart() {
      if (!hasEnded) {
        hasEnded = true;
        loop.post(
            () -> {
              producer.abandon();
              admin.close();
              start(name, isTransactional, work);
            });
      }
    }
  }
}
