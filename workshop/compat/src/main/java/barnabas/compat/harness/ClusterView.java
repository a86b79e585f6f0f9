package barnabas.compat.harness;

import static barnabas.compat.harness.JavaCluster.text;
import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// Reads a cluster's offsets, records and configs, so that a scenario can verify what an
/// application did.
public final class ClusterView {

  private static final Map<String, Object> COMMITTED = Map.of("isolation.level", "read_committed");

  private final JavaCluster cluster;

  public ClusterView(String bootstrap, String prefix) {

    this.cluster = new JavaCluster(bootstrap, prefix);
  }

  public JavaCluster topics() {
    return cluster;
  }

  public String bootstrap() {
    return cluster.bootstrap();
  }

  /// Creates a topic of one partition, and waits until its leader responds.
  public String ledTopic(String name) throws Exception {
    String topic = cluster.topic(name, 1);
    try (var consumer = cluster.consumer("contents", Map.of("allow.auto.create.topics", false))) {
      consumer.endOffsets(List.of(new TopicPartition(topic, 0)));
    }
    return topic;
  }

  /// Offsets of all partitions of a topic.
  public Map<TopicPartition, Long> offsets(String topic, OffsetSpec which)
      throws ExecutionException, InterruptedException {
    try (Admin admin = cluster.admin()) {
      int partitions =
          requireNonNull(admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic))
              .partitions()
              .size();
      var asked = new TreeMap<TopicPartition, OffsetSpec>(ClusterView::byPartition);
      for (int i = 0; i < partitions; i++) {
        asked.put(new TopicPartition(topic, i), which);
      }
      var offsets = new TreeMap<TopicPartition, Long>(ClusterView::byPartition);
      for (Map.Entry<TopicPartition, ListOffsetsResultInfo> one :
          admin.listOffsets(asked).all().get().entrySet()) {
        offsets.put(one.getKey(), one.getValue().offset());
      }
      return offsets;
    }
  }

  /// An application's committed records in a topic.
  public Map<TopicPartition, Long> committed(String id, String topic)
      throws ExecutionException, InterruptedException {
    try (Admin admin = cluster.admin()) {
      var committed = new TreeMap<TopicPartition, Long>(ClusterView::byPartition);
      admin
          .listConsumerGroupOffsets(cluster.named(id))
          .partitionsToOffsetAndMetadata()
          .get()
          .forEach(
              (partition, offset) -> {
                if (partition.topic().equals(topic)) {
                  committed.put(partition, offset.offset());
                }
              });
      return committed;
    }
  }

  /// Waits until an application has committed all that a topic holds. Nothing is committed of a
  /// partition that was always empty.
  public void awaitCommitted(String id, String topic) throws Exception {
    Scenarios.await(
        id + " to commit all of " + topic,
        () -> {
          Map<TopicPartition, Long> held = offsets(topic, OffsetSpec.latest());
          held.values().removeIf(end -> end == 0);
          return held.equals(committed(id, topic));
        });
  }

  /// The values of some settings of a topic.
  public Map<String, String> settings(String topic, String... names)
      throws ExecutionException, InterruptedException {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    try (Admin admin = cluster.admin()) {
      var all = requireNonNull(admin.describeConfigs(List.of(resource)).all().get().get(resource));
      var settings = new LinkedHashMap<String, String>();
      for (String name : names) {
        settings.put(name, all.get(name).value());
      }
      return settings;
    }
  }

  /// All that a topic holds for read_committed, each partition's records in order. Waits for the
  /// transactions that are open.
  public List<ConsumerRecord<byte[], byte[]>> contents(String topic)
      throws ExecutionException, InterruptedException {
    return contents(topic, COMMITTED);
  }

  /// The values of [#contents], as text.
  public List<String> values(String topic) throws ExecutionException, InterruptedException {
    return contents(topic).stream().map(record -> text(record.value())).toList();
  }

  /// Counts the records of aborted transactions in a topic that has no writers any more.
  public int abortedCount(String topic) throws ExecutionException, InterruptedException {
    return contents(topic, Map.of()).size() - contents(topic).size();
  }

  /// Waits until read_committed returns this many records of a topic.
  public void awaitReadable(String topic, int count)
      throws ExecutionException, InterruptedException {
    try (var consumer = cluster.consumer("contents", COMMITTED)) {
      consumer.assign(offsets(topic, OffsetSpec.latest()).keySet());
      var read = new AtomicInteger();
      Scenarios.await(
          count + " committed records in " + topic,
          Scenarios.RECOVERY_S,
          () -> read.addAndGet(consumer.poll(Duration.ofMillis(100)).count()) >= count);
    }
  }

  /// Gives an application input until its output topic has records of an open transaction.
  public void feedUntilOpen(String topic, Scenarios.Scenario feed) throws Exception {
    long deadline = System.nanoTime() + JavaCluster.DEADLINE.toNanos();
    try (var consumer = cluster.consumer("contents", COMMITTED)) {
      while (true) {
        feed.run();
        Map<TopicPartition, Long> ends = offsets(topic, OffsetSpec.latest());
        consumer.assign(ends.keySet());
        consumer.endOffsets(ends.keySet()).forEach(consumer::seek);
        // The records of one that is just being committed arrive here.
        boolean heldBack = consumer.poll(Duration.ofMillis(200)).isEmpty();
        Map<TopicPartition, Long> stable = consumer.endOffsets(ends.keySet());
        if (heldBack
            && ends.keySet().stream()
                .anyMatch(
                    each -> requireNonNull(stable.get(each)) < requireNonNull(ends.get(each)))) {
          return;
        }
        Scenarios.check(System.nanoTime() < deadline, "no transaction stays open in " + topic);
      }
    }
  }

  private List<ConsumerRecord<byte[], byte[]>> contents(String topic, Map<String, Object> settings)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, Long> ends = offsets(topic, OffsetSpec.latest());
    try (var consumer = cluster.consumer("contents", settings)) {
      consumer.assign(ends.keySet());
      consumer.seekToBeginning(ends.keySet());
      var read = new ArrayList<ConsumerRecord<byte[], byte[]>>();
      Scenarios.await(
          "the end of " + topic,
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(read::add);
            return ends.entrySet().stream()
                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
          });
      return read;
    }
  }

  /// The values of each key of a topic whose keys and values are text, in order.
  public Map<String, List<String>> texts(String topic)
      throws ExecutionException, InterruptedException {
    var texts = new TreeMap<String, List<String>>();
    for (var record : contents(topic)) {
      texts.computeIfAbsent(text(record.key()), key -> new ArrayList<>()).add(text(record.value()));
    }
    return texts;
  }

  /// Waits until a topic holds this many records.
  public void awaitRecords(String topic, long count) throws Exception {
    Scenarios.await(
        count + " records in " + topic,
        () ->
            offsets(topic, OffsetSpec.latest()).values().stream().mapToLong(Long::longValue).sum()
                >= count);
  }

  private static int byPartition(TopicPartition one, TopicPartition other) {
    return Integer.compare(one.partition(), other.partition());
  }
}
