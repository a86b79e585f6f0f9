package barnabas.coordinator.membership;

import barnabas.world.Invariant;
import java.util.function.Consumer;

/// Counts the responses to a group's members that are waiting for a commit. While there are any, no
/// session expires, since its member may be waiting for one. Owned by the group.
public final class PendingResponses {
  private int count;

  /// Counts an answer as owed until it is given.
  public <T> Consumer<T> owe(Consumer<? super T> answer) {
    count++;
    return value -> {
      Invariant.check(count > 0, "a response must be sent once", "a group");
      count--;
      answer.accept(value);
    };
  }

  public boolean any() {
    return count > 0;
  }
}
