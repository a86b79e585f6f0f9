package barnabas.admin.deletion;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.records.Retention;
import barnabas.admin.records.TopicScan;
import barnabas.admin.text.ToolFailure;
import barnabas.admin.text.Utf8;
import barnabas.client.Topology;
import barnabas.metadata.image.Holds;
import barnabas.record.Record;
import barnabas.wire.ErrorCode;
import barnabas.wire.SqlNames;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the Iceberg table, the SQL streams, tables and queries, and the sink connectors that use a
/// topic. It reads the services' own topics, so the services need not run. A user who may not read
/// those topics learns only of the Iceberg table. Owned by one command or request.
public final class ServiceReaders {
  /// The topic with the connectors' settings.
  public static final String CONNECT_CONFIGS = "barnabas-connect-configs";

  private static final ObjectMapper JSON = new ObjectMapper();

  private final BlockingAdmin admin;
  private final List<String> topics;

  /// For each service's topic, the entries that name one of the `topics`.
  private final Map<String, SortedMap<String, JsonNode>> cache = new HashMap<>();

  /// @param topics all that will be asked about
  ServiceReaders(BlockingAdmin admin, List<String> topics) {
    this.admin = admin;
    this.topics = topics;
  }

  /// @param group where its progress is committed; null if it has none
  /// @param keepsKeys whether it has one row for each key, which must stay in its partition
  record Reader(String name, @Nullable String group, boolean keepsKeys) {}

  List<Reader> of(Retention topic) {
    List<Reader> readers = new ArrayList<>();
    if (topic.hasTable()) {
      boolean upserts =
          "upsert".equalsIgnoreCase(topic.configs().getOrDefault("iceberg.mode", "").strip());
      readers.add(new Reader("its Iceberg table", Holds.tableGroup(topic.topic()), upserts));
    }
    for (var entry :
        entries(SqlNames.CATALOG, "(source|query)/.*", ServiceReaders::isNamedBySql, topic.topic())
            .entrySet()) {
      String key = entry.getKey();
      boolean isTable =
          names(
              entry.getValue(),
              topic.topic(),
              "(?i:CREATE (OR REPLACE )?(SOURCE )?TABLE )[^;]*(?i:KAFKA_TOPIC)");
      String name = key.substring(key.indexOf('/') + 1);
      readers.add(
          key.startsWith("query/")
              ? new Reader("the SQL query " + name, SqlNames.GROUP_PREFIX + name, isTable)
              : new Reader("the SQL stream or table " + name, null, isTable));
    }
    for (String key :
        entries(CONNECT_CONFIGS, "connector-.*", ServiceReaders::isReadBySink, topic.topic())
            .keySet()) {
      String name = key.substring(key.indexOf('-') + 1);
      readers.add(new Reader("the connector " + name, "connect-" + name, false));
    }
    return readers;
  }

  private static boolean isNamedBySql(JsonNode entry, String topic) {
    return names(entry, topic, "(?i:KAFKA_TOPIC|DEAD_LETTER_TOPIC)");
  }

  /// Whether a statement names the topic in a property that matches this pattern.
  private static boolean names(JsonNode entry, String topic, String property) {
    return Pattern.compile(property + " ?= ?'" + Pattern.quote(topic) + "'")
        .matcher(entry.path("statements").toString())
        .find();
  }

  private static boolean isReadBySink(JsonNode connector, String topic) {
    JsonNode settings = connector.path("properties");
    String regex = settings.path("topics.regex").asText().strip();
    return Stream.of(settings.path("topics").asText().split(",", -1))
            .anyMatch(each -> each.strip().equals(topic))
        || (!regex.isEmpty() && topic.matches(regex));
  }

  /// The entries of a service's topic that name a topic, by key.
  private SortedMap<String, JsonNode> entries(
      String name, String keyRegex, BiPredicate<JsonNode, String> names, String topic) {
    Predicate<JsonNode> namesAny =
        entry -> topics.stream().anyMatch(each -> names.test(entry, each));
    var entries = new TreeMap<>(cache.computeIfAbsent(name, _ -> read(name, keyRegex, namesAny)));
    entries.values().removeIf(entry -> !names.test(entry, topic));
    return entries;
  }

  /// The latest values of a compacted topic that match, by key.
  private SortedMap<String, JsonNode> read(
      String name, String keyRegex, Predicate<JsonNode> matches) {
    SortedMap<String, JsonNode> keys = new TreeMap<>();
    Topology.Topic stored = Lookups.topic(admin, name);
    if (stored == null || stored.error() == ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
      return keys;
    }
    try {
      new TopicScan(admin)
          .stable(
              stored,
              (_, record) -> {
                if (record.key() instanceof ByteBuffer bytes
                    && Utf8.text(bytes) instanceof String key
                    && key.matches(keyRegex)) {
                  keys.remove(key);
                  JsonNode value = json(record);
                  if (matches.test(value)) {
                    keys.put(key, value);
                  }
                }
                return true;
              });
    } catch (ToolFailure failure) {
      if (failure.code() != ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
        throw failure;
      }
    }
    return keys;
  }

  /// The services leave out an entry that is not JSON, so it counts as deleted.
  private static JsonNode json(Record record) {
    try {
      return record.value() instanceof ByteBuffer bytes && Utf8.text(bytes) instanceof String text
          ? JSON.readTree(text)
          : JSON.missingNode();
    } catch (JsonProcessingException _) {
      return JSON.missingNode();
    }
  }
}
