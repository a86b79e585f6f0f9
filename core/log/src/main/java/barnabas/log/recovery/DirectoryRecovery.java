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
import barnabas.log.file.SummaryFile;
import barnabas.log.file.SyncBatch;
import barnabas.log.journal.DamagedFrame;
import barnabas.log.journal.JournalDamage;
import barnabas.log.journal.JournalFormat;
import barnabas.log.journal.JournalFrame;
import barnabas.log.journal.JournalReplay;
import barnabas.log.journal.JournalSettings;
import barnabas.log.journal.JournalStart;
import barnabas.world.Folder;
import barnabas.world.Invariant;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recovers a log directory: replays the journal into the segment files, recovers and syncs each
/// loaded log from its recovery point, and writes a checkpoint. Unloaded logs are not opened. Only
/// then is the journal reset, so recovery can be interrupted at any point and repeated. Runs in a
/// disk task.
public final class DirectoryRecovery {

  private static final Logger LOG = LoggerFactory.getLogger(DirectoryRecovery.class);

  private final Folder folder;
  private final JournalSettings settings;
  private final long journalRunId;
  private Map<LogId, Checkpoint.Entry> checkpoint = Map.of();
  private final Map<LogId, Known> known = new TreeMap<>();
  private final List<LogId> futures = new ArrayList<>();
  private final ReplayedWrites writes;
  private final LostEnds lostEnds = new LostEnds();

  /// Whether a partly written checkpoint file exists, which the next checkpoint replaces.
  private boolean checkpointUnfinished;

  /// The synced frames that can't be read.
  private final Map<LogId, List<DamagedFrame>> damagedFrames = new TreeMap<>();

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
  /// @param slots the slots of the summaries by their number; null where one is free
  public record Recovered(
      JournalStart journal,
      boolean clean,
      Map<LogId, RecoveredLog> logs,
      List<LogId> futures,
      Set<LogId> checkpointed,
      List<SummaryFile.@Nullable Slot> slots,
      LostEnds lostEnds)
      implements Progress {}

  /// A finished recovery, or one that has a question.
  public sealed interface Progress {}

  /// A recovery that has found damaged frames, and continues in another disk task.
  public non-sealed interface Paused extends Progress {
    /// @param keepsOffsets the logs that keep the offsets of their damaged last frames as damage.
    ///   The others end before such a frame
    Recovered resume(Predicate<LogId> keepsOffsets) throws IOException;
  }

  public Progress run() throws IOException {
    boolean clean = Checkpoint.takeCleanMark(folder);
    // The replay may need this space.
    LogTasks.deleteIfThere(folder, LogFiles.RESERVE);
    @Nullable Map<LogId, Checkpoint.Entry> stored = Checkpoint.read(folder);
    checkpoint = stored == null ? Map.of() : stored;
    boolean checkpointLost = stored == null && Checkpoint.wasStored(folder);
    SummaryRecovery summaries = new SummaryRecovery(folder);
    findLogs(summaries);
    summaries.foldersListed(known.keySet(), lostEnds);
    for (Map.Entry<LogId, Checkpoint.Entry> each : checkpoint.entrySet()) {
      if (!known.containsKey(each.getKey()) && !folder.exists(each.getKey().folderName())) {
        lostEnds.addFolder(each.getKey(), each.getValue().durableEnd());
      }
    }
    if (!clean
        && !(known.isEmpty() && summaries.slots().isEmpty())
        && !folder.exists(JournalFormat.FILE)) {
      LOG.error("the journal is gone: records not yet synced to their segment files are lost");
      lostEnds.addToAll(Loss.END);
    }
    if (!clean && !known.isEmpty()) {
      LOG.info("recovering after an unclean shutdown (logs: {})", known.size());
    }
    long floor = Math.max(highestFloor(), summaries.highestFloor());
    JournalReplay replay = JournalReplay.open(folder, settings, 1 + floor);
    replay.forEach((frame, payload) -> replay(summaries, frame, payload));
    writes.finish();
    noteDamage(replay, clean);
    boolean pointsLost =
        checkpointLost || (stored == null && (clean || replay.followsCheckpoint()));
    Paused rest =
        keepsOffsets -> {
          damagedFrames.keySet().removeIf(keepsOffsets.negate());
          damagedFrames.values().forEach(all -> all.forEach(each -> summaries.lose(each.header())));
          return finish(summaries, replay, clean, checkpointLost, pointsLost, floor);
        };
    return damagedFrames.isEmpty() ? rest.resume(_ -> false) : rest;
  }

  private Recovered finish(
      SummaryRecovery summaries,
      JournalReplay replay,
      boolean clean,
      boolean checkpointLost,
      boolean pointsLost,
      long floor)
      throws IOException {
    boolean stopped = clean && replay.clean() && !summaries.wasOutdated();
    for (Map.Entry<LogId, Long> unpacked : summaries.finish(stopped).entrySet()) {
      Known files = known(unpacked.getKey(), summaries.foundFolder(unpacked.getKey()));
      files.durableEnd = unpacked.getValue();
      known.put(unpacked.getKey(), files);
    }
    Map<LogId, RecoveredLog> logs = recover(stopped, pointsLost, summaries.isDamaged());
    Map<LogId, Checkpoint.Entry> now = new TreeMap<>();
    logs.forEach((log, recovered) -> now.put(log, recovered.checkpoint()));
    Set<LogId> checkpointed = new TreeSet<>(now.keySet());
    if ((checkpointUnfinished || checkpointLost || !now.equals(checkpoint))
        && !LogTasks.storeCheckpoint(folder, now)) {
      LOG.warn("no space for a checkpoint: the next startup will scan some logs again");
      checkpointed.addAll(checkpoint.keySet());
      // A folder that a move has just renamed may be about to become the only copy of its log.
      folder.sync("");
    }
    return new Recovered(
        replay.finish(journalRunId, floor),
        stopped,
        logs,
        List.copyOf(futures),
        checkpointed,
        summaries.slots(),
        lostEnds);
  }

