package barnabas.log.recovery;

import barnabas.log.file.BlockBuilder;
import barnabas.log.file.BlockFile;
import barnabas.log.file.BlockTable;
import barnabas.log.file.Checkpoint;
import barnabas.log.file.ChecksummedFile;
import barnabas.log.file.CompactedFile;
import barnabas.log.file.Damage;
import barnabas.log.file.EpochFile;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.FileWindow;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.LogSummary;
import barnabas.log.file.LogTasks;
import barnabas.log.file.PurgedFile;
import barnabas.log.file.RecoveryPoint;
import barnabas.log.file.SegmentEpochs;
import barnabas.log.file.SegmentExtent;
import barnabas.log.file.SegmentScan;
import barnabas.log.file.SegmentSwap;
import barnabas.log.file.SyncBatch;
import barnabas.log.journal.DamagedFrame;
import barnabas.log.producer.DeletedProducers;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.log.producer.ProducerStates;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.Invariant;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Recovers one log: trusts the data up to the recovery point and scans the rest. Incomplete data
/// after the last committed record is truncated; data missing before it is recorded as damage, and
/// the log keeps its end. Runs in a disk task, and can be interrupted and repeated.
public final class LogRecovery {

  private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

  private final Folder folder;
  private final LogId log;
  private final SyncBatch syncs;
  private final TreeSet<Long> bases = new TreeSet<>();
  private final TreeSet<Long> snapshots = new TreeSet<>();
  private final List<SegmentExtent> segments = new ArrayList<>();
  private final List<Damage> damages = new ArrayList<>();
  private final EpochRecovery epochFile;

  /// The sizes of segments before their scan, by base offset.
  private final Map<Long, Integer> sizes = new HashMap<>();

  /// Everything below is known to have been acknowledged.
  private long committed;

  /// Below this offset, the scan looks for valid batches after corrupt data.
  private long sought;

  /// The end of a log whose files need no further sync; -1 if they may.
  private long syncedOffset = -1;

  /// Whether a file was deleted that must not reappear after a crash.
  private boolean deleted;

  /// Whether there is a [PurgedFile].
  private boolean purged;

  /// @param syncs receives the segment files; the recovery is durable once they are synced
  LogRecovery(Folder folder, LogId log, SyncBatch syncs) {
    this.folder = folder;
    this.log = log;
    this.syncs = syncs;
    this.epochFile = new EpochRecovery(folder, log);
  }

  /// Recovers a log whose metadata was just written and whose files are all synced.
  ///
  /// @param epochs the log's epochs, possibly including truncated ones
  public static RecoveredLog of(
      Folder folder, LogId log, LogMetadata facts, List<EpochHistory.Entry> epochs)
      throws IOException {
    try (SyncBatch syncs = new SyncBatch(folder)) {
      LogRecovery recovery = new LogRecovery(folder, log, syncs);
      recovery.epochFile.given(epochs);
      RecoveredLog recovered =
          recovery.run(
              folder.list(log.folderName()),
              new LogMetadata.Stored(facts, true),
              null,
              Evidence.CLEAN);
      syncs.sync();
      return recovered;
    }
  }

  /// Loads a log that has not changed since it was synced and got this summary.
  public static RecoveredLog load(Folder folder, LogId log, LogSummary summary) throws IOException {
    Checkpoint.Entry entry = summary.entry();
    try (SyncBatch syncs = new SyncBatch(folder)) {
      LogRecovery recovery = new LogRecovery(folder, log, syncs);
      recovery.syncedOffset = entry.durableEnd();
      List<String> names = SegmentSwap.recover(folder, log);
      LogMetadata.Stored facts = LogMetadata.read(folder, log);
      RecoveredLog recovered =
          recovery.run(
              names,
              facts == null || facts.isOlderThan(entry) ? null : facts,
              entry,
              Evidence.CLEAN);
      summary.restoreLastEpoch(recovered.epochs());
      syncs.sync();
      return recovered;
    }
  }

