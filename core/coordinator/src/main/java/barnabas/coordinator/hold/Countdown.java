package barnabas.coordinator.hold;

/// Waits for concurrent calls, and reports once: when all have succeeded, or at the first failure.
/// Owned by the coordinator's loop.
final class Countdown {
  private final Runnable done;
  private final Runnable failed;

  /// The calls that have not succeeded, and one until [#await]; negative after a failure.
  private int open = 1;

  Countdown(Runnable done, Runnable failed) {
    this.done = done;
    this.failed = failed;
  }

  /// Before each call.
  void add() {
    open += open > 0 ? 1 : 0;
  }

  /// After the last call has begun.
  void await() {
    succeed();
  }

  void succeed() {
    if (open > 0 && --open == 0) {
      done.run();
    }
  }

  void fail() {
    if (open > 0) {
      open = -1;
      failed.run();
    }
  }
}
