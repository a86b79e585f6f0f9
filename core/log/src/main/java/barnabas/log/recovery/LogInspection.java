package barnabas.log.recovery;

import barnabas.log.file.BlockBuilder;
import barnabas.log.file.BlockCheck;
import barnabas.log.file.BlockFile;
import barnabas.log.file.BlockTable;
import barnabas.log.file.Checkpoint;
import barnabas.log.file.CompactedFile;
import barnabas.log.file.Damage;
import barnabas.log.file.EpochFile;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.LogTasks;
import barnabas.log.file.PurgedFile;
import barnabas.log.file.SegmentEpochs;
import barnabas.log.file.SegmentFile;
import barnabas.log.file.SegmentScan;
import barnabas.log.file.SummaryFile;
import barnabas.log.journal.JournalReplay;
import barnabas.log.producer.ProducerFiles;
import barnabas.record.BatchHeader;
import barnabas.record.RecordSource;
import barnabas.world.Folder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.helpers.NOPLogger;

/// Read-only access to an unused log directory, for the commands that show segments, blocks and
/// checksums. For use inside a disk task.
///
/// It reports the segments as they are. A start may give a different result, because it first
/// replays the journal and truncates interrupted writes; [#expectedRecovery] shows its plan.
public final class LogInspection {

  private final Folder stored;
  private final SmallLogFolders folder;
  private @Nullable DirectoryEvidence directory;
  private @Nullable MissingFiles missingFiles;
  private boolean checkpointLost;
  private @Nullable Map<LogId, Checkpoint.Entry> checkpoint;

  public LogInspection(Folder folder) {
    this.stored = folder;
    this.folder = new SmallLogFolders(folder);
  }

  /// The logs here, sorted. A small log is shown as the folder that it would get, and a log whose
  /// folder is missing as one without segments.
  public List<LogId> logs() throws IOException {
    return folder.list("").stream()
        .filter(LogId::isFolderName)
        .map(LogId::ofFolder)
        .sorted()
        .toList();
  }

  /// Whether the last process to use the directory stopped as it should.
  public boolean stoppedCleanly() throws IOException {
    return Checkpoint.hasCleanMark(folder);
  }

  /// A log's segments, the oldest first.
  public List<Segment> segments(LogId log) throws IOException {
    var bases = new TreeSet<Long>();
    for (String name : folder.list(log.folderName())) {
      long base = LogFiles.segmentBase(name);
      if (base >= 0) {
        bases.add(base);
      }
    }
    var segments = new ArrayList<Segment>();
    for (long base : bases) {
      long bytes = SegmentFile.sizeOf(folder, log, base);
      segments.add(new Segment(base, bytes, next(bases, base)));
    }
    return segments;
  }

  private static long next(TreeSet<Long> bases, long base) {
    Long next = bases.higher(base);
    return next == null ? Segment.OPEN_END : next;
  }

  /// The first offset of a log that may be read.
  public long startOffset(LogId log) throws IOException {
    return planWithoutJournal(log).facts().startOffset();
  }

  /// Records that no segment holds, though the log begins before them.
  public List<Damage> missing(LogId log) throws IOException {
    if (!(planWithoutJournal(log).missingStart() instanceof Damage missing)) {
      return List.of();
    }
    return List.of(
        folder.isLost(log)
            ? new Damage(missing.fromOffset(), missing.toOffset(), "the log's folder is missing")
            : missing);
  }

  /// The [#logs], and those that only the checkpoint still names. Reads the journal.
  public List<LogId> logsOfNextStart() throws IOException {
    var all = new TreeSet<>(logs());
    all.addAll(directory().lostEnds().folders().keySet());
    return List.copyOf(all);
  }

  /// The plan for a log at the next start or, if the log is unloaded, at its next use. Reads the
  /// journal.
  public ExpectedRecovery expectedRecovery(LogId log) throws IOException {
    DirectoryEvidence all = directory();
    if (all.isForgotten(log)) {
      return ExpectedRecovery.forgotten(
          LogEvidence.ofSynced(sources(log), List.of()),
          all.lostEnds().folders().getOrDefault(log, 0L));
    }
    List<String> names = new ArrayList<>(folder.list(log.folderName()));
    names.addAll(missingFiles(log).segments());
    LogEvidence evidence =
        all.logs().contains(log)
            ? all.of(log, names)
            : new LogEvidence(
                sources(log),
                LogEvidence.Directory.SYNCED,
                new LogEvidence.Journal(all.summaries().durableEnd(log), List.of()),
                LogListing.of(names));
    return ExpectedRecovery.of(evidence, end -> all.lostEnds().of(log, end));
  }

