package barnabas.sql.service;

import barnabas.client.TopicPartition;
import barnabas.sql.expression.Source;
import barnabas.sql.service.Caller.Permission;
import barnabas.sql.topic.TopicConfigs;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.SqlRefusal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks and creates the topics that a CREATE statement names.
record SourceTopics(Topics topics, Caller caller) {

  private static String deadLettersOf(Source sink) {
    return Objects.requireNonNullElse(sink.deadLetters(), sink.defaultDeadLetters());
  }

  /// The catalogue's topics and the broker's own are never written by a statement.
  static void requireWritable(Caller caller, Permission right, String topic) {
    if (topic.startsWith(Catalog.TOPIC)
        || topic.equals("__consumer_offsets")
        || topic.equals("__transaction_state")) {
      throw SqlRefusal.invalid("The topic '" + topic + "' is read-only.");
    }
    caller.require(right, topic);
  }

  /// @param like the topic whose partitions, replicas and retention a new topic inherits; null if
  ///   they must be specified
  /// @param windowRetentionMs -1 if there is none
  /// @param hasOldTimes whether its records get the times of a TIMESTAMP column, of any age
  void prepare(
      Source source,
      Map<String, String> properties,
      Topics.@Nullable Topic like,
      long windowRetentionMs,
      boolean hasOldTimes) {
    int partitions = (int) number(properties, "PARTITIONS", Integer.MAX_VALUE);
    int replicas = (int) number(properties, "REPLICAS", Short.MAX_VALUE);
    String deadLetters = source.deadLetters();
    if (deadLetters != null) {
      requireWritable(caller, Permission.WRITE, deadLetters);
    }
    Topics.Topic topic = topics.find(source.topic());
    if (topic == null && partitions < 0 && like == null) {
      throw SqlRefusal.unknown(
          SqlRefusal.Missing.RELATION,
          "The topic '"
              + source.topic()
              + "' does not exist. To create it, add PARTITIONS=1 or more to the WITH clause."
              + hint(source.topic()));
    } else if (topic == null) {
      requireWritable(caller, Permission.CREATE, source.topic());
      caller.audited(
          "create topic " + source.topic(),
          () ->
              topics.create(
                  source.topic(),
                  partitions < 0 && like != null ? like.replicas().size() : partitions,
                  replicas < 0 && like != null ? like.replicas().getFirst() : replicas,
                  configs(source, properties, like, windowRetentionMs, hasOldTimes)));
      // A query's result has a record for each change, so a day of those could be very large.
      if (source.table() && like == null) {
        new TopicConfigs(topics).keepVersions(source.topic());
      }
    } else if (partitions >= 0 && partitions != topic.replicas().size()) {
      throw SqlRefusal.invalid(
          "The topic '%s' exists with %d partitions, not %d. Leave PARTITIONS out."
              .formatted(source.topic(), topic.replicas().size(), partitions));
    }
    if (deadLetters != null) {
      createDeadLetters(deadLetters);
    }
  }

  /// A query's sources, each with a dead-letter topic unless it reads the query's own.
  ///
  /// @throws SqlRefusal unless the caller may write and create that topic
  List<Source> withDeadLetters(List<Source> sources, Source sink) {
    String topic = deadLettersOf(sink);
    List<Source> read =
        sources.stream()
            .map(
                each ->
                    each.deadLetters() != null || each.topic().equals(topic)
                        ? each
                        : each.withDeadLetters(topic))
            .toList();
    if (!read.equals(sources)) {
      requireDeadLetters(topic);
    }
    return read;
  }

  /// Creates the topic of [#withDeadLetters], if the query needs it.
  void createDeadLetters(Catalog.QueryEntry query) {
    String topic = deadLettersOf(query.sink());
    if (query.parsed().sources().stream().anyMatch(each -> topic.equals(each.deadLetters()))) {
      createDeadLetters(topic);
    }
  }

  private void requireDeadLetters(String topic) {
    try {
      requireWritable(caller, Permission.WRITE, topic);
      if (topics.find(topic) == null) {
        caller.require(Permission.CREATE, topic);
      }
    } catch (SqlRefusal e) {
      throw new SqlRefusal(
          e.kind(),
          "%s The query lists the records that it can't use in '%s'. DEAD_LETTER_TOPIC in the WITH clause of its result names another topic."
              .formatted(e.getMessage(), topic));
    }
  }

  /// Does nothing if the topic exists.
  private void createDeadLetters(String topic) {
    if (topics.find(topic) == null) {
      caller.require(Permission.CREATE, topic);
      caller.audited("create topic " + topic, () -> topics.createForDeadLetters(topic));
    }
  }

