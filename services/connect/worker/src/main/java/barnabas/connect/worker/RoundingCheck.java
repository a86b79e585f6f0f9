package barnabas.connect.worker;

import barnabas.connect.ConnectorDefaults;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.Date;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/// Refuses a number or a time that the column of a JDBC sink would round, as PostgreSQL does
/// without an error. Owned by a task's thread.
final class RoundingCheck {
  private static final String TYPES =
      """
      SELECT format_type(atttypid, atttypmod) FROM pg_attribute
      WHERE attrelid = to_regclass(?) AND attname = ?
      """;
  private static final Pattern SCALE =
      Pattern.compile("(?:numeric\\(\\d+,|time\\w*\\()(-?\\d+)\\).*");
  private static final BigDecimal DAY_S = BigDecimal.valueOf(86_400);
  private static final Pattern FRACTION = Pattern.compile("\\.\\d+");

  /// The column's type by topic and field, as last read; empty if it is unknown.
  private final Map<String, Map<String, String>> types = new HashMap<>();

  void apply(String topic, Field field, Object value) {
    if (!(number(field, value) instanceof BigDecimal number)) {
      return;
    }
    Map<String, String> known = types.computeIfAbsent(topic, _ -> new HashMap<>());
    String type = known.get(field.name());
    // The column may have been altered meanwhile.
    if (type == null || rounds(type, number)) {
      type = typeOf(topic, field, type == null ? created(field) : type);
      known.put(field.name(), type);
    }
    if (rounds(type, number)) {
      throw new WouldRound(
          "the sink's table would round %s to its type %s; give that column the source's type with ALTER TABLE (to accept this, add rounding:%1$s to %3$s)"
              .formatted(field.name(), type, DebeziumSettings.ACCEPT));
    }
  }

  /// An `Error`, since `errors.tolerance=all` would skip the row at an exception, and a missing row
  /// is worse than a rounded one.
  private static final class WouldRound extends Error {
    private static final long serialVersionUID = 1L;

    WouldRound(String reason) {
      super(reason);
    }
  }

  /// A time counts in seconds.
  private static @Nullable BigDecimal number(Field field, Object value) {
    String name = Objects.toString(field.schema().name(), "").replace("io.debezium.", "");
    return switch (value) {
      case BigDecimal decimal -> decimal;
      case Struct decimal when name.equals("data.VariableScaleDecimal") ->
          ChangeCheck.decimal(decimal);
      case Double real when Double.isFinite(real) -> BigDecimal.valueOf(real);
      case Float real when Float.isFinite(real) -> new BigDecimal(real.toString());
      case Date time -> BigDecimal.valueOf(time.getTime(), 3);
      case Number time when name.startsWith("time.Time") -> BigDecimal.valueOf(time.longValue(), 3);
      case Long time when name.startsWith("time.MicroTime") -> BigDecimal.valueOf(time, 6);
      case String time when name.startsWith("time.Zoned") ->
          FRACTION
              .matcher(time)
              .results()
              .map(each -> new BigDecimal(each.group()))
              .findAny()
              .orElse(null);
      default -> null;
    };
  }

  private static boolean rounds(String type, BigDecimal number) {
    int scale = number.stripTrailingZeros().scale();
    Matcher limit = SCALE.matcher(type);
    return switch (type) {
      case "smallint", "integer", "bigint" -> scale > 0;
      case "date" -> number.remainder(DAY_S).signum() != 0;
      case "real" -> differs(number.floatValue(), number);
      case "double precision" -> differs(number.doubleValue(), number);
      default ->
          limit.matches() && number.signum() != 0 && scale > Integer.parseInt(limit.group(1));
    };
  }

  private static boolean differs(Number stored, BigDecimal number) {
    return !Double.isFinite(stored.doubleValue())
        || new BigDecimal(stored.toString()).compareTo(number) != 0;
  }

  /// @param ifMissing the type of a column that the sink has yet to create
  private static String typeOf(String topic, Field field, String ifMissing) {
    var raw = new DebeziumSettings(SinkSettings.ofThisThread());
    String table =
        raw.text("collection.name.format", raw.text("table.name.format", "${topic}"))
            .replace("${topic}", topic.replace('.', '_'));
    if (!ConnectorDefaults.isJdbcSink(raw.all())
        || raw.accepts("rounding:" + field.name())
        || table.contains("${")
        || raw.hasTransform(".*(Router|Cast\\$.*|TimestampConverter.*)")) {
      return "";
    }
    var sink = new DebeziumSettings(PluginDatabase.resolve(SinkSettings.herder(), raw.all()));
    String url = sink.text("connection.url", "");
    if (!url.startsWith("jdbc:postgresql:")) {
      return "";
    }
    boolean quotes = sink.is("quote.identifiers", "true");
    Map<String, String> login =
        Map.of(
            "user",
            sink.text("connection.username", ""),
            "password",
            sink.text("connection.password", ""));
    try (var database = PluginDatabase.open(SinkSettings.herder(), sink.all(), url, login)) {
      return database
          .query(
              TYPES,
              row -> row.getString(1),
              quotes ? '"' + table.replace(".", "\".\"") + '"' : table,
              quotes ? field.name() : field.name().toLowerCase(Locale.ROOT))
          .stream()
          .findAny()
          .orElse(ifMissing);
    } catch (SQLException e) {
      // With errors.tolerance=all, any other exception would skip a good record.
      throw new RetriableException("the types of the table " + table + " can't be read", e);
    }
  }

  /// The sink creates a missing column from the first record, and never alters it.
  private static String created(Field field) {
    Map<String, String> facts = Objects.requireNonNullElse(field.schema().parameters(), Map.of());
    String precision = facts.get("connect.decimal.precision");
    return precision == null ? "" : "numeric(%s,%s)".formatted(precision, facts.get("scale"));
  }
}
