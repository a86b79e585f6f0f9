package barnabas.connect.worker;

import barnabas.connect.ConnectorDefaults;
import barnabas.process.text.UnavailableValues;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.json.JsonConverter;
import org.jspecify.annotations.Nullable;

/// Refuses a row of Debezium that a sink would store with a wrong value.
///
/// @param sink gives the sink's settings
record ChangeCheck(Supplier<Map<String, String>> sink, RoundingCheck rounding) {
  /// So many digits survive the way from a decimal to a double and back.
  private static final int DOUBLE_DIGITS = 15;

  private static final int DOUBLE_EXPONENT_MAX = 290;

  /// @param data a change, a row that was taken from a change, a key, or any other value
  void apply(String topic, @Nullable Object data) {
    if (!(data instanceof Struct struct) || struct.schema().name() == null) {
      return;
    }
    String name = struct.schema().name();
    if (name.endsWith(".Envelope") && struct.schema().field("after") != null) {
      apply(topic, struct.getWithoutDefault("after"));
    } else if ((name.endsWith(".Value") || name.endsWith(".Key")) && !isDeleted(struct)) {
      for (Field field : struct.schema().fields()) {
        if (struct.getWithoutDefault(field.name()) instanceof Object value) {
          check(field, value);
          rounding.apply(topic, field, value);
        }
      }
    }
  }

  private void check(Field field, Object value) {
    // A longer text only mentions the placeholder.
    if (!(value instanceof String text && text.length() > UnavailableValues.LETTERS_MAX)
        && UnavailableValues.isPlaceholder(value, each -> each)) {
      throw new DataException(
          UnavailableValues.reason(field.name())
              + ", and skip this update with errors.tolerance=all");
    }
    String type = Objects.toString(field.schema().name(), "");
    if (type.equals("io.debezium.data.VariableScaleDecimal")
        && value instanceof Struct decimal
        && !fitsDouble(decimal)
        && createsColumns(sink.get())) {
      throw new DataException(
          "the sink creates %s as a double, which would round this value; make that column numeric, and set schema.evolution=none"
              .formatted(field.name()));
    }
    if (type.equals("io.debezium.time.MicroTimestamp")
        && value.equals(Long.MAX_VALUE)
        && ConnectorDefaults.isJdbcSink(sink.get())) {
      throw new DataException(
          "the sink would store infinity in %s as the year 294247; to accept that, set value.converter=%s"
              .formatted(field.name(), JsonConverter.class.getName()));
    }
  }

  private static boolean isDeleted(Struct row) {
    return row.schema().field("__deleted") != null && "true".equals(row.get("__deleted"));
  }

  static BigDecimal decimal(Struct variable) {
    return new BigDecimal(new BigInteger(variable.getBytes("value")), variable.getInt32("scale"));
  }

  private static boolean fitsDouble(Struct decimal) {
    BigDecimal number = decimal(decimal).stripTrailingZeros();
    return number.precision() <= DOUBLE_DIGITS && Math.abs(number.scale()) <= DOUBLE_EXPONENT_MAX;
  }

  private static boolean createsColumns(Map<String, String> settings) {
    return ConnectorDefaults.isJdbcSink(settings)
        && !settings
            .getOrDefault("schema.evolution", "none")
            .strip()
            .matches("(?i)none.*|validate.*");
  }
}
