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
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the Iceberg table, the SQL streams, tables and queries, and the sink connectors that use a
/// topic. It reads the services' own topics, so the services need not run. A user who may not read
/// those topics learns only of the Iceberg table.
public record ServiceReaders(BlockingAdmin admin, Retention topic) {

  /// The topic with the connectors' settings.
  public static final String CONNECT_CONFIGS = "barnabas-connect-configs";

  private static final ObjectMapper JSON = new ObjectMapper();

  /// @param group where its progress is committed; null if it has none
  /// @param keepsKeys whether it has one row for each key, which must stay in its partition
  record Reader(String name, @Nullable String group, boolean keepsKeys) {}

  List<Reader> all() {
    List<Reader> readers = new ArrayList<>();
    if (topic.hasTable()) {
      boolean upserts =
          "upsert".equalsIgnoreCase(topic.configs().getOrDefault("iceberg.mode", "").strip());
      readers.add(new Reader("its Iceberg table", Holds.tableGroup(topic.topic()), upserts));
    }
    for (var entry :
        entries(SqlNames.CATALOG, "(source|query)/.*", this::isNamedBySql).entrySet()) {
      String key = entry.getKey();
      boolean isTable =
          names(
              entry.getValue(), "(?i:CREATE (OR REPLACE )?(SOURCE )?TABLE )[^;]*(?i:KAFKA_TOPIC)");
      String name = key.substring(key.indexOf('/') + 1);
      readers.add(
          key.startsWith("query/")
              ? new Reader("the SQL query " + name, SqlNames.GROUP_PREFIX + name, isTable)
              : new Reader("the SQL stream or table " + name, null, isTable));
    }
    for (String key : entries(CONNECT_CONFIGS, "connector-.*", this::isReadBySink).keySet()) {
      String name = key.substring(key.indexOf('-') + 1);
      readers.add(new Reader("the connector " + name, "connect-" + name, false));
    }
    return readers;
  }

  private boolean isNamedBySql(JsonNode entry) {
    return names(entry, "(?i:KAFKA_TOPIC|DEAD_LETTER_TOPIC)");
  }

  /// Whether a statement names the topic in a property that matches this pattern.
  private boolean names(JsonNode entry, String property) {
    return Pattern.compile(property + " ?= ?'" + Pattern.quote(topic.topic()) + "'")
        .matcher(entry.path("statements").toString())
        .find();
  }

  private boolean isReadBySink(JsonNode connector) {
    JsonNode settings = connector.path("properties");
    String regex = settings.path("topics.regex").asText().strip();
    return Stream.of(settings.path("topics").asText().split(",", -1))
            .anyMatch(each -> each.strip().equals(topic.topic()))
        || (!regex.isEmpty() && topic.topic().matches(regex));
  }

  /// The latest values of a compacted topic that match, by key.
  private SortedMap<String, JsonNode> entries(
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
