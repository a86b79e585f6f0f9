package barnabas.log.file;

import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;

/// The file `reserve`, which holds disk space for the loops of one directory. Each loop has a
/// *share*, for the bytes in its cache. Any loop may use the rest, which is for sorting one file of
/// the journal, or was left by the last run. Owned by the tasks of [Lanes#RESERVE].
public final class ReserveFile {
  /// A start may write a sector of each of a log's indexes, and of their metadata.
  private static final int START_BYTES_PER_LOG = 4 * Folder.SECTOR_BYTES;

  private long sharesBytes;

  /// The sum of what the loops may need for sorting one file.
  private long backlogsBytes;

  /// Frees the part of the last run's reserve that a start may need. The rest stays: on a full disk
  /// another program may take what is freed, and the journal could then never be sorted.
  ///
  /// @param journalFileBytes the size of the journal's next file
  public static void takeOver(Folder folder, int journalFileBytes, int logCount)
      throws IOException {
    if (!folder.exists(JournalFiles.FOLDER)) {
      // The replay of an earlier release's ring writes all its records again.
      LogTasks.deleteIfThere(folder, LogFiles.RESERVE);
    } else if (folder.openIfExists(LogFiles.RESERVE) instanceof DiskFile file) {
      try {
        long size = file.size();
        long freed = Math.max(size / 16, journalFileBytes) + (long) START_BYTES_PER_LOG * logCount;
        file.resize(Math.max(0, size - freed));
      } catch (IOException cause) {
        LogTasks.full(cause);
      } finally {
        file.close();
      }
    }
  }

  /// Takes the space of the last run's reserve again, if a copy of the directory has made it
  /// sparse.
  public static void fillHoles(Folder folder) throws IOException {
    if (folder.openIfExists(LogFiles.RESERVE) instanceof DiskFile file) {
      try {
        file.allocate(file.size());
      } catch (IOException cause) {
        LogTasks.full(cause);
      } finally {
        file.close();
      }
    }
  }

  /// Adds bytes to a share, and to the space for sorting. The loops' bytes share the journal's
  /// files, so that space is never larger than one file.
  public void claim(Folder folder, long shareBytes, long backlogBytes) throws IOException {
    long wanted =
        sharesBytes + shareBytes + Math.min(backlogsBytes + backlogBytes, JournalFiles.BYTES_MAX);
    DiskFile file = folder.open(LogFiles.RESERVE);
    try {
      long size = file.size();
      try {
        if (size < wanted) {
          file.allocate(wanted);
        }
      } catch (IOException cause) {
        file.resize(size);
        throw cause;
      }
      sharesBytes += shareBytes;
      backlogsBytes += backlogBytes;
    } finally {
      file.close();
    }
  }

  /// The bytes that were freed, and how many of them were the caller's.
  public record Freed(long bytes, long ofShare) {}

  /// Frees up to so many bytes: first what the last run has left, then the caller's share, then the
  /// common space for sorting. The shares of other loops stay, since their appends count on them.
  public Freed free(Folder folder, long bytes, long shareBytes) throws IOException {
    try {
      DiskFile file = folder.open(LogFiles.RESERVE);
      try {
        long size = file.size();
        long unowned = Math.max(0, size - sharesBytes);
        long leftover = Math.max(0, unowned - Math.min(backlogsBytes, JournalFiles.BYTES_MAX));
        long freed = Math.min(Math.min(bytes, size), unowned + shareBytes);
        long ofShare = Math.clamp(freed - leftover, 0, shareBytes);
        file.resize(size - freed);
        sharesBytes -= ofShare;
        return new Freed(freed, ofShare);
      } finally {
        file.close();
      }
    } catch (IOException cause) {
      LogTasks.full(cause);
      return new Freed(0, 0);
    }
  }
}
