package barnabas.sql.service;

import barnabas.sql.expression.Source;
import barnabas.sql.expression.SourceDefaults;
import barnabas.sql.plan.Position;
import barnabas.sql.syntax.Parser;
import barnabas.sql.syntax.Statement;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.SqlRefusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Validates and interprets a session's properties.
public final class Settings {
  static final String TIMEOUT = "query.timeout.ms";

  private static final Duration USUAL_TIMEOUT = Duration.ofMinutes(5);

  /// The operator's ceiling, a system property in `sql.jvm.options`.
  static final String TIMEOUT_MAX = "barnabas.sql.query.timeout.max.ms";

  static final Duration LONGEST_TIMEOUT = Duration.ofMillis(Long.getLong(TIMEOUT_MAX, 3_600_000));

  /// The limit on the names and values of a session's variables, and separately of its properties.
  private static final int CHARACTERS_MAX = 1 << 20;

  private static final int ENTRY_CHARACTERS = 100;

  private static final String RESET = "auto.offset.reset";
  private static final String SUBSTITUTION = "ksql.variable.substitution.enable";

  private static final String KEY_FORMAT = "ksql.persistence.default.format.key";
  private static final String VALUE_FORMAT = "ksql.persistence.default.format.value";
  private static final String WRAP = "ksql.persistence.wrap.single.values";
  private static final String TOPIC_PREFIX = "ksql.output.topic.name.prefix";

  /// The keys of [SourceDefaults]. A system property applies to sessions that don't set one.
  private static final List<String> DEFAULTS =
      List.of(KEY_FORMAT, VALUE_FORMAT, WRAP, TOPIC_PREFIX);

  /// ksqlDB's own keys that only tune it, or ask for what Barnabas always does.
  private static final Pattern HARMLESS_OF_KSQL =
      Pattern.compile(
          "ksql\\.(query\\.(pull|push|retry\\.backoff)\\..*|suppress\\..*|internal\\.topic\\.(min\\.insync\\.)?replicas"
              + "|(lambdas|headers\\.columns|rowpartition\\.rowoffset|create\\.or\\.replace)\\.enabled)");

  /// The ignorable keys of Kafka's clients and Kafka Streams: mostly times, sizes and counts that
  /// do not affect results.
  private static final Pattern HARMLESS_OF_KAFKA =
      Pattern.compile(
          "processing\\.guarantee|(statestore\\.)?cache\\.max\\.bytes\\.buffering"
              + "|(?!.*(retention|window|compaction|timestamp|ssl\\.|sasl\\.))"
              + "((producer|admin|topic|(main|restore|global)\\.consumer)\\.)?"
              + "(.*\\.(ms|bytes|size|records|threads|replicas)|acks|retries|buffer\\.memory|compression\\..*"
              + "|replication\\.factor|max\\.in\\.flight\\..*|enable\\.(idempotence|metrics\\.push)|check\\.crcs"
              + "|client\\.(id|rack|dns\\.lookup)|metrics?\\..*|buffered\\.records\\.per\\.partition|topology\\.optimization"
              + "|acceptable\\.recovery\\.lag|partition\\.assignment\\.strategy|rack\\.aware\\..*|rocksdb\\..*|state\\.dir|default\\.dsl\\.store)");

  private Settings() {}

  /// Checks the key of a property.
  ///
  /// @throws SqlRefusal if it would have no effect where ksqlDB's has one
  public static void check(String key) {
    String plain = plain(key);
    Pattern harmless = plain.startsWith("ksql.") ? HARMLESS_OF_KSQL : HARMLESS_OF_KAFKA;
    if (!plain.equals(RESET)
        && !plain.equals(SUBSTITUTION)
        && !DEFAULTS.contains(plain)
        && !harmless.matcher(plain).matches()) {
      throw SqlRefusal.unsupported("The property '" + key + "'");
    }
  }

  static void check(String key, String value) {
    check(key);
    if (plain(key).equals(RESET) && !value.matches("(?i)earliest|latest")) {
      throw SqlRefusal.invalid(RESET + " must be 'earliest' or 'latest', not '" + value + "'.");
    } else if (List.of(SUBSTITUTION, WRAP).contains(plain(key))
        && !value.matches("(?i)true|false")) {
      throw SqlRefusal.invalid(plain(key) + " must be 'true' or 'false', not '" + value + "'.");
    } else if (plain(key).equals(TIMEOUT) && !value.matches("[1-9]\\d{0,11}")) {
      throw SqlRefusal.invalid(TIMEOUT + " needs a number above 0, not '" + value + "'.");
    }
  }

