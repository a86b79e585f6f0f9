package barnabas.log;

import barnabas.log.file.BlockFile;
import barnabas.log.file.BlockTable;
import barnabas.log.file.ChecksummedFile;
import barnabas.log.file.CompactedFile;
import barnabas.log.file.FileChunk;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.PurgedFile;
import barnabas.log.file.RecoveryPoint;
import barnabas.log.file.SegmentExtent;
import barnabas.log.file.SyncBatch;
import barnabas.log.producer.AbortedIndex;
import barnabas.log.producer.ProducerFiles;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.log.recovery.LogCut;
import barnabas.log.recovery.LogRebuild;
import barnabas.log.recovery.LogTruncation;
import barnabas.log.recovery.RecoveredLog;
import barnabas.world.Disk;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The operations that a move to another log directory performs on a log: read its files in chunks,
/// pause it, and switch it to the copy. Owned by the log's loop.
///
/// The switch reopens the log from the copy, as if truncated at its end. So references stay valid,
/// and nothing is written to the old directory, which may be full.
public final class MoveAccess {
  private static final int PIECES_MAX = 32;

  private final LogState state;
  private final Segments segments;
  private final AppendQueue queue;
  private final SegmentRoller roller;
  private final CheckpointSnapshots snapshots;
  private final LogChanges changes;
  private final LogMaintenance sweep;
  private final LogEnvironment environment;
  private final CopyProgress progress = new CopyProgress();

  /// Whether this move has exclusive access to the log's files.
  private boolean exclusive;

  private boolean ended;

  MoveAccess(
      LogState state,
      Segments segments,
      AppendQueue queue,
      SegmentRoller roller,
      CheckpointSnapshots captures,
      LogChanges changes,
      LogMaintenance sweep,
      LogEnvironment environment) {
    this.state = state;
    this.segments = segments;
    this.queue = queue;
    this.roller = roller;
    this.snapshots = captures;
    this.changes = changes;
    this.sweep = sweep;
    this.environment = environment;
    segments.copying(progress);
  }

  /// Bytes of the log's segments that were read for the copy.
  public long copiedBytes() {
    return segments.list().stream().mapToLong(each -> progress.of(each).bytes()).sum();
  }

  /// The approximate number of offsets that the copy lacks.
  public long offsetLag() {
    long lag = 0;
    for (Segment each : segments.list()) {
      int left = each.size() - progress.of(each).bytes();
      lag +=
          left == 0 ? 0 : Math.ceilDiv((each.nextOffset() - each.baseOffset()) * left, each.size());
    }
    return lag;
  }

