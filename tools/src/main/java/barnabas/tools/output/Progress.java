package barnabas.tools.output;

import java.io.PrintStream;
import java.util.Locale;
import java.util.function.LongSupplier;

/// A line about long work that is written anew in its place while the work goes on, and gone when
/// it ends. Work that takes less than a second shows none, nor does work that nobody looks at.
public final class Progress implements AutoCloseable {

  private static final long FIRST_NANOS = 1_000_000_000L;
  private static final long NEXT_NANOS = 250_000_000L;
  private static final String CLEAR_LINE = "\r\u001b[K";

  private final PrintStream screen;
  private final boolean shown;
  private final LongSupplier nanos;
  private final long begunNanos;
  private long nextNanos;
  private boolean standing;

  /// @param shown whether the stream ends at a screen
  public Progress(PrintStream screen, boolean shown, LongSupplier nanos) {
    this.screen = screen;
    this.shown = shown;
    this.nanos = nanos;
    this.begunNanos = nanos.getAsLong();
    this.nextNanos = begunNanos + FIRST_NANOS;
  }

  /// Whether there is somebody to tell, and something after the last time.
  public boolean due() {
    return shown && nanos.getAsLong() - nextNanos >= 0;
  }

  /// Tells how far the work is.
  ///
  /// @param done how much is done
  /// @param what of what, such as `records`
  /// @param part how much of the whole that is, from 0 to 1, or less than 0 if nobody knows
  public void tell(long done, String what, double part) {
    if (!due()) {
      return;
    }
    long now = nanos.getAsLong();
    double seconds = Math.max(now - begunNanos, 1) / 1e9;
    String whole =
        part < 0
            ? ""
            : String.format(
                Locale.ROOT,
                ", %d%%%s",
                (int) (Math.min(part, 1) * 100),
                part > 0.01 ? ", " + Durations.words((1 - part) / part * seconds) + " left" : "");
    show(String.format(Locale.ROOT, "%,d %s, %,.0f a second%s", done, what, done / seconds, whole));
  }

  /// Tells it in other words, once that is [#due].
  public void show(String line) {
    nextNanos = nanos.getAsLong() + NEXT_NANOS;
    standing = true;
    screen.print(CLEAR_LINE + line);
    screen.flush();
  }

  @Override
  public void close() {
    if (standing) {
      screen.print(CLEAR_LINE);
      screen.flush();
      standing = false;
    }
  }
}
