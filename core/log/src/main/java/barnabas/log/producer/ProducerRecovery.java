package barnabas.log.producer;

import barnabas.log.file.BlockBuilder;
import barnabas.log.file.BlockFile;
import barnabas.log.file.BlockTable;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.LogTasks;
import barnabas.log.file.SegmentEpochs;
import barnabas.log.file.SegmentExtent;
import barnabas.log.file.SegmentFile;
import barnabas.log.file.SegmentScan;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recovers a log's producer state at an offset. It uses the snapshot at that offset, or an older
/// snapshot and the batches after that snapshot. Without a usable snapshot, it begins with
/// `deleted-producers` and replays all batches. For use inside a disk task.
public final class ProducerRecovery {

  private static final Logger LOG = LoggerFactory.getLogger(ProducerRecovery.class);

  private final Folder folder;
  private final LogId log;
  private final LogMetadata facts;
  private final EpochHistory epochs;

  /// Whether a replay has needed the file `deleted-producers`, and could not read that file.
  private boolean lacksDeleted;

  /// @param epochs which epochs wrote the log
  public ProducerRecovery(Folder folder, LogId log, LogMetadata facts, EpochHistory epochs) {
    this.folder = folder;
    this.log = log;
    this.facts = facts;
    this.epochs = epochs;
  }

  /// @param offset at which the states are wanted
  /// @param firstOffset the base offset of the log's first segment
  /// @param snapshots the offsets of the log's snapshots
  /// @param segments the log's segments
  /// @param checkpointed whether a checkpoint has stored a snapshot at the offset
  public ProducerStates at(
      long offset,
      long firstOffset,
      SortedSet<Long> snapshots,
      List<SegmentExtent> segments,
      boolean checkpointed)
      throws IOException {
    long startOffset = facts.startOffset();
    for (long from : snapshots.tailSet(firstOffset).reversed()) {
      @Nullable ProducerStates states = from > offset ? null : snapshot(from, segments);
      if (states != null) {
        replay(states, from, offset, segments);
        return states;
      }
    }
    long replayedFrom = Math.min(firstOffset, startOffset);
    ProducerStates deleted =
        startOffset == 0 ? null : ProducerFiles.read(folder, log, replayedFrom);
    // The file is written before the start offset, so after a crash the file may be ahead.
    ProducerStates states = deleted == null ? new ProducerStates() : deleted.before(startOffset);
    // Release 0.3 keeps the producers of deleted batches only in the checkpoint's snapshot.
    lacksDeleted =
        deleted == null
            && replayedFrom > 0
            && (checkpointed || ProducerFiles.areExpected(folder, log, facts));
    if (lacksDeleted) {
      states.missed(0, replayedFrom);
    }
    if (firstOffset > startOffset && offset > startOffset) {
      states.lostFrom(startOffset);
      states.missed(startOffset, Math.min(firstOffset, offset));
    }
    replay(
        states, segments.isEmpty() ? offset : segments.getFirst().baseOffset(), offset, segments);
    return states;
  }

  /// Reconciles the producer state at the log's end with `deleted-producers`. If that file is
  /// unusable, it is rewritten now, since a later repair or truncation may delete the snapshots
  /// that still have its producers.
  ///
  /// @return the log's metadata, with the current [LogMetadata#hasDeletedProducers]
  public LogMetadata finish(ProducerStates states) throws IOException {
    long startOffset = facts.startOffset();
    if (!lacksDeleted) {
      ProducerFiles.complete(folder, log, facts, states);
    }
    boolean hasDeleted =
        startOffset > 0
            && (ProducerFiles.read(folder, log, startOffset) != null || replaceDeleted(states));
    LogMetadata current = facts.withDeletedProducers(hasDeleted);
    if (hasDeleted != facts.hasDeletedProducers()) {
      try {
        current.store(folder, log);
      } catch (IOException cause) {
        LogTasks.full(cause);
        LOG.warn("log {}: the disk is too full to update {}", log, LogFiles.METADATA);
      }
    }
    return current;
  }

  /// Returns whether the log has deleted producers.
  private boolean replaceDeleted(ProducerStates states) throws IOException {
    ByteBuffer content = ProducerSnapshot.before(facts.startOffset(), states);
    if (!ProducerFiles.storeAtStart(folder, log, content)) {
      LOG.warn("log {}: the disk is too full to replace {}", log, ProducerFiles.DELETED);
    }
    return content.hasRemaining();
  }

  /// A snapshot is valid only with all the files of aborted transactions that it names.
  private @Nullable ProducerStates snapshot(long offset, List<SegmentExtent> segments)
      throws IOException {
    ProducerStates states = ProducerSnapshot.read(folder, log, offset);
    if (states == null) {
      return null;
    }
    states
        .ended()
        .forgetAbortedBefore(segments.isEmpty() ? offset : segments.getFirst().baseOffset());
    try {
      states.ended().aborted().check(folder, log);
      return states;
    } catch (AbortedPageDamaged _) {
      LOG.warn("log {}: rebuilding a damaged or missing file of aborted transactions", log);
      return null;
    }
  }

  private void replay(ProducerStates states, long from, long to, List<SegmentExtent> segments)
      throws IOException {
    ProducerReplay replay = new ProducerReplay(folder, log, states, facts.startOffset(), from);
    for (SegmentExtent segment : segments) {
      if (segment.nextOffset() > from && segment.baseOffset() < to) {
        replay(replay, from, to, segment);
      }
    }
    replay.reach(to);
  }

  private void replay(ProducerReplay replay, long from, long to, SegmentExtent segment)
      throws IOException {
    try (SegmentFile file = SegmentFile.open(folder, log, segment.baseOffset())) {
      BlockBuilder blocks =
          new BlockBuilder(log, segment.baseOffset(), blocksBefore(from, segment));
      SegmentScan scan =
          new SegmentScan(
              file,
              segment.baseOffset(),
              segment.size(),
              blocks,
              new SegmentEpochs(folder, log, epochs, to));
      scan.run(
          segment.nextOffset(),
          batch -> {
            if (batch.baseOffset() >= from && batch.baseOffset() < to) {
              replay.apply(batch, scan);
            }
          });
    }
  }

  /// The blocks of a segment that need not be read.
  private BlockTable blocksBefore(long offset, SegmentExtent segment) throws IOException {
    if (offset <= segment.baseOffset()) {
      return new BlockTable();
    }
    BlockTable known = BlockFile.read(folder, log, segment.baseOffset(), segment.size());
    return known.first(known.holding((int) (offset - segment.baseOffset())));
  }
}
