package barnabas.log.compaction;

import barnabas.log.LogEnvironment;
import barnabas.log.PartitionLog;
import barnabas.log.Segment;
import barnabas.log.SegmentedLog;
import barnabas.log.Segments;
import barnabas.log.file.CompactedFile;
import barnabas.log.file.Damage;
import barnabas.log.file.PurgedFile;
import barnabas.log.file.SegmentSwap;
import barnabas.log.producer.AbortedPageDamaged;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One compaction pass over a log. A [KeySearch] finds the superseded records; then, from the start
/// of the log, groups of adjacent segments are copied without them and swapped in; finally the
/// progress is stored. Owned by the log's loop.
///
/// Older segments are replaced first, so a record is removed only after all the records that it
/// superseded. The pass is aborted if the log is closed or truncated, the disk is full or the
/// directory stops. Completed swaps remain, and a later pass redoes the rest.
public final class CompactionPass {

  private static final Logger LOG = LoggerFactory.getLogger(CompactionPass.class);

  private static final long NANOS_PER_MS = 1_000_000;

  private final PartitionLog log;
  private final SegmentedLog files;
  private final LogEnvironment environment;
  private final Segments segments;
  private final LogCompaction.Scope scope;
  private final CompactorSettings settings;
  private final long[] remembered;
  private final long compactedTo;
  private final AbortedBatches aborted;
  private final Consumer<End> ended;
  private final int generation;
  private final long beganNanos;
  private final ThrottledTasks tasks;
  private final HeldSegments held;
  private final KeySearch search;

  private @Nullable Superseded superseded;
  private @Nullable BatchCompaction compaction;
  private @Nullable SegmentCopy copying;
  private long copiedTo;
  private long bytesBefore;
  private long bytesAfter;
  private boolean stopping;
  private Runnable endRemoval = () -> {};

  /// @param remembered base offsets of the batches that the producer state refers to, ascending
  /// @param compactedTo the end of the range that earlier passes compacted
  CompactionPass(
      PartitionLog log,
      SegmentedLog files,
      LogCompaction.Scope scope,
      CompactorSettings settings,
      long[] remembered,
      long compactedTo,
      Consumer<End> ended) {
    this.log = log;
    this.files = files;
    this.environment = files.environment();
    this.segments = files.segments();
    this.scope = scope;
    this.settings = settings;
    this.remembered = remembered;
    this.compactedTo = compactedTo;
    this.aborted = new AbortedBatches(log.id(), log.producers().ended().aborted());
    this.ended = ended;
    this.generation = files.metadata().generation();
    this.beganNanos = environment.loop().nanos();
    this.tasks =
        new ThrottledTasks(
            log.id(), environment, settings, this::isVoid, this::giveUp, this::failed);
    this.held = new HeldSegments(segments);
    this.search =
        new KeySearch(
            log.id(), segments, scope, settings, tasks, new Holding(), aborted, this::compact);
    this.copiedTo = segments.first().baseOffset();
  }

  /// The result of a pass.
  ///
  /// @param state the new compaction progress, if the pass completed
  public record End(
      Kind kind, CompactedFile.Content state, long bytesBefore, long bytesAfter, long nanos) {
    public static final End NOTHING =
        new End(Kind.GIVEN_UP, CompactedFile.Content.nothing(0), 0, 0, 0);

    /// The way in which the pass ended.
    public enum Kind {
      DONE,
      /// Nothing is wrong with the log.
      GIVEN_UP,
      /// The disk is full.
      NO_ROOM,
      /// Something in the log can't be read.
      DAMAGED
    }
  }

  void start() {
    files.freeBefore(
        scope.to(),
        Outcome.of(
            freed -> {
              if (freed) {
                tasks.rested(this::prepareSnapshots);
              } else {
                environment.directory().checkpointSoon();
                end(End.Kind.GIVEN_UP);
              }
            },
            this::failed));
  }

  private void prepareSnapshots() {
    tasks.inLogLane(
        folder -> {
          ProducerSnapshot.beforeCompaction(folder, log.id(), compactedTo, scope.to());
          return true;
        },
        _ -> search.start());
  }

  /// See [BatchCompaction#heldOffset].
  long heldOffset() {
    return compaction == null ? Long.MAX_VALUE : compaction.heldOffset();
  }

