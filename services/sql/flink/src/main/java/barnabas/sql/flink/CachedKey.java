package barnabas.sql.flink;

import org.jspecify.annotations.Nullable;

/// A key in a [CachedState], with its slots.
final class CachedKey {
  final byte[] name;
  final int hash;
  final SlotTable slots = new SlotTable();

  /// The next key in its bucket of a [KeyTable].
  @Nullable CachedKey next;

  /// The size with which it is counted.
  long bytes;

  boolean reused;
  boolean changed;
  boolean listed;
  boolean evicted;

  /// Whether the store has no slot that is missing here.
  boolean complete;

  /// The number of lookups in the store that found no slot.
  int misses;

  /// Whether there is known to be a timer at `wakeMs`.
  boolean wakes;

  long wakeMs;
  private @Nullable String text;

  CachedKey(byte[] name) {
    this.name = name;
    this.hash = SlotTable.hash(name);
  }

  /// Its name in the store.
  String text() {
    if (text == null) {
      text = StageOperator.text(name);
    }
    return text;
  }
}
