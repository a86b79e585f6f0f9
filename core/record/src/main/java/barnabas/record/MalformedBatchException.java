package barnabas.record;

/// Thrown when bytes cannot be parsed as a record batch or as its records.
public sealed class MalformedBatchException extends RuntimeException
    permits OversizedBatchException {

  public MalformedBatchException(String message) {
    super(message);
  }

  public MalformedBatchException(String message, Throwable cause) {
    super(message, cause);
  }
}