  /// For how long a query may work: see [ResultCursor.Deadline].
  static Duration timeout(Session session) {
    Duration timeout = USUAL_TIMEOUT;
    for (Map.Entry<String, String> each : session.properties().entrySet()) {
      if (plain(each.getKey()).equals(TIMEOUT)) {
        check(each.getKey(), each.getValue());
        timeout = Duration.ofMillis(Long.parseLong(each.getValue()));
      }
    }
    return timeout.compareTo(LONGEST_TIMEOUT) < 0 ? timeout : LONGEST_TIMEOUT;
  }

  /// A statement with the session's variables in it, unless that is turned off.
  static String substitute(String statement, Session session) {
    boolean off =
        session.properties().entrySet().stream()
            .anyMatch(
                each ->
                    plain(each.getKey()).equals(SUBSTITUTION)
                        && each.getValue().equalsIgnoreCase("false"));
    return off ? statement : Parser.substitute(statement, session.variables());
  }

  static SourceDefaults sourceDefaults(Session session) {
    Map<String, String> all = withServerDefaults(session);
    String wrap = all.getOrDefault(WRAP, "true");
    check(WRAP, wrap);
    return new SourceDefaults(
        all.get(KEY_FORMAT),
        all.get(VALUE_FORMAT),
        Boolean.parseBoolean(wrap),
        all.getOrDefault(TOPIC_PREFIX, ""));
  }

  private static Map<String, String> withServerDefaults(Session session) {
    Map<String, String> all = new TreeMap<>();
    DEFAULTS.forEach(key -> all.computeIfAbsent(key, System::getProperty));
    session.properties().forEach((key, value) -> all.put(plain(key), value));
    return all;
  }

  /// `earliest`, `latest`, or empty if it is not set.
  static String reset(Session session) {
    String reset = "";
    for (Map.Entry<String, String> each : session.properties().entrySet()) {
      check(each.getKey(), each.getValue());
      reset = plain(each.getKey()).equals(RESET) ? each.getValue().toLowerCase(Locale.ROOT) : reset;
    }
    return reset;
  }

  static void assign(Session session, Statement.Assign assign) {
    Map<String, String> map = assign.variable() ? session.variables() : session.properties();
    long characters =
        map.entrySet().stream()
            .mapToLong(each -> ENTRY_CHARACTERS + each.getKey().length() + each.getValue().length())
            .sum();
    if (assign.value() != null && characters + assign.value().length() > CHARACTERS_MAX) {
      throw SqlRefusal.limit(
          "The variables or properties of a session can have at most "
              + CHARACTERS_MAX
              + " characters.");
    } else if (!assign.variable()) {
      if (assign.value() == null) {
        check(assign.name());
      } else {
        check(assign.name(), assign.value());
      }
      map.keySet().removeIf(key -> plain(key).equals(plain(assign.name())));
    }
    map.compute(assign.name(), (_, _) -> assign.value());
  }

  static Answer.PropertyList list(Session session) {
    Map<String, String> all = withServerDefaults(session);
    all.putIfAbsent(RESET, "latest");
    all.put("processing.guarantee", "exactly_once_v2");
    return new Answer.PropertyList(
        all,
        session.properties().keySet().stream().map(Settings::plain).collect(Collectors.toSet()));
  }

  /// Where a new query begins, fixed now so that it misses nothing while the engine starts. A
  /// persistent query reads a stream from its start unless `latest` is set, and a push query from
  /// its end unless `earliest` is set. A table begins at its start, unless a push query of it alone
  /// has `latest`.
  static List<String> starts(
      Topics topics, List<Source> sources, Session session, boolean persistent) {
    String reset = reset(session);
    boolean tablesToo = reset.equals("latest") && !persistent && sources.size() == 1;
    boolean streams = persistent ? reset.equals("latest") : !reset.equals("earliest");
    List<String> starts = new ArrayList<>();
    for (Source source : sources) {
      Topics.Topic topic = topics.require(source.topic());
      if (source.table() ? tablesToo : streams) {
        Topics.await(topics.ends(topic.partitions()))
            .forEach(
                (partition, end) ->
                    starts.add(
                        new Position(partition, topic.id(), end, Long.MIN_VALUE).toString()));
      }
    }
    return starts;
  }

  private static String plain(String key) {
    return key.strip()
        .toLowerCase(Locale.ROOT)
        .replaceFirst("^(ksql\\.streams\\.)?(consumer\\.)?", "");
  }
}
