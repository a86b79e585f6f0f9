package barnabas.sql.format;

import barnabas.process.text.UnavailableValues;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The values of a table on a topic of Debezium. Each record is a change, whose field `after` has
/// the row.
public final class ChangeCodec implements Codec {
  private static final Object[] DELETE = {};
  private static final Object[] TRUNCATION = {};
  private static final Set<String> FIELDS =
      Set.of("BEFORE", "AFTER", "SOURCE", "TRANSACTION", "OP", "TS_MS", "TS_US", "TS_NS");

  private final Codec changes;

  /// The columns in which a placeholder makes an update unreadable; none before language version 6.
  private final List<Field> checked;

  /// @param encoding gives the codec for some fields of a change
  public ChangeCodec(
      List<Field> columns, Language language, Function<List<Field>, Codec> encoding) {
    checked = language.isAtLeast(Language.V6) ? columns : List.of();
    changes =
        encoding.apply(
            List.of(
                new Field("OP", SqlType.Simple.STRING),
                new Field("AFTER", new SqlType.Struct(columns))));
  }

  /// The table's columns.
  ///
  /// @param change the fields of a change
  public static List<Field> columns(List<Field> change) {
    OptionalInt after = Field.indexOf("after", change, Field::name);
    if (after.isPresent() && change.get(after.getAsInt()).type() instanceof SqlType.Struct row) {
      return row.fields();
    }
    throw noChange();
  }

  /// The key columns of a stream of changes: one struct if a field would hide one of the change.
  public static List<Field> streamKey(List<Field> key) {
    return key.stream().anyMatch(field -> FIELDS.contains(field.name()))
        ? List.of(new Field("ROWKEY", new SqlType.Struct(key)))
        : key;
  }

  /// Whether a result of [#read] stands for a deleted row.
  public static boolean isDelete(@Nullable Object[] values) {
    return values == DELETE;
  }

  /// Whether a result of [#read] stands for a TRUNCATE.
  public static boolean isTruncation(@Nullable Object[] values) {
    return values == TRUNCATION;
  }

  @Override
  public @Nullable Object[] read(ByteBuffer bytes) {
    return read(bytes, null);
  }

  @Override
  public @Nullable Object[] read(ByteBuffer bytes, @Nullable ByteBuffer schemaHeader) {
    @Nullable Object[] change = changes.read(bytes, schemaHeader);
    if ("d".equals(change[0])) {
      return DELETE;
    } else if ("t".equals(change[0])) {
      return TRUNCATION;
    } else if (change[1] instanceof List<?> row) {
      for (int i = 0; "u".equals(change[0]) && i < checked.size(); i++) {
        if (UnavailableValues.isPlaceholder(row.get(i), number -> number)) {
          throw SqlRefusal.invalid(UnavailableValues.reason(checked.get(i).name()) + ".");
        }
      }
      return row.toArray();
    }
    throw noChange();
  }

  @Override
  public @Nullable ByteBuffer write(@Nullable Object[] values) {
    throw new IllegalStateException("Debezium's formats are only read");
  }

  private static SqlRefusal noChange() {
    return SqlRefusal.invalid(
        "Expected a change of Debezium, with a row in the field 'after'. For plain rows, use the"
            + " format CONNECT_JSON or AVRO.");
  }
}
