package barnabas.sql.type;

import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// A column of a result, or a field of a struct. Names that were not quoted are in upper case.
public record Field(String name, SqlType type) {
  private static final Pattern PLAIN = Pattern.compile("[A-Z_][A-Z0-9_]*");

  /// Quotes a name so that it is a valid SQL identifier, whatever it contains.
  public static String quoted(String name) {
    return "`" + name.replace("`", "``") + "`";
  }

  /// Formats a name for a message, quoted only if necessary.
  public static String shown(String name) {
    return PLAIN.matcher(name).matches() ? name : quoted(name);
  }

  /// Looks up a name as SQL does: an exact match first, then a case-insensitive one.
  ///
  /// @return empty if there is neither
  public static <T> OptionalInt indexOf(String name, List<T> among, Function<T, String> naming) {
    List<String> names = among.stream().map(naming).toList();
    int exact = names.indexOf(name);
    return exact >= 0
        ? OptionalInt.of(exact)
        : IntStream.range(0, names.size())
            .filter(i -> names.get(i).equalsIgnoreCase(name))
            .findFirst();
  }

  @Override
  public String toString() {
    return quoted(name) + " " + type;
  }
}
