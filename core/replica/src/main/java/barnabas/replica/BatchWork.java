package barnabas.replica;

import barnabas.record.Compression;
import barnabas.world.Loop;
import barnabas.world.Work;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// What is done off the loop for the batches that its partitions are sent. Owned by that loop.
///
/// A batch that is compressed anew is in the heap until it is written. Once these are too many
/// bytes, the next ones wait, in the order in which they came.
final class BatchWork {
  /// How many times what all may take a single batch may have.
  private static final int SHARES_OF_ONE = 3;

  /// What a batch may have in any case.
  private static final int BYTES_OF_ONE = 16 << 20;

  private final Loop loop;
  private final Work work;
  private final long heldBytesMax;
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

  /// By their numbers.
  private final BitSet usedCodecs = new BitSet();

  private final BitSet refusedCodecs = new BitSet();
  private long heldBytes;
  private boolean beginning;

  private record Waiting(long bytes, Runnable begin) {}

  /// @param heldBytesMax how many bytes of the heap batches may take; one batch may in any case
  BatchWork(Loop loop, Work work, long heldBytesMax) {
    this.loop = loop;
    this.work = work;
    this.heldBytesMax = heldBytesMax;
    usedCodecs.set(Compression.NONE.id());
  }

  /// How large a batch may become that is made anew, for a topic that takes so many bytes.
  int bytesMax(int topicBytesMax) {
    return (int) Math.min(topicBytesMax, Math.max(BYTES_OF_ONE, SHARES_OF_ONE * heldBytesMax));
  }

  /// Computes off the loop and delivers the value on it.
  <T> void run(Supplier<T> task, Consumer<T> done) {
    work.run(loop, task, done);
  }

  /// Whether a codec was used before. If not, its library may have to be loaded, which takes the
  /// time of a hundred requests and more.
  boolean hasUsed(int compressionId) {
    return usedCodecs.get(compressionId);
  }

  void used(int compressionId) {
    usedCodecs.set(compressionId);
  }

  /// Notes that a batch was refused for its codec, and says whether it was the first of that codec.
  boolean isFirstRefusal(int compressionId) {
    boolean first = !refusedCodecs.get(compressionId);
    refusedCodecs.set(compressionId);
    return first;
  }

  /// Calls `begin` once so many bytes may be taken: at once, or when others were given back.
  void hold(long bytes, Runnable begin) {
    waiting.addLast(new Waiting(bytes, begin));
    beginNext();
  }

  /// Gives bytes back.
  void release(long bytes) {
    heldBytes -= bytes;
    beginNext();
  }

  /// Whoever begins may give bytes back at once: that goes on here, not on top of the call.
  private void beginNext() {
    if (beginning) {
      return;
    }
    beginning = true;
    try {
      for (Waiting first = waiting.peekFirst();
          first != null && (heldBytes == 0 || heldBytes + first.bytes <= heldBytesMax);
          first = waiting.peekFirst()) {
        waiting.removeFirst();
        heldBytes += first.bytes;
        first.begin.run();
      }
    } finally {
      beginning = false;
    }
  }
}
