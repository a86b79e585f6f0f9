package barnabas.metadata.image;

import barnabas.metadata.config.Bounds;
import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.config.Verdict;
import barnabas.wire.ErrorCode;
import com.google.re2j.Pattern;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Applies the settings `topic.rules.*`, which replace Kafka's policy classes. A rule checks only
/// what a request changes, so older topics stay usable.
public record TopicRules(Configs configs, ClusterImage image) {
  public static final String PREFIX = "topic.rules.";

  private static final String NAME = PREFIX + "name.pattern";
  private static final String EXEMPT = PREFIX + "exempt.pattern";
  private static final String PARTITIONS = PREFIX + "partitions";
  private static final String REPLICAS = PREFIX + "replication.factor";
  private static final String CONFIGS = PREFIX + "configs";

  public boolean areSet() {
    return !(setting(NAME) + setting(PARTITIONS) + setting(REPLICAS) + setting(CONFIGS)).isEmpty();
  }

  /// @param own the new topic's configs, which are valid
  public Verdict creation(String topic, int partitions, int replicas, Map<String, String> own) {
    if (!applyTo(topic, own)) {
      return Verdict.NONE;
    }
    if (!setting(NAME).isEmpty() && !Pattern.matches(setting(NAME), topic)) {
      return violation("The name " + topic, NAME, setting(NAME));
    }
    return first(
        Stream.of(
            partitions(topic, partitions),
            replicas(topic, replicas),
            configs(topic, null, new Shape(replicas, own))));
  }

  public Verdict partitions(String topic, int count) {
    return count(topic, "A partition count", PARTITIONS, count);
  }

  public Verdict reassignment(String topic, int replicasBefore, int replicas) {
    Map<String, String> own = ownOf(topic);
    return applyTo(topic, own)
        ? first(
            Stream.of(
                replicas(topic, replicas),
                configs(topic, new Shape(replicasBefore, own), new Shape(replicas, own))))
        : Verdict.NONE;
  }

  private Verdict replicas(String topic, int count) {
    return count(topic, "A replication factor", REPLICAS, count);
  }

  /// @param own the topic's configs after the change, which are valid
  public Verdict alteration(Topic topic, Map<String, String> own) {
    Map<String, String> before = ownOf(topic.name());
    return applyTo(topic.name(), before)
        ? configs(
            topic.name(),
            new Shape(topic.settledReplicas(), before),
            new Shape(topic.settledReplicas(), own))
        : Verdict.NONE;
  }

  private Verdict count(String topic, String subject, String key, int count) {
    return new Bounds(setting(key)).allows(Integer.toString(count), false)
            || !applyTo(topic, ownOf(topic))
        ? Verdict.NONE
        : violation(subject + " of " + count, key, setting(key));
  }

  private Verdict configs(String topic, @Nullable Shape before, Shape after) {
    for (Map.Entry<String, Bounds> rule : Bounds.ofList(setting(CONFIGS)).entrySet()) {
      String key = rule.getKey();
      String value = effective(topic, after.replicas, after.own, key);
      boolean unlimited = key.contains("retention.") && value.startsWith("-");
      if ((before == null || !value.equals(effective(topic, before.replicas, before.own, key)))
          && !Stream.of(value.split(",", -1))
              .allMatch(each -> rule.getValue().allows(each, unlimited))) {
        return violation(
            (after.own.containsKey(key) ? "" : "The default ")
                + key
                + "="
                + ConfigRange.shortened(value),
            CONFIGS,
            key + "=" + rule.getValue().text());
      }
    }
    return Verdict.NONE;
  }

  private String effective(String topic, int replicas, Map<String, String> own, String key) {
    if (key.equals(MinIsr.KEY)) {
      return Integer.toString(MinIsr.effective(MinIsr.of(image, topic, own), replicas));
    }
    if (key.startsWith("local.retention.")) {
      return Long.toString(
          new TierConfigs(configs, image, own)
              .localRetention(key.substring(key.lastIndexOf('.') + 1)));
    }
    return Objects.requireNonNull(configs.catalogue().topic(key))
        .normalized(configs.topic(image, own, key));
  }

  /// The platform's own topics are exempt, and so are copies, which must equal their originals.
  private boolean applyTo(String topic, Map<String, String> own) {
    return areSet()
        && !InternalTopic.isWrittenByBrokers(topic)
        && !InternalTopic.isOfService(topic)
        && own.getOrDefault("import.source", "").isBlank()
        && StandbyState.of(image).isPrimary()
        && (setting(EXEMPT).isEmpty() || !Pattern.matches(setting(EXEMPT), topic));
  }

  private Map<String, String> ownOf(String topic) {
    return image.configs(ConfigResource.topic(topic));
  }

  private String setting(String key) {
    return configs.broker(image, key);
  }

  private static Verdict first(Stream<Verdict> verdicts) {
    return verdicts.filter(Verdict::refused).findFirst().orElse(Verdict.NONE);
  }

  private static Verdict violation(String subject, String key, String rule) {
    return Verdict.of(
        ErrorCode.POLICY_VIOLATION,
        "%s violates %s (%s).",
        subject,
        key,
        ConfigRange.shortened(rule));
  }

  /// A topic's replication factor and its own configs.
  private record Shape(int replicas, Map<String, String> own) {}
}
