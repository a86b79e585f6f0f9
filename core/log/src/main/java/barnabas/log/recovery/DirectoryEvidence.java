package barnabas.log.recovery;

import barnabas.log.file.Checkpoint;
import barnabas.log.file.ChecksummedFile;
import barnabas.log.file.FutureFolder;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.LogTasks;
import barnabas.log.file.RecoveryPoint;
import barnabas.log.file.SummaryFile;
import barnabas.log.journal.JournalDamage;
import barnabas.log.journal.JournalFormat;
import barnabas.log.journal.JournalFrame;
import barnabas.log.journal.JournalReplay;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/// Reads what a log directory says about its logs, and gives the [LogEvidence] of each loaded log.
/// It changes no file, so `barnabas log inspect` can use it and see what a broker's start would
/// see. Owned by one disk task.
///
/// The constructor reads the small files. The caller then passes each frame of the journal to
/// [#add], and ends with [#journalEnded]. A file with a fixed name is read in the constructor;
/// folders, whose names vary, are recognized in [#sortNames].
final class DirectoryEvidence {

  private final Folder folder;
  private final Logger logger;
  private final boolean markedClean;
  private final boolean hadCheckpoint;
  private final @Nullable Map<LogId, Checkpoint.Entry> checkpoint;
  private final SummaryRecovery summaries;
  private final Map<LogId, LoadedLog> logs = new TreeMap<>();
  private final Map<LogId, List<JournalFrame>> damagedFrames = new TreeMap<>();
  private final List<LogId> futures = new ArrayList<>();
  private final List<Leftover> leftovers = new ArrayList<>();
  private final LostEnds lostEnds = new LostEnds();
  private boolean checkpointUnfinished;
  private LogEvidence.Directory directory;

  /// A folder that a start deletes.
  record Leftover(Kind kind, String name) {
    enum Kind {
      /// The folder of a deleted log, already renamed with the suffix for deleted folders.
      DELETED,
      /// The folder into which a small log was being copied. The log is still whole in
      /// `small-logs`.
      UNFINISHED_COPY,
      /// The folder of a log whose creation was interrupted before anything could be appended.
      UNFINISHED_LOG
    }
  }

  /// @param logger receives the damage that is found
  DirectoryEvidence(Folder folder, Logger logger) throws IOException {
    this.folder = folder;
    this.logger = logger;
    this.markedClean = Checkpoint.hasCleanMark(folder);
    this.hadCheckpoint = Checkpoint.wasStored(folder);
    this.checkpoint = Checkpoint.read(folder);
    this.summaries = new SummaryRecovery(folder, logger);
    Set<LogId> withFolder = sortNames();
    summaries.foldersListed(logs.keySet(), lostEnds);
    checkpoint()
        .forEach(
            (log, entry) -> {
              if (!withFolder.contains(log)) {
                lostEnds.addFolder(log, entry.durableEnd());
              }
            });
    boolean hasLogs = !logs.isEmpty() || !summaries.slots().isEmpty();
    if (!markedClean && hasLogs && !folder.exists(JournalFormat.FILE)) {
      logger.error("the journal is gone: records not yet synced to their segment files are lost");
      lostEnds.addToAll(Loss.END);
    }
    // Until the journal is read, it counts as stopped cleanly, as a new journal does.
    this.directory = directory(true, false);
  }

  /// Notes an intact frame of the journal. Returns whether the frame's batches may be missing from
  /// their segment. The batches of a small log are collected for [SummaryRecovery#finish] instead.
  boolean add(JournalFrame frame, ByteBuffer payload) throws IOException {
    if (!logs.containsKey(frame.log()) && summaries.isLoadedBy(frame)) {
      addLoaded(frame.log(), 0);
    }
    LoadedLog log = logs.get(frame.log());
    if (log == null) {
      if (!summaries.has(frame.log()) && frame.endsAppend()) {
        // No checkpoint may know the log yet.
        lostEnds.addFolder(frame.log(), frame.endOffset());
      }
      summaries.replay(frame, payload);
      return false;
    }
    if (frame.group() < log.journalFloor) {
      return false;
    }
    log.durableEnd = Math.max(log.durableEnd, frame.durableEnd());
    // A frame that leaves no gap is durable with all that precedes it, so it may have been
    // acknowledged although no later frame says so.
    if (frame.baseOffset() <= log.durableEnd && frame.endsAppend()) {
      log.durableEnd = Math.max(log.durableEnd, frame.endOffset());
    }
    return frame.segmentBaseOffset() > log.point.segmentBase()
        || (frame.segmentBaseOffset() == log.point.segmentBase()
            && frame.position() + frame.length() > log.point.position());
  }

