package barnabas.sql.quota;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Limits how many threads compute for one user at a time, so that the operating system shares the
/// cores by user and not by query. A user who is alone has no limit. Otherwise one core stays free
/// for short queries, and the busy users share the rest. A user's threads take turns, round-robin.
/// Thread-safe.
final class FairScheduler {
  /// For how long after its last query a user counts as present.
  static final long PRESENCE_NANOS = 60_000_000_000L;

  /// A thread that computes this long without [Turn#renew], as in a user-defined function, no
  /// longer holds up the user's other queries.
  static final long TURN_NANOS_MAX = 1_000_000_000;

  /// The interval at which the first waiting thread checks for blocked threads that hold a turn.
  private static final long POLL_NANOS = 2_000_000;

  private final int cores;
  private final LongSupplier nanos;
  private final ReentrantLock lock = new ReentrantLock();

  /// The users who have or await a turn.
  private final Map<String, Lane> busy = new HashMap<>();

  /// The last two users who asked for a turn, which is enough to know whether one is alone.
  private @Nullable String lastUser;

  private long lastNanos;
  private long otherNanos;

  FairScheduler(int cores, LongSupplier nanos) {
    this.cores = cores;
    this.nanos = nanos;
    lastNanos = nanos.getAsLong() - PRESENCE_NANOS;
  }

  /// Waits for a turn of the current thread.
  ///
  /// @throws CancellationException if the thread is interrupted
  Turn take(String user) {
    return take(user, false);
  }

  /// @param shared as in [Turn#renew]
  Turn take(String user, boolean shared) {
    var turn = new Turn(user);
    turn.renew(shared);
    return turn;
  }

  /// The number of threads that wait for a turn.
  int waitingCount() {
    lock.lock();
    try {
      return busy.values().stream().mapToInt(lane -> lane.waiting.size()).sum();
    } finally {
      lock.unlock();
    }
  }

  private void notePresence(String user) {
    if (!user.equals(lastUser)) {
      lastUser = user;
      otherNanos = lastNanos;
    }
    lastNanos = nanos.getAsLong();
  }

  /// When another user last asked for a turn.
  private long othersNanos(String user) {
    return user.equals(lastUser) ? otherNanos : lastNanos;
  }

  private boolean hasRoom(String user, Lane lane) {
    long nowNanos = nanos.getAsLong();
    long users = busy.values().stream().filter(each -> each.isBusy(nowNanos)).count();
    if (users == 1 && nowNanos - othersNanos(user) >= PRESENCE_NANOS) {
      return true;
    }
    long free = Math.max(1, (cores - 1) / users);
    for (Turn turn : lane.running) {
      if (turn.isComputing(nowNanos) && --free == 0) {
        return false;
      }
    }
    return true;
  }

  /// One user's threads.
  private static final class Lane {
    private final List<Turn> running = new ArrayList<>();
    private final List<Turn> waiting = new ArrayList<>();

    /// A client that has stopped reading keeps its turn.
    boolean isBusy(long nowNanos) {
      return !waiting.isEmpty()
          || running.stream().anyMatch(turn -> nowNanos - turn.beganNanos < TURN_NANOS_MAX);
    }

    void wakeFirst() {
      if (!waiting.isEmpty()) {
        waiting.getFirst().first.signal();
      }
    }
  }

  /// A thread's permission to compute. Used by that thread, but any may close it.
  final class Turn implements AutoCloseable {
    private final String user;
    private final Thread thread = Thread.currentThread();
    private final Condition first = lock.newCondition();
    private long beganNanos;
    private boolean company;

    private Turn(String user) {
      this.user = user;
    }

    /// Lets the user's waiting threads go first.
    ///
    /// @param shared whether other users may be waiting for this work. Only one thread goes first
    ///   then, so that the length of this user's queue does not delay them
    /// @throws CancellationException if the thread is interrupted; the turn has ended then
    @SuppressWarnings("ReferenceEquality")
    void renew(boolean shared) {
      lock.lock();
      try {
        notePresence(user);
        Lane lane = busy.computeIfAbsent(user, _ -> new Lane());
        lane.running.remove(this);
        lane.wakeFirst();
        lane.waiting.add(shared ? Math.min(1, lane.waiting.size()) : lane.waiting.size(), this);
        while (lane.waiting.getFirst() != this) {
          first.await();
        }
        while (!hasRoom(user, lane)) {
          var _ = first.awaitNanos(POLL_NANOS);
        }
        lane.waiting.removeFirst();
        beganNanos = nanos.getAsLong();
        company = beganNanos - othersNanos(user) < PRESENCE_NANOS;
        lane.running.add(this);
        lane.wakeFirst();
      } catch (InterruptedException _) {
        close();
        thread.interrupt();
        throw new CancellationException("The query was cancelled.");
      } finally {
        lock.unlock();
      }
    }

    /// Whether another user was present when this turn began.
    boolean hasCompany() {
      return company;
    }

    /// Ends the turn. [#renew] begins another.
    @Override
    public void close() {
      lock.lock();
      try {
        Lane lane = busy.get(user);
        if (lane != null) {
          lane.running.remove(this);
          lane.waiting.remove(this);
          lane.wakeFirst();
          if (lane.running.isEmpty() && lane.waiting.isEmpty()) {
            busy.remove(user);
          }
        }
      } finally {
        lock.unlock();
      }
    }

    /// A thread that waits for the broker, a table or memory uses no core.
    private boolean isComputing(long nowNanos) {
      Thread.State state = thread.getState();
      return nowNanos - beganNanos < TURN_NANOS_MAX
          && ((state != Thread.State.WAITING && state != Thread.State.TIMED_WAITING)
              || lock.hasQueuedThread(thread));
    }
  }
}