  private DirectoryEvidence directory() throws IOException {
    if (directory == null) {
      directory = new DirectoryEvidence(stored, NOPLogger.NOP_LOGGER);
      if (JournalReplay.inspect(stored, directory::add) instanceof JournalReplay journal) {
        directory.journalEnded(journal);
      } else if (!directory.isMarkedClean()) {
        directory.lostEnds().addToAll(Loss.END);
      }
    }
    return directory;
  }

  /// The plan for a log if the journal is ignored. The segments must reach this plan's acknowledged
  /// end even without a replay of the journal.
  private RecoveryPlan planWithoutJournal(LogId log) throws IOException {
    LogSources sources = sources(log);
    return RecoveryDecision.decide(
        new LogEvidence(
            sources,
            new LogEvidence.Directory(stoppedCleanly(), checkpointLost, false),
            LogEvidence.Journal.EMPTY,
            LogListing.of(folder.list(log.folderName()))));
  }

  private LogSources sources(LogId log) throws IOException {
    return LogSources.of(LogMetadata.read(folder, log), checkpoint().get(log), folder.slotOf(log));
  }

  private Map<LogId, Checkpoint.Entry> checkpoint() throws IOException {
    if (checkpoint == null) {
      Map<LogId, Checkpoint.Entry> read = Checkpoint.read(folder);
      checkpointLost = read == null && (Checkpoint.wasStored(folder) || stoppedCleanly());
      checkpoint = Objects.requireNonNullElse(read, Map.of());
    }
    return checkpoint;
  }

  /// The problems with a log's auxiliary files, which recovery repairs.
  public List<String> faults(LogId log) throws IOException {
    if (folder.isLost(log)) {
      String source =
          folder.slotOf(log) == null
              ? Checkpoint.NAME + ": it has an entry"
              : SummaryFile.NAME + ": it has a slot";
      return List.of(source + ", but its folder is missing");
    }
    var faults = new ArrayList<>(folder.faults(log));
    LogMetadata.Stored stored = LogMetadata.read(folder, log);
    if (stored == null) {
      faults.add("facts: both copies are damaged, or the file is missing");
    } else if (!stored.whole()) {
      faults.add("facts: the copies differ, or one is damaged");
    }
    if (folder.exists(log.folderName() + "/" + LogFiles.EPOCHS)
        && EpochFile.read(folder, log) == null) {
      faults.add("epochs: damaged");
    }
    if (CompactedFile.isDamaged(folder, log)) {
      faults.add(CompactedFile.NAME + ": damaged");
    }
    if (PurgedFile.isDamaged(folder, log)) {
      faults.add(PurgedFile.NAME + ": damaged");
    }
    faults.addAll(ProducerFiles.faults(folder, log));
    faults.addAll(missingFiles(log).faults());
    return faults;
  }

  private MissingFiles.OfLog missingFiles(LogId log) throws IOException {
    missingFiles = missingFiles == null ? new MissingFiles(folder) : missingFiles;
    return missingFiles.of(log);
  }

  /// The closed blocks of a segment, as its block file has them.
  public List<Block> blocks(LogId log, Segment segment) throws IOException {
    BlockTable table = BlockFile.read(folder, log, segment.baseOffset(), segment.bytes());
    var blocks = new ArrayList<Block>();
    for (int i = 0; i < table.count(); i++) {
      blocks.add(
          new Block(
              table.position(i),
              table.end(i),
              segment.baseOffset() + table.offsetDelta(i),
              segment.baseOffset() + table.nextDelta(i),
              table.maxTimestamp(i),
              table.checksum(i)));
    }
    return blocks;
  }

  /// Scans a segment from its start, continuing past corrupt ranges.
  public void walk(LogId log, Segment segment, Visitor visitor) throws IOException {
    var blocks = new BlockBuilder(log, segment.baseOffset(), new BlockTable());
    scan(log, segment, blocks, visitor);
  }

