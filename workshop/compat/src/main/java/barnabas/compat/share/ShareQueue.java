package barnabas.compat.share;

import static barnabas.compat.harness.JavaCluster.bytes;
import static barnabas.compat.harness.Scenarios.await;
import static barnabas.compat.harness.Scenarios.equal;
import static java.util.Objects.requireNonNull;

import barnabas.compat.harness.ClusterView;
import barnabas.compat.harness.DynamicConfigs;
import barnabas.compat.harness.JavaCluster;
import barnabas.harness.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// A topic of one partition, and a share group of the same name that begins at its start.
public final class ShareQueue implements AutoCloseable {
  private final ClusterView cluster;
  private final Admin admin;
  private final String name;
  private final List<ShareWorker> workers = new ArrayList<>();

  /// @param configs of the group, as `key=value`
  public ShareQueue(ClusterView cluster, String name, String... configs) throws Exception {
    this.cluster = cluster;
    this.name = cluster.ledTopic(name);
    admin = cluster.topics().admin();
    configure("share.auto.offset.reset=earliest");
    for (String config : configs) {
      configure(config);
    }
  }

  public String name() {
    return name;
  }

  /// Writes the numbers from `from` to before `to` as one batch.
  public void write(int from, int to) {
    write(from, to, "none");
  }

  void write(int from, int to, String compression) {
    try (var producer =
        cluster.topics().producer(Map.of("linger.ms", 5000, "compression.type", compression))) {
      write(producer, from, to);
    }
  }

  void write(Producer<byte[], byte[]> producer, int from, int to) {
    for (int number = from; number < to; number++) {
      var _ = producer.send(new ProducerRecord<>(name, 0, bytes("key"), bytes(number)));
    }
    producer.flush();
  }

  /// Adds a second partition with one number.
  void addPartition(int number) throws Exception {
    join(admin.createPartitions(Map.of(name, NewPartitions.increaseTo(2))).all());
    var record = new ProducerRecord<>(name, 1, bytes("key"), bytes(number));
    cluster.topics().produce(List.of(record), Map.of());
  }

  /// Waits until the group has this many unfinished records (KIP-1226).
  public void awaitLag(long lag) {
    Wait.poll(JavaCluster.DEADLINE, Duration.ofMillis(50), () -> lag() == lag);
    equal(lag(), lag);
  }

  Admin admin() {
    return admin;
  }

  TopicPartition partition() {
    return new TopicPartition(name, 0);
  }

  /// Sets a config of the group, and waits until the broker reports it.
  void configure(String config) {
    var resource = new ConfigResource(ConfigResource.Type.GROUP, name);
    String[] parts = config.split("=", 2);
    join(DynamicConfigs.set(admin, resource, Map.of(parts[0], parts[1])));
    await(
        config,
        () -> {
          var configs = join(admin.describeConfigs(List.of(resource)).all());
          return parts[1].equals(requireNonNull(configs.get(resource)).get(parts[0]).value());
        });
  }

  /// A subscribed member that acknowledges explicitly, unless the settings say otherwise. It is
  /// closed with the queue.
  ShareWorker worker(Map<String, ?> settings) {
    var all = new HashMap<String, Object>();
    all.put("bootstrap.servers", cluster.bootstrap());
    all.put("group.id", name);
    all.put("fetch.max.wait.ms", JavaCluster.FETCH_WAIT_MS);
    all.put("share.acknowledgement.mode", "explicit");
    all.putAll(settings);
    workers.add(new ShareWorker(all, name));
    return workers.getLast();
  }

  ShareWorker worker() {
    return worker(Map.of());
  }

  ShareGroupDescription describe() {
    return requireNonNull(join(admin.describeShareGroups(List.of(name)).all()).get(name));
  }

  /// Null if the group has none.
  @Nullable SharePartitionOffsetInfo offset() {
    var all = admin.listShareGroupOffsets(Map.of(name, new ListShareGroupOffsetsSpec()));
    return join(all.partitionsToOffsetInfo(name)).get(partition());
  }

  @Override
  public void close() {
    workers.forEach(ShareWorker::close);
    admin.close();
  }

  private long lag() {
    SharePartitionOffsetInfo offset = offset();
    return offset == null ? -1 : offset.lag().orElse(-1L);
  }

  private static <T> T join(KafkaFuture<T> future) {
    return future.toCompletionStage().toCompletableFuture().join();
  }
}
