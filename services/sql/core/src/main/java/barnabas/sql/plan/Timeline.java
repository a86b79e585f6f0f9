package barnabas.sql.plan;

import barnabas.sql.engine.Stage;
import barnabas.sql.type.Packed;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A time-ordered index of *marks* (a time and a tag), stored as a B+ tree in a stage's unordered
/// key-value state. Each node is one state entry, and an empty index needs none. Nodes are deleted
/// when empty and never merged, since marks are mostly removed oldest first. Owned by one call of a
/// stage.
///
/// An entry's key is the timeline's name and a node number. The layout is in docs/format/sql.md.
final class Timeline {
  private static final int ENTRIES_MAX = 32;
  private static final int ENTRY_BYTES = 3 * Long.BYTES;
  private static final long ROOT = 0;
  private static final long NO_CHILD = -1;
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final Stage.State state;
  private final String name;
  private final byte[] rootSlot;
  private Node root = Node.EMPTY;
  private long lastNumber;

  Timeline(Stage.State state, String name) {
    this.state = state;
    this.name = name;
    rootSlot = Packed.of(name, ROOT);
    byte[] bytes = state.get(rootSlot);
    if (bytes != null) {
      root = new Node(bytes);
      lastNumber = (long) LONG.get(bytes, 0);
    }
  }

  /// Rises with each call for as long as there are marks. The next [#add] stores it.
  long nextNumber() {
    return ++lastNumber;
  }

  @Nullable Mark first() {
    Node node = root;
    while (node.isInner()) {
      node = load(node.child(0));
    }
    return node.size() == 0 ? null : node.mark(0);
  }

  /// The first mark from a time on.
  @Nullable Mark firstFrom(long timeMs) {
    List<Mark> found = new ArrayList<>(1);
    visit(root, new Mark(timeMs, Long.MIN_VALUE), mark -> !found.add(mark));
    return found.isEmpty() ? null : found.getFirst();
  }

  /// The marks from a time on, up to the first that is not wanted.
  List<Mark> from(long timeMs, Predicate<Mark> wanted) {
    List<Mark> marks = new ArrayList<>();
    visit(root, new Mark(timeMs, Long.MIN_VALUE), mark -> wanted.test(mark) && marks.add(mark));
    return marks;
  }

  /// @param mark one that it does not have
  void add(Mark mark) {
    root = with(root, mark);
    if (root.size() > ENTRIES_MAX) {
      Node upper = root.upperHalf();
      Node lower = root.lowerHalf();
      long upperNumber = create(upper);
      root = Node.EMPTY.with(0, lower.mark(0), create(lower)).with(1, upper.mark(0), upperNumber);
    }
    store(ROOT, root);
  }

  void remove(Mark mark) {
    Node before = root;
    root = without(root, mark);
    while (root.size() == 1 && root.isInner()) {
      long only = root.child(0);
      root = load(only);
      state.remove(slot(only));
    }
    if (root != before) {
      store(ROOT, root);
    }
  }

  private boolean visit(Node node, Mark from, Predicate<Mark> visitor) {
    for (int index = node.indexOf(from); index < node.size(); index++) {
      Mark mark = node.mark(index);
      boolean more =
          node.isInner()
              ? visit(load(node.child(index)), from, visitor)
              : mark.isBefore(from) || visitor.test(mark);
      if (!more) {
        return false;
      }
    }
    return true;
  }

  /// @return the node afterwards, which the caller splits if it is too large, and stores
  private Node with(Node node, Mark mark) {
    int index = node.indexOf(mark);
    if (!node.isInner()) {
      boolean behind = node.size() > 0 && node.mark(index).isBefore(mark);
      return node.with(behind ? index + 1 : index, mark, NO_CHILD);
    }
    Node before = load(node.child(index));
    Node child = with(before, mark);
    if (child.size() > ENTRIES_MAX) {
      Node upper = child.upperHalf();
      long upperNumber = create(upper);
      store(node.child(index), child.lowerHalf());
      return node.with(index + 1, upper.mark(0), upperNumber);
    } else if (child != before) {
      store(node.child(index), child);
    }
    return node;
  }

