package barnabas.tables.columns;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import barnabas.schemas.data.ReadReport;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.avro.AvroSchemaUtil;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/// Adds and widens a table's columns for one schema of values. Owned by one thread.
public final class SchemaMerge {
  private static final int FIELDS_MAX = 1_000;
  private static final int DEPTH_MAX = 16;
  private static final int NAME_LENGTH_MAX = 128;

  /// Begins the comment of a column whose field has another name.
  private static final String FIELD = "field ";

  private int lastId;
  private int visited;

  /// The table's schema after the merge, and the conversion of values to its rows.
  public record Result(org.apache.iceberg.Schema schema, Function<Object, Row> converter) {}

  private record Part(Field source, int position, Column column) {}

  private SchemaMerge(int lastId) {
    this.lastId = lastId;
  }

  /// A value without fields goes into the column `value`.
  ///
  /// @param lastId the highest that a column of the table has ever had
  public static Result of(org.apache.iceberg.Schema table, int lastId, Schema values) {
    boolean struct = values.type() == Schema.Type.STRUCT;
    Column row =
        new SchemaMerge(lastId)
            .struct(
                struct ? values : SchemaBuilder.struct().field("value", values).build(),
                table.columns(),
                0);
    if (TypeUtil.indexById(row.type().asStructType()).size() > FIELDS_MAX) {
      throw tooWide();
    }
    return new Result(
        new org.apache.iceberg.Schema(row.type().asStructType().fields()),
        value -> (Row) row.converter().apply(struct ? value : new Object[] {value}));
  }

  /// @param existing null for a new column
  private Column column(Schema source, @Nullable Type existing, int depth) {
    if (depth > DEPTH_MAX) {
      throw new DataException("the schema has more than " + DEPTH_MAX + " levels");
    } else if (++visited > FIELDS_MAX) {
      throw tooWide();
    }
    Column primitive = Primitives.of(source);
    Column column = null;
    if (primitive != null) {
      column = Primitives.fitted(primitive, existing == null ? primitive.type() : existing);
    } else if (source.type() == Schema.Type.STRUCT
        && (existing == null || existing.isStructType())) {
      column =
          struct(source, existing == null ? List.of() : existing.asStructType().fields(), depth);
    } else if (source.type() == Schema.Type.ARRAY && (existing == null || existing.isListType())) {
      column = list(source, (Types.ListType) existing, depth);
    } else if (source.type() == Schema.Type.MAP && (existing == null || existing.isMapType())) {
      column = map(source, (Types.MapType) existing, depth);
    }
    String type = primitive == null ? source.type().getName() : primitive.type().toString();
    return column != null
        ? column
        : new Column(
            requireNonNull(existing),
            _ -> {
              throw new DataException("a " + type + " does not fit the column of type " + existing);
            });
  }

  private Column struct(Schema source, List<NestedField> existing, int depth) {
    List<NestedField> fields = new ArrayList<>(existing);
    Map<String, Integer> positions = new HashMap<>();
    for (int i = 0; i < fields.size(); i++) {
      if (fieldInComment(fields.get(i), source) instanceof String field) {
        positions.put(field, i);
      } else if (!isReserved(fields.get(i).name())) {
        positions.putIfAbsent(fields.get(i).name(), i);
      }
    }
    List<Part> parts = new ArrayList<>();
    Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    existing.forEach(each -> taken.add(inFile(each.name())));
    for (Field field : source.fields()) {
      int position = positions.getOrDefault(field.name(), fields.size());
      NestedField before = position < fields.size() ? fields.get(position) : null;
      Column column = column(field.schema(), before == null ? null : before.type(), depth + 1);
      if (before == null) {
        String name = takeName(field.name(), taken);
        fields.add(
            NestedField.optional(
                ++lastId,
                name,
                column.type(),
                name.equals(field.name()) ? null : FIELD + field.name()));
      } else {
        fields.set(position, NestedField.from(before).ofType(column.type()).build());
      }
      parts.add(new Part(field, position, column));
    }
    if (fields.isEmpty()) {
      // Parquet has no empty groups.
      fields.add(NestedField.optional(++lastId, "_empty", Types.BooleanType.get()));
    }
    return new Column(Types.StructType.of(fields), value -> row(value, parts, fields.size()));
  }

