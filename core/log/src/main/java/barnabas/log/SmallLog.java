package barnabas.log;

import barnabas.log.file.EpochHistory;
import barnabas.log.file.JournalFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogSummary;
import barnabas.log.file.ReadPlan;
import barnabas.log.file.SummaryFile;
import barnabas.log.journal.JournalEntry;
import barnabas.log.journal.Reclaim;
import barnabas.log.producer.ProducerStates;
import barnabas.log.retention.SegmentRetentionInfo;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.wire.ErrorCode;
import barnabas.wire.Payload;
import barnabas.wire.Refusal;
import barnabas.world.Invariant;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A loaded log that has no folder: a few batches on the heap, which the journal makes durable.
/// They reach the directory's file of small logs when the journal needs its space, or when the log
/// is unloaded. Owned by the log's loop.
///
/// A small log is one segment from offset 0, without transactions. For any other change than an
/// append that [#fits], it gets a folder first. Its epochs and producers are computed from the
/// batches on each use.
final class SmallLog extends LogContent implements JournalEntry.Target {
  private final LogResidency log;
  private final LogEnvironment environment;

  /// The bytes before its limit never change, so readers and disk tasks may keep views of them.
  private ByteBuffer batches;

  /// The summary in the log's slot.
  private LogSummary stored;

  /// The journal's first file with batches that the cell may lack.
  private long firstFile = JournalFiles.NONE;

  private int journaledBytes;
  private int stores;
  private @Nullable Runnable whenQuiet;

  SmallLog(LogResidency log, LogSummary stored, ByteBuffer batches) {
    super(log.offsets());
    this.log = log;
    this.environment = log.environment();
    this.stored = stored;
    this.batches = batches.slice();
  }

  /// Whether a small log of this size can take more batches.
  ///
  /// @param firstMs the time of its first batch; -1 if that is unknown
  static boolean fits(LogResidency log, long sizeBytes, long firstMs, ByteBuffer more) {
    LogSettings settings = log.settings();
    long bytesMax = Math.min(SummaryFile.SMALL_BYTES_MAX, settings.segmentBytes());
    if (sizeBytes + more.remaining() > bytesMax
        || !settings.synced()
        || settings.compaction().enabled()
        || !log.environment().journal().accepts(more.remaining())) {
      return false;
    }
    long nowMs = log.environment().loop().wallMs();
    for (RecordBatch batch : RecordBatches.in(more)) {
      boolean rolls =
          firstMs >= 0 && Math.max(nowMs, batch.maxTimestamp()) - firstMs >= settings.segmentMs();
      if (rolls || !isPlain(batch)) {
        return false;
      }
    }
    return true;
  }

  /// Retention needs a file's time for a batch without a timestamp. A batch with gaps may exceed
  /// the offsets of one segment.
  private static boolean isPlain(RecordBatch batch) {
    return !batch.isTransactional()
        && !batch.isControl()
        && batch.maxTimestamp() >= 0
        && batch.recordCount() == batch.lastOffsetDelta() + 1
        && batch.recordCount() <= Integer.MAX_VALUE / SummaryFile.SMALL_BYTES_MAX;
  }

  boolean fits(ByteBuffer more) {
    return fits(log, size(), size() == 0 ? -1 : RecordBatch.at(batches()).maxTimestamp(), more);
  }

  private int size() {
    return batches.remaining();
  }

  ByteBuffer batches() {
    return batches.slice();
  }

  @Override
  boolean isSmall() {
    return true;
  }

  @Override
  long sizeBytes() {
    return size();
  }

  @Override
  int segmentCount() {
    return 1;
  }

  @Override
  long purgedOffset() {
    return 0;
  }

  @Override
  SegmentRetentionInfo retentionInfoOf(long offset) {
    return new SegmentRetentionInfo(summary().firstSegmentMs(), offsets.end(), 0, true);
  }

  @Override
  EpochHistory epochs() {
    EpochHistory epochs = new EpochHistory(List.of());
    for (RecordBatch batch : RecordBatches.in(batches())) {
      epochs.wrote(batch.partitionLeaderEpoch(), batch.baseOffset());
    }
    return epochs;
  }

  ProducerStates producers() {
    ProducerStates producers = new ProducerStates();
    for (RecordBatch batch : RecordBatches.in(batches())) {
      producers.apply(batch, 0);
    }
    log.age(producers);
    return producers;
  }

  LogSummary summary() {
    return isStored()
        ? stored
        : LogSummary.ofSmall(stored.journalFloor(), batches(), offsets.committed());
  }

