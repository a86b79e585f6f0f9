package barnabas.tables.columns;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.auth.Bytes;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/// Hashes a row's values by the names of their fields. The result does not depend on the columns
/// that hold them: not on their order, on widened types, on null columns, or on which of a field's
/// columns has a value.
public final class RowDigest {
  /// For each column id, the name of the field whose values it has.
  private final Map<Integer, String> fields = new HashMap<>();

  private final Types.StructType type;

  /// @param history the table's schemas from the oldest on, since another engine may rename columns
  public RowDigest(Schema schema, List<Schema> history) {
    type = schema.asStruct();
    Stream.concat(history.stream(), Stream.of(schema))
        .flatMap(each -> TypeUtil.indexById(each.asStruct()).values().stream())
        .forEach(column -> fields.putIfAbsent(column.fieldId(), SchemaMerge.fieldOf(column)));
  }

  public long of(StructLike row) {
    UUID hash = UUID.nameUUIDFromBytes(text(type, row).getBytes(UTF_8));
    return hash.getMostSignificantBits() ^ hash.getLeastSignificantBits();
  }

  private String text(Type of, @Nullable Object value) {
    return switch (value) {
      case null -> "null";
      case StructLike struct -> struct(of.asStructType(), struct);
      case List<?> list ->
          list.stream().map(each -> text(of.asListType().elementType(), each)).toList().toString();
      case Map<?, ?> map ->
          map.entrySet().stream()
              .map(
                  each ->
                      text(of.asMapType().keyType(), each.getKey())
                          + "="
                          + text(of.asMapType().valueType(), each.getValue()))
              .sorted()
              .toList()
              .toString();
      case ByteBuffer bytes -> "x" + HexFormat.of().formatHex(Bytes.copy(bytes));
      case Number number -> Primitives.digits(number);
      default -> value.toString().length() + "'" + value;
    };
  }

  private String struct(Types.StructType of, StructLike struct) {
    Set<String> values = new TreeSet<>();
    for (int i = 0; i < of.fields().size(); i++) {
      NestedField column = of.fields().get(i);
      if (struct.get(i, Object.class) instanceof Object value) {
        values.add(fields.get(column.fieldId()) + ":" + text(column.type(), value));
      }
    }
    return "{" + values + "}";
  }

  /// Hashes new rows, whose schemas repeat. Owned by one thread.
  public static final class Cache {
    private static final int SCHEMAS_MAX = 50;

    private final Map<Schema, RowDigest> digests = new IdentityHashMap<>();

    public long of(Schema schema, StructLike row) {
      if (digests.size() >= SCHEMAS_MAX) {
        digests.clear();
      }
      return digests.computeIfAbsent(schema, _ -> new RowDigest(schema, List.of())).of(row);
    }
  }
}
