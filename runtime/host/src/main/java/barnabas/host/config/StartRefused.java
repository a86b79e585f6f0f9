package barnabas.host.config;

import java.io.IOException;
import java.net.BindException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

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
    this(line, exitCode, "", null);
  }

  private StartRefused(String line, int exitCode, String key, @Nullable Throwable cause) {
    super(line, cause);
    this.exitCode = exitCode;
    this.key = key;
  }

  /// A refusal for the value of a setting.
  public static StartRefused of(String key, String line) {
    return new StartRefused(line, EXIT_CODE, key, null);
  }

  /// A refusal because something that a setting names is not usable.
  public static StartRefused of(String key, IOException cause) {
    return new StartRefused(String.valueOf(cause.getMessage()), EXIT_CODE, key, cause);
  }

  /// Whether a listener could not bind its address.
  public boolean isBindFailure() {
    return getCause() != null && getCause().getCause() instanceof BindException;
  }

  /// The same with the place in front where the wrong setting was given.
  public StartRefused located(GivenSettings given) {
    return new StartRefused(given.about(key, getMessage()), exitCode, "", getCause());
  }

  /// The same for what may be there later.
  public StartRefused forNow() {
    return new StartRefused(getMessage(), UNAVAILABLE_EXIT_CODE, key, getCause());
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
