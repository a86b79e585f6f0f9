package barnabas.admin.records;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.client.ConfigAdmin;
import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.image.Holds;
import barnabas.metadata.image.TierConfigs;
import barnabas.wire.CreateTopicsResponse.CreatableTopicResult;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResourceResult;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResult;
import barnabas.wire.ErrorCode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The configs that decide which records a topic keeps. Absent keys have their built-in defaults.
public record Retention(String topic, Map<String, String> configs) {

  public static final String MS = "retention.ms";
  public static final String BYTES = "retention.bytes";
  public static final String POLICY = "cleanup.policy";

  private static final long DEFAULT_MS = Duration.ofDays(7).toMillis();

  public static Retention of(String topic, List<DescribeConfigsResourceResult> described) {
    Map<String, String> values = new HashMap<>();
    for (DescribeConfigsResourceResult config : described) {
      if (config.value() instanceof String value) {
        values.put(config.name(), value);
      }
    }
    return new Retention(topic, values);
  }

  /// Null if the broker does not tell this user the topic's configs.
  public static @Nullable Retention ifAllowed(BlockingAdmin admin, String topic) {
    DescribeConfigsResult described =
        admin.askUnless(
            List.of(
                ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                ErrorCode.INVALID_TOPIC_EXCEPTION,
                ErrorCode.UNSUPPORTED_VERSION),
            DescribeConfigsResult.DEFAULT,
            (one, reply) -> one.configs().describe(ConfigAdmin.Resource.topic(topic), reply));
    return described.configs().isEmpty() ? null : of(topic, described.configs());
  }

  /// The same for several topics, in one request. Those that the broker does not tell are absent.
  public static Map<String, Retention> ifAllowed(BlockingAdmin admin, List<String> topics) {
    List<DescribeConfigsResult> described =
        admin.askUnless(
            List.of(ErrorCode.UNSUPPORTED_VERSION),
            List.of(),
            (one, reply) -> one.configs().describeAll(ConfigAdmin.Kind.TOPIC, topics, reply));
    return described.stream()
        .filter(each -> each.errorCode() == ErrorCode.NONE.code() && !each.configs().isEmpty())
        .map(each -> of(each.resourceName(), each.configs()))
        .collect(Collectors.toMap(Retention::topic, each -> each));
  }

  /// That of a topic, or that which the topic would be created with. A producer needs no permission
  /// to read configs, and then gets Kafka's defaults.
  public static Retention forProducer(BlockingAdmin admin, String topic) {
    if (ifAllowed(admin, topic) instanceof Retention existing) {
      return existing;
    }
    CreatableTopicResult created =
        admin.validate(
            BlockingAdmin.unless(
                List.of(
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                    ErrorCode.TOPIC_ALREADY_EXISTS,
                    ErrorCode.UNSUPPORTED_VERSION),
                CreatableTopicResult.DEFAULT,
                (one, reply) -> one.createTopic(topic, -1, (short) -1, Map.of(), reply)));
    Map<String, String> values = new HashMap<>();
    if (created.configs() != null) {
      for (var config : created.configs()) {
        if (config.value() instanceof String value) {
          values.put(config.name(), value);
        }
      }
    }
    return new Retention(topic, values);
  }

  public boolean compacts() {
    return hasPolicy("compact");
  }

  /// The age at which retention deletes a record; negative if there is none.
  public long ms() {
    return hasPolicy("delete") ? number(MS, DEFAULT_MS) : -1;
  }

  /// The size at which retention deletes records; negative if there is none.
  public long bytes() {
    return hasPolicy("delete") ? number(BYTES, -1) : -1;
  }

  public boolean isTiered() {
    return ConfigRange.isTrue(configs, TierConfigs.ENABLE);
  }

  public boolean hasTable() {
    return ConfigRange.isTrue(configs, Holds.TABLE);
  }

  /// The groups for which retention waits.
  public List<String> holds() {
    return Holds.configured(topic, configs);
  }

  /// Whether a stored record with this timestamp is past the retention.
  public boolean isExpired(long timestampMs, long nowMs) {
    return timestampMs >= 0 && ms() >= 0 && nowMs - timestampMs > ms();
  }

  /// The same for a record that is produced, whose timestamp the broker may replace.
  public boolean expiresOnArrival(long timestampMs, long nowMs) {
    return isExpired(timestampMs, nowMs)
        && !"LogAppendTime".equals(configs.get("message.timestamp.type"));
  }

  public long number(String key, long absent) {
    String value = configs.getOrDefault(key, "").strip();
    return value.isEmpty() ? absent : Long.parseLong(value);
  }

  private boolean hasPolicy(String policy) {
    return configs.getOrDefault(POLICY, "delete").contains(policy);
  }
}
