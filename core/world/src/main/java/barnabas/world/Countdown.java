package barnabas.world;

/// Runs a task after a given number of events, or immediately if that number is zero. Owned by one
/// loop.
public final class Countdown {
  private final Runnable then;
  private int left;
  private boolean failed;

  public Countdown(int count, Runnable then) {
    this.then = then;
    this.left = count + 1;
    arrived();
  }

  /// Whether the task has run.
  public boolean isOver() {
    return left == 0;
  }

  /// Whether [#fail] was called.
  public boolean hasFailed() {
    return failed;
  }

  /// Takes the place of an event that will not come, so the task never runs.
  ///
  /// @param instead runs at the first failure only
  public void fail(Runnable instead) {
    if (!failed) {
      failed = true;
      instead.run();
    }
  }

  public void arrived() {
    if (left == 0) {
      throw new IllegalStateException("the countdown is already at zero");
    }
    if (--left == 0) {
      then.run();
    }
  }
}
