package barnabas.chaos.soak;

import static java.util.stream.Collectors.joining;

import barnabas.chaos.process.Pause;
import barnabas.harness.Wait;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Repeats each workload's round on its own thread. An exception only repeats the round, since
/// faults cause many. A [Violation] ends that workload and fails the run. So does a stall, except
/// that the workload goes on. Shared by all threads.
final class Rounds {
  /// A workload stalls if its round is overdue by this time.
  static final Duration STALL = Duration.ofMinutes(5);

  private static final long BACKOFF_MS = 3_000;

  private final List<Workload> workloads = new CopyOnWriteArrayList<>();
  private final CountDownLatch finishing = new CountDownLatch(1);
  private final Report report;
  private final Consumer<String> saveEvidence;

  Rounds(Report report, Consumer<String> saveEvidence) {
    this.report = report;
    this.saveEvidence = saveEvidence;
  }

  static long nowMs() {
    return System.nanoTime() / 1_000_000;
  }

  /// Polls a condition for a minute, and then gives up the round.
  static void await(String what, Wait.Condition<Exception> condition) throws Exception {
    if (!Wait.poll(Duration.ofMinutes(1), Duration.ofMillis(500), condition)) {
      throw new IOException("timed out waiting for " + what);
    }
  }

  /// @param periodSeconds from the start of one round to the next; 0 for a writer, whose readers
  ///   notice if it stalls
  void start(String name, int periodSeconds, Round round) {
    var workload = new Workload(name, periodSeconds * 1_000L, round);
    workloads.add(workload);
    Thread.ofPlatform().name(name).daemon().start(workload::repeat);
  }

  /// The longest time by which a round is overdue, of the workloads that have not failed.
  long overdueMs() {
    return workloads.stream()
        .filter(each -> !each.failed)
        .mapToLong(Workload::overdueMs)
        .max()
        .orElse(0);
  }

  void reportStalls() {
    for (Workload each : workloads) {
      if (!each.failed && each.overdueMs() > STALL.toMillis()) {
        each.fail("stalls; its last error: " + each.lastError);
      }
    }
  }

  /// Runs the last rounds at once.
  void finish() throws InterruptedException {
    long fromMs = nowMs();
    finishing.countDown();
    awaitRounds(fromMs);
  }

  /// Waits until each periodic workload has begun and passed a round since then, or has failed.
  void awaitRounds(long fromMs) throws InterruptedException {
    while (workloads.stream()
        .anyMatch(each -> !each.failed && each.periodMs > 0 && each.passedStartMs < fromMs)) {
      Pause.ms(20);
      reportStalls();
    }
  }

  @Override
  public String toString() {
    return workloads.stream()
        .map(each -> each.name + " " + each.passed + "/" + each.retried)
        .collect(joining(", "));
  }

  /// Does some work, and returns once it has checked the result.
  interface Round {
    void run() throws Exception;
  }

  private final class Workload {
    private final String name;
    private final long periodMs;
    private final Round round;
    private final AtomicLong passed = new AtomicLong();
    private final AtomicLong retried = new AtomicLong();
    private volatile long passedStartMs = Long.MIN_VALUE;
    private volatile long passedEndMs = nowMs();
    private volatile String lastError = "none";
    private volatile boolean failed;

    Workload(String name, long periodMs, Round round) {
      this.name = name;
      this.periodMs = periodMs;
      this.round = round;
    }

    long overdueMs() {
      return periodMs == 0 ? 0 : nowMs() - passedEndMs - periodMs;
    }

    void repeat() {
      // Staggers the first rounds.
      LockSupport.parkNanos(periodMs / 2 * 1_000_000);
      while (true) {
        try {
          boolean isLast = finishing.getCount() == 0;
          long startMs = nowMs();
          round.run();
          passed.incrementAndGet();
          passedStartMs = startMs;
          passedEndMs = nowMs();
          long restMs = startMs + periodMs - passedEndMs;
          if (finishing.await(restMs, TimeUnit.MILLISECONDS) && isLast) {
            Pause.ms(restMs);
          }
        } catch (Violation e) {
          fail(String.valueOf(e.getMessage()));
          return;
        } catch (Exception | AssertionError e) {
          retried.incrementAndGet();
          lastError = e.toString();
          report.retry(name, e);
          LockSupport.parkNanos(Math.max(BACKOFF_MS, periodMs / 6) * 1_000_000);
        }
      }
    }

    void fail(String reason) {
      report.fail(name + " " + reason);
      saveEvidence.accept(name);
      failed = true;
    }
  }
}
