package barnabas.admin.text;

import java.io.PrintStream;
import java.util.Locale;
import java.util.function.LongSupplier;

/// A progress line that is redrawn in place and erased at the end. It appears only after one
/// second, and only on a terminal.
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

  /// @param shown whether the stream is a terminal
  public Progress(PrintStream screen, boolean shown, LongSupplier nanos) {
    this.screen = screen;
    this.shown = shown;
    this.nanos = nanos;
    this.begunNanos = nanos.getAsLong();
    this.nextNanos = begunNanos + FIRST_NANOS;
  }

  /// Whether the line is shown and it is time to redraw it.
  public boolean due() {
    return shown && nanos.getAsLong() - nextNanos >= 0;
  }

  /// Reports progress, if an update is due.
  ///
  /// @param done how much is done
  /// @param what the unit, such as `records`
  /// @param part the completed fraction, from 0 to 1; negative if unknown
  public void report(long done, String what, double part) {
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
                part > 0.01 ? ", " + Durations.format((1 - part) / part * seconds) + " left" : "");
    show(String.format(Locale.ROOT, "%,d %s, %,.0f a second%s", done, what, done / seconds, whole));
  }

  /// Shows a custom line. Call it when an update is [#due].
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
