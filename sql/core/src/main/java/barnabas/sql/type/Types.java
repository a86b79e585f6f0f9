package barnabas.sql.type;

import barnabas.sql.type.SqlType.ArrayOf;
import barnabas.sql.type.SqlType.Decimal;
import barnabas.sql.type.SqlType.MapOf;
import barnabas.sql.type.SqlType.Simple;
import barnabas.sql.type.SqlType.Struct;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Which types become which without a CAST: INTEGER, BIGINT, DECIMAL, DOUBLE, in this order.
public final class Types {
  private Types() {}

  /// The narrowest type that holds the values of both; null if there is none.
  public static @Nullable SqlType common(SqlType one, SqlType other) {
    if (one.equals(other) || other == Simple.NULL) {
      return one;
    } else if (one == Simple.NULL) {
      return other;
    } else if (one.isNumber() && other.isNumber()) {
      return commonNumber(one, other);
    } else if (one instanceof ArrayOf a && other instanceof ArrayOf b) {
      SqlType element = common(a.element(), b.element());
      return element == null ? null : new ArrayOf(element);
    } else if (one instanceof MapOf a && other instanceof MapOf b) {
      SqlType key = common(a.key(), b.key());
      SqlType value = common(a.value(), b.value());
      return key == null || value == null ? null : new MapOf(key, value);
    }
    return one instanceof Struct a && other instanceof Struct b ? commonStruct(a, b) : null;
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
