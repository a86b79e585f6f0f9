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
import java.util.SortedSet;
import java.util.TreeSet;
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
  record Reader(String name, @Nullable String group) {}

  List<Reader> all() {
    List<Reader> readers = new ArrayList<>();
    if (topic.hasTable()) {
      readers.add(new Reader("its Iceberg table", Holds.tableGroup(topic.topic())));
    }
    for (String key : keys(SqlNames.CATALOG, "(source|query)/.*", this::isNamedBySql)) {
      String name = key.substring(key.indexOf('/') + 1);
      readers.add(
          key.startsWith("query/")
              ? new Reader("the SQL query " + name, SqlNames.GROUP_PREFIX + name)
              : new Reader("the SQL stream or table " + name, null));
    }
    for (String key : keys(CONNECT_CONFIGS, "connector-.*", this::isReadBySink)) {
      String name = key.substring(key.indexOf('-') + 1);
      readers.add(new Reader("the connector " + name, "connect-" + name));
    }
    return readers;
  }

  private boolean isNamedBySql(JsonNode entry) {
    return Pattern.compile("(?i:KAFKA_TOPIC) ?= ?'" + Pattern.quote(topic.topic()) + "'")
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

  /// The keys of a compacted topic whose latest values match.
  private SortedSet<String> keys(String name, String keyRegex, Predicate<JsonNode> matches) {
    SortedSet<String> keys = new TreeSet<>();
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
                  if (matches.test(json(record))) {
                    keys.add(key);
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