  /// The base offsets of the log's segments.
  public Set<Long> bases() {
    return segments.list().stream()
        .map(Segment::baseOffset)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Reads the next chunks of the segments and their block files; empty if the copy has caught up.
  /// They count as copied from now on.
  public void read(int bytesMax, Outcome<List<FileChunk>> outcome) {
    read(bytesMax, this::plan, outcome);
  }

  /// Rereads copied chunks for comparison with the copy; empty if none is left. They count as
  /// verified from now on.
  public void readAgain(int bytesMax, Outcome<List<FileChunk>> outcome) {
    read(bytesMax, this::planAgain, outcome);
  }

  /// Bytes that are copied and not verified.
  public long unverifiedBytes() {
    return segments.list().stream()
        .map(progress::of)
        .mapToLong(copied -> copied.bytes() - copied.verifiedBytes())
        .sum();
  }

  /// Producers wait while the log is paused.
  public Disk.Priority priority() {
    return exclusive ? Disk.Priority.FOREGROUND : Disk.Priority.BACKGROUND;
  }

  /// Plans the next reads of a segment, and returns the number of segment bytes they cover.
  private interface Planner {
    int plan(Segment segment, int bytesMax, List<Disk.Task<FileChunk>> reads);
  }

  private void read(int bytesMax, Planner planner, Outcome<List<FileChunk>> outcome) {
    // In the lane in which retention deletes segments.
    int lane = state.id().lane();
    if (exclusive) {
      environment.run(lane, nextPieces(bytesMax, planner), outcome);
    } else {
      queue.flush(
          () ->
              segments.runByName(lane, () -> priority().of(nextPieces(bytesMax, planner)), outcome),
          outcome);
    }
  }

  private Disk.Task<List<FileChunk>> nextPieces(int bytesMax, Planner planner) {
    List<Disk.Task<FileChunk>> reads = new ArrayList<>();
    int left = bytesMax;
    for (Segment segment : segments.list()) {
      if (left > 0 && reads.size() < PIECES_MAX) {
        left -= planner.plan(segment, left, reads);
      }
    }
    return folder -> {
      List<FileChunk> pieces = new ArrayList<>();
      for (Disk.Task<FileChunk> read : reads) {
        pieces.add(read.run(folder));
      }
      return pieces;
    };
  }

  private int planAgain(Segment segment, int bytesMax, List<Disk.Task<FileChunk>> reads) {
    CopyProgress.Copied copied = progress.of(segment);
    int from = copied.verifiedBytes();
    int to = from + Math.min(copied.bytes() - from, bytesMax);
    if (to > from) {
      reads.add(
          folder -> FileChunk.readSegment(folder, state.id(), segment.baseOffset(), from, to));
      progress.note(segment, new CopyProgress.Copied(copied.bytes(), copied.whole(), to));
    }
    return to - from;
  }

  private int plan(Segment segment, int bytesMax, List<Disk.Task<FileChunk>> reads) {
    if (progress.of(segment).whole()) {
      return 0;
    }
    int from = progress.of(segment).bytes();
    int to = from + Math.clamp((long) queue.storedBytes(segment) - from, 0, bytesMax);
    boolean whole = to == segment.size() && (exclusive || isSealed(segment));
    if (to > from || whole) {
      reads.add(
          folder -> FileChunk.readSegment(folder, state.id(), segment.baseOffset(), from, to));
      progress.note(
          segment, new CopyProgress.Copied(to, whole, progress.of(segment).verifiedBytes()));
    }
    if (whole) {
      planBlocks(segment, reads);
    }
    return to - from;
  }

  private boolean isSealed(Segment segment) {
    return segment != segments.active() && !roller.isSealing(segment);
  }

  /// Includes the entries that are only in memory; otherwise the copy would have to be scanned.
  private void planBlocks(Segment segment, List<Disk.Task<FileChunk>> reads) {
    String path = LogFiles.blocks(state.id(), segment.baseOffset());
    reads.add(folder -> FileChunk.read(folder, path, 0, Integer.MAX_VALUE));
    if (segment.isOpen()) {
      BlockTable table = segment.blocks().table();
      ByteBuffer entries = BlockFile.unstored(state.id(), segment.baseOffset(), table);
      var unstored = new FileChunk(path, table.storedCount() * BlockFile.ENTRY_BYTES, entries);
      reads.add(_ -> unstored);
    }
  }

  /// Rejects appends until [#end].
  ///
  /// @param paused runs once the files have stopped changing; never if the log is closed first
  public void pause(Runnable paused) {
    state.switching(true);
    queue.whenIdle(
        () ->
            changes.hold(
                () -> {
                  if (ended) {
                    changes.release();
                  } else {
                    exclusive = true;
                    paused.run();
                  }
                }));
  }

  /// A task that syncs the paused log, so that recovery can use either folder. It returns the paths
  /// of the small files that must be copied besides the segments.
  public Disk.Task<List<String>> departure() {
    requireExclusive();
    LogId log = state.id();
    long syncedBefore = snapshots.checkpointed().point().segmentBase();
    return folder -> {
      List<String> paths = new ArrayList<>();
      try (SyncBatch syncs = new SyncBatch(folder)) {
        for (String name : folder.list(log.folderName())) {
          String path = log.folderName() + "/" + name;
          if (LogFiles.segmentBase(name) >= syncedBefore) {
            syncs.open(path);
          } else if (isCopiedAsItIs(name)) {
            paths.add(path);
          }
        }
        syncs.sync();
      }
      return paths;
    };
  }

  private static boolean isCopiedAsItIs(String name) {
    return ProducerFiles.includes(name)
        || name.equals(CompactedFile.NAME)
        || name.equals(PurgedFile.NAME);
  }

  /// A task that turns the copied files into a log.
  ///
  /// @param journalFloor the floor in the new directory's journal
  public LogRebuild arrival(long journalFloor) {
    requireExclusive();
    LogId log = state.id();
    long end = state.offsets().end();
    AbortedIndex aborted = state.producers().ended().aborted();
    ByteBuffer producers = ProducerSnapshot.encode(ChecksummedFile.VERSION, end, state.producers());
    var cut =
        new LogCut(
            log,
            state.metadata(),
            RecoveryPoint.start(end),
            Long.MAX_VALUE,
            journalFloor,
            state.epochs().entries());
    var truncation = new LogTruncation(cut, segments.extents(), 0);
    return folder -> {
      if (!aborted.store(folder, log)) {
        throw new IOException("no space left for aborted transactions");
      }
      ChecksummedFile.write(folder, LogFiles.producers(log, end), producers);
      return truncation.run(folder);
    };
  }

  /// The segments that are shorter in the copy than in the log: their sizes in the copy, by path.
  public Map<String, Integer> shortIn(RecoveredLog copy) {
    requireExclusive();
    Map<Long, Integer> copied = new TreeMap<>();
    copy.segments().forEach(each -> copied.put(each.baseOffset(), each.size()));
    Map<String, Integer> shorter = new TreeMap<>();
    for (SegmentExtent own : segments.extents()) {
      int bytes = copied.getOrDefault(own.baseOffset(), 0);
      if (bytes < own.size() && own.nextOffset() > state.offsets().start()) {
        shorter.put(LogFiles.segment(state.id(), own.baseOffset()), bytes);
      }
    }
    return shorter;
  }

  /// Switches the paused log to the copy, in the directory of `target`.
  public void adopt(RecoveredLog copy, LogEnvironment target) {
    requireExclusive();
    segments.list().forEach(segments::erase);
    environment.moveTo(target);
    changes.adopt(copy);
  }

  /// Resumes the log, in whichever directory it is now.
  public void end() {
    ended = true;
    segments.copying(null);
    if (!state.isSwitching()) {
      return;
    }
    if (exclusive) {
      exclusive = false;
      changes.release();
    }
    state.switching(false);
    if (!state.isClosed()) {
      sweep.storePurgedIfDue();
      state.listener().switchEnded();
      snapshots.advance();
    }
  }

  private void requireExclusive() {
    if (!exclusive) {
      throw new IllegalStateException("log " + state.id() + " is not paused");
    }
  }
}
