package barnabas.sql.quota;

import barnabas.sql.type.Evaluation;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One user's share of the server: the usage of its quotas, and its turns on the cores.
/// Thread-safe.
public final class UserShare {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  /// The time slice after which a thread yields.
  private static final long SLICE_NANOS = 5_000_000;

  /// The operating system would let a thread that wakes on the same core wait for milliseconds.
  private static final long YIELD_NANOS = 250_000;

  /// The time within which a waiting thread notices a changed quota.
  private static final long WAIT_NANOS_MAX = 100_000_000;

  private final Users users;
  private final String name;

  /// The wait for an exceeded quota.
  public record Delay(Quota quota, Duration time) {}

  UserShare(Users users, String name) {
    this.users = users;
    this.name = name;
  }

  /// Counts bytes, or nanoseconds for [Quota#REQUEST].
  public void charge(Quota quota, long units) {
    users.bucket(name, quota).charge(units);
    var _ = users.delayNanos(name, quota);
  }

  /// Counts bytes that are read within [#compute]. Cheap enough for each record.
  public void countRead(long bytes) {
    users.bucket(name, Quota.FETCH).charge(bytes);
  }

  /// The throttle time before the user's next work.
  ///
  /// @param bytes the quota for that work's bytes
  /// @return null if it is within that quota and [Quota#REQUEST]
  public @Nullable Delay delay(Quota bytes) {
    long bytesNanos = users.delayNanos(name, bytes);
    long requestNanos = users.delayNanos(name, Quota.REQUEST);
    long nanos = Math.max(bytesNanos, requestNanos);
    return nanos == 0
        ? null
        : new Delay(nanos == bytesNanos ? bytes : Quota.REQUEST, Duration.ofNanos(nanos));
  }

  /// Does short work for all users on the current platform thread. It takes a turn of this user,
  /// and charges nothing.
  public void schedule(Runnable work) {
    try (var _ = users.scheduler().take(name, true)) {
      work.run();
    }
  }

  /// Waits for a turn of the current thread, and charges nothing.
  ///
  /// @return ends the turn
  public Runnable beginTurn() {
    return users.scheduler().take(name)::close;
  }

  /// Does work on the current platform thread in the user's turns, and charges its CPU time.
  ///
  /// @throws java.util.concurrent.CancellationException if the thread is interrupted
  public <T> T compute(Supplier<T> work) {
    try (FairScheduler.Turn turn = users.scheduler().take(name)) {
      var slices = new Slices(turn);
      Evaluation.current().yieldWith(slices);
      try {
        return work.get();
      } finally {
        Evaluation.current().yieldWith(null);
        slices.chargeTime();
        charge(Quota.FETCH, 0);
      }
    }
  }

  /// Divides long work into slices. Owned by the working thread.
  private final class Slices implements Evaluation.Yield {
    private final FairScheduler.Turn turn;
    private long beganNanos = System.nanoTime();
    private long yieldedNanos = beganNanos;
    private long chargedNanos = THREADS.getCurrentThreadCpuTime();

    Slices(FairScheduler.Turn turn) {
      this.turn = turn;
    }

    @Override
    @SuppressWarnings("ThreadPriorityCheck")
    public void offer(boolean mayWaitLong) {
      long nowNanos = System.nanoTime();
      if (nowNanos - beganNanos < SLICE_NANOS) {
        if (nowNanos - yieldedNanos >= YIELD_NANOS && turn.hasCompany()) {
          Thread.yield();
          yieldedNanos = System.nanoTime();
        }
        return;
      }
      chargeTime();
      for (long delayNanos = users.delayNanos(name, Quota.REQUEST);
          mayWaitLong && delayNanos > 0;
          delayNanos = users.delayNanos(name, Quota.REQUEST)) {
        turn.close();
        LockSupport.parkNanos(Math.min(delayNanos, WAIT_NANOS_MAX));
        Evaluation.checkCancelled();
      }
      turn.renew(!mayWaitLong);
      beganNanos = System.nanoTime();
    }

    void chargeTime() {
      long nowNanos = THREADS.getCurrentThreadCpuTime();
      charge(Quota.REQUEST, nowNanos - chargedNanos);
      chargedNanos = nowNanos;
    }
  }
}