  /// Notes how the journal was stopped, and its damage. After a clean stop the segments and their
  /// extents have all records, so damage in the journal loses no record.
  void journalEnded(JournalReplay journal) {
    for (JournalDamage damage : journal.damages()) {
      logger.error("the journal is damaged: {}", damage.message());
      if (!markedClean || !journal.clean()) {
        lostEnds.add(Loss.END, damage);
        for (JournalFrame frame : damage.frames()) {
          damagedFrames.computeIfAbsent(frame.log(), _ -> new ArrayList<>()).add(frame);
        }
      }
    }
    journal.incomplete().forEach(each -> lostEnds.add(Loss.LAST_WRITE, each));
    directory = directory(journal.clean(), journal.followsCheckpoint());
  }

  boolean hasDamagedFrames() {
    return !damagedFrames.isEmpty();
  }

  /// See [DirectoryRecovery.Paused#resume].
  void keepOffsetsOf(Predicate<LogId> keepsOffsets) {
    damagedFrames.keySet().removeIf(keepsOffsets.negate());
    damagedFrames.values().forEach(all -> all.forEach(each -> summaries.lose(each)));
  }

  /// Adds a log that turns out to need a recovery, although its slot in `summaries` marks it as
  /// unloaded.
  ///
  /// @param durableEnd the offsets before it were acknowledged
  void addLoaded(LogId log, long durableEnd) throws IOException {
    var loaded = new LoadedLog(sources(log));
    loaded.durableEnd = durableEnd;
    logs.put(log, loaded);
  }

  /// Returns the evidence for one log. Changes no state, so several threads may call this method.
  ///
  /// @param log one of [#logs]
  /// @param names the file names in the log's folder
  LogEvidence of(LogId log, List<String> names) {
    LoadedLog loaded = Objects.requireNonNull(logs.get(log));
    List<JournalFrame> damaged = new ArrayList<>(damagedFrames.getOrDefault(log, List.of()));
    damaged.removeIf(frame -> frame.group() < loaded.journalFloor);
    var journal = new LogEvidence.Journal(loaded.durableEnd, damaged);
    return new LogEvidence(loaded.sources, directory, journal, LogListing.of(names));
  }

  /// The logs that a start recovers, in order. The others are unloaded, and are not opened.
  Set<LogId> logs() {
    return logs.keySet();
  }

  /// Whether a start forgets a log, because its folder is missing or has no finished files.
  boolean isForgotten(LogId log) {
    return lostEnds.folders().containsKey(log)
        || leftovers.contains(new Leftover(Leftover.Kind.UNFINISHED_LOG, log.folderName()));
  }

  /// Whether `clean-shutdown` says that the last process stopped cleanly.
  boolean isMarkedClean() {
    return markedClean;
  }

  /// Whether the journal and `summaries` confirm the clean stop that `clean-shutdown` reports.
  /// Known after [#journalEnded].
  boolean isCleanStop() {
    return directory.cleanStop();
  }

  /// The stored checkpoint; empty if there is none, or it is damaged.
  Map<LogId, Checkpoint.Entry> checkpoint() {
    return checkpoint == null ? Map.of() : checkpoint;
  }

  boolean isCheckpointLost() {
    return directory.checkpointLost();
  }

  /// Whether the checkpoint must be written even if no entry changes.
  boolean needsCheckpoint() {
    return checkpointUnfinished || (checkpoint == null && hadCheckpoint);
  }

