package barnabas.sql.rest;

import static barnabas.sql.rest.JsonTrees.object;
import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.sql.service.Caller;
import barnabas.sql.service.Session;
import barnabas.sql.service.Sql;
import barnabas.sql.type.SqlRefusal;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles one request to `/inserts-stream`. The request's thread reads rows, and a second thread
/// writes their acknowledgements in order. No row is read after one is known to have failed.
final class Inserts {
  private static final Logger LOG = LoggerFactory.getLogger(Inserts.class);
  private static final int UNACKNOWLEDGED_MAX = 1_000;

  private final InputStream in;
  private final BlockingQueue<CompletableFuture<Void>> sent =
      new ArrayBlockingQueue<>(UNACKNOWLEDGED_MAX);

  /// The end marker, queued after the last row.
  private final CompletableFuture<Void> end = new CompletableFuture<>();

  private volatile boolean stopped;
  private volatile @Nullable IOException broken;

  private Inserts(InputStream in) {
    this.in = new BufferedInputStream(in);
  }

  static void serve(Sql sql, SqlExchange exchange, Caller caller) throws IOException {
    var inserts = new Inserts(exchange.input());
    byte[] first = inserts.line();
    Arguments arguments = Arguments.of(first == null ? new byte[0] : first, caller);
    String target = arguments.required("target");
    boolean lines = exchange.accepted(ResponseFormat.DELIMITED) == ResponseFormat.DELIMITED;
    exchange.contentType((lines ? ResponseFormat.DELIMITED : ResponseFormat.JSON).contentType());
    var items =
        new JsonItemWriter(
            exchange, lines ? JsonItemWriter.Style.LINES : JsonItemWriter.Style.ARRAY);
    items.flush();
    try {
      inserts.run(sql, target, arguments.session(), items);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  private void run(Sql sql, String target, Session session, JsonItemWriter items)
      throws IOException, InterruptedException {
    Thread writer = Thread.startVirtualThread(() -> acknowledge(items));
    try {
      for (byte[] row = line(); row != null && !stopped; row = line()) {
        CompletableFuture<Void> done = sql.insert(target, new String(row, UTF_8), session);
        sent.put(done);
        if (done.isCompletedExceptionally()) {
          break;
        }
      }
    } catch (SqlRefusal | HttpRefusal refusal) {
      sent.put(CompletableFuture.failedFuture(refusal));
    } finally {
      sent.put(end);
      writer.join();
    }
    IOException failure = broken;
    if (failure != null) {
      throw failure;
    }
    items.end();
  }

  /// Empties the queue also when the client is gone, so that the reader never hangs.
  @SuppressWarnings("ReferenceEquality")
  private void acknowledge(JsonItemWriter items) {
    try {
      for (long seq = 0; ; seq++) {
        CompletableFuture<Void> row = sent.take();
        if (row == end) {
          return;
        } else if (broken == null) {
          write(items, outcome(row, seq));
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void write(JsonItemWriter items, Object outcome) {
    try {
      items.addTree(outcome);
      CompletableFuture<Void> next = sent.peek();
      if (next == null || !next.isDone()) {
        items.flush();
      }
    } catch (IOException e) {
      broken = e;
      stopped = true;
    }
  }

  private Object outcome(CompletableFuture<Void> row, long seq) {
    try {
      row.join();
      return object("status", "ok", "seq", seq);
    } catch (CompletionException e) {
      stopped = true;
      var outcome = object("status", "error", "seq", seq);
      outcome.putAll(refusal(e).body());
      return outcome;
    }
  }

  private static HttpRefusal refusal(CompletionException failure) {
    if (failure.getCause() instanceof SqlRefusal refusal) {
      return HttpRefusal.of(refusal);
    } else if (failure.getCause() instanceof HttpRefusal refusal) {
      return refusal;
    }
    LOG.error("failed to insert a row", failure);
    return new HttpRefusal(500, "Internal error; see the broker's log: " + failure.getCause());
  }

  /// The next line that is not blank; null at the end.
  private byte @Nullable [] line() throws IOException {
    var line = new ByteArrayOutputStream();
    for (int next = in.read(); next >= 0; next = in.read()) {
      if (next == '\n' && line.size() > 0) {
        break;
      } else if (line.size() == SqlExchange.BODY_BYTES_MAX) {
        throw new HttpRefusal(413, "A line exceeds " + SqlExchange.BODY_BYTES_MAX + " bytes.");
      } else if (next > ' ' || line.size() > 0) {
        line.write(next);
      }
    }
    return line.size() == 0 ? null : line.toByteArray();
  }
}
