package barnabas.console.records;

import java.util.concurrent.locks.LockSupport;

/// Pauses a long scan on a machine with few cores, where its threads would often keep a network
/// thread or a producer's sync waiting. Owned by one page of a scan.
final class ScanPacer {
  private static final boolean FEW_CORES = Runtime.getRuntime().availableProcessors() <= 2;
  private static final long WORK_NANOS = 2_000_000;
  private static final long PAUSE_NANOS = 1_400_000;

  private long resumedNanos = System.nanoTime();

  /// To be called between fetches.
  void pace() throws InterruptedException {
    if (FEW_CORES && System.nanoTime() - resumedNanos > WORK_NANOS) {
      LockSupport.parkNanos(PAUSE_NANOS);
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      resumedNanos = System.nanoTime();
    }
  }
}
