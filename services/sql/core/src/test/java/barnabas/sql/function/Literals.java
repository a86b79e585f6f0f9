package barnabas.sql.function;

import barnabas.sql.type.Casts;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.ArrayOf;
import barnabas.sql.type.SqlType.Decimal;
import barnabas.sql.type.SqlType.MapOf;
import barnabas.sql.type.SqlType.Simple;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Java's values as the arguments of a call.
final class Literals {
  private Literals() {}

  static List<Argument> arguments(@Nullable Object... values) {
    return Arrays.stream(values).map(value -> new Argument(type(value), value)).toList();
  }

  static @Nullable Object[] cast(List<SqlType> parameters, @Nullable Object... values) {
    @Nullable Object[] cast = new Object[values.length];
    for (int i = 0; i < values.length; i++) {
      cast[i] = Casts.cast(values[i], type(values[i]), parameters.get(i));
    }
    return cast;
  }

  private static SqlType type(@Nullable Object value) {
    return switch (value) {
      case null -> Simple.NULL;
      case Integer _ -> Simple.INTEGER;
      case Long _ -> Simple.BIGINT;
      case Double _ -> Simple.DOUBLE;
      case Boolean _ -> Simple.BOOLEAN;
      case ByteBuffer _ -> Simple.BYTES;
      case BigDecimal number -> new Decimal(number.precision(), number.scale());
      case List<?> list -> new ArrayOf(type(list.getFirst()));
      case Map<?, ?> map -> new MapOf(Simple.STRING, type(map.values().iterator().next()));
      default -> Simple.STRING;
    };
  }
}
