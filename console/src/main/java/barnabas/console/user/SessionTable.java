package barnabas.console.user;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Sessions by token. When it is full, those that were idle longest end. Thread-safe.
final class SessionTable<S> {
  private static final Duration IDLE_TIME_MAX = Duration.ofHours(8);

  /// Of all sessions, each of which counts as its credentials and an overhead.
  private static final int BYTES_MAX = 4 << 20;

  private static final int SESSION_BYTES = 300;

  private final Cache<String, S> sessions;

  SessionTable(ToIntFunction<S> sizeBytes) {
    // The cache only weighs: it would evict new sessions in favour of those that were used more.
    sessions =
        Caffeine.newBuilder()
            .expireAfterAccess(IDLE_TIME_MAX)
            .maximumWeight(Integer.MAX_VALUE)
            .<String, S>weigher((_, session) -> SESSION_BYTES + sizeBytes.applyAsInt(session))
            .executor(Runnable::run)
            .build();
  }

  @Nullable S get(String token) {
    return sessions.getIfPresent(token);
  }

  synchronized void put(String token, S session) {
    sessions.put(token, session);
    var policy = sessions.policy();
    while (policy.eviction().orElseThrow().weightedSize().orElseThrow() > BYTES_MAX) {
      sessions.invalidateAll(policy.expireAfterAccess().orElseThrow().oldest(1).keySet());
      sessions.cleanUp();
    }
  }

  void remove(String token) {
    sessions.invalidate(token);
  }
}
