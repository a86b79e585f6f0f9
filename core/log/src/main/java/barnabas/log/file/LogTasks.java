package barnabas.log.file;

import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.OutOfRoom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Small pieces of work on a log's files, for use inside a disk task. What only saves work later is
/// left out when the disk is full.
public final class LogTasks {

  private static final int PIECE_BYTES = 256 << 10;

  private LogTasks() {}

  /// Stores facts with a later cut, if the stored checkpoint is that far.
  ///
  /// @return false if it isn't, and nothing has changed
  public static boolean storeCut(Folder folder, LogId log, LogMetadata facts) throws IOException {
    Map<LogId, Checkpoint.Entry> stored = Checkpoint.read(folder);
    folder.sync("");
    Checkpoint.Entry entry = stored == null ? null : stored.get(log);
    boolean reached =
        entry != null
            && entry.generation() == facts.generation()
            && entry.point().segmentBase() >= facts.cut().segmentBase();
    if (reached) {
      facts.store(folder, log);
    }
    return reached;
  }

  /// Carries over a cut how far the log is compacted, if all of that has stayed.
  ///
  /// @param facts those after the cut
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

  /// Makes all names in a log's folder durable, and then an empty file that speaks of them.
  ///
  /// @return false if there was no room, and no start will find the file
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
    if (!entries.hasRemaining()) {
      return true;
    }
    try {
      BlockFile.append(folder, log, segmentBase, storedCount, entries);
      return true;
    } catch (IOException cause) {
      return full(cause);
    }
  }

  /// Stores leader epochs and producers as they are at an offset, where a start will look for them.
  ///
  /// @param epochs without entries if those that are stored are still right
  /// @param producers the snapshot's bytes, empty if there is nothing to remember
  /// @return false if there was no space
  public static boolean storeState(
      Folder folder, LogId log, EpochFile.Content epochs, ByteBuffer producers) throws IOException {
    try {
      if (producers.hasRemaining()) {
        WholeFile.write(folder, LogFiles.producers(log, epochs.upTo()), producers);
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
      WholeFile.write(folder, LogFiles.aborted(log, lastOffset), bytes);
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

  /// Writes bytes of a file once more, as they are. After a failed sync the page cache takes bytes
  /// for synced that are not; so nothing is believed that an earlier process may have failed to
  /// sync.
  public static void writeAgain(DiskFile file, int from, int to) throws IOException {
    ByteBuffer piece = ByteBuffer.allocate(Math.clamp((long) to - from, 0, PIECE_BYTES));
    for (int at = from; at < to; at += piece.limit()) {
      piece.clear().limit(Math.min(piece.capacity(), to - at));
      file.read(at, piece);
      file.write(at, piece.flip());
    }
  }

  /// Deletes producer snapshots of offsets before `offset`, and files of aborted transactions that
  /// are not needed; those that it can't find now, another time.
  ///
  /// @param committedOffset the newest snapshot up to it stays: a truncation goes on from there
  /// @param aborted the offsets in the names of those that are needed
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

  /// Deletes segments with their block files.
  public static boolean deleteSegments(Folder folder, LogId log, List<Long> bases)
      throws IOException {
    for (long base : bases) {
      deleteIfThere(folder, LogFiles.segment(log, base));
      deleteIfThere(folder, LogFiles.blocks(log, base));
    }
    return true;
  }

  /// Takes a log's folder out of the way, durably, and gives its new name. Can be done again where
  /// it failed.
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

  /// False for want of room; any other cause is thrown.
  static boolean full(IOException cause) throws IOException {
    if (!OutOfRoom.causedBy(cause)) {
      throw cause;
    }
    return false;
  }
}
