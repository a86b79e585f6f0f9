package barnabas.tables.writer;

/// The topic does not continue where its table ends.
final class Blocked extends RuntimeException {
  private static final long serialVersionUID = 1;
  private final String token;

  Blocked(String reason, String token) {
    super(reason);
    this.token = token;
  }

  /// The value of `iceberg.resume` that accepts it.
  String token() {
    return token;
  }
}