  /// Rows keep their timestamps, so retention would delete old ones at once. A new topic needs no
  /// such check, since it gets the retention of its source.
  ///
  /// @param source a source that the query reads from its start
  void requireKept(Source source, Source sink) {
    var configs = new TopicConfigs(topics);
    long keptMs = topics.find(sink.topic()) == null ? -1 : configs.ageMaxMs(sink.topic());
    if (keptMs < 0 || configs.setsTimestamps(sink.topic())) {
      return;
    }
    List<TopicPartition> partitions = topics.require(source.topic()).partitions();
    var oldest = topics.at(partitions, 0);
    long sourceMs = configs.ageMaxMs(source.topic());
    // The times of a TIMESTAMP column are in no index, and may have any age. So the user decides.
    boolean mayExpire =
        source.timestamp() != null || sink.timestamp() != null
            ? !configs.hasOwnRetention(sink.topic())
                && oldest.values().stream().anyMatch(offset -> offset >= 0)
            : (sourceMs < 0 || sourceMs > keptMs)
                && !oldest.equals(topics.at(partitions, System.currentTimeMillis() - keptMs));
    if (mayExpire) {
      throw SqlRefusal.invalid(
          "The topic '%s' may delete existing rows of %s at once, because rows keep their ROWTIME. Give that topic a retention.ms that covers them, such as -1%s."
              .formatted(
                  sink.topic(),
                  source.name(),
                  source.table()
                      ? ""
                      : ", or skip those rows with SET 'auto.offset.reset'='latest'"));
    }
  }

  /// Keeps compaction from removing the versions of a table that a join has yet to read.
  void keepVersions(Source table) {
    var configs = new TopicConfigs(topics);
    if (configs.losesVersions(table.topic())) {
      try {
        caller.require(Permission.ALTER_CONFIGS, table.topic());
        caller.audited("alter topic " + table.topic(), () -> configs.setMinLag(table.topic()));
      } catch (SqlRefusal e) {
        throw new SqlRefusal(
            e.kind(),
            "The join needs the earlier rows of %s, so the topic '%s' must have min.compaction.lag.ms=%d or more. %s"
                .formatted(table.name(), table.topic(), TopicConfigs.HISTORY_MS, e.getMessage()));
      }
    }
  }

  private String hint(String name) {
    return Topics.await(topics.describe(null)).keySet().stream()
        .filter(each -> each.equalsIgnoreCase(name) && caller.may(Permission.DESCRIBE, each))
        .findFirst()
        .map(each -> " Did you mean '" + each + "'?")
        .orElse("");
  }

  /// Rows keep their timestamps, so a result with a shorter retention than its source could lose
  /// them at once.
  private Map<String, String> configs(
      Source source,
      Map<String, String> properties,
      Topics.@Nullable Topic like,
      long windowRetentionMs,
      boolean hasOldTimes) {
    Map<String, String> configs = new TreeMap<>();
    String policy =
        !source.table() ? "delete" : source.window() == null ? "compact" : "compact,delete";
    configs.put("cleanup.policy", properties.getOrDefault("CLEANUP_POLICY", policy));
    if (properties.containsKey("RETENTION_MS")) {
      String given = properties.get("RETENTION_MS");
      boolean shorter = given.matches("\\d{1,18}") && Long.parseLong(given) < windowRetentionMs;
      configs.put("retention.ms", shorter ? Long.toString(windowRetentionMs) : given);
    } else if (windowRetentionMs >= 0) {
      configs.put("retention.ms", Long.toString(windowRetentionMs));
    } else if (hasOldTimes && !policy.equals("compact")) {
      configs.put("retention.ms", "-1");
    } else if (like != null && !policy.equals("compact")) {
      var inherited = new TopicConfigs(topics);
      long inheritedMs = inherited.ageMaxMs(like.name());
      long windowMs = source.window() == null ? 0 : source.window().sizeMs();
      // The cluster's default must not become the topic's own config.
      if (inheritedMs < 0 || windowMs > 0 || inherited.hasOwnRetention(like.name())) {
        configs.put(
            "retention.ms",
            Long.toString(inheritedMs < 0 ? -1 : Math.max(inheritedMs, inheritedMs + windowMs)));
      }
    }
    return configs;
  }

  /// -1 if it is not given.
  private static long number(Map<String, String> properties, String key, long max) {
    String text = properties.get(key);
    if (text != null
        && (!text.strip().matches("[1-9]\\d{0,9}") || Long.parseLong(text.strip()) > max)) {
      throw SqlRefusal.invalid(key + " needs a number from 1 to " + max + ", not " + text + ".");
    }
    return text == null ? -1 : Long.parseLong(text.strip());
  }
}