  /// Ends as soon as it can.
  void stop() {
    stopping = true;
  }

  private void compact(Superseded found) {
    long deleteRetentionMs = log.settings().compaction().deleteRetentionMs();
    BatchCompaction made =
        new BatchCompaction(
            found,
            environment.trustedWallMs(),
            deleteRetentionMs,
            remembered,
            compactedTo,
            files.fullyReplicatedOffset(),
            files.tombstoneHold());
    superseded = found;
    compaction = made;
    copyNext(made);
  }

  private void copyNext(BatchCompaction by) {
    List<Segment> group =
        worthMerging(segments.neighbours(copiedTo, mappedTo(), log.settings().segmentBytes()));
    if (group.isEmpty()) {
      finish(by);
      return;
    }
    hold(
        group,
        sources -> {
          SegmentCopy copy = new SegmentCopy(log.id(), sources, by, aborted);
          copying = copy;
          copy(group, copy, by);
        });
  }

  /// A large segment is not rewritten just to merge small ones into it. This keeps the total cost
  /// of merging proportional to the appended data.
  private static List<Segment> worthMerging(List<Segment> group) {
    long bytesBehind = bytes(group) - (group.isEmpty() ? 0 : group.getFirst().size());
    boolean small = group.size() > 1 && bytesBehind < group.getFirst().size() / 2;
    return small ? group.subList(0, 1) : group;
  }

  private long mappedTo() {
    return superseded == null ? scope.from() : superseded.mappedTo();
  }

  private void copy(List<Segment> group, SegmentCopy copy, BatchCompaction by) {
    long before = copy.bytesMoved();
    tasks.piece(
        folder -> copy.run(folder, settings.pieceBytes()),
        over -> {
          tasks.moved(copy.bytesMoved() - before);
          if (!over) {
            tasks.rested(() -> copy(group, copy, by));
          } else if (copy.changed()) {
            notePurged(by, () -> replace(group, copy, by));
          } else {
            copied(group, bytes(group), by);
          }
        });
  }

  /// Durably raises the purged offset before tombstones or markers are removed.
  private void notePurged(BatchCompaction by, Runnable then) {
    long offset = by.purgedOffset();
    if (offset <= log.purgedOffset()) {
      then.run();
      return;
    } else if (by.conflictsWith(files.tombstoneHold())) {
      giveUp();
      return;
    }
    endRemoval = files.beginRemoval();
    tasks.inLogLane(
        folder -> PurgedFile.raise(folder, log.id(), offset),
        stored -> {
          log.notePurged(stored);
          endRemoval.run();
          then.run();
        });
  }

  private void replace(List<Segment> group, SegmentCopy copy, BatchCompaction by) {
    files
        .replacement(group, copy.extent(), copy.times())
        .run(
            outcome -> {
              switch (outcome) {
                case DONE -> copied(group, copy.extent().size(), by);
                case VOID -> giveUp();
                case NO_ROOM -> giveUp(End.Kind.NO_ROOM);
              }
            },
            cause -> {
              copying = null;
              files.diskFailed(cause);
              end(End.Kind.GIVEN_UP);
            });
  }

  private void copied(List<Segment> group, long bytes, BatchCompaction by) {
    bytesBefore += bytes(group);
    bytesAfter += bytes;
    copiedTo = group.getLast().nextOffset();
    copying = null;
    held.release();
    tasks.rested(() -> copyNext(by));
  }

  private static long bytes(List<Segment> group) {
    return group.stream().mapToLong(Segment::size).sum();
  }

  private void finish(BatchCompaction by) {
    // The held offset is not persisted, so this forces one more pass after a restart.
    CompactedFile.Content done =
        by.heldOffset() == Long.MAX_VALUE
            ? reached(by)
            : new CompactedFile.Content(generation, mappedTo(), 0);
    tasks.inLogLane(
        folder -> {
          CompactedFile.store(folder, log.id(), done);
          return done;
        },
        _ -> {
          report(by);
          end(End.Kind.DONE);
        });
  }

  /// Opens segments and keeps them readable until they are released.
  private void hold(List<Segment> group, Consumer<List<SegmentCopy.Source>> then) {
    held.hold(
        group,
        sources -> {
          if (isVoid()) {
            giveUp();
          } else {
            then.accept(sources);
          }
        },
        cause -> giveUp(notHeld(cause)));
  }

