package barnabas.tools.records;

import barnabas.admin.connection.ToolLoop;
import barnabas.client.Admin;
import barnabas.client.ClientSettings;
import barnabas.client.ConfigAdmin;
import barnabas.client.ProducerRecord;
import barnabas.client.Reply;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResourceResult;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Warns if `produce` has written records whose timestamps are older than their topic's retention.
/// Owned by the command's thread.
final class RetentionWarning {
  private static final long DEFAULT_RETENTION_MS = Duration.ofDays(7).toMillis();
  private static final long CONFIGS_TIMEOUT_MS = 5_000;

  private long oldestMs = Long.MAX_VALUE;

  void add(List<ProducerRecord> records) {
    for (ProducerRecord record : records) {
      if (record.timestampMs() >= 0) {
        oldestMs = Math.min(oldestMs, record.timestampMs());
      }
    }
  }

  /// Null if the records stay. It asks the brokers only if a record has a time in the past.
  @Nullable String text(String topic, ToolLoop loop, ConnectionOptions connecting) {
    long ageMs = System.currentTimeMillis() - oldestMs;
    if (ageMs <= 0) {
      return null;
    }
    Map<String, String> configs = configs(topic, loop, connecting);
    String retention = configs.get("retention.ms");
    long retentionMs = retention == null ? DEFAULT_RETENTION_MS : Long.parseLong(retention.strip());
    if (retentionMs < 0
        || ageMs <= retentionMs
        || !configs.getOrDefault("cleanup.policy", "delete").contains("delete")
        || "LogAppendTime".equals(configs.get("message.timestamp.type"))) {
      return null;
    }
    return "retention %s soon delete old records, such as one of %s; './barnabas topics alter %s --config retention.ms=-1' keeps them"
        .formatted(retention == null ? "may" : "will", Instant.ofEpochMilli(oldestMs), topic);
  }

  /// Empty if the broker refuses or is slow: a producer needs no permission to read them.
  private static Map<String, String> configs(
      String topic, ToolLoop loop, ConnectionOptions connecting) {
    ClientSettings settings = connecting.settings(Map.of(), ClientSettings::of, _ -> List.of());
    Admin admin =
        loop.await(promise -> promise.complete(new Admin(loop.loop(), loop.connector(), settings)));
    List<DescribeConfigsResourceResult> described =
        loop.await(
            promise -> {
              loop.loop().after(CONFIGS_TIMEOUT_MS, () -> promise.complete(List.of()));
              admin
                  .configs()
                  .describe(
                      ConfigAdmin.Resource.topic(topic),
                      Reply.of(
                          result -> promise.complete(result.configs()),
                          (_, _) -> promise.complete(List.of())));
            });
    loop.loop().post(admin::close);
    Map<String, String> values = new HashMap<>();
    for (DescribeConfigsResourceResult config : described) {
      if (config.value() instanceof String value) {
        values.put(config.name(), value);
      }
    }
    return values;
  }
}
