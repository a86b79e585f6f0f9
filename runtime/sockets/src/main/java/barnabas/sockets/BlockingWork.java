package barnabas.sockets;

import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Work that may block and that a loop's thread does itself between two turns, because that saves
/// the two wake-ups of handing it to another thread. Owned by the loop, but for what the watch
/// reads.
///
/// A watch looks every [#PATIENCE_NANOS]. If it finds the same stretch of work twice, another
/// thread goes on with the loop, and the thread that is held up stands by after its work. So a disk
/// that hangs holds a loop up for twice that time at most.
final class BlockingWork {

  static final long PATIENCE_NANOS = 2_000_000;

  /// After so many looks without any work the watch sleeps until there is some.
  private static final int IDLE_LOOKS = 50;

  private final String loopName;
  private final Runnable heldUp;
  private final Consumer<Throwable> bugs;
  private final ArrayDeque<Runnable> due = new ArrayDeque<>();
  private @Nullable Thread watch;

  /// Stretches that have begun. Written by the loop.
  private volatile long begun;

  /// The number of the stretch under way; 0 if there is none or if another thread has the loop.
  private final AtomicLong underWay = new AtomicLong();

  private volatile boolean watchSleeps;
  private volatile boolean stopped;

  /// @param heldUp has another thread go on with the loop; called on the watch's thread
  /// @param bugs hears of what the work throws, on the thread that does it
  BlockingWork(String loopName, Runnable heldUp, Consumer<Throwable> bugs) {
    this.loopName = loopName;
    this.heldUp = heldUp;
    this.bugs = bugs;
  }

  void add(Runnable work) {
    due.add(work);
  }

  boolean isDue() {
    return !due.isEmpty();
  }

  /// Does what is due. Work behind one that is held up stays due for the loop's next thread: it may
  /// be for another disk.
  ///
  /// @return whether the calling thread still has the loop
  boolean run() {
    for (Runnable work = due.poll(); work != null; work = due.poll()) {
      if (!runWatched(work)) {
        return false;
      }
    }
    return true;
  }

  private boolean runWatched(Runnable work) {
    long stretch = begun + 1;
    underWay.set(stretch);
    begun = stretch;
    wakeWatch();
    try {
      work.run();
    } catch (RuntimeException | Error bug) {
      bugs.accept(bug);
    }
    return underWay.compareAndSet(stretch, 0);
  }

  void stop() {
    stopped = true;
    LockSupport.unpark(watch);
  }

  private void wakeWatch() {
    if (watch == null) {
      var thread = new Thread(this::watch, loopName + " watch");
      thread.setDaemon(true);
      watch = thread;
      thread.start();
    } else if (watchSleeps) {
      LockSupport.unpark(watch);
    }
  }

  private void watch() {
    int idleLooks = 0;
    while (!stopped) {
      long seen = begun;
      if (idleLooks < IDLE_LOOKS) {
        LockSupport.parkNanos(this, PATIENCE_NANOS);
      } else {
        watchSleeps = true;
        if (begun == seen && !stopped) {
          LockSupport.park(this);
        }
        watchSleeps = false;
      }
      idleLooks = begun == seen ? idleLooks + 1 : 0;
      if (begun == seen && seen != 0 && underWay.compareAndSet(seen, 0)) {
        heldUp.run();
      }
    }
  }
}
