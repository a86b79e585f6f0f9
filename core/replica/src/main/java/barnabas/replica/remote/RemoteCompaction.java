package barnabas.replica.remote;

import barnabas.log.CompactionConfig;
import barnabas.log.compaction.BatchCompaction;
import barnabas.log.compaction.CompactorSettings;
import barnabas.log.compaction.KeyScan;
import barnabas.log.retention.Hold;
import barnabas.metadata.image.RemotePointer;
import barnabas.replica.schema.Manifest;
import barnabas.world.Invariant;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One compaction pass over a partition's objects (ADR 37). Its steps select the dirty objects, map
/// their keys, and then replace objects, oldest first. Uploads and retention go on between steps,
/// and a failed step can be repeated. Passed between the partition's loop and its store tasks.
public final class RemoteCompaction {
  private final CompactionConfig config;
  private final Limits limits;
  private final RemotePointer.Summary began;
  private final Hold hold;
  private @Nullable KeyScan keys;

  /// The end of the selected objects.
  private long endOffset;

  /// The objects before it are compacted; `compaction` has seen their batches.
  private long position;

  private @Nullable BatchCompaction compaction;
  private Runnable advance = () -> {};
  private long movedBytes;
  private long nextDueMs;
  private boolean over;

  /// @param heapBytes for the keys and the buffers
  /// @param uploadBytes the size of a full uploaded object
  /// @param retentionMs -1 without a limit
  public record Limits(long heapBytes, long mapBytesMax, int uploadBytes, long retentionMs) {
    private static final int OBJECT_BYTES_MIN = 1 << 10;
    private static final int REQUEST_BYTES_MAX = 8 << 20;

    int objectBytes() {
      return (int) Math.max(OBJECT_BYTES_MIN, Math.min(uploadBytes, heapBytes / 4));
    }

    int requestBytes() {
      return Math.clamp(heapBytes / 8, ObjectContent.BLOCK_BYTES, REQUEST_BYTES_MAX);
    }

    boolean isSmall(Manifest.Entry object) {
      return object.bytes() < objectBytes() / 2;
    }

    /// Merging with ever newer records would keep the old ones beyond any retention.
    boolean expireTogether(Manifest.Entry one, Manifest.Entry other) {
      long periodMs = retentionMs / 4 + 1;
      return retentionMs < 0
          || one.retainedFromMs() / periodMs == other.retainedFromMs() / periodMs;
    }

    private CompactorSettings cleaner() {
      CompactorSettings usual = CompactorSettings.DEFAULT;
      return new CompactorSettings(
          true,
          0,
          Math.min(mapBytesMax, heapBytes / 2),
          usual.mapLoad(),
          usual.bytesPerSecond(),
          usual.pieceBytes());
    }
  }

  /// @param began later records supersede nothing in this pass
  public RemoteCompaction(
      CompactionConfig config, Limits limits, RemotePointer.Summary began, Hold hold) {
    this.hold = hold.ofSize(began.bytes());
    this.config = config;
    this.limits = limits;
    this.began = began;
  }

  /// Whether a pass is due, unless the minimum lag excludes some of the dirty objects.
  public static boolean mayBeDue(CompactionConfig config, RemotePointer.Summary log, long nowMs) {
    boolean allYoung =
        log.compaction().cleanOffset() <= log.startOffset()
            && isYoung(config, log.oldestMs(), nowMs);
    return isDue(config, log, allYoung ? 0 : log.dirtyBytes(), nowMs);
  }

  /// Runs the next step, which defers the draft if it has nothing to commit.
  ///
  /// @param objectsMax the number of objects that it may read
  public void step(ManifestDraft draft, int objectsMax, long nowMs) throws IOException {
    long startOffset = draft.base.manifest().startOffset();
    advance = () -> {};
    movedBytes = 0;
    if (keys == null) {
      select(draft, nowMs);
    } else if (!keys.full() && Math.max(startOffset, keys.mappedTo()) < endOffset) {
      map(draft, keys, next(draft, Math.max(startOffset, keys.mappedTo()), endOffset, objectsMax));
    } else {
      rewrite(
          draft,
          keys,
          next(draft, Math.max(startOffset, position), keys.mappedTo(), objectsMax),
          nowMs);
      return;
    }
    draft.defer();
  }

  /// Accepts the last step, once its draft is committed or deferred.
  public void confirm() {
    advance.run();
  }

  public boolean isOver() {
    return over;
  }

  /// About how much the last step has read and written.
  public long movedBytes() {
    return movedBytes;
  }

  /// If the pass was not due after all, the time before which no other is; otherwise 0.
  public long nextDueMs() {
    return nextDueMs;
  }

  /// After a whole pass, the time before which another would change nothing, unless the log or the
  /// hold changes; 0 if that is not known.
  public long idleUntilMs() {
    return compaction != null && compaction.heldOffset() == Long.MAX_VALUE
        ? compaction.tombstonesGoWithSameHoldMs()
        : 0;
  }

  private static boolean isDue(
      CompactionConfig config, RemotePointer.Summary log, long cleanableBytes, long nowMs) {
    long cleanBytes = log.bytes() - log.dirtyBytes();
    return cleanableBytes > config.dirtyRatioMin() * (cleanBytes + cleanableBytes)
        || (cleanableBytes > 0 && nowMs - log.compaction().cleanMs() > config.lagMaxMs())
        || log.compaction().purgeDueMs() <= nowMs;
  }

