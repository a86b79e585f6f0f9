package barnabas.http;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntBiFunction;
import org.jspecify.annotations.Nullable;

/// Caches the broker's access decisions for a few seconds. Concurrent identical questions share one
/// answer. Neither null nor an exception is cached or shared. Thread-safe.
public final class DecisionCache<K, V> {
  /// The time for which a revoked password or permission keeps working.
  public static final long AGE_MS_MAX = 5_000;

  private static final int BYTES_MAX = 4 << 20;
  private static final int ENTRY_BYTES = 400;

  private final LongSupplier nanos;
  private final ToIntBiFunction<K, V> textLength;

  /// Of all answers since the cache was last emptied.
  private final AtomicLong addedBytes = new AtomicLong();

  private final Map<K, Entry<V>> entries = new ConcurrentHashMap<>();

  private record Entry<V>(CompletableFuture<@Nullable V> answer, long askedNanos) {}

  /// @param textLength of the names in an entry, which with groups can take kilobytes
  public DecisionCache(LongSupplier nanos, ToIntBiFunction<K, V> textLength) {
    this.textLength = textLength;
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
    if (addedBytes.get() >= BYTES_MAX) {
      addedBytes.set(0);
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
      } else {
        addedBytes.addAndGet(ENTRY_BYTES + textLength.applyAsInt(key, answer));
      }
      entry.answer().complete(answer);
    }
  }

  public void remove(K key) {
    entries.remove(key);
  }
}
