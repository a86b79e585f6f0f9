package barnabas.connect;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings that a connector gets where the default of Connect or of a plugin would lose or
/// change data. A setting that the user has given always stays. A default is decided again at each
/// change, so it does not outlast the settings that it rests on.
public final class ConnectorDefaults {
  /// With `true`, the default of Kafka and Debezium, a null becomes its field's default value.
  public static final String REPLACE_NULL = "replace.null.with.default";

  /// Lists the stored settings that are defaults, and not the user's own.
  public static final String ADDED = "barnabas.defaults";

  private static final String BYTES = "org.apache.kafka.connect.converters.ByteArrayConverter";
  private static final String TOPICS = "topic.creation.default.";

  private static final String SKIPPED = "skipped.operations";
  private static final String INTERVALS = "interval.handling.mode";
  private static final String FAILURES = "event.converting.failure.handling.mode";

  /// The defaults that only a new source gets, and that it then keeps.
  private static final List<String> OF_NEW_SOURCES = List.of(SKIPPED, INTERVALS, FAILURES);

  private static final String TRUNCATE = "truncate.enabled";

  private final Map<String, String> given;
  private final SortedMap<String, String> missing = new TreeMap<>();

  /// Whether the connector is older than these defaults. Its topics may then be compacted.
  private final boolean isOlder;

  private ConnectorDefaults(Map<String, String> given, boolean isOlder) {
    this.given = given;
    this.isOlder = isOlder;
  }

  /// The settings to store for a request.
  ///
  /// @param asked may repeat the stored settings, with their defaults
  /// @param stored the connector's present settings; empty for a new connector
  public static SortedMap<String, String> complete(
      Map<String, String> asked, Map<String, String> stored) {
    List<String> added = List.of(stored.getOrDefault(ADDED, "").split(",", -1));
    SortedMap<String, String> all = new TreeMap<>(asked);
    if (all.remove(ADDED) != null) {
      added.forEach(key -> all.remove(key, stored.get(key)));
    }
    SortedMap<String, String> missing =
        missingFrom(all, !stored.isEmpty() && Collections.disjoint(added, OF_NEW_SOURCES));
    all.putAll(missing);
    if (!missing.isEmpty()) {
      all.put(ADDED, String.join(",", missing.keySet()));
    }
    return all;
  }

  /// Why these settings need the user's decision; null if they don't.
  public static @Nullable String undecided(Map<String, String> settings) {
    var defaults = new ConnectorDefaults(complete(settings, Map.of()), false);
    return defaults.appliesDeletions() && !defaults.given.containsKey(TRUNCATE)
        ? "a TRUNCATE of the source would either leave its rows in the sink's table, or delete those of other sources too; set %s=true if only one source table is written to it, and false otherwise"
            .formatted(TRUNCATE)
        : null;
  }

  /// Whether these are the settings of Debezium's JDBC sink.
  public static boolean isJdbcSink(Map<String, String> settings) {
    return settings
        .getOrDefault("connector.class", "")
        .strip()
        .matches("(io\\.debezium\\.connector\\.jdbc\\.)?JdbcSink(Connector)?");
  }

  private static SortedMap<String, String> missingFrom(
      Map<String, String> settings, boolean isOlder) {
    var defaults = new ConnectorDefaults(settings, isOlder);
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
    } else if (appliesDeletions()) {
      applyTruncates();
    } else if (name.matches("io\\.debezium\\..*(?<!Sink)|Postgres|MariaDb|MySql")) {
      keepChanges();
      if (name.endsWith("Postgres")) {
        reselectLargeValues();
        keepValues();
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

  private boolean appliesDeletions() {
    return isJdbcSink(given) && text("delete.enabled").equalsIgnoreCase("true");
  }

  /// Only for a table that is named after its topic. Other topics or connectors may write to any
  /// other, and would lose their rows.
  private void applyTruncates() {
    String table = given.getOrDefault("collection.name.format", text("table.name.format"));
    if ((table.isEmpty() || table.contains("${topic}")) && !hasTransform(".*Router")) {
      add(TRUNCATE, "true");
    }
  }

  /// The topics are not compacted: compaction would delete an outbox's events, and such a topic
  /// refuses records without a key, which a `TRUNCATE` and a table without a primary key give.
  private void keepChanges() {
    // A TRUNCATE is in order with the rows only within one partition.
    add(TOPICS + "partitions", isOlder ? "-1" : "1");
    add(TOPICS + "replication.factor", "-1");
    boolean carriesTruncates =
        given.keySet().stream()
            .noneMatch(
                key ->
                    (key.matches("topic\\.creation\\..*\\.cleanup\\.policy")
                            && text(key).contains("compact"))
                        || (key.matches("topic\\.creation\\..*\\.partitions")
                            && !text(key).equals("1")));
    if (!given.containsKey(TOPICS + "cleanup.policy")) {
      add(TOPICS + "retention.ms", "-1");
      add(TOPICS + "retention.bytes", "-1");
    }
    // With these transforms, a topic has the rows of several tables, or no rows at all.
    if (!isOlder && !hasTransform(".*(EventRouter|LogicalTableRouter)") && carriesTruncates) {
      add(SKIPPED, "none");
    }
  }

  private boolean hasTransform(String typePattern) {
    return transforms().anyMatch(each -> text(each + ".type").matches(typePattern));
  }

  /// Otherwise a month counts as 30.4 days, and a value that can't be converted, such as a numeric
  /// NaN, becomes NULL. An older connector keeps the types of its topics.
  private void keepValues() {
    if (!isOlder) {
      add(INTERVALS, "string");
      add(FAILURES, "fail");
    }
  }

  /// PostgreSQL's log lacks a large (TOAST) value that an update has not changed.
  private void reselectLargeValues() {
    if (!given.containsKey("post.processors")) {
      add("post.processors", "reselect");
      add(
          "post.processors.reselect.type",
          "io.debezium.processors.reselect.ReselectColumnsPostProcessor");
      // Otherwise each NULL causes a query, and is replaced by a later value.
      add("post.processors.reselect.reselect.null.values", "false");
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
