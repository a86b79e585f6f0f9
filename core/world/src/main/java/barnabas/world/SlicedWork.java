package barnabas.world;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/// Runs tasks for many items in order, a [Slice] in each loop iteration, so that requests are
/// served in between. Owned by that loop.
public final class SlicedWork {
  private final Loop loop;
  private final int itemsPerSlice;
  private final Consumer<Runnable> post;
  private final ArrayDeque<Job<?>> jobs = new ArrayDeque<>();
  private boolean running;
  private boolean due;

  public SlicedWork(Loop loop, int itemsPerSlice) {
    this(loop, itemsPerSlice, loop::post);
  }

  /// @param post runs each slice but the first in a later iteration of the loop
  public SlicedWork(Loop loop, int itemsPerSlice, Consumer<Runnable> post) {
    this.loop = loop;
    this.itemsPerSlice = itemsPerSlice;
    this.post = post;
  }

  public <T> void add(Iterator<T> items, Consumer<T> task) {
    jobs.addLast(new Job<>(items, task));
  }

  /// Adds a task that runs after all earlier items.
  public void add(Runnable task) {
    add(List.of(task).iterator(), Runnable::run);
  }

  /// Runs the first slice now, unless earlier work is waiting.
  public void start() {
    if (!due && !running) {
      runSlice();
    }
  }

  /// Whether work is left for a later loop iteration.
  public boolean isBehind() {
    return due;
  }

  /// Whether a task is running.
  public boolean isRunning() {
    return running;
  }

  /// Runs a task ahead of its turn.
  public void runNow(Runnable task) {
    running = true;
    task.run();
    running = false;
  }

  public void clear() {
    jobs.clear();
  }

  private void runSlice() {
    running = true;
    for (Slice slice = new Slice(loop, itemsPerSlice); !jobs.isEmpty() && slice.admitItem(); ) {
      if (!jobs.getFirst().runNext()) {
        jobs.removeFirst();
      }
    }
    running = false;
    due = !jobs.isEmpty();
    if (due) {
      post.accept(this::runSlice);
    }
  }

  private record Job<T>(Iterator<T> items, Consumer<T> task) {
    boolean runNext() {
      boolean any = items.hasNext();
      if (any) {
        task.accept(items.next());
      }
      return any;
    }
  }
}