  private static boolean isYoung(CompactionConfig config, long newestMs, long nowMs) {
    return config.lagMinMs() > 0 && nowMs - newestMs < config.lagMinMs();
  }

  private void select(ManifestDraft draft, long nowMs) throws IOException {
    long from = Math.max(began.compaction().cleanOffset(), draft.base.manifest().startOffset());
    long bytes = 0;
    Manifest.Entry young = null;
    for (endOffset = from; young == null && endOffset < began.endOffset(); ) {
      for (Manifest.Entry object : draft.base.objectsFrom(draft.store, endOffset)) {
        young = isYoung(config, object.retainedFromMs(), nowMs) ? object : null;
        if (young != null || object.endOffset() > began.endOffset()) {
          break;
        }
        endOffset = object.endOffset();
        bytes += object.bytes();
      }
    }
    if (young == null || isDue(config, began, bytes, nowMs)) {
      keys = new KeyScan(limits.cleaner(), from, endOffset, bytes);
      return;
    }
    long overdueMs =
        bytes == 0 ? Long.MAX_VALUE : after(began.compaction().cleanMs(), config.lagMaxMs());
    nextDueMs =
        Math.min(
            after(young.retainedFromMs(), config.lagMinMs()),
            Math.min(overdueMs, began.compaction().purgeDueMs()));
    over = true;
  }

  private static long after(long timeMs, long lagMs) {
    return timeMs + Math.min(lagMs, Long.MAX_VALUE - timeMs);
  }

  /// The objects of one step, among those with the offsets [`from`, `to`).
  private List<Manifest.Entry> next(ManifestDraft draft, long from, long to, int objectsMax)
      throws IOException {
    List<Manifest.Entry> objects =
        from < to ? draft.base.objectsFrom(draft.store, from) : List.of();
    int count = 0;
    while (count < Math.min(objectsMax, objects.size())
        && movedBytes < limits.uploadBytes / 2
        && objects.get(count).baseOffset() < to) {
      movedBytes += objects.get(count++).bytes();
    }
    return objects.subList(0, count);
  }

  private void map(ManifestDraft draft, KeyScan scan, List<Manifest.Entry> objects)
      throws IOException {
    for (Manifest.Entry object : objects) {
      var batches = new StoredBatches(draft, object, limits);
      batches.scan(
          scan.mappedTo(),
          () -> !scan.full(),
          (batch, window) -> {
            if (batches.isAborted(batch)) {
              scan.skip(batch);
            } else {
              scan.add(batch, window::recordBytes);
            }
          });
    }
  }

  private void rewrite(ManifestDraft draft, KeyScan scan, List<Manifest.Entry> sources, long nowMs)
      throws IOException {
    if (compaction == null) {
      compaction =
          BatchCompaction.ofRemote(
              scan, nowMs, config.deleteRetentionMs(), began.compaction().cleanOffset(), hold);
    }
    var rewrite = new ObjectRewrite(draft, limits, compaction, scan.mappedTo());
    Invariant.check(
        sources.isEmpty() || position <= sources.getFirst().baseOffset(),
        "a pass must compact each object once",
        position);
    List<Manifest.Entry> results = sources.isEmpty() ? sources : rewrite.run(sources);
    List<Manifest.Entry> stored =
        results.stream().filter(each -> each.number() > draft.base.name().number()).toList();
    BatchCompaction after = rewrite.compaction();
    if (!stored.isEmpty()) {
      draft.replace(
          results.subList(
              results.indexOf(stored.getFirst()), results.indexOf(stored.getLast()) + 1));
      draft.compaction(
          draft
              .compaction()
              .withPurgedOffset(Math.max(draft.compaction().purgedOffset(), after.purgedOffset())));
      movedBytes += RemoteLog.bytes(stored);
    }
    long reached = sources.isEmpty() ? scan.mappedTo() : sources.getLast().endOffset();
    boolean last = reached >= scan.mappedTo();
    if (last) {
      List<Manifest.Entry> dirty =
          results.stream().filter(each -> each.endOffset() > scan.mappedTo()).toList();
      long cleanMs =
          results.isEmpty() || scan.full()
              ? began.compaction().cleanMs()
              : Math.min(nowMs, results.getLast().retainedFromMs());
      long heldMs = after.heldOffset() == Long.MAX_VALUE ? Long.MAX_VALUE : after.horizonMs();
      draft.compaction(
          draft
              .compaction()
              .withCleanOffset(scan.mappedTo())
              .withCleanMs(cleanMs)
              .withDirtyBytes(RemoteLog.bytes(dirty) + bytesFrom(draft, reached))
              .withPurgeDueMs(Math.min(heldMs, after.tombstonesGoMs())));
    } else if (stored.isEmpty()) {
      draft.defer();
    } else {
      // Another leader repeats an interrupted pass at once, whatever the dirty ratio is by then.
      draft.compaction(draft.compaction().withPurgeDueMs(0));
    }
    advance =
        () -> {
          position = reached;
          compaction = after;
          over = last;
        };
  }

  /// The size of the objects that end after an offset.
  private static long bytesFrom(ManifestDraft draft, long offset) throws IOException {
    Manifest manifest = draft.base.manifest();
    List<Manifest.Entry> pages =
        manifest.pages().stream().filter(each -> each.endOffset() > offset).toList();
    return RemoteLog.bytes(draft.base.objectsFrom(draft.store, offset))
        + (pages.isEmpty()
            ? 0
            : RemoteLog.bytes(pages.subList(1, pages.size()))
                + RemoteLog.bytes(manifest.objects()));
  }
}