  private End.Kind notHeld(@Nullable IOException cause) {
    if (cause == null || log.isClosed()) {
      return End.Kind.GIVEN_UP;
    }
    return ResourceExhaustion.causedBy(cause) ? End.Kind.NO_ROOM : End.Kind.DAMAGED;
  }

  private boolean isVoid() {
    return stopping || log.isClosed() || wasCut() || log.settings().compaction().remote();
  }

  /// If so, its files may be missing without a disk failure.
  private boolean wasCut() {
    return !log.acceptsAppends() || files.metadata().generation() != generation;
  }

  private void failed(IOException cause) {
    if (!isVoid() && search.overcomes(cause)) {
      LOG.info(
          "{}: {}; compacting only as many keys as fit in memory",
          log.name(),
          ResourceExhaustion.describe(cause));
    } else if (wasCut()) {
      LOG.debug("{}: compaction pass aborted", log.name(), cause);
      giveUp();
    } else if (cause instanceof AbortedPageDamaged
        && (isVoid() || !aborted.isPartOf(log.producers().ended().aborted()))) {
      giveUp();
    } else if (cause instanceof SegmentDamaged || cause instanceof AbortedPageDamaged) {
      LOG.warn("{} can't be compacted: {}", log.name(), cause.getMessage());
      if (cause instanceof SegmentDamaged damaged && damaged.offset >= 0) {
        files
            .repairAccess()
            .found(new Damage(damaged.offset, damaged.offset + 1, "compaction cannot read them"));
      }
      giveUp(End.Kind.DAMAGED);
    } else if (ResourceExhaustion.causedBy(cause) || log.isClosed()) {
      LOG.info("{}: compaction postponed: {}", log.name(), cause.getMessage());
      giveUp(log.isClosed() ? End.Kind.GIVEN_UP : End.Kind.NO_ROOM);
    } else {
      files.diskFailed(cause);
      end(End.Kind.GIVEN_UP);
    }
  }

  private void giveUp() {
    giveUp(End.Kind.GIVEN_UP);
  }

  /// Discards the unfinished copy and ends the pass.
  private void giveUp(End.Kind kind) {
    SegmentCopy copy = copying;
    copying = null;
    if (copy != null) {
      copy.close();
    }
    if (copy == null || log.isClosed()) {
      end(kind);
      return;
    }
    long base = copy.extent().baseOffset();
    tasks.piece(
        folder -> {
          SegmentSwap.discard(folder, log.id(), base);
          return base;
        },
        Outcome.of(
            _ -> end(kind),
            cause -> {
              files.diskFailed(cause);
              end(kind);
            }));
  }

  private void end(End.Kind kind) {
    endRemoval.run();
    held.release();
    search.close();
    long nanos = environment.loop().nanos() - beganNanos;
    CompactedFile.Content state =
        compaction == null ? CompactedFile.Content.nothing(generation) : reached(compaction);
    ended.accept(new End(kind, state, bytesBefore, bytesAfter, nanos));
  }

  /// The compaction progress to store when the pass completes.
  private CompactedFile.Content reached(BatchCompaction by) {
    return new CompactedFile.Content(generation, mappedTo(), by.tombstonesGoMs());
  }

  private void report(BatchCompaction by) {
    LOG.info(
        "{}: compacted offsets {} to {}: {} bytes reduced to {} ({}%), {} of {} records"
            + " retained, {} keys, in {} ms",
        log.name(),
        scope.from(),
        mappedTo(),
        bytesBefore,
        bytesAfter,
        bytesBefore == 0 ? 100 : bytesAfter * 100 / bytesBefore,
        by.recordsKept(),
        by.recordsSeen(),
        superseded == null ? 0 : superseded.keys(),
        (environment.loop().nanos() - beganNanos) / NANOS_PER_MS);
  }

  /// Lets the key search keep segments open through this pass.
  private final class Holding implements KeySearch.Holder {

    @Override
    public void hold(List<Segment> group, Consumer<List<SegmentCopy.Source>> then) {
      CompactionPass.this.hold(group, then);
    }

    @Override
    public void release() {
      held.release();
    }
  }
}
