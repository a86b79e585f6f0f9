package barnabas.replica.model;

import org.jspecify.annotations.Nullable;

/// A one-time callback for the next advance of a partition's high watermark. A delayed fetch waits
/// with it. Owned by the partition's loop.
public final class Watch {
  private final Runnable moved;
  @Nullable Watch previous;
  @Nullable Watch next;
  private @Nullable Watches list;

  Watch(Watches list, Runnable moved) {
    this.list = list;
    this.moved = moved;
  }

  /// Removes the callback. Does nothing if it has run.
  public void cancel() {
    Watches holder = list;
    if (holder != null) {
      list = null;
      holder.unlink(this);
    }
  }

  /// Removes and runs the callback, unless it was cancelled.
  void fire() {
    if (list != null) {
      cancel();
      moved.run();
    }
  }
}
