package barnabas.log.compaction;

import barnabas.log.file.BlockBuilder;
import barnabas.log.file.BlockFile;
import barnabas.log.file.BlockTable;
import barnabas.log.file.ChecksummedFile;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.SegmentExtent;
import barnabas.log.file.SegmentSwap;
import barnabas.log.file.SegmentTimes;
import barnabas.record.BatchFilter;
import barnabas.record.BatchHeader;
import barnabas.record.MalformedBatchException;
import barnabas.record.RecordBatch;
import barnabas.record.UnusableCodecException;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the retained records of adjacent segments to one new segment and its block index, and
/// syncs both. Each run of removed batches with the same leader epoch becomes a placeholder batch,
/// so the new segment has no offset gaps. Passed between the pass's loop and its disk tasks; an
/// interruption leaves the log unchanged.
final class SegmentCopy {

  private static final int PIECE_BYTES = 1 << 20;

  /// The sync interval in bytes, so that the disk never has much to flush at once.
  private static final int SYNC_BYTES = 4 << 20;

  private final LogId log;
  private final long base;
  private final BatchCompaction compaction;
  private final AbortedBatches aborted;
  private final List<Source> sources;
  private final ArrayDeque<Source> left;
  private final BlockBuilder blocks;
  private final long nextOffset;
  private @Nullable BatchCursor cursor;
  private @Nullable SegmentOutput target;
  private long bytesMoved;
  private SegmentTimes times = SegmentTimes.NONE;

  /// Whether the copy differs from the original. Until then nothing is written.
  private boolean changed;

  /// While nothing differs, bytes of the only source that stay as they are.
  private int same;

  /// The range of offsets removed since the last written batch; `goneFrom` is -1 if there is none.
  private long goneFrom = -1;

  private long goneTo;
  private int goneEpoch;
  private long goneMaxTimestamp;

  SegmentCopy(LogId log, List<Source> sources, BatchCompaction compaction, AbortedBatches aborted) {
    this.log = log;
    this.base = sources.getFirst().facts().baseOffset();
    this.nextOffset = sources.getLast().facts().nextOffset();
    this.sources = sources;
    this.left = new ArrayDeque<>(sources);
    this.compaction = compaction;
    this.aborted = aborted;
    this.blocks = new BlockBuilder(log, base, new BlockTable());
    this.changed = sources.size() > 1;
  }

  /// A segment to copy from, open until the copy is over.
  ///
  /// @param epochs a private copy of the log's leader epochs
  record Source(DiskFile file, SegmentExtent facts, EpochHistory epochs) {

    BatchCursor cursor() {
      return new BatchCursor(file, facts, epochs);
    }
  }

  /// Copies on.
  ///
  /// @param bytesMax about how many bytes to read
  /// @return whether it is over
  boolean run(Folder folder, int bytesMax) throws IOException {
    try {
      int budget = bytesMax;
      while (budget > 0) {
        BatchCursor reading = cursor;
        if (reading == null) {
          if (left.isEmpty()) {
            finish(folder);
            return true;
          }
          reading = left.removeFirst().cursor();
          cursor = reading;
        }
        BatchRuns.Run skipped = compaction.skip(reading);
        if (skipped != null) {
          change(folder);
          gone(folder, skipped);
          continue;
        }
        int before = reading.position();
        copy(folder, reading);
        int read = reading.position() - before;
        bytesMoved += read;
        budget -= Math.max(1, read);
      }
      if (target != null) {
        target.syncEvery(SYNC_BYTES);
      }
      return false;
    } catch (IOException failed) {
      close();
      throw failed;
    }
  }

  private void copy(Folder folder, BatchCursor reading) throws IOException {
    BatchHeader batch = reading.next();
    if (batch == null) {
      cursor = null;
      return;
    }
    compaction.prepare(batch);
    try {
      switch (compaction.of(batch, reading::recordBytes, aborted.has(folder, batch))) {
        case RetainedRecords.Whole.GOES -> {
          if (!BatchFilter.isPlaceholder(batch)) {
            change(folder);
          }
          int position = reading.position() - batch.sizeInBytes();
          gone(folder, BatchRuns.Run.of(reading.extent(), position, batch));
        }
        case RetainedRecords.Whole.STAYS -> {
          fillGap(folder);
          if (changed) {
            reading.copyBatch(target(folder));
          }
          wrote(batch);
        }
        case RetainedRecords.Part part -> {
          change(folder);
          fillGap(folder);
          write(target(folder), part);
        }
      }
    } catch (MalformedBatchException | UnusableCodecException unreadable) {
      throw reading.unreadable(unreadable);
    }
  }

