package barnabas.application;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Limits the bytes in flight. A sender acquires bytes, blocking if needed, and they are released
/// when the send completes.
final class ByteBudget {

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition given = lock.newCondition();
  private final long bytesMax;
  private long taken;

  ByteBudget(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Acquires bytes, blocking until they fit. An amount above the limit fits when nothing else is
  /// in flight.
  ///
  /// @param hurry runs once before blocking, so that no batch lingers meanwhile
  /// @throws InterruptedException if the thread is interrupted; nothing is acquired then
  void take(long bytes, Runnable hurry) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      if (taken > 0 && taken + bytes > bytesMax) {
        hurry.run();
      }
      while (taken > 0 && taken + bytes > bytesMax) {
        given.await();
      }
      taken += bytes;
    } finally {
      lock.unlock();
    }
  }

  /// Acquires bytes without blocking, even above the limit.
  void takeAtOnce(long bytes) {
    lock.lock();
    try {
      taken += bytes;
    } finally {
      lock.unlock();
    }
  }

  void give(long bytes) {
    lock.lock();
    try {
      taken -= bytes;
      given.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
