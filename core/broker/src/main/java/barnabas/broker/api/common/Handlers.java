package barnabas.broker.api.common;

import barnabas.wire.ApiKey;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The registry of one loop's handlers, by API key. Owned by that loop.
public final class Handlers {
  private final Map<ApiKey, Handler> byKey = new EnumMap<>(ApiKey.class);
  private final Set<ApiKey> readingMetadata = EnumSet.noneOf(ApiKey.class);

  /// Registers the handler of an API that has none yet.
  public void add(ApiKey key, Handler handler) {
    if (byKey.putIfAbsent(key, handler) != null) {
      throw new IllegalStateException(key + " has two handlers");
    }
  }

  /// Registers a handler that answers from the metadata. The node catches up with the controller
  /// before each request, so that a client sees what it has just changed through another broker.
  public void addAfterCatchUp(ApiKey key, Handler handler) {
    add(key, handler);
    readingMetadata.add(key);
  }

  /// The handler of an API; null if it is not served.
  public @Nullable Handler of(ApiKey key) {
    return byKey.get(key);
  }

  /// Whether the API was registered by [#addAfterCatchUp].
  public boolean needsCatchUp(ApiKey key) {
    return readingMetadata.contains(key);
  }

  /// A live view of the registered keys.
  public Set<ApiKey> keys() {
    return Collections.unmodifiableSet(byKey.keySet());
  }
}
