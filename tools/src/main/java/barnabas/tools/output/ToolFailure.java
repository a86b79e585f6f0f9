package barnabas.tools.output;

/// An expected failure of a command, with a one-line message for the user and an exit code.
public final class ToolFailure extends RuntimeException {

  public static final int REFUSED = 1;
  public static final int USAGE = 2;

  private static final long serialVersionUID = 1L;

  private final int exitCode;
  private final boolean connectionRefused;

  public ToolFailure(String line) {
    this(line, REFUSED, false);
  }

  private ToolFailure(String line, int exitCode, boolean connectionRefused) {
    super(line, null, false, false);
    this.exitCode = exitCode;
    this.connectionRefused = connectionRefused;
  }

  /// A usage error: arguments are missing or invalid.
  public static ToolFailure usage(String line) {
    return new ToolFailure(line, USAGE, false);
  }

  /// Nothing listens at a node's address.
  public static ToolFailure connectionRefused(String line) {
    return new ToolFailure(line, REFUSED, true);
  }

  public boolean isConnectionRefused() {
    return connectionRefused;
  }

  public int exitCode() {
    return exitCode;
  }
}
