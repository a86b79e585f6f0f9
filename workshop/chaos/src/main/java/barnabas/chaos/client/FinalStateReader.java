package barnabas.chaos.client;

import barnabas.client.TopicPartition;
import barnabas.sim.check.ClusterSnapshot;
import barnabas.sim.check.Violation;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Reads the final state of a scenario's topics and groups, with a consumer and an admin client
/// that took no part in it. Owned by the running test scenario, which starts no other work
/// meanwhile.
public final class FinalStateReader implements AutoCloseable {
  private static final String PROMISE = "a recovered broker responds";
  private static final long READ_TIMEOUT_MS = 180_000;

  private final Admin admin;
  private final String bootstrap;
  private final String prefix;
  private final SplittableRandom random;

  /// @param prefix the prefix of the scenario's topic and group names
  public FinalStateReader(String bootstrap, String prefix, SplittableRandom random) {
    this.bootstrap = bootstrap;
    this.prefix = prefix;
    this.random = random;
    this.admin = Admin.create(AdminWorkload.settings(bootstrap, prefix + "look"));
  }

  public ClusterSnapshot take(Collection<String> groups) throws InterruptedException {
    SortedMap<String, ClusterSnapshot.Topic> topics = new TreeMap<>();
    Map<String, TopicDescription> described = described();
    for (Map.Entry<String, TopicDescription> topic : described.entrySet()) {
      topics.put(topic.getKey(), topic(topic.getValue()));
    }
    return new ClusterSnapshot(topics, committed(groups));
  }

  /// The committed offsets of the groups that have any.
  public SortedMap<String, SortedMap<TopicPartition, Long>> committed(Collection<String> groups)
      throws InterruptedException {
    SortedMap<String, SortedMap<TopicPartition, Long>> offsets = new TreeMap<>();
    for (String group : groups) {
      SortedMap<TopicPartition, Long> committed = committed(group);
      if (!committed.isEmpty()) {
        offsets.put(group, committed);
      }
    }
    return offsets;
  }

  private Map<String, TopicDescription> described() throws InterruptedException {
    List<String> names =
        got(admin.listTopics().names()).stream().filter(name -> name.startsWith(prefix)).toList();
    return new TreeMap<>(got(admin.describeTopics(names).allTopicNames()));
  }

  /// The ids of all topics, by name.
  public Map<String, String> topicIds() throws InterruptedException {
    return got(admin.listTopics(new ListTopicsOptions().listInternal(true)).listings()).stream()
        .collect(Collectors.toMap(TopicListing::name, topic -> topic.topicId().toString()));
  }

  /// Where each partition of a topic ends.
  public SortedMap<TopicPartition, Long> ends(Collection<String> topics)
      throws InterruptedException {
    SortedMap<TopicPartition, Long> ends = new TreeMap<>();
    for (TopicDescription topic : described().values()) {
      if (topics.contains(topic.name())) {
        bounds(topic, OffsetSpec.latest()).forEach((p, end) -> ends.put(JavaReader.of(p), end));
      }
    }
    return ends;
  }

