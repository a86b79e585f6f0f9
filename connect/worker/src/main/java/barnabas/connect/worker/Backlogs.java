package barnabas.connect.worker;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorInfo;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the brokers how far sinks are behind, and how many dead letters they have. One thread
/// measures; any may read.
final class Backlogs {
  private static final Logger LOG = LoggerFactory.getLogger(Backlogs.class);
  private static final String ANSWER_MS_MAX = "5000";

  private final Herder herder;
  private final Map<String, Object> clientSettings;
  private @Nullable Admin started;
  private volatile Map<String, Backlog> measured = Map.of();

  /// @param deadLetters null if it has no topic for them
  record Backlog(long lag, @Nullable Long deadLetters) {}

  Backlogs(Herder herder, Map<String, String> workerSettings) {
    this.herder = herder;
    this.clientSettings = new HashMap<>(workerSettings);
    clientSettings.put("client.id", "barnabas-connect-lag");
    clientSettings.put("default.api.timeout.ms", ANSWER_MS_MAX);
    clientSettings.put("request.timeout.ms", ANSWER_MS_MAX);
  }

  /// Null if that is no sink, or if it could not be measured last time.
  @Nullable Backlog of(String connector) {
    return measured.get(connector);
  }

  /// Measures the sinks among these connectors.
  void measure(Collection<String> connectors) throws InterruptedException {
    Map<String, Backlog> next = new HashMap<>();
    @Nullable Set<String> topics = null;
    for (String name : connectors) {
      ConnectorInfo info = herder.connectorInfo(name);
      if (info != null && info.type() == ConnectorType.SINK) {
        try {
          topics = topics == null ? admin().listTopics().names().get() : topics;
          next.put(name, backlog(name, info.config(), topics));
        } catch (ExecutionException e) {
          LOG.warn("the lag of {} is not known: {}", name, Secrets.reason(e));
        }
      }
    }
    measured = next;
  }

  private Backlog backlog(String name, Map<String, String> settings, Set<String> topics)
      throws ExecutionException, InterruptedException {
    String group = settings.getOrDefault("consumer.override.group.id", "connect-" + name);
    Map<TopicPartition, OffsetAndMetadata> committed =
        admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
    long lag = recordsBehind(committed, subscribed(settings, topics));
    String dead = settings.getOrDefault("errors.deadletterqueue.topic.name", "");
    if (dead.isEmpty()) {
      return new Backlog(lag, null);
    }
    return new Backlog(lag, topics.contains(dead) ? recordsBehind(Map.of(), List.of(dead)) : 0);
  }

  private static List<String> subscribed(Map<String, String> settings, Set<String> topics) {
    Pattern pattern = Pattern.compile(settings.getOrDefault("topics.regex", "").strip());
    Set<String> named =
        Stream.of(settings.getOrDefault("topics", "").split(",", -1))
            .map(String::strip)
            .collect(Collectors.toSet());
    return topics.stream()
        .filter(topic -> named.contains(topic) || pattern.matcher(topic).matches())
        .toList();
  }

  private long recordsBehind(Map<TopicPartition, OffsetAndMetadata> committed, List<String> topics)
      throws ExecutionException, InterruptedException {
    List<TopicPartition> partitions = new ArrayList<>();
    for (TopicDescription topic : admin().describeTopics(topics).allTopicNames().get().values()) {
      topic
          .partitions()
          .forEach(one -> partitions.add(new TopicPartition(topic.name(), one.partition())));
    }
    Map<TopicPartition, Long> starts = offsets(partitions, OffsetSpec.earliest());
    Map<TopicPartition, Long> gaps = offsets(partitions, OffsetSpec.latest());
    gaps.replaceAll(
        (partition, end) -> {
          OffsetAndMetadata done = committed.get(partition);
          long start = starts.getOrDefault(partition, 0L);
          return Math.max(0, end - Math.max(start, done == null ? 0 : done.offset()));
        });
    return gaps.values().stream().mapToLong(Long::longValue).sum() - lastMarkers(gaps);
  }

  /// A transaction ends with a marker, which has an offset and which no sink commits.
  private long lastMarkers(Map<TopicPartition, Long> gaps)
      throws ExecutionException, InterruptedException {
    List<TopicPartition> behind =
        gaps.entrySet().stream().filter(gap -> gap.getValue() > 0).map(Map.Entry::getKey).toList();
    return admin().describeProducers(behind).all().get().values().stream()
        .filter(
            partition ->
                partition.activeProducers().stream()
                    .anyMatch(producer -> producer.coordinatorEpoch().isPresent()))
        .count();
  }

  private Map<TopicPartition, Long> offsets(List<TopicPartition> partitions, OffsetSpec which)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
    partitions.forEach(partition -> asked.put(partition, which));
    Map<TopicPartition, Long> offsets = new HashMap<>();
    admin()
        .listOffsets(asked, new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
        .all()
        .get()
        .forEach((partition, found) -> offsets.put(partition, found.offset()));
    return offsets;
  }

  private Admin admin() {
    if (started == null) {
      started = Admin.create(clientSettings);
    }
    return started;
  }
}