  /// Appends batches that continue the log. They are copied before this call returns.
  AppendResult append(ByteBuffer more) {
    if (environment.journal().isFull()) {
      String reason = "no space left in " + environment.disk().path();
      return new AppendResult.Refused(new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, reason));
    }
    int position = size();
    long base = offsets.end();
    Invariant.ordered(
        position + more.remaining(), SummaryFile.SMALL_BYTES_MAX, "a small log must fit", log.id());
    Invariant.equal(more.getLong(more.position()), base, "appends must be contiguous", log.id());
    long end = base;
    for (RecordBatch batch : RecordBatches.in(more)) {
      end = batch.nextOffset();
    }
    int size = position + more.remaining();
    if (size > batches.capacity()) {
      // With room for later appends, which would otherwise each copy the whole log.
      int capacity = Math.clamp(2L * position, size, SummaryFile.SMALL_BYTES_MAX);
      batches = ByteBuffer.allocate(capacity).put(batches()).flip();
    }
    batches.limit(size).put(position, more, more.position(), more.remaining());
    offsets.appended(end);
    offsets.written(end);
    environment.journal().track(this);
    environment.journal().append(new Entry(position, base, end));
    if (!log.isClosed()) {
      log.listener().written(end);
    }
    return new AppendResult.Appended(base, end);
  }

  ReadResult read(ReadPlan.Request wanted) {
    int from = 0;
    int to = 0;
    long next = wanted.offset();
    boolean hasRecords = false;
    for (RecordBatch batch : RecordBatches.in(batches())) {
      int end = to + batch.sizeInBytes();
      if (batch.nextOffset() <= wanted.offset()) {
        from = end;
      } else if (batch.nextOffset() > wanted.limitOffset()
          || (end - from > wanted.maxBytes() && !(to == from && wanted.firstWhole()))) {
        break;
      } else {
        next = batch.nextOffset();
        hasRecords |= batch.recordCount() > 0;
      }
      to = end;
    }
    return new ReadResult.Batches(Payload.of(batches.slice(from, to - from)), next, hasRecords);
  }

  @Override
  void close(Refusal refusal) {
    environment.journal().forget(this);
  }

  /// Whether all appends are in the journal, and no store is in progress.
  boolean isQuiet() {
    return offsets.synced() == offsets.end() && stores == 0;
  }

  boolean isStored() {
    return stored.sizeBytes() == size() && stored.entry().committedOffset() == offsets.committed();
  }

  /// Stores the log, and runs `task` once it is also quiet; never if it is closed first. Nothing
  /// may be appended meanwhile.
  void drain(Runnable task) {
    whenQuiet = task;
    sync(() -> {});
    notifyIfQuiet();
  }

  @Override
  public void reclaim(Reclaim wanted, Runnable done) {
    if (firstFile < Math.max(wanted.replayedFile(), wanted.sortedFile())) {
      sync(done);
    } else {
      done.run();
    }
  }

  @Override
  public Reclaim.Usage usage() {
    long bytes = size() - stored.sizeBytes();
    return bytes == 0
        ? Reclaim.Usage.NONE
        : new Reclaim.Usage(firstFile, firstFile, bytes, 1, false);
  }

  /// Stores the batches in the log's cell, then runs `done`; possibly before this call returns.
  void sync(Runnable done) {
    if (isStored() || log.isClosed()) {
      done.run();
      return;
    }
    LogSummary summary = summary();
    stores++;
    environment
        .directory()
        .storage()
        .storeSmall(
            log.id(),
            summary,
            batches(),
            Outcome.of(
                _ -> {
                  stored = summary.sizeBytes() >= stored.sizeBytes() ? summary : stored;
                  firstFile = stored.sizeBytes() >= journaledBytes ? JournalFiles.NONE : firstFile;
                  storeEnded(done);
                },
                _ -> environment.tryAgain(() -> storeAgain(done))));
  }

  private void storeAgain(Runnable done) {
    stores--;
    sync(done);
    notifyIfQuiet();
  }

  private void storeEnded(Runnable done) {
    stores--;
    done.run();
    notifyIfQuiet();
  }

  private void notifyIfQuiet() {
    Runnable task = whenQuiet;
    if (task != null && isQuiet()) {
      whenQuiet = null;
      task.run();
    }
  }

  /// The journal's entry for the newest batches.
  private final class Entry implements JournalEntry {
    private final int position;
    private final long baseOffset;
    private final long endOffset;
    private final ByteBuffer bytes;

    Entry(int position, long baseOffset, long endOffset) {
      this.position = position;
      this.baseOffset = baseOffset;
      this.endOffset = endOffset;
      this.bytes = batches.slice(position, size() - position);
    }

    @Override
    public LogId log() {
      return log.id();
    }

    @Override
    public long baseOffset() {
      return baseOffset;
    }

    @Override
    public long segmentBaseOffset() {
      return 0;
    }

    @Override
    public int position() {
      return position;
    }

    @Override
    public long durableEnd() {
      return offsets.synced();
    }

    @Override
    public long endOffset() {
      return endOffset;
    }

    @Override
    public ByteBuffer bytes() {
      return bytes;
    }

    @Override
    public void durable(int end, long address, boolean isWhole) {
      journaledBytes = end;
      if (end > stored.sizeBytes()) {
        firstFile = Math.min(firstFile, JournalFiles.number(address));
      }
      if (!log.isClosed()) {
        offsets.synced(endOffset);
        offsets.safe(endOffset);
        log.listener().safe(endOffset);
        notifyIfQuiet();
      }
    }

    @Override
    public void failed(IOException cause) {
      if (!log.isClosed()) {
        environment.failed(cause);
      }
    }
  }
}