  /// @return the node afterwards, which the caller stores
  private Node without(Node node, Mark mark) {
    int index = node.indexOf(mark);
    if (node.isInner()) {
      Node before = load(node.child(index));
      Node child = without(before, mark);
      if (child != before) {
        store(node.child(index), child);
      }
      if (child.size() > 0) {
        return node;
      }
    } else if (node.size() == 0 || !node.mark(index).equals(mark)) {
      throw new IllegalStateException("the timeline " + name + " lacks " + mark);
    }
    return node.without(index);
  }

  /// @return the number of the new node
  private long create(Node node) {
    long number = nextNumber();
    store(number, node);
    return number;
  }

  private Node load(long number) {
    byte[] bytes = state.get(slot(number));
    if (bytes == null) {
      throw new IllegalStateException("the timeline " + name + " lacks node " + number);
    }
    return new Node(bytes);
  }

  private void store(long number, Node node) {
    if (node.size() == 0) {
      state.remove(slot(number));
    } else {
      byte[] bytes = node.bytes.clone();
      LONG.set(bytes, 0, lastNumber);
      state.put(slot(number), bytes);
    }
  }

  private byte[] slot(long number) {
    return number == ROOT ? rootSlot : Packed.of(name, number);
  }

  /// One entry of the index.
  ///
  /// @param tag a value chosen by the stage, which also orders the marks of one time
  record Mark(long timeMs, long tag) {
    private boolean isBefore(Mark other) {
      return timeMs != other.timeMs ? timeMs < other.timeMs : tag < other.tag;
    }
  }

  /// An immutable tree node as it is stored: the last number, and entries of a mark and a child. In
  /// an inner node, a child has the marks from its entry's on; the first also has all earlier ones.
  private static final class Node {
    static final Node EMPTY = new Node(new byte[Long.BYTES]);

    private final byte[] bytes;

    Node(byte[] bytes) {
      this.bytes = bytes;
    }

    int size() {
      return bytes.length / ENTRY_BYTES;
    }

    boolean isInner() {
      return size() > 0 && child(0) != NO_CHILD;
    }

    Mark mark(int index) {
      return new Mark(
          (long) LONG.get(bytes, start(index)), (long) LONG.get(bytes, start(index) + Long.BYTES));
    }

    long child(int index) {
      return (long) LONG.get(bytes, start(index) + 2 * Long.BYTES);
    }

    /// The last entry that is not after the mark, or else the first.
    int indexOf(Mark mark) {
      int index = 0;
      while (index + 1 < size() && !mark.isBefore(mark(index + 1))) {
        index++;
      }
      return index;
    }

    Node with(int index, Mark mark, long child) {
      int at = start(index);
      byte[] larger = Arrays.copyOf(bytes, bytes.length + ENTRY_BYTES);
      System.arraycopy(bytes, at, larger, at + ENTRY_BYTES, bytes.length - at);
      LONG.set(larger, at, mark.timeMs);
      LONG.set(larger, at + Long.BYTES, mark.tag);
      LONG.set(larger, at + 2 * Long.BYTES, child);
      return new Node(larger);
    }

    Node without(int index) {
      return without(index, index + 1);
    }

    Node lowerHalf() {
      return without(size() / 2, size());
    }

    Node upperHalf() {
      return without(0, size() / 2);
    }

    private Node without(int from, int to) {
      byte[] smaller = Arrays.copyOf(bytes, bytes.length - (to - from) * ENTRY_BYTES);
      System.arraycopy(bytes, start(to), smaller, start(from), bytes.length - start(to));
      return new Node(smaller);
    }

    private static int start(int index) {
      return Long.BYTES + index * ENTRY_BYTES;
    }
  }
}
