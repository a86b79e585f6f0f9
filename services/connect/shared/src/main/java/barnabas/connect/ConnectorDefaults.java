package barnabas.connect;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The settings that a connector gets where the default of Connect or of a plugin would lose or
/// change data. A setting that the user has given always stays.
public final class ConnectorDefaults {
  /// With `true`, the default of Kafka and Debezium, a null becomes its field's default value.
  public static final String REPLACE_NULL = "replace.null.with.default";

  private static final String BYTES = "org.apache.kafka.connect.converters.ByteArrayConverter";
  private static final String TOPICS = "topic.creation.default.";

  private final Map<String, String> given;
  private final SortedMap<String, String> missing = new TreeMap<>();

  private ConnectorDefaults(Map<String, String> given) {
    this.given = given;
  }

  /// The defaults that these settings lack.
  public static SortedMap<String, String> missingFrom(Map<String, String> settings) {
    var defaults = new ConnectorDefaults(settings);
    defaults.keepNulls();
    if (defaults.text("errors.tolerance").equalsIgnoreCase("all")) {
      // Otherwise good records are skipped while the schema registry is down.
      defaults.add("errors.retry.timeout", "-1");
    }
    defaults.addForClass(defaults.text("connector.class"));
    return defaults.missing;
  }

  /// A converter that a connector names gets none of the worker's converter settings.
  private void keepNulls() {
    for (String converter : List.of("key.converter", "value.converter", "header.converter")) {
      if (text(converter).matches("(org\\.apache\\.kafka\\.connect\\.json\\.)?Json(Converter)?")) {
        add(converter + "." + REPLACE_NULL, "false");
      }
    }
    transforms()
        .filter(transform -> !text(transform + ".type").matches(".*(Router|Filter)"))
        .forEach(transform -> add(transform + "." + REPLACE_NULL, "false"));
  }

  /// Connect also accepts a simple name, with or without `Connector`.
  private void addForClass(String className) {
    String name = className.replaceFirst("Connector$", "");
    if (name.matches(
        "(org\\.apache\\.kafka\\.connect\\.mirror\\.)?Mirror(Source|Checkpoint|Heartbeat)")) {
      copyBytes(name.endsWith("Source"));
    } else if (name.matches("(io\\.debezium\\.connector\\.jdbc\\.)?JdbcSink")) {
      applyTruncates();
    } else if (name.matches("io\\.debezium\\..*(?<!Sink)|Postgres|MariaDb|MySql")) {
      keepChanges();
      if (name.endsWith("Postgres")) {
        reselectLargeValues();
      }
    }
  }

  private void copyBytes(boolean source) {
    Stream.of("key", "value", "header").forEach(part -> add(part + ".converter", BYTES));
    if (source
        && !given.containsKey("consumer.isolation.level")
        && !given.containsKey("source.cluster.isolation.level")) {
      // MirrorMaker's own consumer does not get the worker's isolation level.
      add("source.consumer.isolation.level", "read_committed");
    }
  }

  /// Not for a table that several topics share: it would lose the rows of the other topics.
  private void applyTruncates() {
    String table = given.getOrDefault("collection.name.format", text("table.name.format"));
    boolean ownTable =
        text("topics").matches("[^,]+")
            || ((table.isEmpty() || table.contains("${topic}")) && text("transforms").isEmpty());
    if (ownTable && text("delete.enabled").equalsIgnoreCase("true")) {
      add("truncate.enabled", "true");
    }
  }

  /// The topics are not compacted: compaction would delete an outbox's events, and such a topic
  /// refuses records without a key, which a `TRUNCATE` and a table without a primary key give.
  private void keepChanges() {
    add(TOPICS + "partitions", "-1");
    add(TOPICS + "replication.factor", "-1");
    if (!given.containsKey(TOPICS + "cleanup.policy")) {
      add(TOPICS + "retention.ms", "-1");
      add(TOPICS + "retention.bytes", "-1");
    }
    boolean outbox = transforms().anyMatch(each -> text(each + ".type").endsWith("EventRouter"));
    if (!outbox && !text(TOPICS + "cleanup.policy").contains("compact")) {
      add("skipped.operations", "none");
    }
  }

  /// PostgreSQL's log lacks a large (TOAST) value that an update has not changed.
  private void reselectLargeValues() {
    if (!given.containsKey("post.processors")) {
      add("post.processors", "reselect");
      add("reselect.type", "io.debezium.processors.reselect.ReselectColumnsPostProcessor");
      // Otherwise each NULL causes a query, and is replaced by a later value.
      add("reselect.reselect.null.values", "false");
    }
  }

  /// The key prefix of each transform.
  private Stream<String> transforms() {
    return Stream.of(text("transforms").split(",", -1))
        .filter(alias -> !alias.isBlank())
        .map(alias -> "transforms." + alias.strip());
  }

  private String text(String key) {
    return given.getOrDefault(key, "").strip();
  }

  private void add(String key, String value) {
    if (!given.containsKey(key)) {
      missing.put(key, value);
    }
  }
}
