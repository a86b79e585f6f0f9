package barnabas.sql.postgres;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's run-time parameters of one session. Owned by the connection's thread.
final class Settings {
  /// The release of PostgreSQL whose catalogue clients may expect.
  static final String VERSION = "15.0";

  /// The settings that are reported to the client at startup and on each change.
  static final List<String> REPORTED =
      List.of(
          ("application_name client_encoding DateStyle default_transaction_read_only"
                  + " in_hot_standby integer_datetimes IntervalStyle is_superuser server_encoding"
                  + " server_version session_authorization standard_conforming_strings TimeZone")
              .split(" ", -1));

  private static final Map<String, String> FIXED =
      table(
          """
          bytea_output=hex
          client_encoding=UTF8
          DateStyle=ISO, MDY
          default_transaction_isolation=read committed
          default_transaction_read_only=on
          in_hot_standby=off
          integer_datetimes=on
          is_superuser=off
          lc_collate=C
          lc_ctype=C
          max_identifier_length=63
          max_index_keys=32
          server_encoding=UTF8
          server_version=%s
          server_version_num=150000
          session_authorization=
          standard_conforming_strings=on
          TimeZone=UTC
          transaction_isolation=read committed
          transaction_read_only=on
          """
              .formatted(VERSION));

  /// Clients set these. Only `statement_timeout` has an effect.
  private static final Map<String, String> FREE =
      table(
          """
          application_name=
          client_min_messages=notice
          extra_float_digits=1
          idle_in_transaction_session_timeout=0
          IntervalStyle=postgres
          jit=off
          lock_timeout=0
          search_path=public
          statement_timeout=0
          """);

  private static final Pattern DURATION = Pattern.compile("(\\d{1,10}) ?(ms|s|min|h|d|)");
  private static final Pattern SWITCH =
      Pattern.compile("(?:^|\\s)(?:-c\\s*+|--)([\\w-]++)=((?:[^\\s\\\\]++|\\\\.)*+)");
  private static final int COUNT_MAX = 128;
  private static final int LETTERS_MAX = 1_024;

  private final String user;
  private final String database;
  private final Map<String, String> initial;
  private Map<String, String> values = copy(FREE);
  private Map<String, String> committed;
  private final Map<String, String> local = copy(Map.of());

  /// Options that are no settings, or can't be changed, are passed over.
  Settings(String user, Map<String, String> options) {
    this.user = user;
    String named = options.getOrDefault("database", "");
    this.database = named.isEmpty() ? user : named;
    values.putAll(FIXED);
    values.put("session_authorization", user);
    Map<String, String> given = switches(options.getOrDefault("options", ""));
    given.putAll(options);
    given.forEach(
        (name, value) -> {
          if (FREE.containsKey(name)) {
            check(name, value);
            values.put(name, value);
          }
        });
    initial = copy(values);
    committed = copy(values);
  }

  /// Names with a dot are the application's own.
  static boolean mayExist(String name) {
    return FIXED.containsKey(name) || FREE.containsKey(name) || name.contains(".");
  }

  String user() {
    return user;
  }

  /// Any name will do, and all mean the same.
  String database() {
    return database;
  }

  Map<String, String> all() {
    Map<String, String> all = copy(values);
    all.putAll(local);
    return all;
  }

  @Nullable String find(String name) {
    return local.getOrDefault(name, values.get(name));
  }

  String value(String name) {
    String value = find(name);
    if (value == null) {
      throw unknown(name);
    }
    return value;
  }

  /// @param value null for that at the start
  /// @return false if the setting is fixed at something else
  boolean set(String name, @Nullable String value, boolean untilTransactionEnds) {
    if (!mayExist(name)) {
      throw unknown(name);
    } else if (FIXED.containsKey(name)) {
      return value == null || plain(value(name)).startsWith(plain(value));
    }
    String wanted = value == null ? initial.getOrDefault(name, "") : value;
    check(name, wanted);
    local.remove(name);
    (untilTransactionEnds ? local : values).put(name, wanted);
    return true;
  }

  void reset() {
    values = copy(initial);
    local.clear();
  }

  void endTransaction(boolean commit) {
    local.clear();
    if (commit) {
      committed = copy(values);
    } else {
      values = copy(committed);
    }
  }

  /// 0 if there is none.
  long statementTimeoutMs() {
    return millis(value("statement_timeout"));
  }

  private void check(String name, String value) {
    if (name.length() + value.length() > LETTERS_MAX
        || (find(name) == null && values.size() + local.size() >= COUNT_MAX)) {
      throw new PostgresError(
          PostgresError.LIMIT,
          "A session can have at most %d settings of %d characters each."
              .formatted(COUNT_MAX, LETTERS_MAX));
    } else if (name.equalsIgnoreCase("statement_timeout") && millis(value) < 0) {
      throw new PostgresError("22023", "\"" + value + "\" is not a valid duration.");
    }
  }

  /// The settings in the startup option `options`: `-c name=value` or `--name=value`, where a
  /// backslash escapes a space.
  private static Map<String, String> switches(String text) {
    Map<String, String> found = copy(Map.of());
    SWITCH
        .matcher(text)
        .results()
        .forEach(
            it ->
                found.put(it.group(1).replace('-', '_'), it.group(2).replaceAll("\\\\(.)", "$1")));
    return found;
  }

  /// -1 if it is no duration.
  private static long millis(String duration) {
    Matcher parts = DURATION.matcher(duration);
    if (!parts.matches()) {
      return -1;
    }
    return Long.parseLong(parts.group(1))
        * switch (parts.group(2)) {
          case "s" -> 1_000;
          case "min" -> 60_000;
          case "h" -> 3_600_000;
          case "d" -> 86_400_000;
          default -> 1;
        };
  }

  private static String plain(String value) {
    return value.toLowerCase(Locale.ROOT).replace("-", "");
  }

  private static PostgresError unknown(String name) {
    return new PostgresError(
        "42704",
        "There is no setting \"" + name + "\".",
        "Query properties must be quoted: SET 'auto.offset.reset' = 'earliest'.");
  }

  private static Map<String, String> copy(Map<String, String> settings) {
    Map<String, String> copy = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    copy.putAll(settings);
    return copy;
  }

  private static Map<String, String> table(String lines) {
    Map<String, String> table = copy(Map.of());
    lines.lines().map(line -> line.split("=", -1)).forEach(pair -> table.put(pair[0], pair[1]));
    return Collections.unmodifiableMap(table);
  }
}
