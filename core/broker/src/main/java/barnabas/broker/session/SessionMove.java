package barnabas.broker.session;

import barnabas.world.Connection;
import barnabas.world.Loop;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Moves a connection to the loop that owns most of its partitions (ADR 4). Owned by its session.
///
/// It counts the partitions of produce and fetch requests by loop, in windows. If another loop has
/// a clear majority, it asks that loop's [LoopLoad]. If that agrees, the session starts no requests
/// until none is in flight and nothing is unsent. Then it ends, and a new session on the other loop
/// continues from its [SessionState].
final class SessionMove {
  /// A window has at least this many requests, and lasts at least its time.
  private static final int WINDOW_REQUESTS_MIN = 16;

  /// The time doubles with each attempt, so a client that keeps changing partitions rarely moves.
  private static final long WINDOW_MS_MIN = 100;

  private static final long WINDOW_MS_MAX = 30_000;

  /// The longest time that requests are held back, since one in flight may be a long poll.
  /// Afterwards the connection moves only if it happens to have nothing in flight.
  private static final long HOLD_MS_MAX = 100;

  /// The most received bytes that move along while requests are held back. Later the other loop may
  /// no longer have the memory, and only [BufferPool#SMALL_BYTES] do.
  private static final int UNREAD_BYTES_MAX = 1 << 20;

  private static final int NONE = -1;

  private final Session session;
  private final ListenerLoops loops;
  private final Loop loop;
  private final int firstLoop;
  private final long[] partitionsByLoop;
  private long windowMs;
  private long windowBeganNanos;
  private long loopRequestsBefore;
  private long requests;
  private int target = NONE;
  private boolean holding;
  private Loop.Timer holdEnd = Loop.Timer.NONE;

  /// @param firstLoop the loop that accepted the connection
  private SessionMove(Session session, ListenerLoops loops, int firstLoop, long windowMs) {
    this.session = session;
    this.loops = loops;
    this.loop = session.listenerContext().loop();
    this.firstLoop = firstLoop;
    this.partitionsByLoop = new long[loops.count()];
    this.windowMs = windowMs;
    beginWindow(loop.nanos());
  }

  /// Null if the session's listener has only one loop.
  static @Nullable SessionMove of(Session session, @Nullable SessionState inherited) {
    ListenerLoops loops = session.listenerContext().loops();
    if (loops == null) {
      return null;
    }
    return inherited == null
        ? new SessionMove(session, loops, loops.own(), WINDOW_MS_MIN)
        : new SessionMove(session, loops, inherited.firstLoop(), inherited.windowMs());
  }

  void usesPartitionOn(int owner) {
    partitionsByLoop[owner]++;
  }

  /// Counts a request that has begun, and ends the window if it is complete.
  void requestBegan(long nowNanos) {
    loops.load().requestBegins();
    if (++requests < WINDOW_REQUESTS_MIN || nowNanos - windowBeganNanos < windowMs * 1_000_000) {
      return;
    }
    target = NONE;
    int majority = majority();
    if (majority != NONE && majority != loops.own()) {
      ask(majority, false);
    } else if (firstLoop != loops.own() && !isMostOfLoad() && loops.load().givesUp()) {
      ask(firstLoop, true);
    }
    beginWindow(nowNanos);
  }

  /// Tries a move that is due after this turn's responses are written. `drained` is called only for
  /// those that have to wait.
  void checkOnceSent() {
    if (isDue()) {
      loop.atTurnEnd(session::pumpLater);
    }
  }

  /// Whether no request may start.
  boolean isHolding() {
    return holding;
  }

  /// Moves the connection if that is due and possible now, which ends the session.
  void moveIfReady(Connection connection) {
    if (!isDue() || !session.inFlight().isEmpty() || connection.queuedBytes() > 0) {
      return;
    }
    boolean movable = session.isMovable(holding ? UNREAD_BYTES_MAX : BufferPool.SMALL_BYTES);
    endHold();
    Connection.Detached detached = movable ? connection.detach() : null;
    if (detached != null) {
      SessionState state = session.leave(firstLoop, windowMs);
      loops
          .sender()
          .send(target, there -> detached.attach(there.loop(), new Session(there, state)));
    }
  }

  /// Completes a move, on the new loop.
  void arrived(SessionState state) {
    loops.moves().add(1);
    session.attachments().arrive(state.attachments(), loops.own());
    String stopReason = session.listenerContext().sessions().stopReason();
    if (stopReason != null) {
      session.close(stopReason);
    }
    session.pump();
  }

  /// Whether the connection moves as soon as it can.
  private boolean isDue() {
    return target != NONE;
  }

  private void endHold() {
    holding = false;
    holdEnd.cancel();
  }

  /// The loop with at least two thirds of the window's partitions, or [#NONE].
  private int majority() {
    long total = 0;
    int most = 0;
    for (int i = 0; i < partitionsByLoop.length; i++) {
      total += partitionsByLoop[i];
      most = partitionsByLoop[i] > partitionsByLoop[most] ? i : most;
    }
    return total >= WINDOW_REQUESTS_MIN && 3 * partitionsByLoop[most] >= 2 * total ? most : NONE;
  }

  /// Such a connection would only saturate the next loop.
  private boolean isMostOfLoad() {
    return 2 * requests > loops.load().requests() - loopRequestsBefore;
  }

  private void beginWindow(long nowNanos) {
    Arrays.fill(partitionsByLoop, 0);
    requests = 0;
    windowBeganNanos = nowNanos;
    loopRequestsBefore = loops.load().requests();
  }

  /// @param back whether the connection is to relieve this loop
  private void ask(int other, boolean back) {
    int ownPercent = loops.load().percent();
    loops
        .sender()
        .send(
            other,
            there -> {
              if (admits(there, ownPercent, back)) {
                loop.post(() -> admitted(other, back));
              }
            });
  }

  /// Runs on the other loop.
  private static boolean admits(ListenerContext there, int sourcePercent, boolean back) {
    ListenerLoops its = there.loops();
    return its != null
        && there.sessions().isOpen()
        && !there.pool().isShort()
        && (back ? its.load().takesBack() : its.load().admits(sourcePercent));
  }

  private void admitted(int other, boolean back) {
    if (session.isClosing() || isDue()) {
      return;
    }
    target = other;
    windowMs = back ? WINDOW_MS_MAX : Math.min(2 * windowMs, WINDOW_MS_MAX);
    holding = true;
    holdEnd = loop.after(HOLD_MS_MAX, this::holdExpired);
    checkOnceSent();
  }

  private void holdExpired() {
    endHold();
    session.pump();
  }
}
