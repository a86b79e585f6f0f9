package barnabas.replica.tier;

import barnabas.replica.remote.ObjectContent;
import barnabas.world.Invariant;
import barnabas.world.Loop;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/// Divides one loop's direct memory among [Download]s. Waiting readers are served in order, and
/// before any read-ahead. Owned by that loop.
///
/// A *large* block exceeds the loop's share. It waits for memory of the whole broker instead.
final class DownloadMemory {
  /// A download that is not consumed stays at least this long, so that readers don't evict each
  /// other's.
  private static final long HELD_NANOS = 1_000_000_000L;

  private static final long UNUSED_NANOS = 30 * HELD_NANOS;
  private static final long RETRY_MS = 100;
  private static final int DOWNLOAD_BYTES_MAX = 8 << 20;
  private static final int DOWNLOADS_MIN = 6;

  private final Loop loop;
  private final TierHost host;
  private final long bytesMax;

  /// In the order of their arrival.
  private final SequencedSet<Download> arrived = new LinkedHashSet<>();

  private final Set<Download> arrivedLarge = new HashSet<>();
  private final ArrayDeque<Waiter> waiting = new ArrayDeque<>();
  private long usedBytes;
  private Loop.Timer retry = Loop.Timer.NONE;

  DownloadMemory(Loop loop, TierHost host) {
    this.loop = loop;
    this.host = host;
    this.bytesMax = host.memoryBytesMax();
  }

  int downloadBytesMax() {
    return Math.clamp(
        Long.highestOneBit(bytesMax / DOWNLOADS_MIN),
        ObjectContent.BLOCK_BYTES,
        DOWNLOAD_BYTES_MAX);
  }

  /// Calls `granted` with the size that it may [#take] at once.
  ///
  /// @param bytesMin the size of the first block
  void request(int bytesMin, int bytes, IntConsumer granted) {
    if (isLarge(bytesMin)) {
      requestLarge(bytesMin, granted);
      return;
    }
    waiting.addLast(new Waiter(bytesMin, bytes, granted));
    serve();
  }

  boolean isLarge(int bytes) {
    return bytes > Math.max(bytesMax, ObjectContent.BLOCK_BYTES);
  }

  boolean allowsReadAhead(int bytes) {
    return waiting.isEmpty() && !isLarge(bytes) && evict(bytes, each -> each.consumed);
  }

  ByteBuffer take(int bytes) {
    ByteBuffer memory = host.takeMemory(bytes);
    if (isLarge(bytes)) {
      host.largeBlocks().post(all -> all.resize(0, memory.capacity()));
    } else {
      usedBytes += memory.capacity();
    }
    return memory;
  }

  void arrived(Download download) {
    download.arrived = true;
    download.arrivedNanos = loop.nanos();
    if (download.large) {
      arrivedLarge.add(download);
      reviewLater(download);
    } else {
      arrived.add(download);
    }
  }

  /// Callable on any loop.
  void endLease(Download download) {
    loop.post(
        () -> {
          download.leases--;
          if (download.large) {
            review(download);
          }
          serve();
        });
  }

  /// Frees a download that has failed or is evicted.
  void free(Download download) {
    Invariant.equal(
        download.leases, 0, "memory that is being sent must not be reused", download.object.path());
    int bytes = download.memory.capacity();
    if (download.large) {
      host.largeBlocks().post(all -> all.release(bytes));
    } else {
      usedBytes -= bytes;
    }
    host.returnMemory(download.memory);
    download.reader.forget(download);
  }

  void dropUnused() {
    evict(bytesMax, each -> loop.nanos() - each.arrivedNanos > UNUSED_NANOS);
  }

  /// The reservation lasts until [#take] has counted the buffer.
  private void requestLarge(int bytes, IntConsumer granted) {
    Runnable grant =
        () -> {
          granted.accept(bytes);
          host.largeBlocks().post(all -> all.release(bytes));
        };
    host.largeBlocks().post(all -> all.hold(bytes, () -> loop.post(grant)));
  }

  private void reviewLater(Download large) {
    if (arrivedLarge.contains(large)) {
      loop.after(
          RETRY_MS,
          () -> {
            review(large);
            reviewLater(large);
          });
    }
  }

  /// Evicts a large block like the others.
  private void review(Download large) {
    host.largeBlocks()
        .post(
            all -> {
              boolean wanted = all.hasWaiting();
              loop.post(
                  () -> {
                    long keptNanos = !wanted ? UNUSED_NANOS : large.consumed ? 0 : HELD_NANOS;
                    if (large.leases == 0
                        && loop.nanos() - large.arrivedNanos >= keptNanos
                        && arrivedLarge.remove(large)) {
                      free(large);
                    }
                  });
            });
  }

  private void serve() {
    retry.cancel();
    while (!waiting.isEmpty()) {
      int bytes = grant(waiting.getFirst());
      if (bytes == 0) {
        retry = loop.after(RETRY_MS, this::serve);
        return;
      }
      waiting.removeFirst().granted.accept(bytes);
    }
  }

  /// Clients that don't read their responses can hold all memory. Single blocks may then exceed the
  /// limit by half.
  private int grant(Waiter waiter) {
    long nowNanos = loop.nanos();
    if (evict(waiter.bytes, each -> each.consumed)
        || evict(waiter.bytes, each -> nowNanos - each.arrivedNanos > HELD_NANOS)
        || usedBytes == 0) {
      return waiter.bytes;
    }
    boolean stuck =
        !arrived.isEmpty() && nowNanos - arrived.getFirst().arrivedNanos > 2 * HELD_NANOS;
    return stuck && usedBytes < bytesMax + bytesMax / 2 ? waiter.bytesMin : 0;
  }

  /// Frees the oldest eligible downloads until so many bytes fit, and returns whether they do.
  private boolean evict(long bytes, Predicate<Download> eligible) {
    for (Iterator<Download> all = arrived.iterator();
        all.hasNext() && usedBytes + bytes > bytesMax; ) {
      Download each = all.next();
      if (each.leases == 0 && eligible.test(each)) {
        all.remove();
        free(each);
      }
    }
    return usedBytes + bytes <= bytesMax;
  }

  private record Waiter(int bytesMin, int bytes, IntConsumer granted) {}
}