  /// @param names the names in the log's folder
  /// @param found the stored metadata; null if it is missing or corrupt
  /// @param known the log's entry in the last checkpoint, if any
  RecoveredLog run(
      List<String> names,
      LogMetadata.@Nullable Stored found,
      Checkpoint.@Nullable Entry known,
      Evidence evidence)
      throws IOException {
    Invariant.check(segments.isEmpty(), "a repeated recovery must use a new instance", log);
    sortFiles(names);
    LogMetadata facts = found != null ? found.facts().upTo(known) : guessMetadata(known);
    if (found == null || found.facts().startOffset() < facts.startOffset()) {
      DeletedProducers.markOutdated(folder, log, facts.startOffset(), bases);
      facts = facts.withDeletedProducers(facts.startOffset() > 0);
    }
    boolean proven = evidence.clean() || known != null && known.agreesWith(facts);
    if (!proven || found == null || !found.whole()) {
      facts.store(folder, log);
      folder.sync(log.folderName());
    }
    Checkpoint.@Nullable Entry current =
        known != null && known.generation() == facts.generation() ? known : null;
    RecoveryPoint point = current != null ? current.point() : facts.cut();
    if (current == null && facts.generation() > 0 && !evidence.clean()) {
      syncCut(facts.cut());
    }
    dropBefore(facts.startOffset());
    if (current == null && facts.wasEmptied()) {
      finishEmptying(facts.startOffset(), evidence, names);
    }
    LogRestart.deleteMarker(folder, log, names);
    takeSealed(point);
    EpochHistory epochs =
        epochFile.at(point.offset(), found == null ? null : facts, current, before(point));
    dropSnapshotsAfter(point.offset());
    var producerRecovery = new ProducerRecovery(folder, log, facts, epochs);
    ProducerStates producers = producers(producerRecovery, point, current);
    epochFile.noteMissedIn(producers);
    committed = committed(point, current, facts, evidence);
    sought = evidence.pointsLost() ? Long.MAX_VALUE : committed;
    long deletedEnd = bases.isEmpty() ? 0 : Math.min(bases.first(), facts.startOffset());
    var replay =
        new ProducerReplay(
            folder, log, producers, facts.startOffset(), Math.max(point.offset(), deletedEnd));
    scan(point, epochs, replay);
    RecoveryPoint end = finish(point, evidence.damagedFrames());
    Invariant.ordered(committed, end.offset(), "acknowledged offsets must not be reused", log);
    replay.reach(end.offset());
    facts = producerRecovery.finish(producers);
    epochs.cutBefore(facts.startOffset());
    reportDamages(facts.startOffset(), producers.missed());
    return new RecoveredLog(
        log,
        facts,
        List.copyOf(segments),
        end.offset(),
        checkpoint(current, facts, end, epochs, producers).withStartOffset(facts.startOffset()),
        epochs,
        producers,
        damages,
        purged ? PurgedFile.read(folder, log, end.offset()) : 0);
  }

  private void reportDamages(long startOffset, @Nullable Damage missed) {
    long first = segments.getFirst().baseOffset();
    if (first > startOffset) {
      damages.addFirst(new Damage(startOffset, first, "the bytes are missing"));
    }
    // Damage that an earlier start has found is still there: a repair rebuilds the producers.
    if (missed != null
        && damages.stream().noneMatch(each -> each.toOffset() >= missed.toOffset())) {
      damages.add(missed);
    }
    damages.removeIf(damage -> damage.toOffset() <= startOffset);
    damages.forEach(damage -> LOG.error("log {}: {}", log, damage));
  }

  /// The offset below which everything is known to have been acknowledged.
  private long committed(
      RecoveryPoint point,
      Checkpoint.@Nullable Entry current,
      LogMetadata facts,
      Evidence evidence) {
    long stored = current == null ? point.offset() : current.durableEnd();
    long durableEnd = evidence.clean() && !bases.isEmpty() ? bases.last() : evidence.durableEnd();
    return Math.max(Math.max(stored, durableEnd), facts.startOffset());
  }