  private static Row row(Object struct, List<Part> parts, int width) {
    @Nullable Object[] values = new Object[width];
    for (Part part : parts) {
      try {
        values[part.position] = part.column.convert(Datum.get(struct, part.source));
      } catch (DataException | ArithmeticException | DateTimeException | NumberFormatException e) {
        throw new DataException("field " + part.source.name() + ": " + e.getMessage());
      }
    }
    return new Row(values);
  }

  private Column list(Schema source, Types.@Nullable ListType existing, int depth) {
    Column element =
        column(source.valueSchema(), existing == null ? null : existing.elementType(), depth + 1);
    var type =
        Types.ListType.ofOptional(
            existing == null ? ++lastId : existing.elementId(), element.type());
    int width = width(type);
    return new Column(
        type,
        value -> {
          List<?> list = (List<?>) value;
          ReadReport.countValues(Math.multiplyExact(width, list.size()));
          List<@Nullable Object> converted = new ArrayList<>(list.size());
          list.forEach(each -> converted.add(element.convert(each)));
          return converted;
        });
  }

  /// Null if the keys' type would change, which Iceberg does not allow.
  private @Nullable Column map(Schema source, Types.@Nullable MapType existing, int depth) {
    Column key =
        column(source.keySchema(), existing == null ? null : existing.keyType(), depth + 1);
    Column value =
        column(source.valueSchema(), existing == null ? null : existing.valueType(), depth + 1);
    if (existing != null && !existing.keyType().equals(key.type())) {
      return null;
    }
    var type =
        Types.MapType.ofOptional(
            existing == null ? ++lastId : existing.keyId(),
            existing == null ? ++lastId : existing.valueId(),
            key.type(),
            value.type());
    int width = width(type);
    return new Column(
        type,
        given -> {
          Map<?, ?> map = (Map<?, ?>) given;
          ReadReport.countValues(Math.multiplyExact(width, map.size()));
          Map<@Nullable Object, @Nullable Object> converted = new LinkedHashMap<>();
          map.forEach((k, v) -> converted.put(key.convert(k), value.convert(v)));
          if (converted.containsKey(null) || converted.size() != map.size()) {
            throw new DataException("a map's key is null or repeated");
          }
          return converted;
        });
  }

  /// Parquet writes a level to each column for each element, also for a null.
  private static int width(Type.NestedType type) {
    return TypeUtil.indexById(Types.StructType.of(type.fields())).size();
  }

  /// Engines ignore letter case, and split names at dots.
  private static String takeName(String field, Set<String> taken) {
    if (field.length() > NAME_LENGTH_MAX || !UTF_8.newEncoder().canEncode(field)) {
      throw new DataException(
          "a field's name is not a text of at most " + NAME_LENGTH_MAX + " characters");
    }
    String plain = plain(field);
    for (int count = 1; ; count++) {
      String name = count == 1 ? plain : plain + "_" + count;

      if (!isReserved(name) && taken.add(inFile(name))) {
        return name;
      }
    }
  }

  /// Null also for a user's comment that only begins with the same word.
  private static @Nullable String fieldInComment(NestedField column, Schema source) {
    if (column.doc() == null || !column.doc().startsWith(FIELD)) {
      return null;
    }
    String field = column.doc().substring(FIELD.length());
    return source.field(field) != null || column.name().startsWith(plain(field)) ? field : null;
  }

  private static String plain(String field) {
    return field.replaceAll("[^\\p{L}\\p{M}\\p{N}_]|^$", "_");
  }

  private static String inFile(String name) {
    return AvroSchemaUtil.makeCompatibleName(name);
  }

  private static boolean isReserved(String name) {
    String small = name.toLowerCase(Locale.ROOT);
    return small.equals(KafkaColumns.NAME)
        || small.equals(KafkaColumns.DAY)
        || MetadataColumns.isMetadataColumn(small);
  }

  private static DataException tooWide() {
    return new DataException("the table would have more than " + FIELDS_MAX + " fields");
  }
}
