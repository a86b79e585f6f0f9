package barnabas.sql.service;

import barnabas.sql.engine.Result;
import barnabas.sql.engine.Tally;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Counts a feed's results, and ends it at its LIMIT or when anybody closes it.
final class FeedCursor implements Cursor {
  /// After so many problems, one a second is given.
  private static final int PROBLEMS_MAX = 100;

  private static final long SECOND_NANOS = 1_000_000_000;

  private final Feed feed;
  private final long limit;
  private final Runnable check;
  private final Runnable atClose;
  private final ReentrantLock stepping = new ReentrantLock();
  private final AtomicBoolean released = new AtomicBoolean();
  private volatile CompletableFuture<Boolean> nudge = new CompletableFuture<>();
  private volatile boolean closed;
  private volatile Tally tally = Tally.NONE;
  private long toldNanos;
  private long checkedNanos = System.nanoTime();

  /// @param limit -1 without one
  /// @param check throws if the caller has lost the right to read
  FeedCursor(Feed feed, long limit, Runnable check, Runnable atClose) {
    this.check = check;
    this.feed = feed;
    this.limit = limit < 0 ? Long.MAX_VALUE : limit;
    this.atClose = atClose;
  }

  @Override
  public @Nullable List<Result> next(Duration wait) {
    long endNanos = System.nanoTime() + wait.toNanos();
    stepping.lock();
    try {
      while (true) {
        nudge = new CompletableFuture<>();
        if (closed) {
          return null;
        }
        if (System.nanoTime() - checkedNanos > SECOND_NANOS) {
          check.run();
          checkedNanos = System.nanoTime();
        }
        List<Result> results = new ArrayList<>();
        boolean more = feed.step(results);
        results.removeIf(result -> !count(result));
        closed |= !more || tally.rows() >= limit;
        long leftNanos = endNanos - System.nanoTime();
        if (!results.isEmpty() || (!closed && leftNanos <= 0)) {
          return results;
        } else if (!closed) {
          CompletableFuture.anyOf(feed.available(), nudge)
              .completeOnTimeout(false, leftNanos, TimeUnit.NANOSECONDS)
              .join();
        }
      }
    } finally {
      stepping.unlock();
      releaseIfClosed();
    }
  }

  @Override
  public Tally tally() {
    return tally;
  }

  @Override
  public void close() {
    closed = true;
    nudge.complete(true);
    releaseIfClosed();
  }

  /// @return whether the client gets it
  private boolean count(Result result) {
    if (result instanceof Result.Write || tally.rows() >= limit) {
      return false;
    }
    tally = tally.with(result);
    if (result instanceof Result.Row) {
      return true;
    }
    boolean told = tally.problems() <= PROBLEMS_MAX || System.nanoTime() - toldNanos > SECOND_NANOS;
    toldNanos = told ? System.nanoTime() : toldNanos;
    return told;
  }

  /// A reader that is in a step does this itself afterwards.
  private void releaseIfClosed() {
    if (closed && stepping.tryLock()) {
      try {
        if (!released.getAndSet(true)) {
          atClose.run();
          feed.close();
        }
      } finally {
        stepping.unlock();
      }
    }
  }
}
