package barnabas.generator;

/// An error in a schema file, with a message for its author.
final class SchemaException extends RuntimeException {
  private static final long serialVersionUID = 1;

  SchemaException(String message) {
    super(message);
  }
}