  /// The checkpoint entry for the recovered log, normally with only its end updated. Storing the
  /// rest of the recovered state here would delay startup by several syncs per log, so that is left
  /// to the next checkpoint.
  ///
  /// @param current the entry in the last checkpoint; null if it is invalid
  private Checkpoint.Entry checkpoint(
      Checkpoint.@Nullable Entry current,
      LogMetadata facts,
      RecoveryPoint end,
      EpochHistory epochs,
      ProducerStates producers)
      throws IOException {
    if (current != null) {
      return current.withDurableEnd(end.offset());
    }
    Checkpoint.Entry first =
        new Checkpoint.Entry(facts.generation(), facts.startOffset(), facts.cut(), false);
    return facts.cut().offset() == 0
        ? first.withDurableEnd(end.offset())
        : store(first, end, epochs, producers);
  }

  /// Stores the recovered state, so that the next startup need not rebuild it.
  private Checkpoint.Entry store(
      Checkpoint.Entry before, RecoveryPoint end, EpochHistory epochs, ProducerStates producers)
      throws IOException {
    List<EpochHistory.Entry> news =
        epochFile.isStored(epochs, before.generation()) ? List.of() : epochs.entries();
    if (end.equals(before.point()) && producers.isBlank() && news.isEmpty()) {
      return before;
    }
    syncs.sync();
    ByteBuffer snapshot = ProducerSnapshot.of(end.offset(), producers);
    boolean stored =
        LogTasks.storeState(
            folder, log, new EpochFile.Content(before.generation(), end.offset(), news), snapshot);
    return stored
        ? before.at(end, !producers.isBlank()).withLastEpoch(epochs.latest())
        : before.voided();
  }

  /// Repeats the last truncation of a file, because its sync may have failed.
  private void syncCut(RecoveryPoint cut) throws IOException {
    if (bases.contains(cut.segmentBase()) && sizeOf(cut.segmentBase()) == cut.position()) {
      DiskFile file = folder.open(LogFiles.segment(log, cut.segmentBase()));
      try {
        file.resize(cut.position());
        file.sync();
      } finally {
        file.close();
      }
    }
  }

  private void sortFiles(List<String> names) throws IOException {
    List<Long> blockFiles = new ArrayList<>();
    for (String name : names) {
      if (LogFiles.segmentBase(name) >= 0) {
        bases.add(LogFiles.segmentBase(name));
      } else if (LogFiles.producersOffset(name) >= 0) {
        snapshots.add(LogFiles.producersOffset(name));
      } else if (LogFiles.blocksBase(name) >= 0) {
        blockFiles.add(LogFiles.blocksBase(name));
      } else if (name.equals(CompactedFile.NAME)) {
        CompactedFile.checkVersion(folder, log);
      } else if (name.equals(PurgedFile.NAME)) {
        purged = true;
      } else if (name.endsWith(ChecksummedFile.UNFINISHED) && !name.equals(LogRestart.MARKER)) {
        folder.delete(log.folderName() + "/" + name);
      }
    }
    for (long base : blockFiles) {
      if (!bases.contains(base)) {
        folder.delete(LogFiles.blocks(log, base));
        deleted = true;
      }
    }
  }

  private LogMetadata guessMetadata(Checkpoint.@Nullable Entry known) {
    long first = bases.isEmpty() ? 0 : bases.first();
    LogMetadata facts =
        known == null
            ? new LogMetadata(0, first, 0, RecoveryPoint.start(first))
            : new LogMetadata(
                known.generation(), Math.max(known.startOffset(), first), 0, known.point());
    LOG.error("log {}: its metadata file (facts) is damaged; continuing with {}", log, facts);
    return facts;
  }

