package barnabas.log.file;

import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.ResourceExhaustion;
import barnabas.world.SharedSync;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Small operations on a log's files, for use inside a disk task. Optional writes are skipped when
/// the disk is full.
public final class LogTasks {

  private static final int PIECE_BYTES = 256 << 10;

  private LogTasks() {}

  /// Stores metadata with a later cut point, if the stored checkpoint has reached it.
  ///
  /// @return false if it has not, and nothing changed
  public static boolean storeCut(Folder folder, LogId log, LogMetadata facts) throws IOException {
    boolean reached = checkpointedSegment(folder, log, facts) >= 0;
    if (reached) {
      facts.store(folder, log);
    }
    return reached;
  }

  /// The base offset of the segment that has the log's recovery point in the durable checkpoint.
  /// Returns -1 if the checkpoint has no entry for the log, or if the entry is outdated
  /// ([LogMetadata#admits]).
  public static long checkpointedSegment(Folder folder, LogId log, LogMetadata facts)
      throws IOException {
    Map<LogId, Checkpoint.Entry> stored = Checkpoint.read(folder);
    folder.sync("");
    Checkpoint.Entry entry = stored == null ? null : stored.get(log);
    return entry != null && facts.admits(entry) ? entry.point().segmentBase() : -1;
  }

  /// Preserves the compaction progress across a cut, if the whole compacted range remains.
  ///
  /// @param facts the metadata after the cut
  public static void keepCompacted(Folder folder, LogId log, LogMetadata facts) throws IOException {
    try {
      CompactedFile.Content before = CompactedFile.read(folder, log, facts.generation() - 1);
      if (before.compactedTo() > 0 && before.compactedTo() <= facts.cut().offset()) {
        CompactedFile.store(
            folder,
            log,
            new CompactedFile.Content(
                facts.generation(), before.compactedTo(), before.tombstonesGoMs()));
      }
    } catch (IOException cause) {
      full(cause);
    }
  }

  /// Syncs a log's folder, then creates an empty marker file in it.
  ///
  /// @return false if the disk was full; recovery will then not find the marker
  static boolean mark(Folder folder, LogId log, String path) throws IOException {
    folder.sync(log.folderName());
    try {
      folder.open(path).close();
      return true;
    } catch (IOException cause) {
      full(cause);
      deleteIfThere(folder, path);
      folder.sync(log.folderName());
      return false;
    }
  }

  /// Appends block entries to a segment's block file.
  ///
  /// @return false if there was no space
  public static boolean storeBlocks(
      Folder folder, LogId log, long segmentBase, int storedCount, ByteBuffer entries)
      throws IOException {
    return storeBlocks(
        folder, log, segmentBase, storedCount, entries, SharedSync.immediate(folder));
  }

  /// The same with a sync that other files share.
  public static boolean storeBlocks(
      Folder folder,
      LogId log,
      long segmentBase,
      int storedCount,
      ByteBuffer entries,
      SharedSync syncs)
      throws IOException {
    if (!entries.hasRemaining()) {
      return true;
    }
    try {
      BlockFile.append(folder, log, segmentBase, storedCount, entries, syncs);
      return true;
    } catch (IOException cause) {
      return full(cause);
    }
  }

  /// Stores the leader epochs and producer state at an offset, for recovery.
  ///
  /// @param epochs has no entries if the stored ones are still current
  /// @param producers the snapshot's bytes; empty if the state is empty
  /// @return false if the disk was full
  public static boolean storeState(
      Folder folder, LogId log, EpochFile.Content epochs, ByteBuffer producers) throws IOException {
    try {
      if (producers.hasRemaining()) {
        ChecksummedFile.write(folder, LogFiles.producers(log, epochs.upTo()), producers);
      }
      if (!epochs.entries().isEmpty()) {
        EpochFile.store(folder, log, epochs);
      } else if (producers.hasRemaining()) {
        folder.sync(log.folderName());
      }
      return true;
    } catch (IOException cause) {
      return full(cause);
    }
  }

  /// Stores a file of aborted transactions. Its name becomes durable with the next snapshot's.
  ///
  /// @return false if there was no space
  public static boolean storeAborted(Folder folder, LogId log, long lastOffset, ByteBuffer bytes)
      throws IOException {
    try {
      ChecksummedFile.write(folder, LogFiles.aborted(log, lastOffset), bytes);
      return true;
    } catch (IOException cause) {
      return full(cause);
    }
  }

