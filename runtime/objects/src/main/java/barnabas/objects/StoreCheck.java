package barnabas.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.world.ObjectStore;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The result of writing, reading, listing and deleting a small object.
///
/// @param id see [TierStore#ID]; empty if the store has none, or has failed
/// @param fault empty if all operations work
/// @param refused whether the fault is one of settings or permissions, and not an outage
/// @param warnings see [Bucket#lifecycleWarnings]
public record StoreCheck(String id, String fault, boolean refused, List<String> warnings) {
  /// Begins the names of temporary objects.
  public static final String OBJECT_PREFIX = "store.check-";

  private static final int TIMEOUT_SECONDS = 20;

  private StoreCheck(String fault, boolean refused) {
    this("", fault, refused, List.of());
  }

  /// A name for a temporary object.
  public static String newObjectName() {
    return OBJECT_PREFIX + UUID.randomUUID();
  }

  /// Checks a store, and leaves nothing in it.
  public static StoreCheck of(StoreUrl url) {
    return start(
            url,
            () -> {
              try (ObjectStore store = ObjectStores.open(url)) {
                return probe(store);
              }
            })
        .join();
  }

  /// Checks a broker's store on a new thread, since all of its pools' threads may hang.
  public static CompletableFuture<StoreCheck> start(TierStore store) {
    return start(store.url(), () -> probe(store.verified(false)));
  }

  private static CompletableFuture<StoreCheck> start(StoreUrl url, IoCall<StoreCheck> probe) {
    var silence =
        new StoreCheck("%s: no answer within %d s".formatted(url, TIMEOUT_SECONDS), false);
    return CompletableFuture.supplyAsync(
            () -> attempt(probe), Thread.ofPlatform().daemon().name("store-check")::start)
        .exceptionally(bug -> new StoreCheck(url + ": " + bug, false))
        .completeOnTimeout(silence, TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private static StoreCheck attempt(IoCall<StoreCheck> probe) {
    try {
      return probe.call();
    } catch (AccessDeniedException e) {
      return new StoreCheck(
          "%s: permission denied to the user %s"
              .formatted(e.getFile(), System.getProperty("user.name")),
          true);
    } catch (IOException e) {
      return new StoreCheck(String.valueOf(e.getMessage()), e instanceof StoreRefusal);
    }
  }

  /// The first listing keeps a store that refuses it free of test objects.
  private static StoreCheck probe(ObjectStore store) throws IOException {
    boolean hasId = store.list("").containsKey(TierStore.ID);
    String name = newObjectName();
    List<String> warnings;
    store.put(name, UTF_8.encode("0123456789"));
    try {
      require(new String(store.get(name, 3, 4), UTF_8).equals("3456"), "returns a wrong range");
      require(store.list("").containsKey(name), "does not list a new object");
      warnings = BucketStore.lifecycleWarnings(store, name);
    } finally {
      store.delete(List.of(name, name + "-absent"));
    }
    require(!store.list("").containsKey(name), "lists a deleted object");
    String id = hasId ? new String(store.get(TierStore.ID), UTF_8).strip() : "";
    return new StoreCheck(id, "", false, warnings);
  }

  private static void require(boolean holds, String fault) throws StoreRefusal {
    if (!holds) {
      throw new StoreRefusal("the store " + fault, null);
    }
  }
}
