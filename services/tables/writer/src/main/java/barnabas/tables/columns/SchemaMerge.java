package barnabas.tables.columns;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import barnabas.schemas.data.ReadReport;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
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

/// Adds and widens a table's columns for one schema of values. A field whose type fits none of its
/// columns gets a further one, so no change of a schema rejects a record. Owned by one thread.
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

  /// @param copies the field's other columns of numbers, by position. Each gets the numbers that it
  ///   holds exactly, so that queries on it go on when `long` becomes `double`
  private record Part(Field source, int position, Column column, Map<Integer, Type> copies) {}

  private SchemaMerge(int lastId) {
    this.lastId = lastId;
  }

  /// A value without fields goes into the column "value".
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

  /// The name of the field whose values a column has.
  public static String fieldOf(NestedField column) {
    return requireNonNullElse(fieldInComment(column, _ -> false), column.name());
  }

  /// A field that has a column in `before`, and gets a further one in `after`; else null.
  public static @Nullable String fieldWithFurtherColumn(
      org.apache.iceberg.Schema before, Type after) {
    if (!after.isNestedType()) {
      return null;
    }
    Set<String> fields = new HashSet<>();
    for (NestedField column : after.asNestedType().fields()) {
      boolean isFurther = !isReserved(column.name()) && !fields.add(fieldOf(column));
      if (isFurther && before.findField(column.fieldId()) == null) {
        return fieldOf(column);
      } else if (fieldWithFurtherColumn(before, column.type()) instanceof String nested) {
        return nested;
      }
    }
    return null;
  }

  static boolean isUsableName(String field) {
    return field.length() <= NAME_LENGTH_MAX && UTF_8.newEncoder().canEncode(field);
  }

  /// Null if the existing column can't hold each value.
  ///
  /// @param existing null for a new column
  private @Nullable Column column(Schema source, @Nullable Type existing, int depth) {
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
    return column;
  }

  private Column struct(Schema source, List<NestedField> existing, int depth) {
    List<NestedField> fields = new ArrayList<>(existing);
    Map<String, List<Integer>> positions = new HashMap<>();
    for (int i = 0; i < fields.size(); i++) {
      String named = fieldInComment(fields.get(i), name -> source.field(name) != null);
      if (named != null || !isReserved(fields.get(i).name())) {
        positions
            .computeIfAbsent(
                requireNonNullElse(named, fields.get(i).name()), _ -> new ArrayList<>())
            .add(i);
      }
    }
    List<Part> parts = new ArrayList<>();
    Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    existing.forEach(each -> taken.add(inFile(each.name())));
    for (Field field : source.fields()) {
      List<Integer> own = positions.getOrDefault(field.name(), List.of());
      Part part = fitExisting(field, own, fields, depth + 1);
      if (part == null) {
        Column column = requireNonNull(column(field.schema(), null, depth + 1));
        String name = takeName(field.name(), taken);
        part = part(field, fields.size(), column, own, fields);
        fields.add(
            NestedField.optional(
                ++lastId,
                name,
                column.type(),
                name.equals(field.name()) ? null : FIELD + field.name()));
      }
      parts.add(part);
    }
    if (fields.isEmpty()) {
      // Parquet has no empty groups.
      fields.add(NestedField.optional(++lastId, "_empty", Types.BooleanType.get()));
    }
    return new Column(Types.StructType.of(fields), value -> row(value, parts, fields.size()));
  }

  /// Takes the first of a field's columns that fits, and widens it. Null if none fits.
  private @Nullable Part fitExisting(
      Field field, List<Integer> own, List<NestedField> fields, int depth) {
    int lastIdBefore = lastId;
    int visitedBefore = visited;
    for (int position : own) {
      NestedField before = fields.get(position);
      if (column(field.schema(), before.type(), depth) instanceof Column column) {
        fields.set(position, NestedField.from(before).ofType(column.type()).build());
        return part(field, position, column, own, fields);
      }
      lastId = lastIdBefore;
      visited = visitedBefore;
    }
    return null;
  }

  private static Part part(
      Field field, int position, Column column, List<Integer> own, List<NestedField> fields) {
    Map<Integer, Type> copies = new HashMap<>();
    for (int other : own) {
      Type type = fields.get(other).type();
      if (other != position && Primitives.isNumber(type) && Primitives.isNumber(column.type())) {
        copies.put(other, type);
      }
    }
    return new Part(field, position, column, copies);
  }

  private static Row row(Object struct, List<Part> parts, int width) {
    @Nullable Object[] values = new Object[width];
    for (Part part : parts) {
      try {
        values[part.position] = part.column.convert(Datum.get(struct, part.source));
        if (!part.copies.isEmpty() && values[part.position] instanceof Number number) {
          part.copies.forEach((position, type) -> values[position] = Primitives.copy(number, type));
        }
      } catch (DataException | ArithmeticException | DateTimeException | NumberFormatException e) {
        throw new DataException("field " + part.source.name() + ": " + e.getMessage());
      }
    }
    return new Row(values);
  }

  private @Nullable Column list(Schema source, Types.@Nullable ListType existing, int depth) {
    Column element =
        column(source.valueSchema(), existing == null ? null : existing.elementType(), depth + 1);
    if (element == null) {
      return null;
    }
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

  /// Null also if the keys' type would change, which Iceberg does not allow.
  private @Nullable Column map(Schema source, Types.@Nullable MapType existing, int depth) {
    Column key =
        column(source.keySchema(), existing == null ? null : existing.keyType(), depth + 1);
    Column value =
        column(source.valueSchema(), existing == null ? null : existing.valueType(), depth + 1);
    if (key == null
        || value == null
        || (existing != null && !existing.keyType().equals(key.type()))) {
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
    if (!isUsableName(field)) {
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
  private static @Nullable String fieldInComment(NestedField column, Predicate<String> isField) {
    if (column.doc() == null || !column.doc().startsWith(FIELD)) {
      return null;
    }
    String field = column.doc().substring(FIELD.length());
    return isField.test(field) || column.name().startsWith(plain(field)) ? field : null;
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
