package barnabas.sql.function;

import barnabas.sql.format.TimePatterns;

/// The functions that give NULL or fail in language version 1 where later versions give a value. A
/// stored aggregate evaluates a table's old row again to take it back, and must not take back a row
/// that it has never counted.
final class Version1Functions {
  static final Catalog CATALOG = new Catalog("OTHER");

  static {
    Catalog c = CATALOG;
    c.scalar("PARSE_DATE", "The date in a text, with nothing behind it.")
        .strict(
            "(text STRING, pattern STRING) -> DATE",
            a -> TimePatterns.parseLocal(a.text(0), a.text(1)).toLocalDate());
    c.scalar("EXTRACTJSONFIELD", "The value at a path, with nothing behind the JSON.")
        .strict(
            "(json STRING, path STRING) -> STRING",
            a -> JsonFunctions.valueAt(JsonFunctions.tree(a), a.text(1)));
    c.scalar("GEO_DISTANCE", "The great-circle distance. NULL if the measure is NULL.")
        .strict(
            "(lat1 DOUBLE, lon1 DOUBLE, lat2 DOUBLE, lon2 DOUBLE, [measure STRING]) -> DOUBLE",
            NumberFunctions::distance);
  }

  private Version1Functions() {}
}