  private void gone(Folder folder, BatchRuns.Run run) throws IOException {
    if (goneFrom >= 0 && goneEpoch != run.leaderEpoch()) {
      fillGap(folder);
    }
    if (goneFrom >= 0) {
      change(folder);
    } else {
      goneFrom = run.baseOffset();
      goneEpoch = run.leaderEpoch();
      goneMaxTimestamp = run.maxTimestamp();
    }
    goneTo = run.nextOffset() - 1;
    goneMaxTimestamp = Math.max(goneMaxTimestamp, run.maxTimestamp());
  }

  /// Called at the first difference: writes the unchanged prefix to the new segment.
  private void change(Folder folder) throws IOException {
    if (changed) {
      return;
    }
    changed = true;
    BatchCursor reading = cursor;
    byte[] piece = new byte[Math.min(PIECE_BYTES, same)];
    for (int at = 0; reading != null && at < same; at += piece.length) {
      int count = Math.min(piece.length, same - at);
      if (reading.file().readUncached(at, ByteBuffer.wrap(piece, 0, count)) < count) {
        throw new SegmentDamaged("segment " + base + " is shorter than expected");
      }
      target(folder).write(piece, 0, count);
      bytesMoved += count * 2L;
    }
  }

  private void fillGap(Folder folder) throws IOException {
    if (goneFrom >= 0) {
      RecordBatch placeholder =
          BatchFilter.placeholder(goneFrom, goneTo, goneEpoch, goneMaxTimestamp);
      goneFrom = -1;
      if (changed) {
        target(folder).write(placeholder.bytes().array());
      }
      wrote(placeholder);
    }
  }

  /// Writes the retained part of a batch. Its header is known last, and is written to the space
  /// reserved for it.
  private void write(SegmentOutput output, RetainedRecords.Part part) throws IOException {
    int start = output.size();
    output.write(new byte[BatchHeader.HEADER_BYTES]);
    BatchHeader header = part.write(output);
    output.overwrite(start, header.headerBytes());
    wrote(header);
  }

  private void wrote(BatchHeader batch) {
    blocks.add(batch);
    if (changed) {
      bytesMoved += batch.sizeInBytes();
    } else {
      same += batch.sizeInBytes();
    }
  }

  private SegmentOutput target(Folder folder) throws IOException {
    SegmentOutput output = target;
    if (output == null) {
      SegmentSwap.discard(folder, log, base);
      output = new SegmentOutput(folder.open(SegmentSwap.cleaned(LogFiles.segment(log, base))));
      target = output;
    }
    return output;
  }

  private void finish(Folder folder) throws IOException {
    fillGap(folder);
    if (!changed) {
      return;
    }
    target(folder).finish();
    blocks.close();
    close();
    keepTimes(folder);
    ByteBuffer entries = BlockFile.unstored(log, base, blocks.table());
    ChecksummedFile.write(folder, SegmentSwap.cleaned(LogFiles.blocks(log, base)), entries);
  }

  /// If the records have no timestamps, the new file gets the latest modification time of the old
  /// ones.
  private void keepTimes(Folder folder) throws IOException {
    String path = SegmentSwap.cleaned(LogFiles.segment(log, base));
    if (blocks.maxTimestamp() < 0) {
      long changedMs = 0;
      for (Source source : sources) {
        String old = LogFiles.segment(log, source.facts().baseOffset());
        changedMs = Math.max(changedMs, folder.times(old).changedMs());
      }
      folder.setChanged(path, changedMs);
    }
    DiskFile file = folder.open(path);
    try {
      times = SegmentTimes.read(file, () -> folder.times(path), blocks.maxTimestamp());
    } finally {
      file.close();
    }
  }

  /// Closes the new file; the caller must use or delete it.
  void close() {
    if (target != null) {
      target.close();
      target = null;
    }
  }

  /// Whether the new segment differs from the old ones. If not, there is none.
  boolean changed() {
    return changed;
  }

  /// Bytes read and written so far.
  long bytesMoved() {
    return bytesMoved;
  }

  /// The new segment.
  SegmentExtent extent() {
    return new SegmentExtent(base, blocks.endPosition(), nextOffset);
  }

  /// How old the records of the new segment are.
  SegmentTimes times() {
    return times;
  }
}
