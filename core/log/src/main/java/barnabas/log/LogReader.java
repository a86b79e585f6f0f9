package barnabas.log;

import static java.util.Objects.requireNonNull;

import barnabas.log.cache.PinnedRange;
import barnabas.log.cache.SegmentTail;
import barnabas.log.cache.WriteCache;
import barnabas.log.cache.WriteCache.PinLimit;
import barnabas.log.file.BlockCheck;
import barnabas.log.file.BlockTable;
import barnabas.log.file.Damage;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.FileWindow;
import barnabas.log.file.ReadPlan;
import barnabas.log.file.SegmentFile;
import barnabas.log.producer.AbortedPageDamaged;
import barnabas.wire.ErrorCode;
import barnabas.wire.Payload;
import barnabas.wire.Reader;
import barnabas.wire.Refusal;
import barnabas.world.DiskFile;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion.DiskFull;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads from a log's segments and their cached tails. A block that is unverified, or in which the
/// position is unknown, is first read on the directory's I/O threads. Owned by the log's loop.
final class LogReader {

  private static final Logger LOG = LoggerFactory.getLogger(LogReader.class);

  /// A read that needs more attempts than this is failed, since it makes no progress.
  private static final int ROUNDS_MAX = 8;

  /// An upload reads on, and each sorting takes a sync.
  private static final int UPLOAD_AHEAD_BYTES = 8 << 20;

  private static final Payload NOTHING = Payload.of(ByteBuffer.allocate(0));

  private final LogState state;
  private final Segments segments;
  private final LogEnvironment environment;
  private boolean indexDamageReported;

  LogReader(LogState state, Segments segments, LogEnvironment environment) {
    this.state = state;
    this.segments = segments;
    this.environment = environment;
  }

  /// An empty result.
  static ReadResult nothingAt(long offset) {
    return new ReadResult.Batches(NOTHING, offset, false);
  }

  /// Reads from an offset that is in the log and before the limit.
  void read(ReadPlan.Request wanted, Consumer<ReadResult> result) {
    read(wanted, result, ROUNDS_MAX);
  }

  private void read(ReadPlan.Request wanted, Consumer<ReadResult> result, int rounds) {
    Segment segment = segments.holding(wanted.offset());
    boolean within =
        wanted.offset() >= segment.baseOffset() && wanted.offset() < segment.nextOffset();
    if (!within) {
      notThere(wanted, result);
      return;
    }
    if (rounds == 0) {
      result.accept(refused(new IOException("cannot find the offset's position in the segment")));
      return;
    }
    ReadPlan plan = segment.isOpen() ? ReadPlan.of(segment, wanted) : null;
    boolean needsFile = plan == null || !isWhollyCached(segment, plan, wanted);
    OpenSegmentFiles files = environment.segmentFiles();
    if (needsFile && wanted.purpose() == ReadPlan.Purpose.FETCH && !files.mayLease(segment)) {
      result.accept(nothingAt(wanted.offset()));
      return;
    }
    if (plan == null || (needsFile && !segment.hasFile())) {
      files.reserve();
      segments.open(
          segment,
          cause -> {
            files.endReservation();
            if (cause == null) {
              read(wanted, result, rounds - 1);
            } else {
              failed(cause, segment, wanted, result, rounds - 1);
            }
          });
      return;
    }
    segment.used(environment.loop().nanos());
    switch (plan) {
      case ReadPlan.Range range -> serve(segment, range, wanted, result, rounds - 1);
      case ReadPlan.Damaged(Damage damage) -> refuse(damage, result);
      case ReadPlan.Check(int from, int to) -> check(segment, from, to, wanted, result, rounds - 1);
    }
  }

  private boolean isWhollyCached(Segment segment, ReadPlan plan, ReadPlan.Request wanted) {
    return plan instanceof ReadPlan.Range range
        && segment.tail() instanceof SegmentTail tail
        && range.position() >= tail.start()
        && mayUseCache(wanted, PinLimit.CACHED);
  }

  /// @param limit applies unless a follower reads
  private boolean mayUseCache(ReadPlan.Request wanted, PinLimit limit) {
    return !wanted.fromFile()
        && environment.cache().mayPin(wanted.isOfFollower() ? PinLimit.FOLLOWER : limit);
  }

