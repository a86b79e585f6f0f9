package barnabas.sockets;

import barnabas.world.Meter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures the turns (iterations) of one loop. Owned by the loop.
///
/// A slow turn is counted, and logged with the name of its slowest task. The log is rate-limited,
/// and silent in the loop's first seconds, when classes are loaded. Turns of a loop that is allowed
/// to block never count as slow.
final class TurnTimer {

  private static final Logger LOG = LoggerFactory.getLogger(HostLoop.class);
  private static final long SLOW_TURN_NANOS = 25_000_000;
  private static final long LOG_INTERVAL_NANOS = 60_000_000_000L;
  private static final long QUIET_NANOS = 6_000_000_000L;

  private final String loopName;
  private final boolean blocking;
  private final Meter.Timing turns;
  private final Meter.Counter slowTurns;
  private long began;
  private long busyNanos;
  private long lastLap;
  private long longestNanos;
  private Object longest = this;
  private long lastLogged = System.nanoTime() + QUIET_NANOS;
  private long loggedTurnNanos;

  TurnTimer(String loopName, boolean blocking, Meter meter) {
    this.loopName = loopName;
    this.blocking = blocking;
    this.turns = meter.timing("loop_turn_seconds", "loop", loopName);
    this.slowTurns = meter.counter("loop_slow_turns", "loop", loopName);
  }

  void begin() {
    began = System.nanoTime();
    lastLap = began;
    longestNanos = 0;
  }

  /// When the last task ended, or the turn began.
  long lastLapNanos() {
    return lastLap;
  }

  /// The sum of all completed turns.
  long busyNanos() {
    return busyNanos;
  }

  /// Records that `what` has just run.
  void lap(Object what) {
    long now = System.nanoTime();
    if (now - lastLap > longestNanos) {
      longestNanos = now - lastLap;
      longest = what;
    }
    lastLap = now;
  }

  void end() {
    long nanos = lastLap - began;
    turns.record(nanos);
    busyNanos += nanos;
    if (nanos > SLOW_TURN_NANOS && !blocking) {
      slowTurns.add(1);
      if (isNews(nanos, loggedTurnNanos, lastLap - lastLogged)) {
        lastLogged = lastLap;
        loggedTurnNanos = nanos;
        LOG.warn(
            "{}: an event loop iteration took {} ms, {} ms of them on {}",
            loopName,
            nanos / 1_000_000,
            longestNanos / 1_000_000,
            describe(longest));
      }
    }
    longest = this;
  }

  /// On an overloaded machine most turns are slow, and a line for each would bury those about
  /// elections and fencing.
  ///
  /// @param sinceNanos since the last line; negative in the loop's first seconds
  static boolean isNews(long turnNanos, long loggedTurnNanos, long sinceNanos) {
    return sinceNanos > LOG_INTERVAL_NANOS || (sinceNanos > 0 && turnNanos > 2 * loggedTurnNanos);
  }

  /// A readable name for a task; a lambda is named after its class.
  static String describe(Object what) {
    String type = what.getClass().getName();
    int lambda = type.indexOf("$$Lambda");
    String owner = lambda < 0 ? type : type.substring(0, lambda);
    String own = what.toString();
    return lambda < 0 && !own.startsWith(type + "@")
        ? own
        : "a task of " + owner.substring(owner.lastIndexOf('.') + 1).replace('$', '.');
  }
}
