package barnabas.log.recovery;

import barnabas.log.file.BlockBuilder;
import barnabas.log.file.BlockFile;
import barnabas.log.file.BlockTable;
import barnabas.log.file.Damage;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.FileWindow;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogTasks;
import barnabas.log.file.RecoveryPoint;
import barnabas.log.file.SegmentEpochs;
import barnabas.log.file.SegmentExtent;
import barnabas.log.file.SegmentFile;
import barnabas.log.file.SegmentScan;
import barnabas.log.journal.JournalFrame;
import barnabas.log.producer.ProducerReplay;
import barnabas.world.Folder;
import barnabas.world.Invariant;
import barnabas.world.SharedSync;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Scans a log's segments from the recovery point on, and finds the log's end. Owned by one
/// [LogRecovery].
///
/// Invalid bytes mean one of two things, and the plan's acknowledged end tells them apart. After
/// that offset, invalid bytes are a write that a crash has interrupted, and are cut off. Before
/// that offset, they are damage: they stay, are reported, and their offsets are never assigned
/// again. For example, with the acknowledged end 100, a log whose valid batches end at 120 ends
/// there. A log whose valid batches end at 80 reports 80 to 99 as damaged, and continues at 100 in
/// a new segment.
final class SegmentRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);
  private static final String MISSING = "the bytes are missing";

  private final Folder folder;
  private final LogId log;
  private final SharedSync syncs;
  private final RecoveryPlan plan;
  private final RecoveryPoint point;
  private final NavigableSet<Long> bases;
  private final List<SegmentExtent> extents = new ArrayList<>();
  private final List<Damage> damages = new ArrayList<>();
  private final List<NewBlocks> newBlocks = new ArrayList<>();

  /// The sizes of segments before their scan, by base offset.
  private final Map<Long, Integer> sizes = new HashMap<>();

  /// Up to this offset, the scan searches for valid batches after invalid bytes.
  private final long searchEnd;

  /// The log's end offset if its files are known to be synced; otherwise -1.
  private long syncedOffset = -1;

  /// Whether a file was deleted that must not reappear after a crash.
  private boolean deleted;

  SegmentRecovery(Folder folder, LogId log, RecoveryPlan plan, SharedSync syncs) {
    this.folder = folder;
    this.log = log;
    this.syncs = syncs;
    this.plan = plan;
    this.point = plan.point();
    this.bases = new TreeSet<>(plan.segments());
    this.searchEnd = plan.endUnknown() ? Long.MAX_VALUE : plan.acknowledgedEnd();
  }

  /// Notes that the log is synced up to an offset. The scan then neither rewrites nor syncs a
  /// segment that ends exactly there.
  void isSyncedUpTo(long offset) {
    syncedOffset = offset;
  }

  /// Deletes a segment. [#scan] makes that durable.
  void delete(long base) throws IOException {
    LogTasks.deleteSegments(folder, log, List.of(base));
    bases.remove(base);
    noteDeletion();
  }

  /// Notes that a file was deleted, so that [#scan] syncs the log's folder.
  void noteDeletion() {
    deleted = true;
  }

  /// The segments up to the recovery point, which are trusted without a scan.
  List<SegmentExtent> beforePoint() throws IOException {
    List<SegmentExtent> before = closedBeforePoint();
    if (bases.contains(point.segmentBase()) && point.position() > 0) {
      int size = Math.min(point.position(), sizeOf(point.segmentBase()));
      before.add(new SegmentExtent(point.segmentBase(), size, point.offset()));
    }
    return before;
  }

  /// Applies each batch after the recovery point to the epochs and the producers, and returns the
  /// log's end.
  ///
  /// @param damagedFrames see [LogEvidence.Journal]
  RecoveryPoint scan(
      EpochHistory epochs, ProducerReplay producers, List<JournalFrame> damagedFrames)
      throws IOException {
    extents.addAll(closedBeforePoint());
    if (!extents.isEmpty() && !bases.contains(point.segmentBase())) {
      // The segments before the missing one may be missing too.
      extents.add(measured(extents.removeLast(), epochs));
    }
    long lastCertain = lastCertainSegment();
    for (long base : List.copyOf(bases.tailSet(point.segmentBase()))) {
      long end = extents.isEmpty() ? base : extents.getLast().nextOffset();
      if (base < end || (base > end && base > lastCertain)) {
        LOG.debug(
            "log {}: deleting segment {}, which does not continue the log at offset {}",
            log,
            base,
            end);
        delete(base);
        continue;
      }
      if (base > end) {
        damages.add(new Damage(end, base, MISSING));
      }
      extents.add(scanSegment(base, epochs, producers));
    }
    if (deleted || bases.higher(point.segmentBase()) != null) {
      folder.sync(log.folderName());
    }
    return finish(assignedEnd(damagedFrames));
  }

  /// Writes the index entries of the scanned batches, as far as the disk has space. The batches
  /// must be durable by then: a later start would trust an entry whose batches a power cut has
  /// taken.
  ///
  /// @return whether there were any
  boolean storeBlocks(SharedSync shared) throws IOException {
    for (NewBlocks each : newBlocks) {
      LogTasks.storeBlocks(folder, log, each.base, each.storedCount, each.entries, shared);
    }
    return newBlocks.stream().anyMatch(each -> each.entries.limit() > 0);
  }

  /// After [#scan]: the log's segments, the oldest first.
  List<SegmentExtent> extents() {
    return List.copyOf(extents);
  }

  /// After [#scan]: the ranges that can't be read, in the order of their offsets.
  List<Damage> damages() {
    return damages;
  }

  private List<SegmentExtent> closedBeforePoint() throws IOException {
    List<SegmentExtent> closed = new ArrayList<>();
    for (long base : bases.headSet(point.segmentBase())) {
      Long higher = bases.higher(base);
      long next = higher == null ? point.segmentBase() : Math.min(higher, point.segmentBase());
      closed.add(new SegmentExtent(base, sizeOf(base), next));
    }
    return closed;
  }

  /// The same segment, with an earlier end if its batches stop earlier.
  private SegmentExtent measured(SegmentExtent segment, EpochHistory epochs) throws IOException {
    long base = segment.baseOffset();
    var blocks = new BlockBuilder(log, base, BlockFile.read(folder, log, base, segment.size()));
    try (SegmentFile file = SegmentFile.open(folder, log, base)) {
      var known = new SegmentEpochs(folder, log, epochs, point.offset());
      var scan = new SegmentScan(file, base, segment.size(), blocks, known);
      scan.run(segment.nextOffset(), _ -> {});
      // A later end would overlap the segment with which the log continues.
      long end = Math.min(scan.endOffset(), segment.nextOffset());
      return new SegmentExtent(base, segment.size(), end);
    }
  }

  /// The last segment that belongs to the log even if records before it are missing; -1 if there is
  /// none. A later segment after a gap was never acknowledged.
  private long lastCertainSegment() throws IOException {
    for (long base : bases.headSet(searchEnd, true).descendingSet()) {
      if (base <= plan.acknowledgedEnd() || hasValidBatch(base)) {
        return base;
      }
    }
    return -1;
  }

  private boolean hasValidBatch(long base) throws IOException {
    try (SegmentFile file = SegmentFile.open(folder, log, base)) {
      return new FileWindow(file, sizeOf(base)).next(-1, base, Long.MAX_VALUE) >= 0;
    }
  }

  private SegmentExtent scanSegment(long base, EpochHistory epochs, ProducerReplay producers)
      throws IOException {
    int size = sizeOf(base);
    boolean holdsPoint = base == point.segmentBase();
    if (holdsPoint && size == point.position()) {
      return new SegmentExtent(base, size, point.offset());
    }
    try (SegmentFile file = SegmentFile.open(folder, log, base)) {
      return scanFile(
          file, base, holdsPoint ? Math.min(point.position(), size) : 0, epochs, producers);
    }
  }

  private SegmentExtent scanFile(
      SegmentFile file, long base, int trustedBytes, EpochHistory epochs, ProducerReplay producers)
      throws IOException {
    int size = sizeOf(base);
    BlockTable table = BlockFile.read(folder, log, base, trustedBytes);
    BlockFile.cut(folder, log, base, table.storedCount());
    BlockBuilder blocks = new BlockBuilder(log, base, table);
    SegmentScan scan =
        new SegmentScan(
            file, base, size, blocks, new SegmentEpochs(folder, log, epochs, point.offset()));
    scan.run(
        bases.higher(base) instanceof Long next ? Math.min(next - 1, searchEnd) : searchEnd,
        batch -> {
          if (batch.baseOffset() >= point.offset()) {
            epochs.wrote(batch.partitionLeaderEpoch(), batch.baseOffset());
            producers.apply(batch, scan);
          }
        });
    damages.addAll(scan.damages());
    if (scan.endOffset() == syncedOffset && blocks.endPosition() == size) {
      return new SegmentExtent(base, size, syncedOffset);
    }
    truncate(file, size, scan);
    file.writeAgain(trustedBytes, blocks.endPosition());
    file.sync(syncs);
    newBlocks.add(new NewBlocks(base, table.storedCount(), BlockFile.unstored(log, base, table)));
    return new SegmentExtent(base, blocks.endPosition(), base + blocks.endDelta());
  }

  private void truncate(SegmentFile file, int size, SegmentScan scan) throws IOException {
    boolean complete = scan.endOffset() >= plan.acknowledgedEnd();
    int retained = scan.retainedBytes(plan.acknowledgedEnd());
    if (retained < size) {
      LOG.atLevel(complete ? Level.DEBUG : Level.WARN)
          .log("log {}: truncating {} at position {}", log, file.path(), retained);
    }
    // The file is resized even if its size stays the same, since an earlier recovery may have
    // failed to sync its truncation.
    if (retained < size || complete) {
      file.truncate(retained);
    }
  }

  /// The end of the offsets that producers may have been told. These are the acknowledged offsets,
  /// and the offsets in damaged journal frames that follow the last valid batch.
  private long assignedEnd(List<JournalFrame> damagedFrames) {
    long assigned = plan.acknowledgedEnd();
    long end = Math.max(assigned, extents.isEmpty() ? 0 : extents.getLast().nextOffset());
    for (JournalFrame frame : damagedFrames) {
      assigned = frame.baseOffset() >= end ? frame.endOffset() : assigned;
    }
    return assigned;
  }

  /// Makes sure that there is a segment to append to, and that no offset is assigned twice.
  private RecoveryPoint finish(long assignedEnd) throws IOException {
    boolean endMissing = !extents.isEmpty() && extents.getLast().nextOffset() < assignedEnd;
    if (endMissing) {
      damages.add(new Damage(extents.getLast().nextOffset(), assignedEnd, MISSING));
    }
    if (extents.isEmpty() || endMissing || extents.getLast().baseOffset() < point.segmentBase()) {
      folder.open(LogFiles.segment(log, assignedEnd)).close();
      folder.sync(log.folderName());
      extents.add(new SegmentExtent(assignedEnd, 0, assignedEnd));
    }
    long startOffset = plan.facts().startOffset();
    if (extents.getFirst().baseOffset() > startOffset) {
      damages.addFirst(new Damage(startOffset, extents.getFirst().baseOffset(), MISSING));
    }
    SegmentExtent last = extents.getLast();
    Invariant.ordered(
        assignedEnd, last.nextOffset(), "acknowledged offsets must not be reused", log);
    return new RecoveryPoint(last.baseOffset(), last.size(), last.nextOffset());
  }

  private int sizeOf(long base) throws IOException {
    Integer size = sizes.get(base);
    if (size == null) {
      size = SegmentFile.sizeOf(folder, log, base);
      sizes.put(base, size);
    }
    return size;
  }

  /// The entries that a segment's `.blocks` file lacks after its first `storedCount`.
  private record NewBlocks(long base, int storedCount, ByteBuffer entries) {}
}
