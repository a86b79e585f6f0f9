package barnabas.wire;

/// Thrown when bytes cannot be parsed as the expected message; the only exception that a [Reader]
/// throws. It means that the sender violated the protocol, so it has no stack trace.
public final class MalformedMessageException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// @param message describes the violation, for the log
  public MalformedMessageException(String message) {
    super(message, null, false, false);
  }
}
