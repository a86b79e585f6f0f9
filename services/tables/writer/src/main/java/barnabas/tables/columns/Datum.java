package barnabas.tables.columns;

import barnabas.process.text.UnavailableValues;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.math.BigDecimal;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/// A decoded key or value, or a part of one. A struct is Connect's, or an array with a value for
/// each field.
public record Datum(Schema schema, @Nullable Object value) {
  private static final Set<String> OPERATIONS = Set.of("c", "r", "u", "d", "t");

  /// Whether it is the envelope of a change by Debezium.
  public boolean isChange() {
    return schema.type() == Schema.Type.STRUCT
        && schema.field("op") != null
        && schema.field("source") != null
        && schema.field("after") != null
        && OPERATIONS.contains(String.valueOf(field("op").value));
  }

  /// The row after a change; null after a delete.
  public @Nullable Datum changedRow() {
    if (!isChange()) {
      throw new DataException("it is no change of Debezium, unlike the topic's first record");
    }
    String operation = String.valueOf(field("op").value);
    Datum row = field("after");
    if (operation.equals("d")) {
      return null;
    } else if (operation.equals("t") || row.value == null) {
      throw new DataException("the change with op=" + operation + " has no row");
    } else if (operation.equals("u") && row.missingValue() instanceof String reason) {
      throw new DataException(reason);
    }
    return row;
  }

  /// Says which value of an updated row is Debezium's placeholder; null if none is. A row that
  /// ExtractNewRecordState has marked as deleted needs no values.
  public @Nullable String missingValue() {
    if (value == null
        || schema.type() != Schema.Type.STRUCT
        || (schema.field("__deleted") != null
            && String.valueOf(field("__deleted").value).equals("true"))) {
      return null;
    }
    for (Field each : schema.fields()) {
      if (UnavailableValues.isPlaceholder(
          get(value, each), element -> asNumber(each.schema().valueSchema(), element))) {
        return UnavailableValues.reason(each.name());
      }
    }
    return null;
  }

  /// Whether it is Debezium's change for TRUNCATE.
  public boolean isTruncation() {
    return isChange() && "t".equals(field("op").value);
  }

  /// A key, with its values as JSON. These stay the same when a column is renamed or widened.
  public record Key(KeySchema schema, String values) {}

  /// The table that a change is from.
  ///
  /// @param source its name in the database; empty if the change has none
  public record Origin(String source, List<String> columns) {}

  public Key asKey() {
    return new Key(KeySchema.of(schema), json().toString());
  }

  /// Null unless it is a change.
  public @Nullable Origin origin() {
    if (!isChange()) {
      return null;
    }
    Datum source = field("source");
    Schema row = field("after").schema;
    return new Origin(
        Stream.of("db", "schema", "table", "collection")
            .filter(
                each ->
                    source.schema.type() == Schema.Type.STRUCT && source.schema.field(each) != null)
            .flatMap(each -> Stream.ofNullable(source.field(each).value))
            .map(Object::toString)
            .collect(Collectors.joining(".")),
        row.type() == Schema.Type.STRUCT
            ? row.fields().stream().map(Field::name).toList()
            : List.of());
  }

  Datum field(String name) {
    Field field = schema.field(name);
    return new Datum(field.schema(), value == null ? null : get(value, field));
  }

  static @Nullable Object get(Object struct, Field field) {
    return struct instanceof Object[] values
        ? values[field.index()]
        : ((Struct) struct).getWithoutDefault(field.name());
  }

  private JsonNode json() {
    var nodes = JsonNodeFactory.instance;
    if (value != null && schema.type() == Schema.Type.STRUCT) {
      return nodes
          .arrayNode()
          .addAll(schema.fields().stream().map(each -> field(each.name()).json()).toList());
    }
    Object plain =
        Primitives.ofKey(schema) instanceof Column column ? column.convert(value) : value;
    return nodes.pojoNode(plain instanceof BigDecimal number ? number.stripTrailingZeros() : plain);
  }

  /// A decimal with a variable scale is a struct.
  private static @Nullable Object asNumber(Schema schema, @Nullable Object value) {
    return value != null
            && schema.type() == Schema.Type.STRUCT
            && Primitives.of(schema) instanceof Column column
            && column.convert(value) instanceof String digits
        ? Double.valueOf(digits)
        : value;
  }
}