  /// Serves a range from the write cache, the segment's file or the journal.
  private void serve(
      Segment segment,
      ReadPlan.Range range,
      ReadPlan.Request wanted,
      Consumer<ReadResult> result,
      int rounds) {
    if (range.size() == 0) {
      result.accept(nothingAt(wanted.offset()));
      return;
    }
    SegmentTail tail = segment.tail();
    int from = range.position();
    int to = from + range.size();
    int cachedFrom = tail == null ? to : Math.clamp(tail.start(), from, to);
    state.reads().record(environment.loop().nanos(), wanted.fromFile() || from < cachedFrom);
    if (tail != null
        && cachedFrom < to
        && (from == cachedFrom || segment.isInFile(cachedFrom))
        && mayUseCache(wanted, PinLimit.CACHED)) {
      List<Payload> parts = tail.pin(cachedFrom, to, wanted.isOfFollower()).payloads();
      if (from < cachedFrom) {
        parts.addFirst(slice(segment.file(), from, cachedFrom - from));
      }
      result.accept(batches(range, Payload.of(parts)));
    } else if (tail == null || segment.isInFile(to)) {
      result.accept(batches(range, slice(segment.file(), from, range.size())));
    } else if (mayUseCache(wanted, PinLimit.REPLAY)) {
      readUnsorted(segment, range, wanted, result, rounds);
    } else if (from < cachedFrom
        && !environment.cache().isPinnedForLong()
        && wanted.purpose().isFetch()) {
      result.accept(nothingAt(wanted.offset()));
    } else {
      // Slow clients hold too much memory, or the result is held for long.
      tail.sort(
          wanted.fromFile() ? (long) to + UPLOAD_AHEAD_BYTES : to,
          () -> {
            if (segment.isInFile(to)) {
              environment
                  .loop()
                  .post(() -> read(wanted.before(range.nextOffset()), result, rounds));
            } else if (wanted.purpose().isFetch() && !tail.isStalled()) {
              // The sorter will get there in its turn.
              result.accept(nothingAt(wanted.offset()));
            } else {
              result.accept(refused(new DiskFull(environment.disk().path())));
            }
          });
    }
  }

  /// Reads a range from the journal into the cache's memory.
  private void readUnsorted(
      Segment segment,
      ReadPlan.Range whole,
      ReadPlan.Request wanted,
      Consumer<ReadResult> result,
      int rounds) {
    SegmentTail tail = requireNonNull(segment.tail());
    ReadPlan.Range range = shorten(segment, whole, wanted, environment.cache().loadBytesMax(tail));
    int from = range.position();
    int to = from + range.size();
    int cachedFrom = Math.clamp(tail.start(), from, to);
    WriteCache cache = environment.cache();
    PinnedRange loaded = cache.allocate(from, cachedFrom - from, wanted.isOfFollower());
    PinnedRange cached = tail.pin(cachedFrom, to, wanted.isOfFollower());
    Runnable release =
        () -> {
          loaded.release();
          cached.release();
        };
    Runnable readEnded = environment.journal().readBegins();
    Runnable ended =
        () -> {
          readEnded.run();
          cache.loaded();
        };
    // The device works on the next range while the client takes this one.
    int aheadEnd =
        Math.clamp((long) to + range.size(), cachedFrom, Math.max(cachedFrom, tail.start()));
    withBytes(
        segment,
        from,
        aheadEnd,
        bytes -> {
          loaded.fill(bytes);
          bytes.readAhead(cachedFrom, aheadEnd);
          // The zeros in place of missing bytes may be the right bytes.
          return !bytes.hasMissedBytes()
              || new FileWindow(cached.after(loaded.after(bytes)), to)
                  .areValidFrom(from, range.nextOffset());
        },
        Outcome.of(
            isIntact -> {
              ended.run();
              if (isIntact) {
                List<Payload> parts = loaded.payloads();
                parts.addAll(cached.payloads());
                result.accept(batches(range, Payload.of(parts)));
                return;
              }
              release.run();
              // The check of the blocks names the damaged offsets.
              segment.markUnverified(wanted.offset(), state.offsets().written());
              read(wanted, result, rounds);
            },
            cause -> {
              ended.run();
              release.run();
              failed(cause, segment, wanted, result, rounds);
            }));
  }

  private static ReadPlan.Range shorten(
      Segment segment, ReadPlan.Range whole, ReadPlan.Request wanted, int bytesMax) {
    int bytes = Math.min(wanted.maxBytes(), bytesMax);
    var shorter =
        new ReadPlan.Request(wanted.offset(), bytes, whole.nextOffset(), true, wanted.purpose());
    return ReadPlan.of(segment, shorter) instanceof ReadPlan.Range some ? some : whole;
  }

  /// A disk task's work on a segment's bytes.
  interface Reading<T> {
    T run(SegmentFile bytes) throws IOException;
  }

  /// Reads a range of an open segment in a background task. The range must not be only in memory.
  <T> void withBytes(Segment segment, int from, int to, Reading<T> reading, Outcome<T> outcome) {
    DiskFile file = segment.file();
    ByteBuffer entries =
        segment.tail() instanceof SegmentTail tail ? tail.entries(from, to) : Reader.NO_BYTES;
    OpenSegmentFiles files = environment.segmentFiles();
    files.lease(file);
    segment.checkBegun();
    Runnable ended =
        () -> {
          files.endLease(file);
          segment.checkEnded();
        };
    environment.runWith(
        file,
        ~state.id().lane(),
        folder -> {
          try (SegmentFile bytes =
              SegmentFile.of(folder, state.id(), segment.baseOffset(), file, entries)) {
            return reading.run(bytes);
          }
        },
        Outcome.of(
            value -> {
              ended.run();
              outcome.done(value);
            },
            cause -> {
              ended.run();
              outcome.failed(cause);
            }));
  }