  /// @param clean whether the logs' own files have all records
  private void noteDamage(JournalReplay replay, boolean clean) {
    for (JournalDamage damage : replay.damages()) {
      LOG.error("the journal is damaged: {}", damage.message());
      if (!clean || !replay.clean()) {
        lostEnds.add(Loss.END, damage);
        for (DamagedFrame frame : damage.frames()) {
          damagedFrames.computeIfAbsent(frame.header().log(), _ -> new ArrayList<>()).add(frame);
        }
      }
    }
    replay.incomplete().forEach(each -> lostEnds.add(Loss.LAST_WRITE, each));
  }

  private Map<LogId, RecoveredLog> recover(boolean stopped, boolean pointsLost, boolean slotsLost)
      throws IOException {
    Invariant.check(writes.isFinished(), "the replay must be written before a scan", folder);
    Map<LogId, RecoveredLog> logs = new TreeMap<>();
    try (SyncBatch syncs = new SyncBatch(folder)) {
      for (Map.Entry<LogId, Known> each : known.entrySet()) {
        LogId log = each.getKey();
        Known files = each.getValue();
        List<String> names = SegmentSwap.recover(folder, log);
        boolean lost = pointsLost || (slotsLost && files.entry == null);
        boolean unknown = lost && (stopped || files.durableEnd == 0);
        List<DamagedFrame> damaged =
            damagedFrames.getOrDefault(log, List.of()).stream()
                .filter(frame -> frame.header().group() >= files.journalFloor)
                .toList();
        Evidence evidence = new Evidence(files.durableEnd, stopped, unknown, damaged);
        logs.put(
            log,
            new LogRecovery(folder, log, syncs).run(names, files.metadata, files.entry, evidence));
      }
      syncs.sync();
    }
    if (!stopped) {
      // A power cut must not restore a segment that an interrupted recovery or truncation deleted.
      folder.syncAll(List.of(), logs.keySet().stream().map(LogId::folderName).toList());
    }
    return logs;
  }

  private void findLogs(SummaryRecovery summaries) throws IOException {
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
        findLog(name, summaries);
      }
    }
  }

  private void findLog(String name, SummaryRecovery summaries) throws IOException {
    LogId log = LogId.ofFolder(name);
    SummaryFile.Slot slot = summaries.foundFolder(log);
    if (slot != null && slot.isSmall()) {
      // The log was about to leave the file of small logs, and is still whole there.
      LogTasks.deleteFolder(folder, LogTasks.retire(folder, log));
    } else if (slot == null || slot.loaded()) {
      Known files = known(log, slot);
      if (files.metadata == null && slot == null && isUnfinished(name)) {
        LogTasks.deleteFolder(folder, name);
      } else {
        known.put(log, files);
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
  private Known known(LogId log, SummaryFile.@Nullable Slot slot) throws IOException {
    LogMetadata.@Nullable Stored facts = LogMetadata.read(folder, log);
    Checkpoint.@Nullable Entry entry = checkpoint.get(log);
    if (slot != null && supersedes(slot.summary().entry(), entry, facts)) {
      entry = slot.summary().entry();
    }
    if (facts == null || facts.isOlderThan(entry)) {
      return new Known(null, entry, 0, entry != null ? entry.point() : RecoveryPoint.start(0));
    }
    RecoveryPoint point =
        entry != null && entry.generation() == facts.facts().generation()
            ? entry.point()
            : facts.facts().cut();
    return new Known(facts, entry, facts.facts().journalFloor(), point);
  }

  /// Whether the entry with which a log was loaded is still valid, and newer than the checkpoint's.
  private static boolean supersedes(
      Checkpoint.Entry loaded,
      Checkpoint.@Nullable Entry entry,
      LogMetadata.@Nullable Stored facts) {
    boolean valid =
        facts == null
            ? entry == null || entry.generation() <= loaded.generation()
            : loaded.generation() == facts.facts().generation()
                && loaded.point().segmentBase() >= facts.facts().cut().segmentBase();
    return valid
        && (entry == null
            || entry.generation() != loaded.generation()
            || entry.startOffset() < loaded.startOffset()
            || entry.durableEnd() < loaded.durableEnd()
            || entry.point().offset() < loaded.point().offset()
            || entry.point().segmentBase() < loaded.point().segmentBase());
  }

  /// The highest journal floor of all logs. Entries of earlier groups are invalid for some log,
  /// even in a new ring.
  private long highestFloor() {
    return known.values().stream().mapToLong(log -> log.journalFloor).max().orElse(0);
  }

  private void replay(SummaryRecovery summaries, JournalFrame frame, ByteBuffer payload)
      throws IOException {
    if (!known.containsKey(frame.log()) && summaries.isLoadedBy(frame)) {
      known.put(frame.log(), known(frame.log(), summaries.foundFolder(frame.log())));
    }
    @Nullable Known log = known.get(frame.log());
    if (log == null) {
      summaries.replay(frame, payload);
      return;
    }
    if (frame.group() < log.journalFloor) {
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
    private final Checkpoint.@Nullable Entry entry;

    /// Entries of earlier journal groups don't count for it.
    private final long journalFloor;

    /// The journal isn't needed for the records before it.
    private final RecoveryPoint point;

    private long durableEnd;

    Known(
        LogMetadata.@Nullable Stored facts,
        Checkpoint.@Nullable Entry entry,
        long journalFloor,
        RecoveryPoint point) {
      this.entry = entry;
      this.metadata = facts;
      this.journalFloor = journalFloor;
      this.point = point;
    }
  }
}
