package barnabas.client;

import barnabas.record.DeadLetterHeaders;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Creates the dead-letter topics of queues, sinks and SQL queries. Owned by the admin's loop.
public record DeadLetterTopics(Admin admin) {

  /// A dead letter has headers beyond its record, which may have had the largest size of any topic.
  /// This is the most that a Connect worker's producer sends.
  public static final int RECORD_BYTES_MAX = 32 << 20;

  /// The configs that keep a topic's records, in the order in which they are tried.
  private static final List<Map<String, String>> RETENTIONS =
      List.of(
          Map.of("retention.ms", "-1", "retention.bytes", "-1"),
          Map.of("retention.ms", "-1"),
          Map.of("retention.bytes", "-1"),
          Map.of());

  /// The same for the size of a record.
  private static final List<Map<String, String>> SIZES =
      List.of(
          Map.of("max.message.bytes", "" + RECORD_BYTES_MAX),
          Map.of("max.message.bytes", "" + DeadLetterHeaders.BATCH_BYTES_MAX),
          Map.of());

  /// Creates a topic of one partition that accepts large records, is not compacted and has no limit
  /// on its retention, as far as the topic rules allow.
  ///
  /// @param configs those that the topic must have
  /// @param outcome false if the topic exists
  public void create(
      String topic, short replicas, Map<String, String> configs, Reply<Boolean> outcome) {
    create(topic, replicas, configs, 0, outcome);
  }

  private void create(
      String topic,
      short replicas,
      Map<String, String> configs,
      int attempt,
      Reply<Boolean> outcome) {
    var all = new TreeMap<>(Map.of("cleanup.policy", "delete"));
    all.putAll(RETENTIONS.get(attempt % RETENTIONS.size()));
    all.putAll(SIZES.get(attempt / RETENTIONS.size()));
    all.putAll(configs);
    admin.createTopic(
        topic,
        1,
        replicas,
        all,
        Reply.of(
            _ -> outcome.answered(true),
            (code, message) -> {
              if (code == ErrorCode.TOPIC_ALREADY_EXISTS) {
                outcome.answered(false);
              } else if (code == ErrorCode.POLICY_VIOLATION
                  && attempt + 1 < RETENTIONS.size() * SIZES.size()) {
                create(topic, replicas, configs, attempt + 1, outcome);
              } else {
                outcome.failed(code, message);
              }
            }));
  }
}
