package barnabas.sql.type;

import org.jspecify.annotations.Nullable;

/// Cancels work on a pooled thread by an interrupt, which [Evaluation] notices. The thread's later
/// work is not interrupted. Thread-safe.
public final class Cancellation {
  private @Nullable Thread thread;
  private boolean cancelled;

  /// Begins the work on the current thread.
  public synchronized void attach() {
    thread = Thread.currentThread();
    if (cancelled) {
      thread.interrupt();
    }
  }

  /// Ends the work on the current thread.
  public synchronized void detach() {
    thread = null;
    Thread.interrupted();
  }

  public synchronized boolean isAttached() {
    return thread != null;
  }

  /// Interrupts the work, and returns whether this is the first call.
  public synchronized boolean cancel() {
    boolean first = !cancelled;
    cancelled = true;
    if (thread != null) {
      thread.interrupt();
    }
    return first;
  }
}
