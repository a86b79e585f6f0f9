package barnabas.sql.type;

import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// The evaluation context of a thread's current row: its memory budget and first failure.
/// Interrupting the thread cancels the evaluation. Owned by that thread.
public final class Evaluation implements AutoCloseable {
  /// The limit on a row's results and intermediate values, measured by [Values#size].
  public static final int ROW_BYTES_MAX = 32 << 20;

  /// Larger rows need a permit, so that many concurrent queries cannot exhaust the heap.
  private static final int SMALL_ROW_BYTES_MAX = 256 << 10;

  private static final Semaphore LARGE_ROWS =
      new Semaphore(Math.clamp(Runtime.getRuntime().maxMemory() / 8 / ROW_BYTES_MAX, 2, 64), true);

  /// The limit on pattern matching per row. A step matches one character against one part of a
  /// pattern. Unlike a deadline it is deterministic, and it bounds how long a large row holds its
  /// permit.
  private static final long MATCH_STEPS_MAX = 1_000_000_000;

  private static final int UNCHECKED_LENGTH_MAX = 256;

  /// Reading the clock for each value would cost more than most values do.
  private static final int CHECKS_PER_YIELD = 64;

  private static final ThreadLocal<Evaluation> CURRENT = ThreadLocal.withInitial(Evaluation::new);

  private int depth;
  private long heldBytes;
  private long matchSteps;
  private boolean large;
  private @Nullable String failure;
  private @Nullable Yield scheduler;
  private int checks;

  /// Lets a scheduler pause a thread in the middle of its work.
  public interface Yield {
    /// @param mayWaitLong false while the thread holds memory that other queries may wait for
    void offer(boolean mayWaitLong);
  }

  private Evaluation() {}

  public static Evaluation current() {
    return CURRENT.get();
  }

  /// Begins a row, or continues the one that is open. The caller closes the result.
  public static Evaluation open() {
    Evaluation evaluation = current();
    if (evaluation.depth++ == 0) {
      evaluation.heldBytes = 0;
      evaluation.matchSteps = 0;
    }
    return evaluation;
  }

  /// @throws CancellationException if the thread is interrupted
  public static void checkCancelled() {
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException("The query was cancelled.");
    }
  }

  /// The text for a matcher on this thread. Reading it counts steps and can be cancelled.
  ///
  /// @param patternParts how many the matcher may try for each character
  /// @throws SqlRefusal LIMIT, here or while it is read
  public static CharSequence forMatching(String text, int patternParts) {
    Evaluation evaluation = current();
    if (text.length() > UNCHECKED_LENGTH_MAX) {
      return new CountedText(text, patternParts, evaluation);
    }
    evaluation.countSteps((long) text.length() * patternParts);
    return text;
  }

  /// @param next is called often while this thread evaluates; null for none
  public void yieldWith(@Nullable Yield next) {
    scheduler = next;
  }

  /// Whether the open row holds one of the few permits for large rows.
  public boolean isLarge() {
    return large;
  }

  public long heldBytes() {
    return heldBytes;
  }

  /// Sets the size of all values that the row holds now.
  ///
  /// @throws SqlRefusal LIMIT
  public void hold(long bytes) {
    reserve(bytes - heldBytes);
    heldBytes = bytes;
  }

  /// Checks that a value of this size may be built. It may wait for other large rows.
  ///
  /// @throws SqlRefusal LIMIT
  public void reserve(long moreBytes) {
    checkAndYield();
    long bytes = heldBytes + moreBytes;
    if (bytes > ROW_BYTES_MAX) {
      throw SqlRefusal.limit(
          "The values of a row can take at most " + (ROW_BYTES_MAX >> 20) + " MiB.");
    } else if (bytes > SMALL_ROW_BYTES_MAX && !large && depth > 0) {
      try {
        LARGE_ROWS.acquire();
        large = true;
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        checkCancelled();
      }
    }
  }

  /// Notes why a part of an expression is NULL. The first reason is kept.
  public void fail(@Nullable String reason) {
    failure = failure == null ? reason : failure;
  }

  /// Returns and forgets the reason of [#fail].
  public @Nullable String takeFailure() {
    String taken = failure;
    failure = null;
    return taken;
  }

  @Override
  public void close() {
    if (--depth == 0) {
      heldBytes = 0;
      if (large) {
        large = false;
        LARGE_ROWS.release();
      }
    }
  }

  private void checkAndYield() {
    checkCancelled();
    if (scheduler != null && ++checks % CHECKS_PER_YIELD == 0) {
      scheduler.offer(!large);
    }
  }

  private void countSteps(long steps) {
    checkAndYield();
    matchSteps += steps;
    if (matchSteps > MATCH_STEPS_MAX && depth > 0) {
      throw SqlRefusal.limit(
          "LIKE and regular expressions can take at most " + MATCH_STEPS_MAX + " steps per row.");
    }
  }

  private record CountedText(String text, int patternParts, Evaluation evaluation)
      implements CharSequence {
    @Override
    public int length() {
      return text.length();
    }

    @Override
    public char charAt(int index) {
      evaluation.countSteps(patternParts);
      return text.charAt(index);
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.substring(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
