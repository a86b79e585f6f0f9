package barnabas.broker.session;

import barnabas.wire.ErrorCode;
import barnabas.wire.ErrorSink;
import barnabas.world.Loop;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/// Logs the clients that were permanently rejected or disconnected for what they sent, with the
/// reason, so that an operator can find them. Owned by its loop.
///
/// Any client can cause these lines, so they are rate-limited: a fixed number every ten seconds,
/// then a count of the rest.
public final class RefusalLog {
  static final int LOGGED_CHARACTERS_MAX = 100;
  static final int LINES_MAX = 10;
  static final long INTERVAL_MS = 10_000;

  private final Loop loop;
  private final Consumer<String> log;
  private int lines;
  private long unsaid;

  public RefusalLog(Loop loop) {
    this(loop, LoggerFactory.getLogger(RefusalLog.class)::info);
  }

  /// @param log where the lines go
  RefusalLog(Loop loop, Consumer<String> log) {
    this.loop = loop;
    this.log = log;
  }

  /// Logs that a connection is closed because of what it sent.
  ///
  /// @param client the client, escaped for the log
  void closed(String client, String reason) {
    add("closed " + client + ": " + reason);
  }

  /// Logs a client that received an error which no retry can overcome.
  ///
  /// @param client who, fit for a line of a log
  void refused(String client, String reason) {
    add("refused " + client + ": " + reason);
  }

  /// Logs the error codes of a response at DEBUG.
  static void debugErrors(RequestContext request, Consumer<ErrorSink> errors) {
    SortedSet<ErrorCode> codes = new TreeSet<>();
    errors.accept(code -> codes.add(ErrorCode.of(code)));
    if (!codes.isEmpty()) {
      LoggerFactory.getLogger(RequestContext.class)
          .debug("{}: answered {}", request.describe(), codes);
    }
  }

  /// Sanitizes a name that a client has chosen, for a log line.
  static String printable(String text) {
    StringBuilder printable = new StringBuilder();
    int end = Math.min(text.length(), LOGGED_CHARACTERS_MAX);
    for (int i = 0; i < end; i++) {
      char c = text.charAt(i);
      printable.append(c >= ' ' && c <= '~' ? c : '?');
    }
    return printable.append(end < text.length() ? "..." : "").toString();
  }

  private void add(String line) {
    if (lines == 0) {
      loop.after(INTERVAL_MS, this::intervalEnds);
    }
    if (lines < LINES_MAX) {
      lines++;
      log.accept(line);
    } else {
      unsaid++;
    }
  }

  private void intervalEnds() {
    if (unsaid > 0) {
      log.accept("closed or refused " + unsaid + " times more on " + loop.name());
    }
    lines = 0;
    unsaid = 0;
  }
}