  /// The highest journal floor of all logs. A new journal must number its groups above it.
  long highestFloor() {
    long highest = summaries.highestFloor();
    for (LoadedLog log : logs.values()) {
      highest = Math.max(highest, log.journalFloor);
    }
    return highest;
  }

  SummaryRecovery summaries() {
    return summaries;
  }

  List<Leftover> leftovers() {
    return leftovers;
  }

  /// The logs that were being moved to this directory.
  List<LogId> futures() {
    return List.copyOf(futures);
  }

  LostEnds lostEnds() {
    return lostEnds;
  }

  /// A missing checkpoint counts as lost if `clean-shutdown` or the journal shows that a checkpoint
  /// was written. Each clean stop writes a checkpoint.
  private LogEvidence.Directory directory(boolean journalClean, boolean journalFollowsCheckpoint) {
    return new LogEvidence.Directory(
        markedClean && journalClean && !summaries.wasOutdated(),
        checkpoint == null && (hadCheckpoint || markedClean || journalFollowsCheckpoint),
        summaries.isDamaged());
  }

  /// Classifies the directory's names, and reads the sources of the loaded logs. Returns the logs
  /// whose folders a start does not delete.
  private Set<LogId> sortNames() throws IOException {
    Set<LogId> withFolder = new HashSet<>();
    List<LogId> loaded = new ArrayList<>();
    for (String name : folder.list("")) {
      if (name.equals(Checkpoint.NAME + ChecksummedFile.UNFINISHED)) {
        checkpointUnfinished = true;
      } else if (FutureFolder.logOf(name) instanceof LogId future) {
        futures.add(future);
      } else if (LogTasks.isRetired(name)) {
        leftovers.add(new Leftover(Leftover.Kind.DELETED, name));
      } else if (LogId.isFolderName(name)) {
        LogId log = LogId.ofFolder(name);
        SummaryFile.Slot slot = summaries.foundFolder(log);
        if (slot != null && slot.isSmall()) {
          leftovers.add(new Leftover(Leftover.Kind.UNFINISHED_COPY, name));
        } else if (slot == null || slot.loaded()) {
          loaded.add(log);
        } else {
          withFolder.add(log);
        }
      }
    }
    readSources(loaded);
    withFolder.addAll(logs.keySet());
    return withFolder;
  }

  private void readSources(List<LogId> loaded) throws IOException {
    List<LogSources> all = folder.map(loaded, this::sources);
    for (int i = 0; i < loaded.size(); i++) {
      LogId log = loaded.get(i);
      if (all.get(i).facts() == null && summaries.slotOf(log) == null && isUnfinished(log)) {
        leftovers.add(new Leftover(Leftover.Kind.UNFINISHED_LOG, log.folderName()));
      } else {
        logs.put(log, new LoadedLog(all.get(i)));
      }
    }
  }

  private LogSources sources(LogId log) throws IOException {
    return LogSources.of(
        LogMetadata.read(folder, log), checkpoint().get(log), summaries.slotOf(log));
  }

  /// Whether the creation of a log was interrupted. A new folder gets an empty first segment and
  /// then `facts`, so an interrupted creation leaves at most that segment and unfinished files.
  private boolean isUnfinished(LogId log) throws IOException {
    for (String name : folder.list(log.folderName())) {
      boolean isFirstSegment = LogFiles.segmentBase(name) == 0;
      if (isFirstSegment
          ? LogTasks.sizeOf(folder, LogFiles.segment(log, 0)) > 0
          : !name.endsWith(ChecksummedFile.UNFINISHED)) {
        return false;
      }
    }
    return true;
  }

  /// A log's sources, and the values from those sources with which each journal frame is compared.
  private static final class LoadedLog {
    private final LogSources sources;
    private final long journalFloor;
    private final RecoveryPoint point;
    private long durableEnd;

    LoadedLog(LogSources sources) {
      this.sources = sources;
      this.journalFloor = sources.journalFloor();
      this.point = Objects.requireNonNullElse(sources.point(), RecoveryPoint.start(0));
    }
  }
}
