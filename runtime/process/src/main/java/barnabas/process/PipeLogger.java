package barnabas.process;

import barnabas.process.Message.Kind;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/// An SLF4J logger that forwards to the broker's log: INFO and above for the services' own classes,
/// otherwise WARN and above. Shared by all threads.
final class PipeLogger extends LegacyAbstractLogger {
  private static final long serialVersionUID = 1;
  private static final int FRAMES_MAX = 12;

  /// Their warnings are noise here: slow turns of a client's loop, and Jetty's opinion of cipher
  /// suites that the broker's own listeners have too.
  private static final Set<String> ERRORS_ONLY =
      Set.of("barnabas.sockets.HostLoop", "org.eclipse.jetty.util.ssl.SslContextFactory.config");

  private final transient Pipe broker;
  private final boolean ofService;

  PipeLogger(String name, Pipe broker) {
    this.name = name;
    this.broker = broker;
    this.ofService = name.startsWith("barnabas.sql.") || name.startsWith("barnabas.tables.");
  }

  @Override
  public boolean isTraceEnabled() {
    return false;
  }

  @Override
  public boolean isDebugEnabled() {
    return false;
  }

  @Override
  public boolean isInfoEnabled() {
    return ofService;
  }

  @Override
  public boolean isWarnEnabled() {
    return !ERRORS_ONLY.contains(name);
  }

  @Override
  public boolean isErrorEnabled() {
    return true;
  }

  @Override
  protected @Nullable String getFullyQualifiedCallerName() {
    return null;
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level,
      @Nullable Marker marker,
      @Nullable String pattern,
      @Nullable Object @Nullable [] arguments,
      @Nullable Throwable cause) {
    String line = String.valueOf(MessageFormatter.basicArrayFormat(pattern, arguments));
    if (cause != null) {
      line += ": " + Causes.of(cause) + (level == Level.ERROR ? frames(cause) : "");
    }
    broker.send(level == Level.INFO ? Kind.INFO : Kind.WARN, Pipe.shortened(line));
  }

  /// An error is a bug, and a bug report needs the location.
  private static String frames(Throwable failure) {
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    return Stream.of(cause.getStackTrace())
        .limit(FRAMES_MAX)
        .map(frame -> " at " + frame)
        .collect(Collectors.joining());
  }
}
