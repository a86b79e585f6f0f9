package barnabas.sql.plan;

import barnabas.sql.format.Codec;
import barnabas.sql.format.Codecs;
import barnabas.sql.format.Format;
import barnabas.sql.type.Casts;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.ArrayOf;
import barnabas.sql.type.SqlType.Simple;
import barnabas.sql.type.SqlType.Struct;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Reads JSON whose columns were guessed from samples. A declared BIGINT drops a fraction, as in
/// ksqlDB, and a DECIMAL rounds. A guessed one refuses the record, because nobody has asked for
/// that. If records have a name in several letter cases, the column in upper case falls back to the
/// others, as a declared column does: an unquoted name in a query means that column.
final class GuessedJson implements Codec {
  private static final int NUMBER_LETTERS_MAX = 60;

  private final List<Field> columns;

  /// Gives each BIGINT and DECIMAL as its text.
  private final Codec texts;

  /// By the identity of a list of fields.
  private final IdentityHashMap<List<Field>, List<Fallback>> fallbacks = new IdentityHashMap<>();

  /// Positions of a field in upper case, and of its name in another letter case.
  private record Fallback(int upper, int other) {}

  GuessedJson(Format format, List<Field> columns) {
    this.columns = columns;
    findFallbacks(columns);
    texts = Codecs.of(format, withTexts(columns));
  }

  @Override
  public @Nullable Object[] read(ByteBuffer bytes) {
    return withNumbers(texts.read(bytes), columns);
  }

  @Override
  public @Nullable ByteBuffer write(@Nullable Object[] values) {
    throw SqlRefusal.invalid("A topic can only be written as a stream or table. CREATE one first.");
  }

  private void findFallbacks(List<Field> fields) {
    List<String> names = fields.stream().map(Field::name).toList();
    for (int i = 0; i < fields.size(); i++) {
      SqlType type = fields.get(i).type();
      int upper = names.indexOf(names.get(i).toUpperCase(Locale.ROOT));
      if (upper >= 0 && upper != i && fields.get(upper).type().equals(type)) {
        fallbacks.computeIfAbsent(fields, _ -> new ArrayList<>()).add(new Fallback(upper, i));
      }
      while (type instanceof ArrayOf(SqlType element)) {
        type = element;
      }
      if (type instanceof Struct(List<Field> inner)) {
        findFallbacks(inner);
      }
    }
  }

  private static List<Field> withTexts(List<Field> fields) {
    return fields.stream().map(each -> new Field(each.name(), withTexts(each.type()))).toList();
  }

  private static SqlType withTexts(SqlType type) {
    return switch (type) {
      case Simple.BIGINT -> Simple.STRING;
      case SqlType.Decimal _ -> Simple.STRING;
      case ArrayOf(SqlType element) -> new ArrayOf(withTexts(element));
      case Struct(List<Field> fields) -> new Struct(withTexts(fields));
      default -> type;
    };
  }

  private @Nullable Object[] withNumbers(@Nullable Object[] values, List<Field> fields) {
    for (int i = 0; i < values.length; i++) {
      values[i] = withNumbers(values[i], fields.get(i).type(), fields.get(i).name());
    }
    for (Fallback each : fallbacks.getOrDefault(fields, List.of())) {
      if (values[each.upper] == null) {
        values[each.upper] = values[each.other];
      }
    }
    return values;
  }

  private @Nullable Object withNumbers(@Nullable Object value, SqlType type, String name) {
    return switch (value) {
      case String text when type == Simple.BIGINT -> whole(text, name);
      case String text when type instanceof SqlType.Decimal decimal -> exact(text, decimal, name);
      case List<?> list when type instanceof ArrayOf(SqlType element) ->
          list.stream().map(each -> withNumbers(each, element, name)).toList();
      case List<?> list when type instanceof Struct(List<Field> fields) ->
          Arrays.asList(withNumbers(list.toArray(), fields));
      case null, default -> value;
    };
  }

  private static long whole(String text, String name) {
    if (text.length() > NUMBER_LETTERS_MAX || hasLeadingZero(text)) {
      throw misfit(text, Simple.BIGINT, name);
    }
    try {
      return new BigDecimal(text).longValueExact();
    } catch (NumberFormatException | ArithmeticException _) {
      throw misfit(text, Simple.BIGINT, name);
    }
  }

  /// A code such as `"01234"` is no number.
  private static boolean hasLeadingZero(String text) {
    return text.length() > 1 && text.charAt(0) == '0' && Character.isDigit(text.charAt(1));
  }

  private static BigDecimal exact(String text, SqlType.Decimal type, String name) {
    BigDecimal rounded;
    try {
      rounded = (BigDecimal) Casts.parse(text, type);
    } catch (SqlRefusal _) {
      throw misfit(text, type, name);
    }
    if (rounded.compareTo(new BigDecimal(text.strip())) != 0) {
      throw misfit(text, type, name);
    }
    return rounded;
  }

  private static SqlRefusal misfit(String text, SqlType type, String name) {
    String shown =
        text.length() > NUMBER_LETTERS_MAX ? text.substring(0, NUMBER_LETTERS_MAX) + "…" : text;
    return SqlRefusal.invalid(
        "%s is %s, but the topic's samples showed a %s. Give its type with CREATE STREAM."
            .formatted(Field.shown(name), shown, type));
  }
}
