package barnabas.world;

/// Runs a task when so many things have happened, at once if they are none. Owned by one loop.
public final class Countdown {
  private final Runnable then;
  private int left;

  public Countdown(int count, Runnable then) {
    this.then = then;
    this.left = count + 1;
    arrived();
  }

  /// Whether the task has run.
  public boolean isOver() {
    return left == 0;
  }

  public void arrived() {
    if (left == 0) {
      throw new IllegalStateException("more arrived than was awaited");
    }
    if (--left == 0) {
      then.run();
    }
  }
}
