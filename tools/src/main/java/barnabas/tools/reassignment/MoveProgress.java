package barnabas.tools.reassignment;

import barnabas.admin.text.Counts;
import barnabas.admin.text.Durations;
import barnabas.admin.text.Progress;
import barnabas.admin.text.Sizes;
import barnabas.tools.output.Terminal;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.function.LongSupplier;

/// Reports reassignment progress: as a live line on a terminal, otherwise as periodic lines. Owned
/// by one command.
final class MoveProgress implements AutoCloseable {
  private static final long LINE_NANOS = 10_000_000_000L;

  /// The window over which the copy rate is measured.
  private static final long WINDOW_NANOS = 30_000_000_000L;

  private final Terminal terminal;
  private final Progress screen;
  private final LongSupplier nanos;
  private final Deque<Sample> window = new ArrayDeque<>();
  private long lineNanos;
  private long totalBytes;

  MoveProgress(Terminal terminal, LongSupplier nanos) {
    this.terminal = terminal;
    this.screen = terminal.progress();
    this.nanos = nanos;
    this.lineNanos = nanos.getAsLong();
  }

  /// @param down the brokers that moves wait for
  void report(int movesLeft, long bytesLeft, Collection<Integer> down) {
    var now = new Sample(nanos.getAsLong(), movesLeft, bytesLeft);
    totalBytes = Math.max(totalBytes, bytesLeft);
    window.addLast(now);
    Sample then = window.getFirst();
    if (now.nanos - then.nanos >= WINDOW_NANOS) {
      window.removeFirst();
    }
    String line =
        "%s of %s, %s to go%s"
            .formatted(
                Sizes.format(totalBytes - bytesLeft),
                Sizes.format(totalBytes),
                Counts.partitions(movesLeft),
                down.isEmpty() ? outlook(then, now) : "; waiting for the nodes " + down);
    if (screen.due()) {
      screen.show(line);
    } else if (!terminal.screens().err() && now.nanos - lineNanos >= LINE_NANOS) {
      lineNanos = now.nanos;
      terminal.message(line);
    }
  }

  @Override
  public void close() {
    screen.close();
  }

  private static String outlook(Sample then, Sample now) {
    if (now.bytesLeft >= then.bytesLeft) {
      boolean stuck = now.nanos - then.nanos >= WINDOW_NANOS && now.movesLeft >= then.movesLeft;
      return stuck ? "; not catching up" : "";
    }
    double rate = (then.bytesLeft - now.bytesLeft) * 1e9 / (now.nanos - then.nanos);
    return ", %s/s, %s left"
        .formatted(Sizes.format((long) rate), Durations.format(now.bytesLeft / rate));
  }

  private record Sample(long nanos, int movesLeft, long bytesLeft) {}
}
