package barnabas.sql.type;

/// Why a statement, or one value in a running query, can't be processed. The message is for the
/// person who wrote the statement, and has no stack trace.
public final class SqlRefusal extends RuntimeException {
  /// What protocols make their error codes of.
  public enum Kind {
    SYNTAX,
    /// A stream, table, column, function, query or topic does not exist.
    UNKNOWN,
    /// ksqlDB has it, and Barnabas does not.
    UNSUPPORTED,
    INVALID,
    FORBIDDEN,
    /// A stated limit is reached.
    LIMIT,
    /// It may work later.
    UNAVAILABLE
  }

  private final Kind kind;

  public SqlRefusal(Kind kind, String message) {
    super(message, null, false, false);
    this.kind = kind;
  }

  public static SqlRefusal invalid(String message) {
    return new SqlRefusal(Kind.INVALID, message);
  }

  public static SqlRefusal unknown(String message) {
    return new SqlRefusal(Kind.UNKNOWN, message);
  }

  public static SqlRefusal limit(String message) {
    return new SqlRefusal(Kind.LIMIT, message);
  }

  /// @param what such as "The format AVRO"
  public static SqlRefusal unsupported(String what) {
    return new SqlRefusal(Kind.UNSUPPORTED, what + " is not supported.");
  }

  public Kind kind() {
    return kind;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
