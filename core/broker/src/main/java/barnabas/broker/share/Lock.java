package barnabas.broker.share;

import barnabas.world.Invariant;
import barnabas.world.Loop;
import java.util.Arrays;

/// The lock on the records of one delivery or renewal. Owned by its partition's [Locks].
final class Lock {
  final Holder holder;

  /// When the records were acquired, and when the lock expires, by the wall clock.
  final long sinceMs;

  final long expiresMs;

  /// The number of its records that it still holds.
  int held;

  /// False while its delivery waits to be stored, so that its member can't have the records.
  boolean stored;

  Loop.Timer timer = Loop.Timer.NONE;
  private long[] offsets = new long[8];
  private int size;

  Lock(Holder holder, long sinceMs, long expiresMs) {
    this.holder = holder;
    this.sinceMs = sinceMs;
    this.expiresMs = expiresMs;
  }

  void add(long offset) {
    Invariant.equal(held, size, "a lock must not grow after it has given up a record", "a lock");
    if (size == offsets.length) {
      offsets = Arrays.copyOf(offsets, 4 * size);
    }
    offsets[size++] = offset;
    held++;
  }

  /// All offsets that it has ever held, ascending.
  long[] offsets() {
    return Arrays.copyOf(offsets, size);
  }
}
