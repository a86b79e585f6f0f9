package barnabas.admin.text;

import barnabas.wire.ErrorCode;

/// An expected failure of a command, with a one-line message for the user and an exit code.
public class ToolFailure extends RuntimeException {

  public static final int REFUSED = 1;
  public static final int USAGE = 2;

  private static final long serialVersionUID = 1L;

  private final int exitCode;
  private final boolean connectionRefused;

  private final ErrorCode code;

  public ToolFailure(String line) {
    this(ErrorCode.NONE, line);
  }

  /// @param code the broker's error that caused it
  public ToolFailure(ErrorCode code, String line) {
    this(code, line, REFUSED, false);
  }

  private ToolFailure(ErrorCode code, String line, int exitCode, boolean connectionRefused) {
    super(line, null, false, false);
    this.code = code;
    this.exitCode = exitCode;
    this.connectionRefused = connectionRefused;
  }

  /// A usage error: arguments are missing or invalid.
  public static ToolFailure usage(String line) {
    return new ToolFailure(ErrorCode.NONE, line, USAGE, false);
  }

  /// Nothing listens at a node's address.
  public static ToolFailure connectionRefused(String line) {
    return new ToolFailure(ErrorCode.NETWORK_EXCEPTION, line, REFUSED, true);
  }

  public boolean isConnectionRefused() {
    return connectionRefused;
  }

  /// `NONE` if no broker's error caused it.
  public ErrorCode code() {
    return code;
  }

  public int exitCode() {
    return exitCode;
  }

  /// Returns only the message, without the class's name, which means nothing to users. Users see
  /// this text in summaries of causes, and in the messages of exceptions that wrap this exception.
  @Override
  @SuppressWarnings("OverrideThrowableToString")
  public String toString() {
    return String.valueOf(getMessage());
  }
}
