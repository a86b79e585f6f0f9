package barnabas.log.recovery;

import barnabas.log.file.Checkpoint;
import barnabas.log.file.ChecksummedFile;
import barnabas.log.file.FutureFolder;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.LogTasks;
import barnabas.log.file.RecoveryPoint;
import barnabas.log.file.SegmentSwap;
import barnabas.log.file.SyncBatch;
import barnabas.log.journal.JournalFormat;
import barnabas.log.journal.JournalFrame;
import barnabas.log.journal.JournalReplay;
import barnabas.log.journal.JournalSettings;
import barnabas.log.journal.JournalStart;
import barnabas.log.recovery.LogRecovery.Evidence;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recovers a log directory: replays the journal into the segment files, recovers and syncs each
/// log from its recovery point, and writes a checkpoint. Only then is the journal reset, so
/// recovery can be interrupted at any point and repeated. Runs in a disk task.
public final class DirectoryRecovery {

  private static final Logger LOG = LoggerFactory.getLogger(DirectoryRecovery.class);

  private final Folder folder;
  private final JournalSettings settings;
  private final long journalRunId;
  private Map<LogId, Checkpoint.Entry> checkpoint = Map.of();
  private final Map<LogId, Known> known = new TreeMap<>();
  private final List<LogId> futures = new ArrayList<>();
  private final ReplayedWrites writes;

  /// Whether a partly written checkpoint file exists, which the next checkpoint replaces.
  private boolean checkpointUnfinished;

  public DirectoryRecovery(Folder folder, JournalSettings settings, long journalRunId) {
    this.folder = folder;
    this.writes = new ReplayedWrites(folder);
    this.settings = settings;
    this.journalRunId = journalRunId;
  }

  /// The result of recovery.
  ///
  /// @param clean whether the last shutdown was clean
  /// @param futures the logs that were being moved to this directory
  /// @param checkpointed the logs that may have an entry in the stored checkpoint
  public record Recovered(
      JournalStart journal,
      boolean clean,
      Map<LogId, RecoveredLog> logs,
      List<LogId> futures,
      Set<LogId> checkpointed) {}

  public Recovered run() throws IOException {
    boolean clean = Checkpoint.takeCleanMark(folder);
    // The replay may need this space.
    LogTasks.deleteIfThere(folder, LogFiles.RESERVE);
    @Nullable Map<LogId, Checkpoint.Entry> stored = Checkpoint.read(folder);
    checkpoint = stored == null ? Map.of() : stored;
    boolean pointsLost = stored == null && folder.exists(Checkpoint.NAME);
    findLogs();
    if (!clean && !known.isEmpty() && !folder.exists(JournalFormat.FILE)) {
      LOG.error("the journal is gone: records not yet synced to their segment files are lost");
    }
    JournalReplay replay = JournalReplay.open(folder, settings, 1 + highestFloor());
    replay.forEach(this::replay);
    writes.finish();
    replay.damages().forEach(damage -> LOG.error("the journal is damaged: {}", damage));
    boolean stopped = clean && replay.clean();
    Map<LogId, RecoveredLog> logs = recover(stopped, pointsLost);
    Map<LogId, Checkpoint.Entry> now = new TreeMap<>();
    logs.forEach((log, recovered) -> now.put(log, recovered.checkpoint()));
    Set<LogId> checkpointed = new TreeSet<>(now.keySet());
    if ((checkpointUnfinished || !now.equals(checkpoint))
        && !LogTasks.storeCheckpoint(folder, now)) {
      LOG.warn("no space for a checkpoint: the next startup will scan some logs again");
      checkpointed.addAll(checkpoint.keySet());
      // A folder that a move has just renamed may be about to become the only copy of its log.
      folder.sync("");
    }
    return new Recovered(
        replay.finish(journalRunId, highestFloor()),
        stopped,
        logs,
        List.copyOf(futures),
        checkpointed);
  }

