package barnabas.coordinator.membership;

import java.util.function.Consumer;

/// Counts the answers to a group's members that wait for a commit. While there are any, no member's
/// session ends, since it may be the one that waits. Owned by the live group.
public final class OwedAnswers {
  private int count;

  /// Counts an answer as owed until it is given.
  public <T> Consumer<T> owe(Consumer<? super T> answer) {
    count++;
    return value -> {
      count--;
      answer.accept(value);
    };
  }

  public boolean any() {
    return count > 0;
  }
}
