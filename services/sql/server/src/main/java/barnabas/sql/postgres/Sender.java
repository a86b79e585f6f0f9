package barnabas.sql.postgres;

import barnabas.sql.engine.Result;
import barnabas.sql.type.Field;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Streams rows to the client until the result ends, the row limit is reached or the statement is
/// cancelled. Owned by the connection's thread, except for [#cancel].
final class Sender {
  /// How soon a query without rows notices a cancellation, or that its client has gone.
  private static final Duration CHECK_EVERY = Duration.ofMillis(100);

  private static final String CANCELLED = "57014";

  private final PostgresConnection wire;
  private final Settings settings;
  private volatile boolean cancelled;
  private long startNanos;

  Sender(PostgresConnection wire, Settings settings) {
    this.wire = wire;
    this.settings = settings;
  }

  void cancel() {
    cancelled = true;
  }

  /// A cancellation that came between two statements is meant for neither.
  void forgetCancel() {
    cancelled = false;
  }

  /// From now on `statement_timeout` counts.
  void beginStatement() {
    startNanos = System.nanoTime();
  }

  /// @throws PostgresError with PostgreSQL's exact text, by which drivers tell the two reasons
  ///   apart
  void checkCancelled() {
    checkCancelled(settings.statementTimeoutMs());
  }

  private void checkCancelled(long timeoutMs) {
    long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    if (cancelled) {
      throw new PostgresError(CANCELLED, "canceling statement due to user request");
    } else if (timeoutNanos > 0 && System.nanoTime() - startNanos > timeoutNanos) {
      throw new PostgresError(CANCELLED, "canceling statement due to statement timeout");
    }
  }

  /// @return how many were sent; fewer than `rowsMax` only at the end
  long send(Rows rows, List<Field> columns, Formats formats, long rowsMax) throws IOException {
    return read(rows, rowsMax, row -> wire.replies().row(columns, row.values(), formats));
  }

  /// Like [#send], but sends only the problems.
  long skip(Rows rows, long rowsMax) throws IOException {
    return read(rows, rowsMax, _ -> {});
  }

  private long read(Rows rows, long rowsMax, RowAction action) throws IOException {
    long count = 0;
    long timeoutMs = settings.statementTimeoutMs();
    while (count < rowsMax && !rows.hasEnded()) {
      try {
        checkCancelled(timeoutMs);
      } catch (PostgresError e) {
        rows.close();
        throw e;
      }
      Result result = rows.next(Duration.ZERO);
      if (result == null && !rows.hasEnded()) {
        wire.flush();
        result = rows.next(CHECK_EVERY);
      }
      if (result instanceof Result.Row row) {
        action.accept(row);
        count++;
      } else if (result instanceof Result.Problem problem) {
        wire.replies().warning(problem.toString());
      } else if (!rows.hasEnded()) {
        wire.requireClient();
      }
    }
    long hidden = rows.takeHiddenProblems();
    if (hidden > 0) {
      wire.replies().warning(hidden + " more records had problems.");
    }
    return count;
  }

  private interface RowAction {
    void accept(Result.Row row) throws IOException;
  }
}
