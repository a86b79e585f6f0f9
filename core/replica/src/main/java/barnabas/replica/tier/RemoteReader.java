package barnabas.replica.tier;

import barnabas.log.ReadResult;
import barnabas.log.producer.AbortedTransaction;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.RemoteReads;
import barnabas.replica.common.Tiers;
import barnabas.replica.remote.DamagedObject;
import barnabas.replica.remote.ObjectContent;
import barnabas.replica.remote.RemoteObject;
import barnabas.wire.ErrorCode;
import barnabas.wire.Payload;
import barnabas.wire.Refusal;
import barnabas.world.Backoff;
import barnabas.world.Outcome;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads one partition's remote records for all its consumers, which share the downloads. Owned by
/// the partition's loop.
///
/// A read that begins where another has ended continues that one's *cursor*. The downloads of a
/// cursor grow and run ahead, and shrink when one is evicted before it is consumed.
final class RemoteReader implements RemoteReads {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteReader.class);
  private static final int CURSORS_MAX = 256;
  private static final int FIRST_BYTES_MAX = 1 << 20;
  private static final int DOWNLOADS_AHEAD = 6;
  private static final Backoff BACKOFF = new Backoff(100, 3_000);

  private final TierContext context;
  private final DownloadMemory memory;
  private final LocalReplica replica;
  private final Runnable notify;
  private final long compactionNumber;

  /// By base offset; they don't overlap.
  private final TreeMap<Long, Download> downloads = new TreeMap<>();

  /// By offset, the least recently used first.
  private final LinkedHashMap<Long, Cursor> cursors = new LinkedHashMap<>();

  private @Nullable DamagedObject damage;
  private long damagedOffset;
  private long usedNanos;
  private long readAheadFromNanos;
  private boolean closed;

  /// @param notify wakes the fetches that wait at the partition
  RemoteReader(TierContext context, DownloadMemory memory, LocalReplica replica, Runnable notify) {
    this.context = context;
    this.memory = memory;
    this.replica = replica;
    this.notify = notify;
    this.compactionNumber = replica.leadership().remote().compaction().number();
    this.usedNanos = context.loop().nanos();
    this.readAheadFromNanos = usedNanos;
  }

  @Override
  public void read(
      long offset,
      int bytesMax,
      BiConsumer<ReadResult, List<AbortedTransaction>> result,
      @Nullable Runnable downloading) {
    usedNanos = context.loop().nanos();
    if (!isUploaded(offset)) {
      result.accept(refused("the remote log has changed"), List.of());
      return;
    }
    Cursor cursor = cursorAt(offset, bytesMax);
    if (cursor.emptyToOffset > offset) {
      result.accept(
          new ReadResult.Batches(Payload.of(ByteBuffer.allocate(0)), cursor.emptyToOffset, false),
          List.of());
    } else if (holding(offset) instanceof Download download && download.arrived) {
      ReadResult.Batches batches = download.read(offset, bytesMax, () -> memory.endLease(download));
      advance(cursor, batches);
      result.accept(batches, download.object.aborted(offset, batches.nextOffset()));
    } else if (cursor.failure instanceof String reason) {
      // Once for each attempt, since consumers repeat a failed fetch at once.
      cursor.failure = downloading == null ? reason : null;
      result.accept(refused(reason), List.of());
    } else if (downloading == null) {
      cursor.waiting.add(() -> read(offset, bytesMax, result, null));
      request(cursor);
    } else {
      request(cursor);
      downloading.run();
    }
  }

  /// The last damage that readers have met, unless it is repaired or deleted.
  @Nullable String damage() {
    return damage != null && isUploaded(damagedOffset) ? damage.getMessage() : null;
  }

  /// Why a consumer's downloads keep failing although no object is known to be damaged; else null.
  @Nullable String lastingFailure() {
    long nowNanos = context.loop().nanos();
    for (Cursor each : cursors.values()) {
      if (each.outage instanceof ReadOutage outage
          && outage.isLasting(nowNanos)
          && isUploaded(each.offset)) {
        return outage.cause();
      }
    }
    return null;
  }

  /// Whether compaction has replaced objects that it may have downloaded.
  boolean isOutdated() {
    return compactionNumber != replica.leadership().remote().compaction().number();
  }

  boolean isUnusedSince(long nanos) {
    return usedNanos - nanos < 0 && damage() == null;
  }

  /// Fails the waiting reads, and lets other readers take the memory.
  void close() {
    closed = true;
    downloads.values().forEach(each -> each.consumed = true);
    List.copyOf(cursors.values()).forEach(this::wake);
  }

  void forget(Download download) {
    downloads.remove(download.baseOffset(), download);
  }

  private Cursor cursorAt(long offset, int bytesMax) {
    Cursor cursor =
        cursors.computeIfAbsent(
            offset, _ -> new Cursor(offset, Math.min(bytesMax, FIRST_BYTES_MAX)));
    cursors.putLast(offset, cursor);
    if (cursors.size() > CURSORS_MAX && cursors.firstEntry().getValue().waiting.isEmpty()) {
      cursors.pollFirstEntry();
    }
    return cursor;
  }

  private void advance(Cursor cursor, ReadResult.Batches batches) {
    if (!batches.hasRecords() && isUploaded(batches.nextOffset())) {
      cursor.emptyToOffset = batches.nextOffset();
    } else {
      cursors.remove(cursor.offset);
    }
    Cursor next = cursors.computeIfAbsent(batches.nextOffset(), _ -> cursor.after(batches));
    if (cursor.readBytes > 0) {
      readAhead(next);
    }
  }

  /// Makes sure that a download for the cursor's offset is under way, or will be after a backoff.
  private void request(Cursor cursor) {
    cursor.wanted = true;
    if (cursor.busy || holding(cursor.offset) != null) {
      return;
    }
    cursor.busy = true;
    long startNanos = context.loop().nanos();
    cursor.shrinkIfEvicted();
    locate(
        cursor.offset,
        Outcome.of(
            object -> {
              int first = object.holding(cursor.offset);
              memory.request(
                  size(object, first, 0),
                  size(object, first, nextBytes(cursor)),
                  granted -> {
                    cursor.busy = false;
                    if (!closed && holding(cursor.offset) == null) {
                      start(cursor, object, first, granted);
                    }
                  });
            },
            cause -> failed(cursor, cause, startNanos)));
  }

  private void readAhead(Cursor cursor) {
    long end = cursor.offset;
    long aheadBytes = 0;
    for (Download next; (next = holding(end)) != null; end = next.endOffset()) {
      aheadBytes += next.bytes();
    }
    long offset = end;
    long aheadBytesMax = Math.min(DOWNLOADS_AHEAD * (long) nextBytes(cursor), 4 * cursor.readBytes);
    if (aheadBytes >= aheadBytesMax
        || context.loop().nanos() - readAheadFromNanos < 0
        || !isUploaded(offset)
        || offset >= tiers().localStartOffset()) {
      return;
    }
    locate(
        offset,
        Outcome.of(
            object -> {
              int first = object.holding(offset);
              int bytes = size(object, first, nextBytes(cursor));
              if (!closed && holding(offset) == null && memory.allowsReadAhead(bytes)) {
                start(cursor, object, first, bytes);
                context.loop().post(() -> readAheadIfCurrent(cursor));
              }
            },
            _ -> pauseReadAhead()));
  }

  private void readAheadIfCurrent(Cursor cursor) {
    if (cursors.get(cursor.offset) == cursor && holding(cursor.offset) != null) {
      readAhead(cursor);
    }
  }

  /// A reader that reaches the failed range asks for it again, and reports the failure.
  private void pauseReadAhead() {
    readAheadFromNanos = context.loop().nanos() + BACKOFF.maxMs() * 1_000_000;
  }

  private int nextBytes(Cursor cursor) {
    return (int)
        Math.min(
            Math.min(cursor.bytesMax, memory.downloadBytesMax()),
            Math.max(cursor.firstBytes, 4 * cursor.readBytes));
  }

  private void locate(long offset, Outcome<RemoteObject> outcome) {
    context
        .indexes()
        .object(context.prefix(replica), replica.leadership().remote(), offset, outcome);
  }

  private int size(RemoteObject object, int first, int bytesMax) {
    return object.position(endBlock(object, first, bytesMax)) - object.position(first);
  }

  private int endBlock(RemoteObject object, int first, int bytesMax) {
    int end = first + 1;
    while (end < object.blockCount()
        && object.position(end + 1) - object.position(first) <= bytesMax
        && !downloads.containsKey(object.offset(end))) {
      end++;
    }
    return end;
  }

  private void start(Cursor cursor, RemoteObject object, int first, int bytesMax) {
    int end = endBlock(object, first, bytesMax);
    int bytes = object.position(end) - object.position(first);
    ByteBuffer target = memory.take(bytes);
    var download = new Download(this, object, first, end, target, memory.isLarge(bytes));
    downloads.put(download.baseOffset(), download);
    cursor.planned(download);
    long startNanos = context.loop().nanos();
    Outcome<Integer> outcome =
        Outcome.of(
            intactEnd -> arrived(download, intactEnd),
            cause -> {
              memory.free(download);
              pauseReadAhead();
              wanting(download)
                  .forEach(
                      each -> {
                        if (cause instanceof DamagedObject bad && each.offset >= bad.endOffset()) {
                          wake(each);
                        } else {
                          failed(each, cause, startNanos);
                        }
                      });
            });
    context
        .host()
        .throttle(
            RemoteStorage.Pool.READER,
            download.bytes(),
            () ->
                context.run(
                    RemoteStorage.Pool.READER,
                    store -> object.download(store, first, end, target),
                    outcome));
  }

  private void arrived(Download download, int intactEnd) {
    List<Cursor> wanting = wanting(download);
    download.endBlock = intactEnd;
    memory.arrived(download);
    if (holding(damagedOffset) == download) {
      damage = null;
    }
    wanting.forEach(each -> each.outage = null);
    wanting.forEach(this::wake);
  }

  private void failed(Cursor cursor, IOException cause, long startNanos) {
    cursor.busy = true;
    cursor.failure = String.valueOf(cause.getMessage());
    cursor.outage =
        cause instanceof DamagedObject
            ? null
            : ReadOutage.after(cursor.outage, cause, startNanos, context.loop().nanos());
    // The first attempt may have used a manifest that has been replaced since.
    if (++cursor.failures > 1 && cause instanceof DamagedObject found) {
      if (!cursor.failure.equals(damage())) {
        LOG.error("{}: {}", replica.name(), cursor.failure);
      }
      damage = found;
      damagedOffset = cursor.offset;
    } else if (cursor.failures == 2) {
      LOG.warn("{}: cannot download offset {}: {}", replica.name(), cursor.offset, cursor.failure);
    }
    context
        .loop()
        .after(
            BACKOFF.afterMs(cursor.failures),
            () -> {
              cursor.busy = false;
              cursor.failure = null;
              wake(cursor);
            });
    wake(cursor);
  }

  private void wake(Cursor cursor) {
    List<Runnable> waiting = List.copyOf(cursor.waiting);
    cursor.waiting.clear();
    waiting.forEach(Runnable::run);
    notify.run();
  }

  private List<Cursor> wanting(Download download) {
    return cursors.values().stream()
        .filter(
            each ->
                each.wanted
                    && each.offset >= download.baseOffset()
                    && each.offset < download.endOffset())
        .toList();
  }

  private @Nullable Download holding(long offset) {
    Map.Entry<Long, Download> floor = downloads.floorEntry(offset);
    return floor != null && offset < floor.getValue().endOffset() ? floor.getValue() : null;
  }

  private boolean isUploaded(long offset) {
    return !closed && replica.log() != null && tiers().isUploaded(offset);
  }

  private Tiers tiers() {
    return Tiers.of(replica, Objects.requireNonNull(replica.log()));
  }

  private ReadResult refused(String reason) {
    return new ReadResult.Refused(
        new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, replica.name() + ": " + reason));
  }

  /// The readers at one offset, and the history of the reads that have led there.
  private static final class Cursor {
    private final long offset;
    private final int firstBytes;
    private final List<Runnable> waiting = new ArrayList<>(0);
    private long readBytes;

    /// The limit of a download's size.
    private long bytesMax = Integer.MAX_VALUE;

    private int lastBytes;

    /// The end of its downloads.
    private long plannedOffset;

    /// Only placeholders lie before it. A fetch passes them again while it waits for later records.
    private long emptyToOffset;

    private boolean wanted;

    /// Whether it waits for an index, for memory or for the end of a backoff.
    private boolean busy;

    private int failures;
    private @Nullable ReadOutage outage;
    private @Nullable String failure;

    Cursor(long offset, int firstBytes) {
      this.offset = offset;
      this.firstBytes = firstBytes;
    }

    Cursor after(ReadResult.Batches batches) {
      var next = new Cursor(batches.nextOffset(), firstBytes);
      next.readBytes = readBytes + batches.payload().size();
      next.bytesMax = bytesMax;
      next.lastBytes = lastBytes;
      next.plannedOffset = plannedOffset;
      return next;
    }

    void planned(Download download) {
      plannedOffset = Math.max(plannedOffset, download.endOffset());
      lastBytes = download.bytes();
      bytesMax = Math.min(Integer.MAX_VALUE, bytesMax + bytesMax / 8);
    }

    void shrinkIfEvicted() {
      if (offset < plannedOffset) {
        bytesMax = Math.max(ObjectContent.BLOCK_BYTES, lastBytes / 4);
        plannedOffset = offset;
      }
    }
  }
}
