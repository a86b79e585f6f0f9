package barnabas.broker.measure;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Decides which consumer lags to log: unread records that retention will soon delete or has
/// deleted, and offsets beyond the log end. Owned by its [LagMonitor].
///
/// A warning is repeated every hour while it applies. A group that reads faster than retention
/// deletes gets none.
final class LagWarnings {
  private static final long REPEAT_MS = 3_600_000;

  private final Consumer<String> lines;
  private final Map<Lag.Place, Long> warnedMs = new HashMap<>();
  private final Map<Lag.Place, Long> warnedBeyondMs = new HashMap<>();

  /// The groups that have certainly lost records, and have not moved on.
  private final Set<Lag.Place> behindStart = new HashSet<>();

  private LagReport last = LagReport.NONE;
  private long lostRecords;

  /// @param lines takes the lines
  LagWarnings(Consumer<String> lines) {
    this.lines = lines;
  }

  /// The last poll's report.
  LagReport last() {
    return last;
  }

  /// Processes one lag of a poll's report.
  void judge(Lag lag, long nowMs) {
    Lag earlier = last.lags().get(lag.place());
    long lost = lost(lag, earlier);
    lostRecords += lost;
    if (lost > 0) {
      behindStart.add(lag.place());
    } else if (lag.lost() == 0) {
      behindStart.remove(lag.place());
    }
    judgeEnd(lag, nowMs);
    if (lag.endangered()) {
      warn(lag, earlier, nowMs);
    } else if (warnedMs.remove(lag.place()) != null && lag.lost() == 0) {
      lines.accept(lag.place() + " is no longer at risk from retention, at " + lag.committed());
    }
  }

  /// Whether a group was seen to lose records, and is still before the partition's start.
  boolean hasLost(Lag lag) {
    return behindStart.contains(lag.place());
  }

  /// Ends a poll whose lags have all been judged. Returns its report with the total of lost
  /// records.
  LagReport conclude(LagReport found) {
    warnedMs.keySet().retainAll(found.lags().keySet());
    behindStart.retainAll(found.lags().keySet());
    warnedBeyondMs.keySet().retainAll(found.lags().keySet());
    last = found.withLost(lostRecords);
    return last;
  }

  /// The number of unread records that were deleted since the last poll, as far as that is certain:
  /// the group may have read them without committing.
  private long lost(Lag lag, @Nullable Lag earlier) {
    long lost =
        lag.needed() && earlier != null && earlier.committed() == lag.committed()
            ? lag.startOffset() - earlier.oldest().offset()
            : 0;
    if (lost > 0) {
      lines.accept(
          "%s has lost %s: retention deleted the records before offset %d, and the group had read only up to %d"
              .formatted(
                  lag.place(),
                  TransactionWarnings.records(lost),
                  lag.startOffset(),
                  lag.committed()));
    }
    return Math.max(0, lost);
  }

  private void judgeEnd(Lag lag, long nowMs) {
    Lag.Place place = lag.place();
    Long warned = warnedBeyondMs.get(place);
    if (!lag.beyondEnd()) {
      if (warned != null) {
        warnedBeyondMs.remove(place);
        lines.accept(place + " has an offset within the partition again, " + lag.committed());
      }
    } else if (warned == null || nowMs - warned >= REPEAT_MS) {
      warnedBeyondMs.put(place, nowMs);
      lines.accept(
          ("%s has committed offset %d, but the partition ends at %d: its reader skips records or"
                  + " reads them again, as auto.offset.reset says; reset the group's offset")
              .formatted(place, lag.committed(), lag.highWatermark()));
    }
  }

  private void warn(Lag lag, @Nullable Lag earlier, long nowMs) {
    boolean gaining =
        earlier != null
            && earlier.deletedAtMs() >= 0
            && earlier.deletedAtMs() - last.nowMs() < lag.deletedAtMs() - nowMs;
    Long warned = warnedMs.get(lag.place());
    if (gaining || warned != null && nowMs - warned < REPEAT_MS) {
      return;
    }
    warnedMs.put(lag.place(), nowMs);
    lines.accept(
        ("%s has %s unread; retention (%s) deletes the first of them, from %d on, %s: read"
                + " faster, or raise the topic's retention")
            .formatted(
                lag.place(),
                TransactionWarnings.records(lag.records()),
                lag.reason(),
                lag.oldest().offset(),
                byWhen(lag, nowMs)));
  }

  private static String byWhen(Lag lag, long nowMs) {
    long leftSeconds = Math.max(0, lag.deletedAtMs() - nowMs) / 1_000;
    return lag.deletedAtMs() < 0
        ? "soon"
        : "at " + Instant.ofEpochMilli(lag.deletedAtMs()) + ", in " + leftSeconds + " s";
  }
}
