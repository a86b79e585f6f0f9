package barnabas.auth;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;

/// A queue in which hosts take turns, so that a flood from one delays another by little. Its owner
/// bounds and guards it.
public final class FairQueue<T> {
  /// None of the lines is empty.
  private final SequencedMap<String, SequencedSet<T>> lines = new LinkedHashMap<>();

  private int size;

  public void add(String host, T waiter) {
    if (!lines.computeIfAbsent(host, _ -> new LinkedHashSet<>()).add(waiter)) {
      throw new IllegalStateException("one from " + host + " would wait twice");
    }
    size++;
  }

  /// Does nothing if it does not wait.
  public void remove(String host, T waiter) {
    SequencedSet<T> line = lines.get(host);
    if (line != null && line.remove(waiter)) {
      size--;
      if (line.isEmpty()) {
        lines.remove(host);
      }
    }
  }

  /// Takes the one whose turn it is.
  public T next() {
    assert !isEmpty();
    var first = lines.pollFirstEntry();
    T waiter = first.getValue().removeFirst();
    size--;
    if (!first.getValue().isEmpty()) {
      lines.put(first.getKey(), first.getValue());
    }
    return waiter;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  int size() {
    return size;
  }

  int sizeOf(String host) {
    SequencedSet<T> line = lines.get(host);
    return line == null ? 0 : line.size();
  }
}
