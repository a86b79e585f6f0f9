package barnabas.log.cache;

import barnabas.log.file.JournalFiles;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogTasks;
import barnabas.log.file.SegmentFile;
import barnabas.log.file.UnreadableFrameException;
import barnabas.wire.Reader;
import barnabas.world.DiskFile;
import barnabas.world.FileSlice;
import barnabas.world.Folder;
import barnabas.world.Invariant;
import barnabas.world.ResourceExhaustion;
import barnabas.world.SharedSync;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One step of a tail on the disk: it sorts bytes into the segment's file, or stores their extents.
/// Immutable; it keeps the file open and the bytes in memory until [#release].
///
/// @param lease holds the file open; null if the flush opens it by name
/// @param usesNames whether it opens any file of the log by name
/// @param syncs whether the files are synced afterwards
/// @param isOptional whether it must leave the reserved disk space alone
record Flush(
    SegmentTail tail,
    LogId log,
    long base,
    @Nullable FileSlice lease,
    Step step,
    boolean usesNames,
    boolean syncs,
    boolean isOptional) {
  private static final int PIECE_BYTES = 1 << 20;

  /// Smaller parts are copied together, since each would take a system call.
  private static final int PART_BYTES_MIN = 8 << 10;

  sealed interface Step {
    int position();

    /// The offset before which all records are stored afterwards.
    long endOffset();

    /// About the bytes that it writes.
    int size();
  }

  /// Writes the bytes from `position` to at least `end`.
  ///
  /// @param endMax up to here, it also writes the stored extents in the journal's files before
  ///   `beforeFile`
  /// @param entries the extents that are neither stored nor cached
  /// @param cached the last bytes, as far as they are in memory
  /// @param indexed the end of the stored extents; negative if the segment has no index
  /// @param uncached whether the write bypasses the page cache
  /// @param skipsUnreadable whether frames on bad sectors are given up
  record Sort(
      int position,
      int end,
      int endMax,
      long beforeFile,
      long endOffset,
      ByteBuffer entries,
      PinnedRange cached,
      int indexed,
      boolean uncached,
      boolean skipsUnreadable)
      implements Step {
    @Override
    public int size() {
      return endMax > end
          ? Math.max(end - position, Math.min(endMax - position, PIECE_BYTES / 16))
          : end - position;
    }
  }

  /// Stores the extents from `position` to `end`.
  ///
  /// @param isFirst whether that creates the segment's index
  record Index(int position, int end, long endOffset, ByteBuffer entries, boolean isFirst)
      implements Step {
    @Override
    public int size() {
      return entries.remaining();
    }
  }

  /// @param end the position that the flush has reached, also after a `lack`
  /// @param nextFile the journal's file with the stored extent after that
  /// @param lack what has ended the flush early, if anything: a lack of space or descriptors, or an
  ///   unreadable frame
  record Result(
      Flush flush, int end, long nextFile, boolean hasMissedBytes, @Nullable IOException lack) {
    /// Whether the same flush should run again, with more disk space.
    boolean isRepeatable() {
      return lack != null
          && ResourceExhaustion.causedBy(lack)
          && !ResourceExhaustion.ofFiles(lack)
          && end == flush.step.position();
    }

    /// Whether the file has got all bytes of the stored extents.
    boolean endsBacklog() {
      return lack == null
          && flush.step instanceof Sort sort
          && sort.indexed >= 0
          && end >= sort.indexed;
    }

    /// Bytes after the stored extents don't count while a start may still find the index.
    private Result withIndexLeft(IOException cause) {
      return flush.step instanceof Sort sort && endsBacklog()
          ? new Result(
              flush, Math.max(sort.position, sort.indexed), nextFile, hasMissedBytes, cause)
          : this;
    }
  }

  /// Performs flushes, and syncs their files together. Runs in a disk task.
  static List<Result> performAll(Folder folder, List<Flush> flushes) throws IOException {
    List<Result> results;
    try {
      int count = (int) flushes.stream().filter(Flush::sharesSyncs).count();
      results = withSyncs(folder, count, syncs -> performOrUndo(folder, flushes, syncs));
    } catch (IOException cause) {
      if (!ResourceExhaustion.ofFiles(cause)) {
        throw cause;
      }
      return flushes.stream().map(each -> each.unwritten(cause)).toList();
    }
    try {
      deleteIndexes(folder, results.stream().filter(Result::endsBacklog).toList());
      return results;
    } catch (IOException cause) {
      LogTasks.full(cause);
      return results.stream().map(each -> each.withIndexLeft(cause)).toList();
    }
  }

  /// The work is repeated if its shared sync fails. That needs a descriptor of its own, and may
  /// report another program's write.
  private static <T> T withSyncs(Folder folder, int count, Folder.Step<SharedSync, T> work)
      throws IOException {
    try {
      return work.run(folder.shareSyncs(count));
    } catch (IOException cause) {
      if (!(cause instanceof SharedSync.WriteLost) && !ResourceExhaustion.ofFiles(cause)) {
        throw cause;
      }
      return work.run(SharedSync.immediate(folder));
    }
  }

  /// A start must not find an index whose file has gone on without it. The sorting can't be
  /// repeated once this has begun.
  private static void deleteIndexes(Folder folder, List<Result> sorted) throws IOException {
    if (sorted.isEmpty()) {
      return;
    }
    withSyncs(
        folder,
        sorted.size(),
        syncs -> {
          for (Result each : sorted) {
            Invariant.check(
                each.flush.syncs, "only a synced file can do without its index", each.flush.log);
            LogTasks.deleteIfThere(folder, LogFiles.extents(each.flush.log, each.flush.base));
          }
          syncs.finish(foldersOf(sorted, _ -> true));
          return sorted;
        });
  }

  private Result unwritten(IOException lack) {
    return new Result(this, step.position(), JournalFiles.NONE, false, lack);
  }

  private static List<Result> performOrUndo(Folder folder, List<Flush> flushes, SharedSync syncs)
      throws IOException {
    try {
      return performAll(folder, flushes, syncs);
    } catch (IOException cause) {
      for (Flush each : flushes) {
        if (each.lease != null
            && (cause instanceof SharedSync.WriteLost || ResourceExhaustion.ofFiles(cause))) {
          each.undo(each.lease.file());
        }
      }
      throw cause;
    }
  }

  /// A start would trust bytes that are not synced, and a direct write must not overlap them.
  private void undo(DiskFile file) throws IOException {
    if (step instanceof Sort) {
      file.resize(step.position());
    }
  }

  private static List<Result> performAll(Folder folder, List<Flush> flushes, SharedSync syncs)
      throws IOException {
    List<Result> results = new ArrayList<>(flushes.size());
    // More threads only wait for the device. Otherwise they would take the cores from the loops.
    if (syncs.syncsEachFile() && flushes.stream().anyMatch(Flush::usesNames)) {
      results.addAll(folder.map(flushes, flush -> flush.perform(folder, syncs)));
    } else {
      for (Flush flush : flushes) {
        results.add(flush.perform(folder, syncs));
      }
    }
    List<DiskFile> open = new ArrayList<>();
    for (Result each : results) {
      if (each.lack == null && each.flush.syncs && each.flush.lease != null) {
        open.add(each.flush.lease.file());
      }
    }
    folder.sync(open);
    syncs.finish(
        foldersOf(
            results,
            each -> each.lack == null && each.flush.step instanceof Index index && index.isFirst));

    return results;
  }

  private static List<String> foldersOf(List<Result> results, Predicate<Result> wanted) {
    return results.stream().filter(wanted).map(each -> each.flush.log.folderName()).toList();
  }

  /// Whether its files are closed before they are synced, which hundreds can do together.
  boolean sharesSyncs() {
    return lease == null || step instanceof Index;
  }

  /// Whether it only writes to the page cache.
  boolean isQuick() {
    return !syncs && step instanceof Sort sort && !sort.uncached;
  }

  void release() {
    if (step instanceof Sort sort) {
      sort.cached.release();
    }
    if (lease != null) {
      lease.release();
    }
  }

  private Result perform(Folder folder, SharedSync fileSyncs) throws IOException {
    DiskFile file = null;
    try {
      file = lease != null ? lease.file() : LogTasks.reopen(folder, LogFiles.segment(log, base));
      Result result =
          switch (step) {
            case Sort sort -> sort(folder, file, sort);
            case Index index -> index(folder, file, index, fileSyncs);
          };
      if (lease == null && step instanceof Sort) {
        fileSyncs.add(file);
      }
      return result;
    } catch (IOException cause) {
      if (!ResourceExhaustion.causedBy(cause) && !(cause instanceof UnreadableFrameException)) {
        throw cause;
      }
      if (file != null) {
        undo(file);
      }
      return unwritten(cause);
    } finally {
      if (lease == null && file != null) {
        file.close();
      }
    }
  }

  private Result index(Folder folder, DiskFile file, Index index, SharedSync fileSyncs)
      throws IOException {
    if (lease != null) {
      // A start trusts the file up to the first extent.
      file.sync();
    }
    if (index.entries.hasRemaining()) {
      try (SegmentFile segment = SegmentFile.of(folder, log, base, file, Reader.NO_BYTES)) {
        segment.storeExtents(index.position, index.entries);
        segment.syncExtents(fileSyncs);
      }
    }
    return new Result(this, index.end, JournalFiles.NONE, false, null);
  }

  private Result sort(Folder folder, DiskFile file, Sort sort) throws IOException {

    // An earlier attempt may have failed after its write.
    if (usesNames && file.size() > sort.position) {
      file.resize(sort.position);
    }
    var out = new Output(file, sort);
    Result result = new Result(this, sort.end, JournalFiles.NONE, false, null);
    if (sort.cached.position() > sort.position || sort.indexed > sort.position) {
      try (SegmentFile segment = SegmentFile.of(folder, log, base, file, sort.entries)) {
        if (sort.skipsUnreadable) {
          segment.skipUnreadableFrames();
        }
        int end = Math.clamp(segment.endBefore(sort.beforeFile), sort.end, sort.endMax);
        int uncachedEnd = end > sort.end ? end : sort.cached.position();
        segment.read(sort.position, uncachedEnd - sort.position, out::copy);
        result = new Result(this, end, segment.fileAt(end), segment.hasMissedBytes(), null);
      }
    }
    out.finish(sort.cached.buffers());
    return result;
  }

  /// Appends to a segment's file in large pieces.
  private static final class Output {
    private final DiskFile file;
    private final Sort sort;
    private ByteBuffer piece = Reader.NO_BYTES;
    private long position;

    Output(DiskFile file, Sort sort) {
      this.file = file;
      this.sort = sort;
      this.position = sort.position;
    }

    void copy(ByteBuffer bytes) throws IOException {
      while (bytes.hasRemaining()) {
        if (!piece.hasRemaining()) {
          writePiece();
          piece =
              piece.capacity() > 0
                  ? piece
                  : ByteBuffer.allocate(Math.min(PIECE_BYTES, sort.endMax - sort.position));
          // Each piece ends with a sector, so that the next one is aligned.
          piece =
              piece.capacity() < PIECE_BYTES
                  ? piece.clear()
                  : piece.clear().limit(PIECE_BYTES - (int) (position % Folder.SECTOR_BYTES));
        }
        int count = Math.min(bytes.remaining(), piece.remaining());
        piece.put(bytes.slice(bytes.position(), count));
        bytes.position(bytes.position() + count);
      }
    }

    void finish(List<ByteBuffer> parts) throws IOException {
      long size = parts.stream().mapToLong(ByteBuffer::remaining).sum();
      if (piece.capacity() == 0 && (sort.uncached || parts.size() <= 2 + size / PART_BYTES_MIN)) {
        write(parts, size);
        return;
      }
      for (ByteBuffer part : parts) {
        copy(part);
      }
      writePiece();
    }

    private void writePiece() throws IOException {
      write(List.of(piece.slice(0, piece.position())), piece.position());
    }

    private void write(List<ByteBuffer> parts, long size) throws IOException {
      if (size > 0 && sort.uncached) {
        file.writeUncached(position, parts);
      } else if (size > 0) {
        file.write(position, parts);
      }
      position += size;
    }
  }
}
