package barnabas.sql.type;

/// A version of the SQL language. Stored statements are planned again from their text, so each is
/// stored with its version, and keeps its column order, names and key bytes in later releases.
/// docs/reference/sql-statements.md lists the differences.
public enum Language {
  /// The language of release 0.2, which stored no version.
  V1(""),
  V2("/* language 2 */ "),
  /// Joins with versioned tables, and has a stream time for each partition.
  V3("/* language 3 */ "),
  /// Partitions windowed results by their key alone, and has ksqlDB's columns in all joins.
  V4("/* language 4 */ "),
  /// Reads times and numbers in literals as a CAST does.
  V5("/* language 5 */ "),
  /// Treats NULL in groups and aggregates as standard SQL does, and loses or changes no value
  /// silently.
  V6("/* language 6 */ ");

  public static final Language NEWEST = V6;

  private static final String PREFIX_START = "/* language ";

  private final String prefix;

  Language(String prefix) {
    this.prefix = prefix;
  }

  /// The version of a statement produced by [#stored].
  ///
  /// @throws SqlRefusal if a later release stored it
  public static Language of(String stored) {
    for (Language language : values()) {
      if (language != V1 && stored.startsWith(language.prefix)) {
        return language;
      }
    }
    if (stored.startsWith(PREFIX_START)) {
      throw SqlRefusal.unsupported("The language version of a later release");
    }
    return V1;
  }

  /// A stored statement without its version.
  public static String text(String stored) {
    return stored.substring(of(stored).prefix.length());
  }

  /// A statement with this version in front.
  public String stored(String statement) {
    // A user's comment must not be taken for a version.
    return prefix + (statement.startsWith(PREFIX_START) ? " " : "") + statement;
  }

  public boolean isAtLeast(Language other) {
    return compareTo(other) >= 0;
  }

  /// Such as "language version 2".
  public String title() {
    return "language version " + name().substring(1);
  }

  /// Refuses a feature that release 0.2 could not plan.
  ///
  /// @param feature begins the message, such as "The function MD5"
  public void requireV2(String feature) {
    if (this == V1) {
      throw SqlRefusal.invalid(
          feature + " needs language version 2, and this definition has version 1. DROP it first.");
    }
  }
}
