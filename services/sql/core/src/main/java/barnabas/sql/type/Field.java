package barnabas.sql.type;

import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// A column of a result, or a field of a struct. Names that were not quoted are in upper case.
public record Field(String name, SqlType type) {
  private static final Pattern PLAIN = Pattern.compile("[A-Z_][A-Z0-9_]*");

  /// A name as SQL takes it, whatever it holds.
  public static String quoted(String name) {
    return "`" + name.replace("`", "``") + "`";
  }

  /// A name as a message shows it: in quotes only if its letters need them.
  public static String shown(String name) {
    return PLAIN.matcher(name).matches() ? name : quoted(name);
  }

  /// Finds a name as SQL does: one in other letter case counts if none is exact.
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
