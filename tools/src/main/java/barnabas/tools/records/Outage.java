package barnabas.tools.records;

import barnabas.client.Cluster;
import java.io.PrintStream;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Says that a broker can't be reached, once that has lasted, and that all are well again: a
/// command that waits in silence looks like one that hangs. Owned by the tool's loop.
final class Outage {

  private static final long TOLD_NANOS = 2_100_000_000L;

  /// An address that never worked is no outage that passes.
  private static final long MISLED_NANOS = 750_000_000L;

  private final PrintStream screen;
  private final String command;
  private final LongSupplier nanos;
  private long sinceNanos;
  private long lasted;
  private boolean told;
  private @Nullable String trouble;

  Outage(PrintStream screen, String command, LongSupplier nanos) {
    this.screen = screen;
    this.command = command;
    this.nanos = nanos;
  }

  /// Looks at how clusters are now; whether it is no use to wait, since their brokers give clients
  /// addresses that never worked.
  ///
  /// @param otherwise what is wrong where the clusters know of nothing; null if nothing is
  boolean isHopeless(@Nullable String otherwise, Cluster... clusters) {
    boolean misled = false;
    String found = null;
    for (Cluster cluster : clusters) {
      misled |= cluster.misled();
      found = found == null ? cluster.trouble() : found;
    }
    return look(found == null ? otherwise : found) > MISLED_NANOS && misled;
  }

  /// Why a broker does not answer, or null if all do.
  @Nullable String trouble() {
    return trouble;
  }

  /// For how long that was so at the last look.
  long lasted() {
    return lasted;
  }

  /// Looks at how it is now.
  ///
  /// @param now why a broker does not answer, or null if all do
  /// @return for how long that has been so
  long look(@Nullable String now) {
    boolean begins = trouble == null;
    trouble = now;
    lasted = 0;
    if (now == null) {
      if (told) {
        screen.println(command + ": a broker answers again");
      }
      told = false;
      return 0;
    }
    if (begins) {
      sinceNanos = nanos.getAsLong();
    }
    lasted = nanos.getAsLong() - sinceNanos;
    if (!told && lasted >= TOLD_NANOS) {
      told = true;
      screen.println(command + ": a broker does not answer (" + now + "); still trying");
    }
    return lasted;
  }
}
