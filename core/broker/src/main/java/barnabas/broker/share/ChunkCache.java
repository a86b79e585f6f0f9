package barnabas.broker.share;

import barnabas.record.IndexedBatch;
import barnabas.replica.model.ReadRequest;
import barnabas.wire.ErrorCode;
import barnabas.wire.Payload;
import barnabas.world.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads a share partition's log in [Chunk]s, and keeps the recently used ones and the
/// [DueRecords]. Owned by that partition.
final class ChunkCache {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkCache.class);
  private static final int AHEAD_BYTES = 256 << 10;

  /// For a record that waited. Its neighbours are often not due.
  private static final int AGAIN_BYTES = 32 << 10;

  private static final int CHUNKS_MAX = 256;

  private final ShareScope scope;
  private final DueRecords due;
  private final DeliveryMemory memory;

  /// The most recently used one last.
  private final List<Chunk> chunks = new ArrayList<>();

  private long warnedOffset = -1;

  ChunkCache(ShareScope scope, PendingRecords pending) {
    this.scope = scope;
    memory = scope.all.deliveryMemory();
    due = new DueRecords(scope.all.memory(), pending);
  }

  /// The chunk for the records from an offset on that are looked at for the first time. They need
  /// the group's present isolation level and key hashes.
  @Nullable Chunk forAdmission(long offset) {
    return use(
        indexOf(
            offset,
            chunk ->
                chunk.kind() == Chunk.Kind.AHEAD
                    && chunk.committed() == scope.settings.readsCommitted()
                    && chunk.keyed() == scope.settings.ordersKeys()));
  }

  /// The chunk that has an unfinished record, or that shows that the log lacks it.
  @Nullable Chunk forRecord(long offset) {
    Chunk chunk = use(indexOfRecord(offset));
    return chunk == null ? due.with(offset) : chunk;
  }

  /// Whether [#forRecord] has a result. It does not count as a use.
  boolean has(long offset) {
    return due.with(offset) != null || indexOfRecord(offset) >= 0;
  }

  /// Reads the chunk at an offset into the cache.
  ///
  /// @param done gets NONE or the reason why not, possibly before this call returns
  void read(long offset, Chunk.Kind kind, Consumer<ErrorCode> done) {
    load(
        offset,
        kind,
        chunk -> {
          keep(chunk);
          done.accept(ErrorCode.NONE);
        },
        done);
  }

  /// Reads the chunk at an offset, and keeps only its records that are due soon.
  ///
  /// @param done gets the offset after the chunk; -1 if the read failed or the memory is full
  void prefetch(long offset, LongConsumer done) {
    load(
        offset,
        Chunk.Kind.AGAIN,
        chunk ->
            done.accept(due.copyFrom(chunk, scope.loop.wallMs(), false) ? chunk.endOffset() : -1),
        _ -> done.accept(-1));
  }

  void dropUnneededCopies() {
    due.dropUnneeded(scope.loop.wallMs());
  }

  void clear() {
    dropBefore(Long.MAX_VALUE);
    due.clear();
  }

  /// Drops the chunks that end at an offset or before.
  void dropBefore(long offset) {
    for (int i = chunks.size() - 1; i >= 0; i--) {
      if (chunks.get(i).endOffset() <= offset) {
        drop(i);
      }
    }
  }

  /// Whether a read ahead would evict nothing.
  boolean hasSpace() {
    return scope.all.memory().fitsInCache(aheadBytes());
  }

  int size() {
    return chunks.size();
  }

  void dropOldest() {
    drop(0);
  }

  private int indexOfRecord(long offset) {
    return indexOf(offset, chunk -> !chunk.committed() || chunk.batchOf(offset) != null);
  }

  private int indexOf(long offset, Predicate<Chunk> suits) {
    for (int i = chunks.size() - 1; i >= 0; i--) {
      Chunk chunk = chunks.get(i);
      if (chunk.firstOffset() <= offset && offset < chunk.endOffset() && suits.test(chunk)) {
        return i;
      }
    }
    return -1;
  }

  private @Nullable Chunk use(int index) {
    if (index < 0) {
      return null;
    }
    chunks.addLast(chunks.remove(index));
    scope.all.memory().used(this);
    return chunks.getLast();
  }

  private void load(
      long offset, Chunk.Kind kind, Consumer<Chunk> loaded, Consumer<ErrorCode> failed) {
    boolean ahead = kind == Chunk.Kind.AHEAD;
    boolean committed = ahead && scope.settings.readsCommitted();
    boolean keyed = ahead && scope.settings.ordersKeys();
    Consumer<Chunk.Indexed> indexed =
        result -> {
          if (result.chunk() instanceof Chunk chunk) {
            loaded.accept(chunk);
          } else {
            warn(offset, result.fault());
            failed.accept(ErrorCode.CORRUPT_MESSAGE);
          }
        };
    scope.partition.read(
        new ReadRequest(offset, -1, -1, ahead ? aheadBytes() : AGAIN_BYTES, committed),
        answer -> {
          if (answer.error() != ErrorCode.NONE || answer.records().size() == 0) {
            answer.withoutRecords();
            ErrorCode error =
                answer.error() == ErrorCode.NONE ? ErrorCode.OFFSET_NOT_AVAILABLE : answer.error();
            scope.run(() -> failed.accept(error));
            return;
          }
          index(
              offset,
              answer.records(),
              bytes -> Chunk.of(bytes, offset, answer.aborted(), kind, committed, keyed),
              indexed,
              failed);
        });
  }

  private int aheadBytes() {
    return Math.clamp(scope.all.memory().readBytes(), AGAIN_BYTES, AHEAD_BYTES);
  }

  /// Copies a read's batches to the heap once there is memory for them, and indexes them. The
  /// memory is released also if the share partition has ended.
  private void index(
      long offset,
      Payload records,
      Function<ByteBuffer, Chunk.Indexed> indexing,
      Consumer<Chunk.Indexed> indexed,
      Consumer<ErrorCode> failed) {
    int size = records.size();
    if (size > memory.batchBytesMax()) {
      records.release();
      warn(offset, "it has " + size + " bytes, which is too large for this heap; raise -Xmx");
      // Clients retry the first of these errors.
      ErrorCode error =
          memory.fitsLater(size) ? ErrorCode.OFFSET_NOT_AVAILABLE : ErrorCode.CORRUPT_MESSAGE;
      scope.run(() -> failed.accept(error));
      return;
    }
    Consumer<Runnable> end =
        last -> {
          scope.run(last);
          memory.reads.release(size);
        };
    Outcome<ByteBuffer> copied =
        Outcome.of(
            bytes -> {
              if (Chunk.hasCompressed(bytes)) {
                decompress(
                    () -> indexing.apply(bytes),
                    result -> end.accept(() -> indexed.accept(result)));
              } else {
                end.accept(() -> indexed.accept(indexing.apply(bytes)));
              }
            },
            _ -> end.accept(() -> failed.accept(ErrorCode.KAFKA_STORAGE_ERROR)));
    memory.reads.hold(
        size, () -> scope.all.shard().logs().load(scope.partition.id(), records, copied));
  }

  private void decompress(Supplier<Chunk.Indexed> indexing, Consumer<Chunk.Indexed> done) {
    int bytes = IndexedBatch.DECOMPRESSED_BYTES_MAX;
    Consumer<Chunk.Indexed> end =
        result -> {
          done.accept(result);
          memory.decompressions.release(bytes);
        };
    memory.decompressions.hold(bytes, () -> scope.all.work().run(scope.loop, indexing, end));
  }

  private void warn(long offset, @Nullable String fault) {
    if (warnedOffset != offset) {
      warnedOffset = offset;
      LOG.warn("{}: the batch at offset {} can't be read: {}", scope, offset, fault);
    }
  }

  private void keep(Chunk chunk) {
    if (chunk.kind() == Chunk.Kind.AGAIN) {
      // Copies may evict chunks, so they go first.
      due.copyFrom(chunk, scope.loop.wallMs(), true);
    }
    chunks.add(chunk);
    scope.all.memory().cached(this, chunk.heapBytes());
    if (chunks.size() > CHUNKS_MAX) {
      dropOldest();
    }
  }

  private void drop(int index) {
    scope.all.memory().dropped(this, chunks.remove(index).heapBytes());
  }
}
