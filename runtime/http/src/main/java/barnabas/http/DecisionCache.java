package barnabas.http;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Caches the broker's access decisions for a few seconds. Concurrent identical questions share one
/// answer. Neither null nor an exception is cached or shared. Thread-safe.
public final class DecisionCache<K, V> {
  /// The time for which a revoked password or permission keeps working.
  public static final long AGE_MS_MAX = 5_000;

  private static final int ENTRIES_MAX = 10_000;

  private final LongSupplier nanos;
  private final Map<K, Entry<V>> entries = new ConcurrentHashMap<>();

  private record Entry<V>(CompletableFuture<@Nullable V> answer, long askedNanos) {}

  public DecisionCache(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /// Null without a fresh answer. Waits for one that has been asked for.
  public @Nullable V find(K key) {
    Entry<V> entry = entries.get(key);
    long ageNanosMax = TimeUnit.MILLISECONDS.toNanos(AGE_MS_MAX);
    return entry != null && nanos.getAsLong() - entry.askedNanos() <= ageNanosMax
        ? entry.answer().join()
        : null;
  }

  public @Nullable V findOrAsk(K key, Supplier<@Nullable V> question) {
    V answer = find(key);
    if (answer != null) {
      return answer;
    }
    if (entries.size() >= ENTRIES_MAX) {
      entries.clear();
    }
    var entry = new Entry<V>(new CompletableFuture<>(), nanos.getAsLong());
    entries.put(key, entry);
    try {
      answer = question.get();
      return answer;
    } finally {
      if (answer == null) {
        entries.remove(key, entry);
      }
      entry.answer().complete(answer);
    }
  }

  public void remove(K key) {
    entries.remove(key);
  }
}
