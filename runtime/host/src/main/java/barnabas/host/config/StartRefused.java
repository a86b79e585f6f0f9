package barnabas.host.config;

import java.util.Objects;

/// Why the broker does not start, in one line for the user.
public final class StartRefused extends Exception {

  private static final long serialVersionUID = 1L;

  /// A wrong setting.
  public static final int EXIT_CODE = 1;

  /// A command line that makes no sense.
  static final int USAGE_EXIT_CODE = 2;

  /// A port, a folder or a host's name that is not to be had now. A service manager may try again.
  public static final int UNAVAILABLE_EXIT_CODE = 75;

  private final int exitCode;
  private final String key;

  public StartRefused(String line) {
    this(line, EXIT_CODE);
  }

  public StartRefused(String line, int exitCode) {
    this(line, exitCode, "");
  }

  private StartRefused(String line, int exitCode, String key) {
    super(line);
    this.exitCode = exitCode;
    this.key = key;
  }

  /// A refusal for the value of a setting.
  public static StartRefused of(String key, String line) {
    return new StartRefused(line, EXIT_CODE, key);
  }

  /// The same with the place in front where the wrong setting was given.
  public StartRefused located(GivenSettings given) {
    return new StartRefused(given.about(key, getMessage()), exitCode, "");
  }

  /// The same for what may be there later.
  public StartRefused forNow() {
    return new StartRefused(getMessage(), UNAVAILABLE_EXIT_CODE, key);
  }

  @Override
  public String getMessage() {
    return Objects.requireNonNull(super.getMessage());
  }

  /// What the process should end with.
  public int exitCode() {
    return exitCode;
  }
}
