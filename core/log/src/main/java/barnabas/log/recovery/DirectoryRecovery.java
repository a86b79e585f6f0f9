package barnabas.log.recovery;

import barnabas.log.file.Checkpoint;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.LogTasks;
import barnabas.log.file.ReserveFile;
import barnabas.log.file.SegmentSwap;
import barnabas.log.file.SummaryFile;
import barnabas.log.journal.JournalFrame;
import barnabas.log.journal.JournalReplay;
import barnabas.log.journal.JournalSettings;
import barnabas.log.journal.ReplayedJournal;
import barnabas.world.Folder;
import barnabas.world.SharedSync;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recovers a log directory at a start; see the overview of this package for the steps. Runs in a
/// disk task, or in two if the journal is damaged.
///
/// The journal's start moves last. Until then it still has every batch that a segment may lack, so
/// a crash at any earlier point leaves a directory from which the next start gets the same records.
public final class DirectoryRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryRecovery.class);

  /// The number of logs that are recovered together and share their syncs. The plans of that many
  /// logs are in memory at a time.
  private static final int LOGS_AT_ONCE = 2_048;

  private final Folder folder;
  private final JournalSettings settings;
  private final long journalRunId;

  public DirectoryRecovery(Folder folder, JournalSettings settings, long journalRunId) {
    this.folder = folder;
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
      ReplayedJournal journal,
      boolean clean,
      Map<LogId, RecoveredLog> logs,
      List<LogId> futures,
      Set<LogId> checkpointed,
      List<SummaryFile.@Nullable Slot> slots,
      LostEnds lostEnds)
      implements Progress {}

  /// A finished recovery, or one that needs a decision of the broker.
  public sealed interface Progress {}

  /// A recovery that has found damaged frames, and continues in another disk task.
  public non-sealed interface Paused extends Progress {
    /// @param keepsOffsets the logs that keep the offsets of their damaged last frames as damage.
    ///   The others end before such a frame
    Recovered resume(Predicate<LogId> keepsOffsets) throws IOException;
  }

  public Progress run() throws IOException {
    var evidence = new DirectoryEvidence(folder, LOG);
    var missing = new MissingFiles(folder);
    missing.check(List.copyOf(evidence.logs()));
    Checkpoint.removeCleanMark(folder);
    ReserveFile.takeOver(folder, settings.fileBytesMin(), evidence.logs().size());
    for (DirectoryEvidence.Leftover each : evidence.leftovers()) {
      delete(each);
    }
    missing.createEmpty();
    if (!evidence.isMarkedClean() && !evidence.logs().isEmpty()) {
      LOG.info("recovering after an unclean shutdown (logs: {})", evidence.logs().size());
    }
    if (evidence.isCheckpointLost()) {
      LOG.warn("{} is damaged or missing: the logs are scanned from their cuts", Checkpoint.NAME);
    }
    // Before the replay, so that the shared syncs also report a failure of the replay's writes.
    SharedSync syncs = folder.shareSyncs(evidence.isMarkedClean() ? 0 : evidence.logs().size());
    long floor = evidence.highestFloor();
    JournalReplay journal = JournalReplay.open(folder, settings, 1 + floor);
    var writes = new ReplayedWrites(folder);
    journal.forEach((frame, payload) -> replay(evidence, writes, frame, payload));
    journal.sync();
    writes.finish();
    evidence.journalEnded(journal);
    Paused rest =
        keepsOffsets -> {
          evidence.keepOffsetsOf(keepsOffsets);
          return finish(evidence, missing.incompleteLogs(), journal, floor, syncs);
        };
    return evidence.hasDamagedFrames() ? rest : rest.resume(_ -> false);
  }

  /// Deletes a leftover folder. A log's folder is durably renamed before its files are deleted.
  /// Otherwise a power cut could bring back a log with some of its files.
  private void delete(DirectoryEvidence.Leftover leftover) throws IOException {
    String name = leftover.name();
    switch (leftover.kind()) {
      case DELETED -> folder.sync("");
      case UNFINISHED_COPY -> name = LogTasks.retire(folder, LogId.ofFolder(name));
      case UNFINISHED_LOG -> {
        // Needs no rename: a partly deleted folder is still recognized as an unfinished log.
      }
    }
    LogTasks.deleteFolder(folder, name);
  }

  /// The journal may be hundreds of megabytes, so a single pass both collects the evidence and adds
  /// the batches to their segments.
  private static void replay(
      DirectoryEvidence evidence, ReplayedWrites writes, JournalFrame frame, ByteBuffer payload)
      throws IOException {
    if (evidence.add(frame, payload) && frame.length() > 0) {
      writes.add(frame, payload);
    }
  }

  private Recovered finish(
      DirectoryEvidence evidence,
      List<LogId> incomplete,
      JournalReplay journal,
      long floor,
      SharedSync syncs)
      throws IOException {
    Map<LogId, Long> withNewFolders = evidence.summaries().finish(evidence.isCleanStop());
    for (Map.Entry<LogId, Long> each : withNewFolders.entrySet()) {
      evidence.addLoaded(each.getKey(), each.getValue());
    }
    Map<LogId, RecoveredLog> logs = recoverLogs(evidence, syncs);
    incomplete.forEach(
        log -> logs.computeIfPresent(log, (_, found) -> found.withDoubtedBacklogs()));
    Set<LogId> checkpointed = storeCheckpoint(evidence, logs);
    ReserveFile.fillHoles(folder);
    return new Recovered(
        journal.finish(journalRunId, floor),
        evidence.isCleanStop(),
        logs,
        evidence.futures(),
        checkpointed,
        evidence.summaries().slots(),
        evidence.lostEnds());
  }

  private Map<LogId, RecoveredLog> recoverLogs(DirectoryEvidence evidence, SharedSync syncs)
      throws IOException {
    List<LogId> all = List.copyOf(evidence.logs());
    Map<LogId, RecoveredLog> logs = new TreeMap<>();
    for (int from = 0; from < all.size(); from += LOGS_AT_ONCE) {
      List<LogId> some = all.subList(from, Math.min(all.size(), from + LOGS_AT_ONCE));
      recover(evidence, some, syncs).forEach(recovered -> logs.put(recovered.log(), recovered));
    }
    return logs;
  }

  /// A sync for each log would take most of the time. So each step is done for all of these logs,
  /// on several threads, and is followed by one sync of all their files.
  private List<RecoveredLog> recover(DirectoryEvidence evidence, List<LogId> logs, SharedSync syncs)
      throws IOException {
    List<Decided> decided = folder.map(logs, log -> decide(evidence, log));
    LogMetadata.confirm(
        folder,
        decided.stream().filter(each -> each.plan.confirmsFacts()).map(Decided::log).toList());
    List<LogRecovery> recoveries =
        decided.stream()
            .map(each -> new LogRecovery(folder, each.log, each.evidence, each.plan, syncs))
            .toList();
    List<RecoveredLog> recovered = folder.map(recoveries, LogRecovery::run);
    // A power cut must not restore a segment that an interrupted recovery or truncation deleted.
    syncs.finish(
        evidence.isCleanStop() ? List.of() : logs.stream().map(LogId::folderName).toList());
    if (folder.map(recoveries, each -> each.storeBlocks(syncs)).contains(true)) {
      try {
        syncs.finish(List.of());
      } catch (IOException cause) {
        // A missing index entry is rebuilt when its segment is opened.
        LogTasks.full(cause);
      }
    }
    return recovered;
  }

  private Decided decide(DirectoryEvidence directory, LogId log) throws IOException {
    LogEvidence evidence = directory.of(log, SegmentSwap.recover(folder, log));
    return new Decided(log, evidence, RecoveryDecision.decide(evidence));
  }

  /// Returns the logs that may have an entry in the stored checkpoint afterwards.
  private Set<LogId> storeCheckpoint(DirectoryEvidence evidence, Map<LogId, RecoveredLog> logs)
      throws IOException {
    Map<LogId, Checkpoint.Entry> entries = new TreeMap<>();
    logs.forEach((log, recovered) -> entries.put(log, recovered.checkpoint()));
    Set<LogId> checkpointed = new TreeSet<>(entries.keySet());
    if ((evidence.needsCheckpoint() || !entries.equals(evidence.checkpoint()))
        && !LogTasks.storeCheckpoint(folder, entries)) {
      LOG.warn("no space for a checkpoint: the next startup will scan some logs again");
      checkpointed.addAll(evidence.checkpoint().keySet());
      // Syncs the directory even without a checkpoint: a move may have just renamed a log's folder,
      // and that folder may soon be the log's only copy.
      folder.sync("");
    }
    return checkpointed;
  }

  private record Decided(LogId log, LogEvidence evidence, RecoveryPlan plan) {}
}