  /// Stores the recovery points of a directory.
  ///
  /// @return false if there was no space
  public static boolean storeCheckpoint(Folder folder, Map<LogId, Checkpoint.Entry> entries)
      throws IOException {
    try {
      Checkpoint.store(folder, entries);
      return true;
    } catch (IOException cause) {
      return full(cause);
    }
  }

  /// Rewrites a range of a file with the same bytes. After a failed sync, the page cache treats
  /// unwritten pages as clean, so data that an earlier process may have failed to sync must be
  /// written again.
  public static void writeAgain(DiskFile file, int from, int to) throws IOException {
    ByteBuffer piece = ByteBuffer.allocate(Math.clamp((long) to - from, 0, PIECE_BYTES));
    for (int at = from; at < to; at += piece.limit()) {
      piece.clear().limit(Math.min(piece.capacity(), to - at));
      file.read(at, piece);
      file.write(at, piece.flip());
    }
  }

  /// Deletes the producer snapshots before `offset` and unneeded files of aborted transactions.
  /// Files that are skipped for lack of resources are deleted another time.
  ///
  /// @param committedOffset the latest snapshot up to this offset is kept, because a truncation
  ///   replays from there
  /// @param aborted the name offsets of the files that are still needed
  public static void deleteOldState(
      Folder folder, LogId log, long offset, long committedOffset, Set<Long> aborted)
      throws IOException {
    try {
      List<String> names = folder.list(log.folderName());
      long kept = -1;
      for (String name : names) {
        long at = LogFiles.producersOffset(name);
        kept = at <= committedOffset ? Math.max(kept, at) : kept;
      }
      for (String name : names) {
        long at = LogFiles.producersOffset(name);
        long last = LogFiles.abortedOffset(name);
        if ((at >= 0 && at < offset && at != kept) || (last >= 0 && !aborted.contains(last))) {
          folder.delete(log.folderName() + "/" + name);
        }
      }
    } catch (IOException cause) {
      full(cause);
    }
  }

  /// Deletes segments with their indexes.
  public static boolean deleteSegments(Folder folder, LogId log, List<Long> bases)
      throws IOException {
    for (long base : bases) {
      deleteIfThere(folder, LogFiles.segment(log, base));
      deleteIfThere(folder, LogFiles.blocks(log, base));
      deleteIfThere(folder, LogFiles.extents(log, base));
    }
    return true;
  }

  /// Opens a file that must exist.
  public static DiskFile reopen(Folder folder, String path) throws IOException {
    if (!folder.exists(path)) {
      throw new IOException(path + " is missing");
    }
    return folder.open(path);
  }

  /// Durably renames a log's folder for deletion, and returns the new name. Can be retried after a
  /// failure.
  public static String retire(Folder folder, LogId log) throws IOException {
    String path = log.folderName();
    String retired = path + LogFiles.DELETED_SUFFIX;
    if (folder.exists(path)) {
      for (int i = 1; folder.exists(retired); i++) {
        retired = path + "." + i + LogFiles.DELETED_SUFFIX;
      }
      folder.rename(path, retired);
    }
    folder.sync("");
    return retired;
  }

  /// Whether [#retire] may have given a folder this name.
  public static boolean isRetired(String name) {
    if (!name.endsWith(LogFiles.DELETED_SUFFIX)) {
      return false;
    }
    String stem = name.substring(0, name.length() - LogFiles.DELETED_SUFFIX.length());
    return LogId.isFolderName(stem) || LogId.isFolderName(stem.replaceFirst("\\.\\d+$", ""));
  }

  /// Deletes a folder with all files in it, if it is there.
  public static void deleteFolder(Folder folder, String path) throws IOException {
    if (folder.exists(path)) {
      for (String name : folder.list(path)) {
        folder.delete(path + "/" + name);
      }
      folder.delete(path);
    }
  }

  /// The bytes of a file that exists.
  public static long sizeOf(Folder folder, String path) throws IOException {
    DiskFile file = folder.open(path);
    try {
      return file.size();
    } finally {
      file.close();
    }
  }

  /// Deletes a file, if it is there.
  public static void deleteIfThere(Folder folder, String path) throws IOException {
    if (folder.exists(path)) {
      folder.delete(path);
    }
  }

  /// Returns false if the cause is lack of space or file descriptors; rethrows any other cause.
  public static boolean full(IOException cause) throws IOException {
    if (!ResourceExhaustion.causedBy(cause)) {
      throw cause;
    }
    return false;
  }
}
