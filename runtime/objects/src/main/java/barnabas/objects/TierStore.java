package barnabas.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.world.MissingObject;
import barnabas.world.ObjectStore;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A broker's store for tiered topics, which the first task opens. Thread-safe.
///
/// A store in use has the object [#ID], which the cluster remembers. So an unmounted or unshared
/// folder or a mistyped prefix does not pass for the store, and receives no records.
public final class TierStore implements AutoCloseable {
  /// The name of the object with the store's random id.
  public static final String ID = "store.id";

  private final StoreUrl url;

  private final Cluster cluster;
  private final CompletableFuture<ObjectStore> opened = new CompletableFuture<>();

  private final AtomicReference<String> firstId = new AtomicReference<>("");

  /// The cluster's knowledge of its store.
  public interface Cluster {
    /// Why this broker may not use a store; null if it may. Blocks.
    ///
    /// @param id empty if the store has none yet
    @Nullable String refusal(String id, boolean writes) throws IOException;
  }

  public TierStore(StoreUrl url, Cluster cluster) {
    this.url = url;
    this.cluster = cluster;
  }

  StoreUrl url() {
    return url;
  }

  /// Runs a task that may write, on the calling thread. The first check keeps its writes and
  /// deletions from another store. The second detects a folder that was unmounted meanwhile.
  public <T> T run(RemoteStorage.Task<T> task) throws IOException {
    ObjectStore store = verified(true);
    T result = task.run(store);
    identify(store);
    return result;
  }

  /// Runs a task that only reads. An object that another store lacks is not reported as missing.
  public <T> T read(RemoteStorage.Task<T> task) throws IOException {
    T result;
    try {
      result = task.run(open());
    } catch (IOException e) {
      verified(false);
      throw e;
    }
    verified(false);
    return result;
  }

  /// Does not wait for tasks.
  @Override
  public void close() {
    var _ = opened.thenAccept(ObjectStore::close);
  }

  ObjectStore verified(boolean writes) throws IOException {
    ObjectStore store = open();
    identify(store);
    if (cluster.refusal(Objects.requireNonNull(firstId.get()), writes) instanceof String reason) {
      throw wrongStore("has another " + ID, reason);
    }
    return store;
  }

  private synchronized ObjectStore open() throws IOException {
    if (!opened.isDone()) {
      opened.complete(ObjectStores.open(url));
    }
    return opened.join();
  }

  /// Only a folder can be replaced while a broker runs.
  private void identify(ObjectStore store) throws IOException {
    boolean isKnown = !"".equals(firstId.get());
    if ((isKnown && url instanceof StoreUrl.InBucket) || hasId(store)) {
      return;
    }
    String reason = isKnown ? "it had the id " + firstId.get() : cluster.refusal("", false);
    if (reason == null) {
      store.putIfAbsent(ID, UTF_8.encode(UUID.randomUUID() + "\n"));
    }
    if (!hasId(store)) {
      throw wrongStore("lacks " + ID, reason == null ? "it was just written" : reason);
    }
  }

  private IOException wrongStore(String finding, String reason) {
    return new IOException(
        "%s %s: %s. All brokers need that store; mount it, or correct remote.log.storage.url"
            .formatted(url, finding, reason));
  }

  private boolean hasId(ObjectStore store) throws IOException {
    try {
      String id = new String(store.get(ID), UTF_8).strip();
      if (!id.matches("[\\w-]{1,64}")) {
        throw new IOException("%s has a damaged %s".formatted(url, ID));
      } else if (!id.equals(firstId.updateAndGet(first -> first.isEmpty() ? id : first))) {
        throw new IOException(
            "%s has another %s than at this broker's start; mount the cluster's store, or restart the broker"
                .formatted(url, ID));
      }
      return true;
    } catch (MissingObject _) {
      return false;
    }
  }
}
