package barnabas.connect;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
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
  private static final String PARTITIONS = TOPICS + "partitions";

  private static final String SKIPPED = "skipped.operations";
  private static final String INTERVALS = "interval.handling.mode";
  private static final String FAILURES = "event.converting.failure.handling.mode";
  private static final String UNSIGNED = "bigint.unsigned.handling.mode";

  /// The transforms that replace a null with its field's default, whatever their settings are.
  private static final String REPLACES_NULLS =
      ".*(Flatten\\$(Key|Value)|HeaderToValue|VectorToJsonConverter|SwapGeometryCoordinates)";

  /// The defaults that only a new source gets, and that it then keeps.
  private static final List<String> OF_NEW_SOURCES =
      List.of(SKIPPED, INTERVALS, FAILURES, UNSIGNED);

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
    SortedMap<String, String> all = new TreeMap<>(asked);
    all.remove(ADDED);
    added(asked).forEach(key -> all.remove(key, stored.get(key)));
    SortedMap<String, String> missing = missingFrom(all, isOlder(stored));
    all.putAll(missing);
    if (!missing.isEmpty()) {
      all.put(ADDED, String.join(",", missing.keySet()));
    }
    return all;
  }

  /// The stored settings with the user's changes. A changed setting is the user's own from then on,
  /// even if its value is that of the default.
  public static SortedMap<String, String> changed(
      Map<String, String> stored, Map<String, String> changes) {
    SortedMap<String, String> all = new TreeMap<>(stored);
    all.putAll(changes);
    all.computeIfPresent(
        ADDED,
        (_, _) ->
            added(stored).stream()
                .filter(key -> !changes.containsKey(key))
                .collect(Collectors.joining(",")));
    return all;
  }

  /// Why a request needs the user's decision; null if it doesn't, or if the connector already runs
  /// without that decision.
  ///
  /// @param stored the connector's present settings; empty for a new connector
  public static @Nullable String undecided(Map<String, String> asked, Map<String, String> stored) {
    List<String> open = new ConnectorDefaults(complete(asked, stored), false).openQuestions();
    open.removeAll(new ConnectorDefaults(complete(stored, stored), false).openQuestions());
    return open.isEmpty() ? null : open.getFirst();
  }

  private List<String> openQuestions() {
    List<String> questions = new ArrayList<>();
    if (appliesDeletions() && !given.containsKey(TRUNCATE)) {
      questions.add(
          "a TRUNCATE of the source would either leave its rows in the sink's table, or delete those of other sources too; set %s=true if only one source table is written to it, and false otherwise"
              .formatted(TRUNCATE));
    }
    // An outbox's topics have events, and no rows that a TRUNCATE would delete.
    if (isDebeziumSource(given) && !given.containsKey(SKIPPED) && !hasTransform(".*EventRouter")) {
      questions.add(
          "a TRUNCATE needs a topic that has one table, one partition, no compaction and whole change events; set %1$s=t if the tables are never truncated, or %1$s=none if a router only renames such topics"
              .formatted(SKIPPED));
    }
    // Only Debezium's sources give their fields defaults, which a sink may then read.
    boolean isSink = given.containsKey("topics") || given.containsKey("topics.regex");
    if (isDebeziumSource(given)
        || (isSink && !text("value.converter.schemas.enable").equalsIgnoreCase("false"))) {
      transforms()
          .filter(each -> text(each + ".type").matches(REPLACES_NULLS))
          .filter(each -> !text(each + "." + REPLACE_NULL).equalsIgnoreCase("true"))
          .forEach(
              each ->
                  questions.add(
                      "%s replaces a NULL with its column's default; remove that transform, or accept the defaults with %s.%s=true"
                          .formatted(text(each + ".type"), each, REPLACE_NULL)));
    }
    return questions;
  }

  /// Whether a new source with these settings sends each `TRUNCATE` without being asked to.
  public static boolean addsTruncates(Map<String, String> settings) {
    return added(complete(settings, Map.of())).contains(SKIPPED);
  }

  /// Whether these are the settings of one of Debezium's sources.
  public static boolean isDebeziumSource(Map<String, String> settings) {
    return settings
        .getOrDefault("connector.class", "")
        .strip()
        .replaceFirst("Connector$", "")
        .matches("io\\.debezium\\..*(?<!Sink)|Postgres|MariaDb|MySql");
  }

  /// Whether these are the settings of Debezium's JDBC sink.
  public static boolean isJdbcSink(Map<String, String> settings) {
    return settings
        .getOrDefault("connector.class", "")
        .strip()
        .matches("(io\\.debezium\\.connector\\.jdbc\\.)?JdbcSink(Connector)?");
  }

  private static List<String> added(Map<String, String> settings) {
    return List.of(settings.getOrDefault(ADDED, "").split(",", -1));
  }

  private static boolean isOlder(Map<String, String> stored) {
    List<String> added = added(stored);
    return !stored.isEmpty()
        && Collections.disjoint(added, OF_NEW_SOURCES)
        && !(added.contains(PARTITIONS) && "1".equals(stored.get(PARTITIONS)));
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
    } else if (isDebeziumSource(given)) {
      keepChanges();
      if (name.endsWith("Postgres")) {
        reselectLargeValues();
        keepValues();
      } else if (name.matches(".*(MariaDb|MySql)")) {
        keepBinlogValues();
      }
    }
  }

  private void copyBytes(boolean source) {
    Stream.of("key", "value", "header").forEach(part -> add(part + ".converter", BYTES));
    if (source && !given.containsKey("consumer.isolation.level")) {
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
    add(PARTITIONS, isOlder ? "-1" : "1");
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
    // With a router, a topic may have the rows of several tables, or no rows at all. A transform
    // that takes the row out of a change drops a TRUNCATE, or fails.
    if (!isOlder
        && !hasTransform(".*(Router|ExtractNew.*State|ExtractField\\$Value|ValueToKey)")
        && carriesTruncates) {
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

  /// Otherwise the year 50 becomes 2050, and the upper half of `BIGINT UNSIGNED` is negative.
  private void keepBinlogValues() {
    add("enable.time.adjuster", "false");
    if (!isOlder) {
      add(UNSIGNED, "precise");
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
