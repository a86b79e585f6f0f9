package barnabas.sql.type;

import java.util.regex.Pattern;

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

  @Override
  public String toString() {
    return quoted(name) + " " + type;
  }
}
