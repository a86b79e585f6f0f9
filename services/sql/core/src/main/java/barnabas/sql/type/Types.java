package barnabas.sql.type;

import barnabas.sql.type.SqlType.ArrayOf;
import barnabas.sql.type.SqlType.Decimal;
import barnabas.sql.type.SqlType.MapOf;
import barnabas.sql.type.SqlType.Simple;
import barnabas.sql.type.SqlType.Struct;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The rules for implicit type widening: INTEGER to BIGINT to DECIMAL to DOUBLE.
public final class Types {
  private static final int DEPTH_MAX = 50;

  /// Types are stored as text, which must fit into a statement.
  private static final int LETTERS_MAX = 250_000;

  /// The maximum length of one type's text, excluding its nested types and field names.
  private static final int PART_LETTERS = 24;

  private Types() {}

  /// The narrowest type that holds the values of both; null if there is none.
  public static @Nullable SqlType common(SqlType one, SqlType other) {
    return common(one, other, false);
  }

  /// As [#common], but STRUCTs with different fields give one with the fields of both.
  public static @Nullable SqlType merged(SqlType one, SqlType other) {
    return common(one, other, true);
  }

  /// An approximate upper bound on the length of a type's text.
  ///
  /// @throws SqlRefusal if the type is too deep or too large
  public static int requireBounded(SqlType type) {
    return letters(type, 0, 0);
  }

  /// Whether every value of `from` is a value of `to`, after [Casts#cast].
  public static boolean widens(SqlType from, SqlType to) {
    return to.equals(common(to, from));
  }

  /// The DECIMAL that holds an INTEGER, a BIGINT or a DECIMAL.
  public static Decimal decimal(SqlType type) {
    return type instanceof Decimal decimal
        ? decimal
        : new Decimal(type == Simple.BIGINT ? 19 : 10, 0);
  }

  /// Whether [Values#compare] orders its values.
  public static boolean isOrdered(SqlType type) {
    return type instanceof Simple || type instanceof Decimal;
  }

  /// Stops at the bound, because shared parts can make a small object a huge type.
  private static int letters(SqlType type, int depth, int before) {
    if (depth > DEPTH_MAX) {
      throw SqlRefusal.limit("A type can be nested at most " + DEPTH_MAX + " levels deep.");
    } else if (before > LETTERS_MAX) {
      throw SqlRefusal.limit(
          "A type can have at most about "
              + LETTERS_MAX / PART_LETTERS
              + " parts when fully expanded.");
    }
    int sum = before + PART_LETTERS;
    return switch (type) {
      case Simple _, Decimal _ -> sum;
      case ArrayOf array -> letters(array.element(), depth + 1, sum);
      case MapOf map -> letters(map.value(), depth + 1, letters(map.key(), depth + 1, sum));
      case Struct struct -> {
        for (Field field : struct.fields()) {
          sum = letters(field.type(), depth + 1, sum + field.name().length());
        }
        yield sum;
      }
    };
  }

  private static @Nullable SqlType common(SqlType one, SqlType other, boolean merging) {
    if (one.equals(other) || other == Simple.NULL) {
      return one;
    } else if (one == Simple.NULL) {
      return other;
    } else if (one.isNumber() && other.isNumber()) {
      return commonNumber(one, other);
    } else if (one instanceof ArrayOf a && other instanceof ArrayOf b) {
      SqlType element = common(a.element(), b.element(), merging);
      return element == null ? null : new ArrayOf(element);
    } else if (one instanceof MapOf a && other instanceof MapOf b) {
      SqlType key = common(a.key(), b.key(), merging);
      SqlType value = common(a.value(), b.value(), merging);
      return key == null || value == null ? null : new MapOf(key, value);
    } else if (one instanceof Struct a && other instanceof Struct b) {
      return merging ? mergedStruct(a, b) : commonStruct(a, b);
    }
    return null;
  }

  private static @Nullable SqlType mergedStruct(Struct one, Struct other) {
    Map<String, Field> fields = new LinkedHashMap<>();
    one.fields().forEach(field -> fields.put(field.name(), field));
    for (Field field : other.fields()) {
      SqlType type = merged(fields.getOrDefault(field.name(), field).type(), field.type());
      if (type == null) {
        return null;
      }
      fields.put(field.name(), new Field(field.name(), type));
    }
    var struct = new Struct(List.copyOf(fields.values()));
    requireBounded(struct);
    return struct;
  }

  private static SqlType commonNumber(SqlType one, SqlType other) {
    if (one == Simple.DOUBLE || other == Simple.DOUBLE) {
      return Simple.DOUBLE;
    } else if (one instanceof Simple && other instanceof Simple) {
      return Simple.BIGINT;
    }
    Decimal a = decimal(one);
    Decimal b = decimal(other);
    int scale = Math.max(a.scale(), b.scale());
    return new Decimal(
        Math.max(a.precision() - a.scale(), b.precision() - b.scale()) + scale, scale);
  }

  private static @Nullable SqlType commonStruct(Struct one, Struct other) {
    if (one.fields().size() != other.fields().size()) {
      return null;
    }
    List<Field> fields = new ArrayList<>();
    for (Field field : one.fields()) {
      Field twin = other.fields().get(fields.size());
      SqlType type = common(field.type(), twin.type());
      if (type == null || !field.name().equals(twin.name())) {
        return null;
      }
      fields.add(new Field(field.name(), type));
    }
    return new Struct(fields);
  }
}