  private Map<org.apache.kafka.common.TopicPartition, Long> bounds(
      TopicDescription topic, OffsetSpec which) throws InterruptedException {
    Map<org.apache.kafka.common.TopicPartition, OffsetSpec> asked =
        topic.partitions().stream()
            .map(TopicPartitionInfo::partition)
            .collect(
                Collectors.toMap(
                    index -> new org.apache.kafka.common.TopicPartition(topic.name(), index),
                    _ -> which));
    return got(admin.listOffsets(asked).all()).entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().offset()));
  }

  private ClusterSnapshot.Topic topic(TopicDescription topic) throws InterruptedException {
    var starts = bounds(topic, OffsetSpec.earliest());
    var ends = bounds(topic, OffsetSpec.latest());
    SortedMap<Integer, ClusterSnapshot.Content> partitions = new TreeMap<>();
    Map<org.apache.kafka.common.TopicPartition, SortedMap<Long, Long>> values =
        values(starts, ends);
    ends.forEach(
        (p, end) ->
            partitions.put(
                p.partition(),
                new ClusterSnapshot.Content(
                    starts.getOrDefault(p, 0L), end, values.getOrDefault(p, new TreeMap<>()))));
    return new ClusterSnapshot.Topic(topic.topicId().toString(), partitions, configs(topic.name()));
  }

  private Map<org.apache.kafka.common.TopicPartition, SortedMap<Long, Long>> values(
      Map<org.apache.kafka.common.TopicPartition, Long> starts,
      Map<org.apache.kafka.common.TopicPartition, Long> ends) {
    Map<org.apache.kafka.common.TopicPartition, SortedMap<Long, Long>> values =
        ends.keySet().stream().collect(Collectors.toMap(p -> p, _ -> new TreeMap<>()));
    Map<String, Object> settings = JavaReader.settings(bootstrap, prefix + "last", random);
    settings.put("auto.offset.reset", "none");
    settings.put("max.partition.fetch.bytes", 1 << 20);
    settings.put("fetch.min.bytes", 1);
    try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(settings)) {
      consumer.assign(ends.keySet());
      starts.forEach(consumer::seek);
      FinalRead.pollUpTo(
          consumer, ends, READ_TIMEOUT_MS * 1_000_000, record -> put(values, record));
    }
    return values;
  }

  private static void put(
      Map<org.apache.kafka.common.TopicPartition, SortedMap<Long, Long>> values,
      ConsumerRecord<byte[], byte[]> record) {
    var place = new org.apache.kafka.common.TopicPartition(record.topic(), record.partition());
    long id = JavaReader.id(record);
    SortedMap<Long, Long> found = values.get(place);
    if (found != null) {
      found.put(record.offset(), id);
    }
  }

  private SortedMap<String, String> configs(String topic) throws InterruptedException {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    SortedMap<String, String> configs = new TreeMap<>();
    got(admin.describeConfigs(List.of(resource)).all()).values().stream()
        .flatMap(config -> config.entries().stream())
        .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
        .forEach(entry -> configs.put(entry.name(), String.valueOf(entry.value())));
    return configs;
  }

  public SortedMap<TopicPartition, Long> committed(String group) throws InterruptedException {
    SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
    got(admin
            .listConsumerGroupOffsets(Map.of(group, new ListConsumerGroupOffsetsSpec()))
            .partitionsToOffsetAndMetadata(group))
        .forEach(
            (partition, offset) -> {
              if (offset != null) {
                offsets.put(JavaReader.of(partition), offset.offset());
              }
            });
    return offsets;
  }

  /// The state of a group and the assignments of its members.
  String describe(String group) throws InterruptedException {
    var described = got(admin.describeConsumerGroups(List.of(group)).all()).get(group);
    return Objects.requireNonNull(described).members().stream()
        .map(member -> member.clientId() + " " + member.assignment().topicPartitions())
        .collect(Collectors.joining(", ", described.groupState() + ": ", ""));
  }

  /// Whether none of the groups has a member.
  public boolean areEmpty(Collection<String> groups) throws InterruptedException {
    return got(admin.describeConsumerGroups(groups).all()).values().stream()
        .allMatch(group -> group.members().isEmpty());
  }

  /// Appends a record that the checkers do not track.
  ///
  /// @return its offset
  public long append(TopicPartition place) throws InterruptedException {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            bootstrap,
            "key.serializer",
            ByteArraySerializer.class,
            "value.serializer",
            ByteArraySerializer.class,
            "delivery.timeout.ms",
            30_000,
            "request.timeout.ms",
            4_000);
    try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(settings)) {
      return producer
          .send(new ProducerRecord<>(place.topic(), place.partition(), null, new byte[8]))
          .get()
          .offset();
    } catch (ExecutionException e) {
      throw new Violation(PROMISE, place + " accepts no records: " + e.getCause());
    }
  }

  /// Deletes the scenario's topics and groups.
  public void tidy(Collection<String> groups, String ledger) throws InterruptedException {
    got(admin.deleteConsumerGroups(groups).all());
    got(admin.deleteTopics(List.of(ledger)).all());
    got(admin.deleteTopics(described().keySet()).all());
  }

  public Admin admin() {
    return admin;
  }

  public static <T> T got(KafkaFuture<T> future) throws InterruptedException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw new Violation(PROMISE, String.valueOf(e.getCause()));
    }
  }

  @Override
  public void close() {
    admin.close(Duration.ofSeconds(5));
  }
}