  /// Reads a segment and checks every batch, and every block against its checksum.
  public Check check(LogId log, Segment segment) throws IOException {
    BlockTable table = BlockFile.read(folder, log, segment.baseOffset(), segment.bytes());
    var damages = new ArrayList<Damage>();
    long batches = 0;
    try (var file = SegmentFile.open(folder, log, segment.baseOffset())) {
      var blocks = new BlockCheck(file, log, segment.baseOffset(), epochs(log).history());
      for (BlockCheck.Found found : blocks.all(BlockCheck.Block.from(table, 0, table.count()))) {
        damages.addAll(found.damages());
        batches += found.batches().count();
      }
    }
    var open = new Tally();
    long end = scan(log, segment, new BlockBuilder(log, segment.baseOffset(), table), open);
    damages.addAll(open.damages);
    int unlisted = (int) (size(LogFiles.blocks(log, segment.baseOffset())) / BlockFile.ENTRY_BYTES);
    return new Check(
        batches + open.batches, end, damages, open.torn, unlisted - table.storedCount());
  }

  /// Walks on after the blocks that are known; the offset after the last batch.
  private long scan(LogId log, Segment segment, BlockBuilder blocks, Visitor visitor)
      throws IOException {
    int size = (int) Math.min(segment.bytes(), Integer.MAX_VALUE);
    try (var file = SegmentFile.open(folder, log, segment.baseOffset())) {
      var scan = new SegmentScan(file, segment.baseOffset(), size, blocks, epochs(log));
      scan.run(
          segment.nextBase(),
          batch ->
              visitor.batch(blocks.endPosition() - batch.sizeInBytes(), batch, scan::recordBytes));
      scan.damages().forEach(visitor::damage);
      int left = size - blocks.endPosition();
      long known =
          segment.isClosed() ? segment.nextBase() : planWithoutJournal(log).acknowledgedEnd();
      if (scan.endOffset() < known) {
        String message = "no valid batch from position " + blocks.endPosition() + " onwards";
        visitor.damage(new Damage(scan.endOffset(), known, message));
      } else if (left > 0) {
        visitor.torn(blocks.endPosition(), left);
      }
      return scan.endOffset();
    }
  }

  private SegmentEpochs epochs(LogId log) throws IOException {
    LogMetadata.Stored stored = LogMetadata.read(folder, log);
    EpochFile.@Nullable Content content = EpochFile.read(folder, log);
    if (stored == null || content == null) {
      return new SegmentEpochs(folder, log, new EpochHistory(List.of()), 0);
    }
    long upTo = content.validUpTo(stored.facts());
    var history = new EpochHistory(upTo == 0 ? List.of() : content.entries());
    return new SegmentEpochs(folder, log, history, upTo);
  }

  private long size(String path) throws IOException {
    return folder.exists(path) ? LogTasks.sizeOf(folder, path) : 0;
  }

  /// A segment file.
  ///
  /// @param nextBase where the next segment begins, [#OPEN_END] for the last one
  public record Segment(long baseOffset, long bytes, long nextBase) {

    /// The end of the active segment, which has no successor.
    static final long OPEN_END = Long.MAX_VALUE;

    boolean isClosed() {
      return nextBase != OPEN_END;
    }
  }

  /// An entry of a block file.
  ///
  /// @param end the position after it
  /// @param nextOffset the offset after its last record
  /// @param maxTimestampMs the largest of its batches; -1 if none has one, or it is damaged
  public record Block(
      int position, int end, long offset, long nextOffset, long maxTimestampMs, int checksum) {}

  /// The result of verifying a segment.
  ///
  /// @param endOffset the offset after its last valid batch
  /// @param tornBytes bytes after the last valid batch of the last segment, usually a write
  ///   interrupted by a crash
  /// @param doubtedBlocks the number of block index entries that are not trusted
  public record Check(
      long batches, long endOffset, List<Damage> damages, long tornBytes, int doubtedBlocks) {}

  /// Receives the batches and corrupt ranges found by a scan.
  public interface Visitor {
    /// @param batch valid only during the call
    /// @param bytes the batch's bytes, also valid only during the call
    void batch(int position, BatchHeader batch, RecordSource bytes);

    void damage(Damage damage);

    /// Bytes at the end of the last segment that are no batch.
    void torn(int position, int bytes);
  }

  /// Counts the batches and collects the corrupt ranges of a scan.
  private static final class Tally implements Visitor {
    final List<Damage> damages = new ArrayList<>();
    long batches;
    long torn;

    @Override
    public void batch(int position, BatchHeader batch, RecordSource bytes) {
      batches++;
    }

    @Override
    public void damage(Damage damage) {
      damages.add(damage);
    }

    @Override
    public void torn(int position, int bytes) {
      torn = bytes;
    }
  }
}
