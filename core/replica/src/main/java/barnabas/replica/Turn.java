package barnabas.replica;

import barnabas.world.Loop;
import java.util.function.IntConsumer;
import java.util.function.ObjIntConsumer;

/// A stream's turn to copy one part, from the time when it asks for it. Owned by the stream's loop.
final class Turn {
  private final Loop loop;
  private final int bytesMax;
  private final IntConsumer begins;
  private final ObjIntConsumer<Turn> ends;
  private boolean begun;
  private boolean ended;

  /// @param begins hears how large the part may be, unless the turn has ended before
  /// @param ends hears how large it was
  Turn(Loop loop, int bytesMax, IntConsumer begins, ObjIntConsumer<Turn> ends) {
    this.loop = loop;
    this.bytesMax = bytesMax;
    this.begins = begins;
    this.ends = ends;
  }

  /// The size of the part, unless a single batch is larger. Callable anywhere.
  int bytesMax() {
    return bytesMax;
  }

  boolean hasBegun() {
    return begun;
  }

  /// Callable anywhere.
  void begin() {
    loop.post(
        () -> {
          if (!ended) {
            begun = true;
            begins.accept(bytesMax);
          }
        });
  }

  /// Ends it, or the wait for it.
  void end(int copiedBytes) {
    if (ended) {
      throw new IllegalStateException("a turn ends twice");
    }
    ended = true;
    ends.accept(this, begun ? copiedBytes : 0);
  }
}
