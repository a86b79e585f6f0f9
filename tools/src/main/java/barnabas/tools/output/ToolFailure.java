package barnabas.tools.output;

/// Why a command can't go on, in one line for the person at the keyboard.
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

  /// The command was not given what it needs.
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
