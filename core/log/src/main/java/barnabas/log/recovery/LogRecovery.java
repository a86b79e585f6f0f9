package barnabas.log.recovery;

import barnabas.log.file.Backlog;
import barnabas.log.file.Checkpoint;
import barnabas.log.file.CompactedFile;
import barnabas.log.file.Damage;
import barnabas.log.file.EpochFile;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.LogSummary;
import barnabas.log.file.LogTasks;
import barnabas.log.file.PurgedFile;
import barnabas.log.file.RecoveryPoint;
import barnabas.log.file.SegmentExtent;
import barnabas.log.file.SegmentFile;
import barnabas.log.file.SegmentSwap;
import barnabas.log.producer.ProducerFiles;
import barnabas.log.producer.ProducerRecovery;
import barnabas.log.producer.ProducerReplay;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.log.producer.ProducerStates;
import barnabas.log.recovery.RecoveryPlan.Producers;
import barnabas.log.recovery.RecoveryPlan.Repair;
import barnabas.world.Folder;
import barnabas.world.Invariant;
import barnabas.world.SharedSync;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the [RecoveryPlan] of one log: makes its repairs, restores the leader epochs and the
/// producers at the recovery point, and has [SegmentRecovery] scan the batches after that point.
/// Runs once, in a disk task. A crash may interrupt it anywhere.
public final class LogRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

  private final Folder folder;
  private final LogId log;
  private final LogEvidence evidence;
  private final RecoveryPlan plan;
  private final SegmentRecovery segments;
  private final EpochRecovery epochFile;

  /// @param plan the decision for the evidence
  /// @param syncs receives the segment files; the recovery is durable once they are synced
  LogRecovery(Folder folder, LogId log, LogEvidence evidence, RecoveryPlan plan, SharedSync syncs) {
    this.folder = folder;
    this.log = log;
    this.evidence = evidence;
    this.plan = plan;
    // The stored state describes the batches, so they must be durable first.
    this.segments =
        new SegmentRecovery(
            folder, log, plan, storesState() ? SharedSync.immediate(folder) : syncs);
    this.epochFile = new EpochRecovery(folder, log);
  }

  /// Recovers a log whose metadata was just written and whose files are all synced.
  ///
  /// @param epochs the log's epochs, possibly including truncated ones
  public static RecoveredLog of(
      Folder folder, LogId log, LogMetadata facts, List<EpochHistory.Entry> epochs)
      throws IOException {
    var sources = new LogSources(new LogMetadata.Stored(facts, true), null, null);
    var evidence = LogEvidence.ofSynced(sources, folder.list(log.folderName()));
    var recovery = ofSynced(folder, log, evidence);
    recovery.epochFile.given(epochs);
    return recovery.runAlone();
  }

  /// Loads a log that has not changed since it was synced and got this summary.
  public static RecoveredLog load(Folder folder, LogId log, LogSummary summary) throws IOException {
    List<String> names = SegmentSwap.recover(folder, log);
    var sources = new LogSources(LogMetadata.read(folder, log), null, summary.entry());
    var recovery = ofSynced(folder, log, LogEvidence.ofSynced(sources, names));
    recovery.segments.isSyncedUpTo(summary.entry().durableEnd());
    RecoveredLog recovered = recovery.runAlone();
    summary.restoreLastEpoch(recovered.epochs());
    return recovered;
  }

  private static LogRecovery ofSynced(Folder folder, LogId log, LogEvidence evidence) {
    RecoveryPlan plan = RecoveryDecision.decide(evidence);
    Invariant.check(!plan.confirmsFacts(), "synced facts must need no confirmation", log);
    return new LogRecovery(folder, log, evidence, plan, SharedSync.immediate(folder));
  }

  private RecoveredLog runAlone() throws IOException {
    RecoveredLog recovered = run();
    storeBlocks(SharedSync.immediate(folder));
    return recovered;
  }

  /// The last step, once the files of [#run] are synced. Returns whether there were new entries.
  boolean storeBlocks(SharedSync syncs) throws IOException {
    return segments.storeBlocks(syncs);
  }

  RecoveredLog run() throws IOException {
    if (evidence.files().hasCompactedFile()) {
      CompactedFile.checkVersion(folder, log);
    }
    LogMetadata facts = plan.facts();
    if (plan.factsGuessed()) {
      LOG.error(
          "log {}: its metadata file (facts) is damaged, missing or an older copy; continuing with the start offset {}",
          log,
          facts.startOffset());
    }
    for (Repair repair : plan.repairs()) {
      apply(repair);
    }

    long pointOffset = plan.point().offset();
    List<SegmentExtent> trusted = segments.beforePoint();
    EpochHistory epochs =
        epochFile.at(pointOffset, plan.factsGuessed() ? null : facts, plan.entry(), trusted);
    var producerRecovery = new ProducerRecovery(folder, log, facts, epochs);
    ProducerStates producers = producersAtPoint(producerRecovery, trusted);
    epochFile.noteMissedIn(producers);

    // Batches that retention has deleted since the recovery point don't count as missing.
    long deletedEnd =
        plan.segments().isEmpty() ? 0 : Math.min(plan.segments().first(), facts.startOffset());
    var replay =
        new ProducerReplay(
            folder, log, producers, facts.startOffset(), Math.max(pointOffset, deletedEnd));
    RecoveryPoint end = segments.scan(epochs, replay, evidence.journal().damagedFrames());
    replay.reach(end.offset());

    facts = producerRecovery.finish(producers);
    epochs.cutBefore(facts.startOffset());
    List<Damage> damages = report(producers.missed());
    return new RecoveredLog(
        log,
        facts,
        segments.extents(),
        backlogs(),
        end.offset(),
        nextEntry(end, epochs, producers)
            .withStartOffset(facts.startOffset())
            .withPurgedOffset(plan.purgedOffset()),
        epochs,
        producers,
        damages,
        purgedOffset(end.offset()));
  }

  /// Replaces a file that is missing, or is an older copy. If the file is damaged, any tombstone up
  /// to the log's end may be gone.
  private long purgedOffset(long endOffset) throws IOException {
    long stored = evidence.files().hasPurgedFile() ? PurgedFile.read(folder, log, endOffset) : 0;
    if (stored < plan.purgedOffset()) {
      try {
        PurgedFile.raise(folder, log, plan.purgedOffset());
      } catch (IOException cause) {
        // The next checkpoint entry has the offset again.
        LogTasks.full(cause);
      }
    }
    return Math.max(stored, plan.purgedOffset());
  }

  private void apply(Repair repair) throws IOException {
    String path = log.folderName() + "/" + repair.file();
    switch (repair.action()) {
      case CONFIRM_FACTS -> {
        // DirectoryRecovery has already made this repair, for many logs at once.
      }
      case DELETE_UNFINISHED -> folder.delete(path);
      case DELETE_BLOCKS, DELETE_SNAPSHOT -> {
        folder.delete(path);
        segments.noteDeletion();
      }
      case MARK_PRODUCERS_UNKNOWN ->
          ProducerFiles.markOutdated(
              folder, log, plan.facts().startOffset(), evidence.files().segments());
      case STORE_FACTS -> {
        plan.facts().store(folder, log);
        folder.sync(log.folderName());
      }
      case DISTRUST_SORTED -> {
        try (SegmentFile file =
            SegmentFile.open(folder, log, LogFiles.segmentBase(repair.file()))) {
          file.distrustSorted();
        }
      }
      case SYNC_CUT -> syncCut(plan.facts().cut());
      case DELETE_SEGMENT -> segments.delete(LogFiles.segmentBase(repair.file()));
      case DELETE_MARKER -> {
        folder.sync(log.folderName());
        folder.delete(path);
        folder.sync(log.folderName());
      }
    }
  }

  /// Repeats and syncs a segment's truncation, if the file ends at `position`. A file of another
  /// size has new batches after the cut, or was not truncated at all. The scan syncs such a file.
  private void syncCut(RecoveryPoint cut) throws IOException {
    try (SegmentFile file = SegmentFile.open(folder, log, cut.segmentBase())) {
      if (file.size() == cut.position()) {
        file.truncate(cut.position());
        file.sync(SharedSync.immediate(folder));
      }
    }
  }

  /// The unsorted parts of the recovered segments. An index that names none is deleted.
  private List<Backlog> backlogs() throws IOException {
    List<Backlog> all = new ArrayList<>();
    for (SegmentExtent each : segments.extents()) {
      if (evidence.files().extentFiles().contains(each.baseOffset())) {
        try (SegmentFile file = SegmentFile.open(folder, log, each.baseOffset())) {
          if (file.backlog() instanceof Backlog backlog && backlog.position() < each.size()) {
            all.add(backlog);
          } else {
            file.deleteExtents();
          }
        }
      }
    }
    return all;
  }

  private ProducerStates producersAtPoint(ProducerRecovery recovery, List<SegmentExtent> trusted)
      throws IOException {
    if (plan.producers() == Producers.NONE) {
      return new ProducerStates();
    }
    return recovery.at(
        plan.point().offset(),
        plan.segments().isEmpty() ? Long.MAX_VALUE : plan.segments().first(),
        evidence.files().snapshots(),
        trusted,
        plan.producers() == Producers.SNAPSHOT);
  }

  /// Returns the unreadable ranges from the start offset on, and logs each as an error.
  ///
  /// @param missed the latest range that was unreadable when the producer state was rebuilt, so
  ///   that the state lacks its batches; null if there is none
  private List<Damage> report(@Nullable Damage missed) {
    long startOffset = plan.facts().startOffset();
    List<Damage> damages = new ArrayList<>(segments.damages());
    // A gap in the producer state means that damage from an earlier start is still there, because a
    // repair would have rebuilt that state.
    if (missed != null
        && damages.stream().noneMatch(each -> each.toOffset() >= missed.toOffset())) {
      damages.add(missed);
    }
    damages.removeIf(damage -> damage.toOffset() <= startOffset);
    damages.forEach(damage -> LOG.error("log {}: {}", log, damage));
    return damages;
  }

  /// The log's entry for the next checkpoint. The entry normally keeps its recovery point, and only
  /// gets the new end. A later point would require storing the epochs and the producer state, which
  /// would delay the start by several syncs for each log.
  private Checkpoint.Entry nextEntry(
      RecoveryPoint end, EpochHistory epochs, ProducerStates producers) throws IOException {
    if (plan.entry() instanceof Checkpoint.Entry entry) {
      return entry.withDurableEnd(end.offset());
    }
    LogMetadata facts = plan.facts();
    var atCut = new Checkpoint.Entry(facts.generation(), facts.startOffset(), facts.cut(), false);
    return storesState()
        ? storeState(atCut, end, epochs, producers)
        : atCut.withDurableEnd(end.offset());
  }

  /// Whether the log needs a new recovery point. An entry at the cut would say that the log has no
  /// producers there, which is certain only at offset 0.
  private boolean storesState() {
    return plan.entry() == null && plan.facts().cut().offset() > 0;
  }

  /// Stores the epochs and producers at the log's end, and returns an entry with that recovery
  /// point. On a full disk, it returns an entry that the next start ignores.
  private Checkpoint.Entry storeState(
      Checkpoint.Entry atCut, RecoveryPoint end, EpochHistory epochs, ProducerStates producers)
      throws IOException {
    List<EpochHistory.Entry> changed =
        epochFile.isStored(epochs, atCut.generation()) ? List.of() : epochs.entries();
    if (end.equals(atCut.point()) && producers.isBlank() && changed.isEmpty()) {
      return atCut;
    }
    ByteBuffer snapshot = ProducerSnapshot.of(end.offset(), producers);
    var content = new EpochFile.Content(atCut.generation(), end.offset(), changed);
    return LogTasks.storeState(folder, log, content, snapshot)
        ? atCut.at(end, !producers.isBlank()).withLastEpoch(epochs.latest())
        : atCut.voided();
  }
}
