package barnabas.metadata.command;

import java.util.Arrays;
import java.util.List;

/// A set of a few broker ids. A fail-over makes several for each partition, so it is a plain array.
/// Owned by its creator.
final class BrokerSet {
  private static final int[] NONE = {};

  private int[] ids;
  private int size;

  BrokerSet(List<Integer> members) {
    ids = members.isEmpty() ? NONE : new int[members.size()];
    for (int i = 0; i < members.size(); i++) {
      add(members.get(i));
    }
  }

  int size() {
    return size;
  }

  boolean isEmpty() {
    return size == 0;
  }

  boolean contains(int id) {
    return indexOf(id) >= 0;
  }

  void add(int id) {
    if (!contains(id)) {
      ids = size < ids.length ? ids : Arrays.copyOf(ids, size + 1);
      ids[size++] = id;
    }
  }

  /// Returns whether it was a member.
  boolean remove(int id) {
    int index = indexOf(id);
    if (index >= 0) {
      ids[index] = ids[--size];
    }
    return index >= 0;
  }

  void clear() {
    size = 0;
  }

  boolean intersects(BrokerSet other) {
    for (int i = 0; i < size; i++) {
      if (other.contains(ids[i])) {
        return true;
      }
    }
    return false;
  }

  /// The members that are among these replicas, in their order.
  List<Integer> inOrderOf(List<Integer> replicas) {
    if (isEmpty()) {
      return List.of();
    }
    Integer[] members = new Integer[size];
    int count = 0;
    for (int i = 0; i < replicas.size() && count < size; i++) {
      if (contains(replicas.get(i))) {
        members[count++] = replicas.get(i);
      }
    }
    return List.of(count == size ? members : Arrays.copyOf(members, count));
  }

  boolean isWithin(List<Integer> replicas) {
    for (int i = 0; i < size; i++) {
      if (!replicas.contains(ids[i])) {
        return false;
      }
    }
    return true;
  }

  private int indexOf(int id) {
    for (int i = 0; i < size; i++) {
      if (ids[i] == id) {
        return i;
      }
    }
    return -1;
  }
}
