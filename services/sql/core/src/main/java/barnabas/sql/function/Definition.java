package barnabas.sql.function;

import java.util.List;

/// A function as `SHOW FUNCTIONS` and `DESCRIBE FUNCTION` tell of it.
///
/// @param category as ksqlDB names it, such as `MATHEMATICAL`
/// @param signatures such as `ABS(value DOUBLE) -> DOUBLE`
public record Definition(
    String name, Kind kind, String category, String description, List<String> signatures) {
  /// What it makes of rows.
  public enum Kind {
    SCALAR,
    AGGREGATE,
    TABLE
  }
}
