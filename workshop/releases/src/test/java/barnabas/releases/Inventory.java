package barnabas.releases;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// A broker's user-visible state as lines of text: topics with their records, groups with their
/// offsets, configurations, quotas, producers, users and ACLs. The same state gives the same lines
/// in every release.
final class Inventory {
  private static final int VALUE_BYTES_SHOWN = 40;
  private static final String BROKER = "1";

  private final List<String> lines = new ArrayList<>();
  private final Admin admin;
  private final KafkaConsumer<byte[], byte[]> consumer;

  private Inventory(Admin admin, KafkaConsumer<byte[], byte[]> consumer) {
    this.admin = admin;
    this.consumer = consumer;
  }

  /// Asks a broker for everything.
  static List<String> of(String address) throws ExecutionException, InterruptedException {
    Map<String, Object> settings = Map.of("bootstrap.servers", address);
    Map<String, Object> reading = new HashMap<>(settings);
    reading.put("enable.auto.commit", false);
    reading.put("auto.offset.reset", "none");
    reading.put("isolation.level", "read_committed");
    // A fetch ahead of a partition's end would hold up the next partition's.
    reading.put("fetch.max.wait.ms", 1);
    try (Admin admin = Admin.create(settings);
        var consumer =
            new KafkaConsumer<>(
                reading, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      Inventory inventory = new Inventory(admin, consumer);
      inventory.topics();
      inventory.groups();
      inventory.configs();
      inventory.quotas();
      inventory.lines.addAll(Grants.lines(admin));
      return inventory.lines;
    }
  }

  private void topics() throws ExecutionException, InterruptedException {
    SortedMap<String, TopicDescription> topics =
        new TreeMap<>(admin.describeTopics(admin.listTopics().names().get()).allTopicNames().get());
    for (TopicDescription topic : topics.values()) {
      lines.add(
          "topic %s %s, partitions: %d"
              .formatted(topic.name(), topic.topicId(), topic.partitions().size()));
      for (int index = 0; index < topic.partitions().size(); index++) {
        partition(new TopicPartition(topic.name(), index));
      }
    }
  }

  private void partition(TopicPartition partition) throws ExecutionException, InterruptedException {
    List<TopicPartition> one = List.of(partition);
    long begin = consumer.beginningOffsets(one).get(partition);
    long end = consumer.endOffsets(one).get(partition);
    lines.add("partition %s: %d to %d".formatted(partition, begin, end));
    consumer.assign(one);
    consumer.seek(partition, begin);
    while (consumer.position(partition) < end) {
      for (var each : consumer.poll(Duration.ofSeconds(10)).records(partition)) {
        lines.add("  " + record(each));
      }
    }
    var producers = admin.describeProducers(one).partitionResult(partition).get();
    producers.activeProducers().stream()
        .map(
            each ->
                "  producer %d, epoch %d, last sequence %d at %s"
                    .formatted(
                        each.producerId(),
                        each.producerEpoch(),
                        each.lastSequence(),
                        Instant.ofEpochMilli(each.lastTimestamp())))
        .sorted()
        .forEach(lines::add);
  }

  private static String record(ConsumerRecord<byte[], byte[]> record) {
    StringBuilder line = new StringBuilder();
    line.append(record.offset()).append(' ').append(Instant.ofEpochMilli(record.timestamp()));
    line.append(' ').append(text(record.key())).append(" = ").append(text(record.value()));
    record
        .headers()
        .forEach(
            header ->
                line.append(", ").append(header.key()).append(": ").append(text(header.value())));
    return line.toString();
  }

  private static String text(byte[] bytes) {
    if (bytes == null) {
      return "null";
    }
    if (bytes.length <= VALUE_BYTES_SHOWN) {
      return "'" + new String(bytes, StandardCharsets.UTF_8) + "'";
    }
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return "%d bytes, CRC-32C %08x".formatted(bytes.length, crc.getValue());
  }

  private void groups() throws ExecutionException, InterruptedException {
    SortedMap<String, GroupListing> groups = new TreeMap<>();
    admin.listGroups().all().get().forEach(group -> groups.put(group.groupId(), group));
    for (GroupListing group : groups.values()) {
      String kind = group.type().map(Object::toString).orElse("?");
      lines.add("group %s, %s, '%s'".formatted(group.groupId(), kind, group.protocol()));
      admin
          .listConsumerGroupOffsets(group.groupId())
          .partitionsToOffsetAndMetadata()
          .get()
          .entrySet()
          .stream()
          .map(
              each ->
                  "  %s: %d, '%s', epoch %s"
                      .formatted(
                          each.getKey(),
                          each.getValue().offset(),
                          each.getValue().metadata(),
                          each.getValue().leaderEpoch().map(Object::toString).orElse("none")))
          .sorted()
          .forEach(lines::add);
    }
  }

  private void configs() throws ExecutionException, InterruptedException {
    List<ConfigResource> asked = new ArrayList<>();
    for (String topic : new TreeSet<>(admin.listTopics().names().get())) {
      asked.add(new ConfigResource(ConfigResource.Type.TOPIC, topic));
    }
    asked.add(new ConfigResource(ConfigResource.Type.BROKER, BROKER));
    asked.add(new ConfigResource(ConfigResource.Type.BROKER, ""));
    for (GroupListing group : admin.listGroups().all().get()) {
      asked.add(new ConfigResource(ConfigResource.Type.GROUP, group.groupId()));
    }
    Map<ConfigResource, Config> found = admin.describeConfigs(asked).all().get();
    asked.stream()
        .sorted((a, b) -> a.toString().compareTo(b.toString()))
        .forEach(resource -> config(resource, found.get(resource).entries()));
  }

  private void config(ConfigResource resource, Collection<ConfigEntry> entries) {
    entries.stream()
        .filter(entry -> isSetBySomebody(entry.source()))
        .map(
            entry ->
                "config of %s '%s': %s=%s"
                    .formatted(resource.type(), resource.name(), entry.name(), entry.value()))
        .sorted()
        .forEach(lines::add);
  }

  private static boolean isSetBySomebody(ConfigSource source) {
    return source != ConfigSource.DEFAULT_CONFIG && source != ConfigSource.STATIC_BROKER_CONFIG;
  }

  private void quotas() throws ExecutionException, InterruptedException {
    admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get().entrySet().stream()
        .map(
            each ->
                "quota of %s: %s"
                    .formatted(
                        new TreeMap<>(each.getKey().entries()), new TreeMap<>(each.getValue())))
        .sorted()
        .forEach(lines::add);
  }
}
