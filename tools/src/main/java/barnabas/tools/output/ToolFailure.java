package barnabas.tools.output;

/// Why a command can't go on, in one line for the person at the keyboard.
public final class ToolFailure extends RuntimeException {

  public static final int REFUSED = 1;
  public static final int USAGE = 2;

  private static final long serialVersionUID = 1L;

  private final int exitCode;

  public ToolFailure(String line) {
    this(line, REFUSED);
  }

  private ToolFailure(String line, int exitCode) {
    super(line, null, false, false);
    this.exitCode = exitCode;
  }

  /// The command was not given what it needs.
  public static ToolFailure usage(String line) {
    return new ToolFailure(line, USAGE);
  }

  public int exitCode() {
    return exitCode;
  }
}
