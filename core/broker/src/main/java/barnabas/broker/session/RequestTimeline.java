package barnabas.broker.session;

import barnabas.broker.counters.ApiCounts;
import barnabas.world.Loop;

/// The timestamps of one request, by its loop's clock: when it arrived, started, was handled, was
/// answered and was sent. They go to the metrics when the request completes. It also sums the
/// loop's time on the request, which is charged to the client's quota before the response. Owned by
/// its request.
///
/// A request that is answered within its handler uses the handler's end as its response time, which
/// saves one clock read.
final class RequestTimeline {
  private final Loop loop;
  private final ApiCounts counts;
  private final long arrivedNanos;
  private final long beganNanos;
  private boolean handled;
  private boolean answered;
  private boolean left;
  private boolean inLaterTurn;
  private long handledNanos;
  private long answeredNanos;
  private long turnBeganNanos;
  private long laterTurnsNanos;

  /// @param arrivedNanos when its last byte arrived
  /// @param beganNanos when its handling began
  RequestTimeline(Loop loop, ApiCounts counts, long arrivedNanos, long beganNanos) {
    this.loop = loop;
    this.counts = counts;
    this.arrivedNanos = arrivedNanos;
    this.beganNanos = beganNanos;
  }

  /// Its handler has returned; the response may come much later.
  void handled(long nowNanos) {
    handled = true;
    handledNanos = nowNanos;
    if (answered) {
      answeredNanos = nowNanos;
    }
    if (left && answered) {
      count(nowNanos);
    }
  }

  /// Marks that the loop resumes the request in a later iteration than its handling.
  ///
  /// @return whether it does, since it was not at work on it already
  boolean turnBegins() {
    if (!handled || inLaterTurn) {
      return false;
    }
    inLaterTurn = true;
    turnBeganNanos = loop.nanos();
    return true;
  }

  /// The turn that [#turnBegins] began is over.
  void turnEnds() {
    inLaterTurn = false;
    laterTurnsNanos += loop.nanos() - turnBeganNanos;
  }

  /// Adds a worker thread's time.
  void workedOffLoop(long nanos) {
    laterTurnsNanos += nanos;
  }

  /// The time spent on this request so far.
  long workedNanos() {
    if (!handled) {
      return loop.nanos() - beganNanos;
    }
    long inTurnNanos = inLaterTurn ? loop.nanos() - turnBeganNanos : 0;
    return handledNanos - beganNanos + laterTurnsNanos + inTurnNanos;
  }

  void answered() {
    answered = true;
    if (handled) {
      answeredNanos = loop.nanos();
    }
  }

  /// Its response was sent, or it has none.
  void left() {
    left = true;
    if (handled && answered) {
      count(loop.nanos());
    }
  }

  private void count(long leftNanos) {
    counts.left(
        beganNanos - arrivedNanos,
        handledNanos - beganNanos,
        answeredNanos - handledNanos,
        leftNanos - answeredNanos);
  }
}
