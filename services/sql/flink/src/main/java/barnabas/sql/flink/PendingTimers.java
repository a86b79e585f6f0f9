package barnabas.sql.flink;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// The timers that were set since the last checkpoint. In a backlog most of them fire before the
/// next one, and so never reach RocksDB. Owned by a [CachedState].
final class PendingTimers {
  /// The approximate heap overhead of a timer, and of a time.
  private static final int TIMER_BYTES = 48;

  private static final int TIME_BYTES = 160;

  private final TreeMap<Long, SequencedSet<String>> keysByTime = new TreeMap<>();
  private long keyBytes;

  record Timer(String key, long timeMs) {}

  long bytes() {
    return keyBytes + (long) keysByTime.size() * TIME_BYTES;
  }

  void add(String key, long timeMs) {
    if (keysByTime.computeIfAbsent(timeMs, _ -> new LinkedHashSet<>(2)).add(key)) {
      keyBytes += bytes(key);
    }
  }

  void remove(String key, long timeMs) {
    SequencedSet<String> keys = keysByTime.get(timeMs);
    if (keys != null && keys.remove(key)) {
      keyBytes -= bytes(key);
      if (keys.isEmpty()) {
        keysByTime.remove(timeMs);
      }
    }
  }

  boolean hasUpTo(long timeMs) {
    return keysByTime.floorKey(timeMs) != null;
  }

  /// The keys of the earliest timers up to a time.
  List<String> firstKeys(long timeMs, int countMax) {
    List<String> first = new ArrayList<>();
    for (SequencedSet<String> keys : keysByTime.headMap(timeMs, true).values()) {
      for (String key : keys) {
        if (first.size() == countMax) {
          return first;
        }
        first.add(key);
      }
    }
    return first;
  }

  /// Removes the earliest timer, unless it is after a time.
  @Nullable Timer pollUpTo(long timeMs) {
    var first = keysByTime.firstEntry();
    if (first == null || first.getKey() > timeMs) {
      return null;
    }
    var timer = new Timer(first.getValue().getFirst(), first.getKey());
    remove(timer.key(), timer.timeMs());
    return timer;
  }

  /// Removes the timers after a time, and gives each one's key and time to the target.
  void drainAfter(long timeMs, ObjLongConsumer<String> target) {
    var later = keysByTime.tailMap(timeMs, false);
    for (var keys : later.entrySet()) {
      keys.getValue().forEach(key -> target.accept(key, keys.getKey()));
      keyBytes -= keys.getValue().stream().mapToLong(PendingTimers::bytes).sum();
    }
    later.clear();
  }

  private static long bytes(String key) {
    return TIMER_BYTES + key.length();
  }
}