  private void dropBefore(long startOffset) throws IOException {
    while (bases.size() > 1 && bases.higher(bases.first()) <= startOffset) {
      long base = bases.pollFirst();
      deleteSegment(base);
    }
  }

  /// Deletes the segments that an interrupted restart of the log left behind. The new first segment
  /// is created last.
  private void finishEmptying(long startOffset, Evidence evidence, List<String> names)
      throws IOException {
    boolean unknown = evidence.pointsLost() && !names.contains(LogRestart.MARKER);
    boolean begun = bases.contains(startOffset) || unknown || evidence.durableEnd() > startOffset;
    for (long base : List.copyOf(begun ? bases.headSet(startOffset) : bases)) {
      deleteSegment(base);
    }
  }

  /// Accepts the segments before the recovery point's segment without a scan.
  private void takeSealed(RecoveryPoint point) throws IOException {
    for (long base : bases.headSet(point.segmentBase())) {
      Long higher = bases.higher(base);
      long next = higher == null ? point.segmentBase() : Math.min(higher, point.segmentBase());
      segments.add(new SegmentExtent(base, sizeOf(base), next));
    }
  }

  /// The producer state at the recovery point. If batches after a snapshot are gone, the snapshot
  /// may be stale, for example with a transaction still open. Without a snapshot, every transaction
  /// with a remaining record is still found.
  private ProducerStates producers(
      ProducerRecovery recovery, RecoveryPoint point, Checkpoint.@Nullable Entry current)
      throws IOException {
    long first = bases.isEmpty() ? Long.MAX_VALUE : bases.first();
    Checkpoint.@Nullable Entry usable = first <= point.offset() ? current : null;
    return usable != null && !usable.hasProducers()
        ? new ProducerStates()
        : recovery.at(point.offset(), first, snapshots, before(point), usable != null);
  }

  /// The segments before the recovery point.
  private List<SegmentExtent> before(RecoveryPoint point) throws IOException {
    List<SegmentExtent> before = new ArrayList<>(segments);
    if (bases.contains(point.segmentBase()) && point.position() > 0) {
      int size = Math.min(point.position(), sizeOf(point.segmentBase()));
      before.add(new SegmentExtent(point.segmentBase(), size, point.offset()));
    }
    return before;
  }

  private void scan(RecoveryPoint point, EpochHistory epochs, ProducerReplay producers)
      throws IOException {
    long proven = lastProven();
    for (long base : List.copyOf(bases.tailSet(point.segmentBase()))) {
      long end = segments.isEmpty() ? base : segments.getLast().nextOffset();
      boolean joined = base == end;
      boolean overlaps = base < end;
      if (overlaps || !joined && base > proven) {
        LOG.debug(
            "log {}: deleting segment {}, which does not continue the log at offset {}",
            log,
            base,
            end);
        deleteSegment(base);
        continue;
      }
      if (!joined) {
        damages.add(new Damage(segments.getLast().nextOffset(), base, "the bytes are missing"));
      }
      int size = sizeOf(base);
      segments.add(scanSegment(base, size, point, epochs, producers));
    }
    if (deleted || bases.higher(point.segmentBase()) != null) {
      folder.sync(log.folderName());
    }
  }

  /// The last segment that is known to belong to the log despite any earlier corruption. All
  /// earlier segments belong to it too.
  private long lastProven() throws IOException {
    for (long base : bases.headSet(sought, true).descendingSet()) {
      if (base <= committed || hasValidBatch(base)) {
        return base;
      }
    }
    return -1;
  }

  private boolean hasValidBatch(long base) throws IOException {
    DiskFile file = folder.open(LogFiles.segment(log, base));
    try {
      return new FileWindow(file, sizeOf(base)).next(-1, base, Long.MAX_VALUE) >= 0;
    } finally {
      file.close();
    }
  }

