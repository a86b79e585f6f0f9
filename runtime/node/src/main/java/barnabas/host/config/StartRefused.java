package barnabas.host.config;

import java.io.IOException;
import java.net.BindException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A startup failure, with a one-line message for the user and an exit code.
public final class StartRefused extends Exception {

  private static final long serialVersionUID = 1L;

  /// A wrong setting.
  public static final int EXIT_CODE = 1;

  /// An invalid command line.
  static final int USAGE_EXIT_CODE = 2;

  /// A port, directory or host name is temporarily unavailable. A service manager may retry.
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

  /// Returns a copy whose message begins with the source of the invalid setting.
  public StartRefused located(GivenSettings given) {
    return new StartRefused(given.about(key, getMessage()), exitCode, "", getCause());
  }

  /// Returns a copy that is marked as temporary.
  public StartRefused temporary() {
    return new StartRefused(getMessage(), UNAVAILABLE_EXIT_CODE, key, getCause());
  }

  @Override
  public String getMessage() {
    return Objects.requireNonNull(super.getMessage());
  }

  /// The exit code of the process.
  public int exitCode() {
    return exitCode;
  }
}
