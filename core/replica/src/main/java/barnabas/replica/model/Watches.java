package barnabas.replica.model;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A partition's [Watch]es in order of registration, as a linked list. Owned by the partition's
/// loop.
public final class Watches {
  private @Nullable Watch first;
  private @Nullable Watch last;

  public Watch add(Runnable moved) {
    Watch watch = new Watch(this, moved);
    watch.previous = last;
    if (last == null) {
      first = watch;
    } else {
      last.next = watch;
    }
    last = watch;
    return watch;
  }

  public boolean isEmpty() {
    return first == null;
  }

  /// Runs all current callbacks. Those added meanwhile wait for the next call.
  public void fireAll() {
    if (first == null) {
      return;
    }
    List<Watch> telling = new ArrayList<>();
    for (Watch watch = first; watch != null; watch = watch.next) {
      telling.add(watch);
    }
    for (Watch watch : telling) {
      watch.fire();
    }
  }

  void unlink(Watch watch) {
    if (watch.previous == null) {
      first = watch.next;
    } else {
      watch.previous.next = watch.next;
    }
    if (watch.next == null) {
      last = watch.previous;
    } else {
      watch.next.previous = watch.previous;
    }
    watch.previous = null;
    watch.next = null;
  }
}