  private Payload slice(DiskFile file, int position, int size) {
    OpenSegmentFiles files = environment.segmentFiles();
    files.lease(file);
    return file.slice(position, size)
        .whenReleased(() -> environment.loop().post(() -> files.endLease(file)));
  }

  private static ReadResult batches(ReadPlan.Range range, Payload bytes) {
    return new ReadResult.Batches(bytes, range.nextOffset(), range.hasRecords());
  }

  /// Blocks that are verified are read only for their batches' positions, from the cache if
  /// possible. Other blocks are read from the disk, since a good cached copy says nothing about it.
  private void check(
      Segment segment,
      int from,
      int to,
      ReadPlan.Request wanted,
      Consumer<ReadResult> result,
      int rounds) {
    BlockTable table = segment.blocks().table();
    List<BlockCheck.Block> blocks = BlockCheck.Block.from(table, from, to + 1);
    boolean verified = blocks.stream().allMatch(block -> table.verified(block.index()));
    SegmentTail tail = segment.tail();
    int end = blocks.getLast().end();
    int start = blocks.getFirst().position();
    int cachedFrom =
        tail == null
            ? end
            : Math.clamp(
                verified ? tail.start() : Math.max(tail.start(), tail.storedBytes()), start, end);
    PinnedRange cached =
        tail == null || cachedFrom == end ? null : tail.pin(cachedFrom, end, false);
    Runnable unpin =
        () -> {
          if (cached != null) {
            cached.release();
          }
        };
    EpochHistory epochs = segments.epochs();
    withBytes(
        segment,
        start,
        cachedFrom,
        bytes ->
            new BlockCheck(
                    cached == null ? bytes : cached.after(bytes),
                    state.id(),
                    segment.baseOffset(),
                    epochs)
                .all(blocks),
        Outcome.of(
            found -> {
              unpin.run();
              boolean doubted =
                  verified && !blocks.stream().allMatch(block -> table.verified(block.index()));
              if (segment.isOpen() && !doubted) {
                found.forEach(block -> block.damages().forEach(this::report));
                found.reversed().forEach(segment::found);
              }
              read(wanted, result, rounds);
            },
            cause -> {
              unpin.run();
              failed(cause, segment, wanted, result, rounds);
            }));
  }

  /// No segment contains the offset: the start has advanced or the log was cut since the read
  /// began, or the segment was lost.
  private void notThere(ReadPlan.Request wanted, Consumer<ReadResult> result) {
    if (wanted.offset() < state.offsets().start()) {
      result.accept(new ReadResult.OutOfRange());
    } else if (wanted.offset() >= segments.active().nextOffset()) {
      result.accept(nothingAt(wanted.offset()));
    } else {
      refuse(
          new Damage(
              wanted.offset(), segments.baseAfter(wanted.offset()), "their segment is missing"),
          result);
    }
  }

  /// Retries if the segment was removed meanwhile, by a cut or an advance of the start offset.
  private void failed(
      IOException cause,
      Segment segment,
      ReadPlan.Request wanted,
      Consumer<ReadResult> result,
      int rounds) {
    if (segments.has(segment)) {
      state.unreadable(wanted.offset(), wanted.offset() + 1, cause);
      result.accept(refused(cause));
    } else {
      read(wanted, result, rounds);
    }
  }

  private void report(Damage damage) {
    // Replicas retry constantly, and the repair already logs known damage.
    if (!(state.listener().isReplicated() && state.damages().knows(damage))) {
      LOG.error("{}: {}", state.name(), damage);
    }
    state.found(damage);
  }

  private void refuse(Damage damage, Consumer<ReadResult> result) {
    state.found(damage);
    result.accept(damaged(damage));
  }

  /// The result of a read whose aborted transactions cannot be determined.
  ReadResult withoutIndex(IOException cause) {
    if (cause instanceof AbortedPageDamaged && !indexDamageReported) {
      indexDamageReported = true;
      LOG.error("{}: rejecting read_committed fetches: {}", state.name(), cause.getMessage());
    }
    return refused(cause);
  }

  ReadResult damaged(Damage damage) {
    return new ReadResult.Refused(
        new Refusal(ErrorCode.CORRUPT_MESSAGE, state.name() + ": " + damage));
  }

  private ReadResult refused(IOException cause) {
    return new ReadResult.Refused(
        new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, state.name() + ": " + cause.getMessage()));
  }
}
