package barnabas.sim.mutant;

import barnabas.coordinator.engine.Machine;
import barnabas.log.PartitionLog;
import barnabas.log.cache.SegmentTail;
import barnabas.log.file.LogId;
import barnabas.log.file.LogSummary;
import barnabas.replica.remote.ManifestDraft;
import barnabas.replica.remote.ObjectName;
import barnabas.replica.remote.RemoteLog;
import barnabas.replica.remote.RemoteSweep;
import barnabas.replica.tier.TierHost;
import barnabas.world.DiskFile;
import barnabas.world.Loop;
import barnabas.world.ObjectStore;
import barnabas.world.Outcome;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Faulty replacements for calls in the product, which mutation tests substitute for the originals.
/// Each method takes the receiver of the original call as its first argument.
public final class FaultyCalls {
  private static final byte SOMETHING = 0x5a;

  private FaultyCalls() {}

  /// Syncs a file, and once more if that fails: what the first sync could not write counts as clean
  /// by then.
  public static void syncAgain(Object file) throws IOException {
    DiskFile synced = (DiskFile) file;
    try {
      synced.sync();
    } catch (IOException believedToPass) {
      synced.sync();
    }
  }

  /// Accepts a tail that is only flushed, where it must be synced.
  public static boolean takeFlushedForSynced(Object stream, Predicate<Object> condition) {
    return ((Stream<?>) stream)
        .allMatch(
            each -> each instanceof SegmentTail tail ? tail.isFlushed() : condition.test(each));
  }

  /// Only flushes a tail that must be synced.
  public static void flushInsteadOfSync(Object tail, SegmentTail.Priority priority) {
    ((SegmentTail) tail).flush();
  }

  /// Reports a log's slot as marked without writing it.
  public static void skipMark(Object store, LogId log, LogSummary summary, Outcome<LogId> marked) {
    marked.done(log);
  }

  /// Reuses a request's buffer while it may still be read.
  public static void useBytesAgain(Object request) throws ReflectiveOperationException {
    ByteBuffer bytes = (ByteBuffer) field(request, "frame");
    for (int i = bytes.limit() / 2; i < bytes.limit(); i++) {
      bytes.put(i, SOMETHING);
    }
  }

  /// The same for several files.
  public static void syncAllAgain(Object folder, List<DiskFile> files) throws IOException {
    for (DiskFile file : files) {
      syncAgain(file);
    }
  }

  /// Applies an event of a transaction without waiting for its marker.
  @SuppressWarnings("unchecked")
  public static void applyAtOnce(Object machine, long producerId, Object event) {
    ((Machine<Object>) machine).apply(event);
  }

  /// Truncates a follower's log to its last known high watermark, as before KIP-101.
  public static void truncateToHighWatermark(Object follower) throws ReflectiveOperationException {

    Method truncate = follower.getClass().getDeclaredMethod("truncate", long.class);

    truncate.setAccessible(true);
    truncate.invoke(follower, ((PartitionLog) field(follower, "log")).committedHint());
  }

  /// Deletes what a manifest makes obsolete, before that manifest is committed.
  public static RemoteLog storeAndSweep(
      Object draft, String topic, int partitionCount, Map<String, String> configs)
      throws IOException, ReflectiveOperationException {
    RemoteLog next = ((ManifestDraft) draft).store(topic, partitionCount, configs);
    new RemoteSweep((ObjectStore) field(draft, "store")).sweep(next, 0);
    return next;
  }

  /// Takes a commit without an answer for a failed one, and deletes its manifest.
  public static void deleteUpload(Object job, RemoteLog base, RemoteLog next)
      throws ReflectiveOperationException {
    Class<?> type = job.getClass().getClassLoader().loadClass("barnabas.replica.tier.TierJob");
    Object context = field(type, job, "context");
    RemoteStorage.Task<RemoteLog> deletion =
        store -> {
          store.delete(next.prefix().path(next.name()));
          return base;
        };
    ((TierHost) field(context, "host"))
        .storage()
        .run(
            (Loop) field(context, "loop"),
            RemoteStorage.Pool.COPIER,
            deletion,
            Outcome.of(_ -> {}, _ -> {}));
    Method end = type.getDeclaredMethod("end", IOException.class);
    end.setAccessible(true);
    end.invoke(job, new IOException("the commit has timed out"));
  }

  /// Names an object as if it were reused from an attempt at the previous manifest.
  public static long previousNumber(Object name) {
    return ((ObjectName) name).number() - 1;
  }

  /// A last stable offset that open transactions don't hold back.
  public static long ignoreTransactions(Object log, long highWatermark) {
    return highWatermark;
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    return field(owner.getClass(), owner, name);
  }

  private static Object field(Class<?> declaring, Object owner, String name)
      throws ReflectiveOperationException {
    Field field = declaring.getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}
