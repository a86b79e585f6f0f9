package barnabas.replica.tier;

import barnabas.metadata.image.RemotePointer;
import barnabas.replica.remote.ObjectName;
import barnabas.replica.remote.RemoteLog;
import barnabas.replica.remote.RemoteObject;
import barnabas.replica.remote.RemotePrefix;
import barnabas.replica.schema.Manifest;
import barnabas.world.HeapAccount;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Caches manifests, pages and footers by their paths, and drops the least recently used. Callers
/// share a download. An outcome may be called before its call returns. Owned by its loop.
final class IndexCache {
  private static final int BASE_BYTES = 500;
  private static final int ENTRY_BYTES = 90;
  private static final int BLOCK_BYTES = 50;

  private final Loop loop;
  private final RemoteStorage storage;
  private final HeapAccount heap;
  private final LinkedHashMap<String, Cached> cached = new LinkedHashMap<>();
  private final Map<String, List<Outcome<Cached>>> loading = new HashMap<>();

  IndexCache(Loop loop, RemoteStorage storage, HeapAccount heap) {
    this.loop = loop;
    this.storage = storage;
    this.heap = heap;
  }

  void log(RemotePrefix prefix, RemotePointer pointer, Outcome<RemoteLog> outcome) {
    load(
        prefix.path(ObjectName.of(pointer.manifest())),
        RemoteLog.class,
        store -> Cached.of(RemoteLog.read(store, prefix, pointer)),
        outcome);
  }

  /// Finds the object with an offset that the pointer covers.
  void object(
      RemotePrefix prefix, RemotePointer pointer, long offset, Outcome<RemoteObject> outcome) {
    log(
        prefix,
        pointer,
        Outcome.of(
            log -> {
              if (RemoteLog.holding(log.manifest().pages(), offset)
                  instanceof Manifest.Entry page) {
                // A page is cached without its deleted objects, which a reader of an older manifest
                // needs.
                load(
                    log.path(page) + page.bytes(),
                    Page.class,
                    store -> Cached.of(new Page(log.page(store, page))),
                    Outcome.of(
                        read -> object(log, read.objects, offset, outcome), outcome::failed));
              } else {
                object(log, log.manifest().objects(), offset, outcome);
              }
            },
            outcome::failed));
  }

  /// Replaces a manifest by its committed successor.
  void replace(RemoteLog before, RemoteLog after) {
    remove(before.prefix().path(before.name()));
    put(after.prefix().path(after.name()), Cached.of(after));
  }

  private void object(
      RemoteLog log, List<Manifest.Entry> objects, long offset, Outcome<RemoteObject> outcome) {
    Manifest.Entry entry = RemoteLog.holding(objects, offset);
    if (entry == null || entry.baseOffset() > offset) {
      outcome.failed(
          new IOException(
              log.prefix().path(log.name()) + " names no object with offset " + offset));
    } else {
      load(
          log.path(entry) + log.manifest().lateAborts().size(),
          RemoteObject.class,
          store -> Cached.of(log.object(store, entry)),
          outcome);
    }
  }

  private <T> void load(
      String key, Class<T> type, RemoteStorage.Task<Cached> task, Outcome<T> outcome) {
    if (cached.get(key) instanceof Cached known) {
      cached.putLast(key, known);
      outcome.done(type.cast(known.value));
      return;
    }
    List<Outcome<Cached>> waiting = loading.computeIfAbsent(key, _ -> new ArrayList<>());
    waiting.add(Outcome.of(read -> outcome.done(type.cast(read.value)), outcome::failed));
    if (waiting.size() == 1) {
      storage.run(
          loop,
          RemoteStorage.Pool.READER,
          task,
          Outcome.of(
              read -> {
                loading.remove(key);
                put(key, read);
                waiting.forEach(each -> each.done(read));
              },
              cause -> {
                loading.remove(key);
                waiting.forEach(each -> each.failed(cause));
              }));
    }
  }

  private void put(String key, Cached value) {
    remove(key);
    while (!cached.isEmpty() && !heap.fits(value.bytes)) {
      remove(cached.firstEntry().getKey());
    }
    cached.put(key, value);
    heap.add(value.bytes);
  }

  private void remove(String key) {
    if (cached.remove(key) instanceof Cached removed) {
      heap.add(-removed.bytes);
    }
  }

  private record Page(List<Manifest.Entry> objects) {}

  private record Cached(Object value, int bytes) {
    static Cached of(RemoteLog log) {
      Manifest of = log.manifest();
      int entries =
          of.pages().size()
              + of.objects().size()
              + of.epochs().size()
              + of.configs().size()
              + of.unmarked().size();
      // The producers are a slice, which keeps the encoded entries too.
      return new Cached(log, BASE_BYTES + 2 * ENTRY_BYTES * entries + of.producers().remaining());
    }

    static Cached of(Page page) {
      return new Cached(page, BASE_BYTES + ENTRY_BYTES * page.objects.size());
    }

    static Cached of(RemoteObject object) {
      return new Cached(
          object,
          BASE_BYTES + BLOCK_BYTES * (object.blockCount() + object.footer().aborted().size()));
    }
  }
}