  private Map<LogId, RecoveredLog> recover(boolean stopped, boolean pointsLost) throws IOException {
    Map<LogId, RecoveredLog> logs = new TreeMap<>();
    try (SyncBatch syncs = new SyncBatch(folder)) {
      for (Map.Entry<LogId, Known> each : known.entrySet()) {
        LogId log = each.getKey();
        Known files = each.getValue();
        List<String> names = SegmentSwap.recover(folder, log);
        boolean unknown = pointsLost && (stopped || files.durableEnd == 0);
        Evidence evidence = new Evidence(files.durableEnd, stopped, unknown);
        logs.put(
            log,
            new LogRecovery(folder, log, syncs)
                .run(names, files.metadata, checkpoint.get(log), evidence));
      }
      syncs.sync();
    }
    return logs;
  }

  private void findLogs() throws IOException {
    for (String name : folder.list("")) {
      checkpointUnfinished |= name.equals(Checkpoint.NAME + ChecksummedFile.UNFINISHED);
      LogId future = FutureFolder.logOf(name);
      if (future != null) {
        futures.add(future);
      } else if (name.endsWith(LogFiles.DELETED_SUFFIX)) {
        // Otherwise a power failure could restore its old name.
        folder.sync("");
        LogTasks.deleteFolder(folder, name);
      } else if (LogId.isFolderName(name)) {
        LogId log = LogId.ofFolder(name);
        Known files = known(log);
        if (files.metadata == null && isUnfinished(name)) {
          LogTasks.deleteFolder(folder, name);
        } else {
          known.put(log, files);
        }
      }
    }
  }

  /// Whether a log's creation was interrupted before anything could be appended.
  private boolean isUnfinished(String name) throws IOException {
    if (folder.exists(name + "/" + LogFiles.METADATA)) {
      return false;
    }
    for (String file : folder.list(name)) {
      if (LogFiles.segmentBase(file) != 0 && !file.endsWith(ChecksummedFile.UNFINISHED)) {
        return false;
      }
      if (LogFiles.segmentBase(file) == 0 && LogTasks.sizeOf(folder, name + "/" + file) > 0) {
        return false;
      }
    }
    return true;
  }

  /// Combines a log's metadata with its checkpoint entry.
  private Known known(LogId log) throws IOException {
    LogMetadata.@Nullable Stored facts = LogMetadata.read(folder, log);
    Checkpoint.@Nullable Entry entry = checkpoint.get(log);
    if (facts == null) {
      return new Known(null, 0, entry != null ? entry.point() : RecoveryPoint.start(0));
    }
    RecoveryPoint point =
        entry != null && entry.generation() == facts.facts().generation()
            ? entry.point()
            : facts.facts().cut();
    return new Known(facts, facts.facts().journalFloor(), point);
  }

  /// The highest journal floor of all logs. Entries of earlier groups are invalid for some log,
  /// even in a new ring.
  private long highestFloor() {
    return known.values().stream().mapToLong(log -> log.journalFloor).max().orElse(0);
  }

  private void replay(JournalFrame frame, ByteBuffer payload) throws IOException {
    @Nullable Known log = known.get(frame.log());
    if (log == null || frame.group() < log.journalFloor) {
      return;
    }
    log.durableEnd = Math.max(log.durableEnd, frame.durableEnd());
    RecoveryPoint point = log.point;
    boolean covered =
        frame.segmentBaseOffset() < point.segmentBase()
            || frame.segmentBaseOffset() == point.segmentBase()
                && frame.position() + frame.length() <= point.position();
    if (!covered) {
      writes.write(
          LogFiles.segment(frame.log(), frame.segmentBaseOffset()), frame.position(), payload);
    }
  }

  /// The information available about a log before it is recovered.
  private static final class Known {
    private final LogMetadata.@Nullable Stored metadata;

    /// Entries of earlier journal groups don't count for it.
    private final long journalFloor;

    /// The journal isn't needed for the records before it.
    private final RecoveryPoint point;

    private long durableEnd;

    Known(LogMetadata.@Nullable Stored facts, long journalFloor, RecoveryPoint point) {
      this.metadata = facts;
      this.journalFloor = journalFloor;
      this.point = point;
    }
  }
}