  private SegmentExtent scanSegment(
      long base, int size, RecoveryPoint point, EpochHistory epochs, ProducerReplay producers)
      throws IOException {
    boolean holdsPoint = base == point.segmentBase();
    if (holdsPoint && size == point.position()) {
      return new SegmentExtent(base, size, point.offset());
    }
    long trusted = holdsPoint ? Math.min(point.position(), size) : 0;
    BlockTable table = BlockFile.read(folder, log, base, trusted);
    BlockFile.cut(folder, log, base, table.storedCount());
    BlockBuilder blocks = new BlockBuilder(log, base, table);
    DiskFile file = syncs.open(LogFiles.segment(log, base));
    SegmentScan scan =
        new SegmentScan(
            file, base, size, blocks, new SegmentEpochs(folder, log, epochs, point.offset()));
    scan.run(
        bases.higher(base) instanceof Long next ? Math.min(next - 1, sought) : sought,
        batch -> {
          if (batch.baseOffset() >= point.offset()) {
            epochs.wrote(batch.partitionLeaderEpoch(), batch.baseOffset());
            producers.apply(batch, scan);
          }
        });
    damages.addAll(scan.damages());
    if (scan.endOffset() == syncedOffset && blocks.endPosition() == size) {
      syncs.skip(file);
      return new SegmentExtent(base, size, syncedOffset);
    }
    int retained = scan.retainedBytes(committed);
    if (retained < size) {
      LOG.atLevel(scan.endOffset() < committed ? Level.WARN : Level.DEBUG)
          .log("log {}: truncating {} at position {}", log, file.path(), retained);
    }
    // Even at the same size: an earlier recovery may have failed to sync its truncation.
    if (retained < size || scan.endOffset() >= committed) {
      file.resize(retained);
    }
    LogTasks.writeAgain(file, (int) trusted, blocks.endPosition());
    ByteBuffer entries = BlockFile.unstored(log, base, table);
    if (entries.hasRemaining()) {
      // Blocks must be durable before their index entries are written.
      syncs.sync();
      LogTasks.storeBlocks(folder, log, base, table.storedCount(), entries);
    }
    return new SegmentExtent(base, blocks.endPosition(), base + blocks.endDelta());
  }

  /// Makes sure that there is a segment to append to, and that no offset is assigned twice.
  private RecoveryPoint finish(RecoveryPoint point, List<DamagedFrame> frames) throws IOException {
    long end = Math.max(committed, segments.isEmpty() ? 0 : segments.getLast().nextOffset());
    for (DamagedFrame frame : frames) {
      committed = frame.header().baseOffset() >= end ? frame.endOffset() : committed;
    }
    if (!segments.isEmpty() && segments.getLast().nextOffset() < committed) {
      damages.add(new Damage(segments.getLast().nextOffset(), committed, "the bytes are missing"));
    }
    if (segments.isEmpty()
        || segments.getLast().nextOffset() < committed
        || segments.getLast().baseOffset() < point.segmentBase()) {
      folder.open(LogFiles.segment(log, committed)).close();
      folder.sync(log.folderName());
      segments.add(new SegmentExtent(committed, 0, committed));
    }
    SegmentExtent last = segments.getLast();
    return new RecoveryPoint(last.baseOffset(), last.size(), last.nextOffset());
  }

  private int sizeOf(long base) throws IOException {
    Integer size = sizes.get(base);
    if (size == null) {
      long bytes = LogTasks.sizeOf(folder, LogFiles.segment(log, base));
      size = (int) Math.min(bytes, Integer.MAX_VALUE);
      sizes.put(base, size);
    }
    return size;
  }

  /// These snapshots describe truncated records. If one remained, it would later be mistaken for
  /// the state of new records.
  private void dropSnapshotsAfter(long offset) throws IOException {
    for (long behind : snapshots.tailSet(offset, false)) {
      folder.delete(LogFiles.producers(log, behind));
      deleted = true;
    }
  }

  private void deleteSegment(long base) throws IOException {
    LogTasks.deleteSegments(folder, log, List.of(base));
    bases.remove(base);
    deleted = true;
  }
}
