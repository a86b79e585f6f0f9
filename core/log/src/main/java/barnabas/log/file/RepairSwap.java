package barnabas.log.file;

import barnabas.world.Folder;
import java.io.IOException;
import java.util.List;

/// Atomically replaces segments with repaired ones of the same names. Creating an empty marker file
/// is the commit point, as in [SegmentSwap]. For use inside a disk task.
///
/// @param rebuilds whether the leader epochs change, and the producer state must be rebuilt from
///   all batches
public record RepairSwap(LogId log, boolean rebuilds) {
  private static final String SUFFIX = ".repaired";
  private static final String MARK = "repair";
  private static final String REBUILDING_MARK = "repair-and-rebuild";

  /// The temporary name of a repaired file.
  public static String repaired(String path) {
    return path + SUFFIX;
  }

  /// Deletes uncommitted repaired segments.
  public static void discard(Folder folder, LogId log) throws IOException {
    discard(folder, log, folder.list(log.folderName()));
  }

  /// Whether a name in a log's folder belongs to a repair that has not ended.
  static boolean isUnfinished(String name) {
    return name.endsWith(SUFFIX) || name.equals(MARK) || name.equals(REBUILDING_MARK);
  }

  /// Completes an interrupted swap if it was committed, otherwise discards its segments.
  ///
  /// @param names the names in the log's folder
  static void recover(Folder folder, LogId log, List<String> names) throws IOException {
    if (names.contains(MARK) || names.contains(REBUILDING_MARK)) {
      new RepairSwap(log, names.contains(REBUILDING_MARK)).finish(folder);
    } else {
      discard(folder, log, names);
    }
  }

  /// Commits the swap. The repaired files are already synced, but their folder is not.
  ///
  /// @param epochs of the repaired log
  /// @return false if the disk was full and nothing changed
  public boolean decide(Folder folder, EpochFile.Content epochs) throws IOException {
    try {
      if (rebuilds) {
        ChecksummedFile.write(
            folder,
            repaired(path(LogFiles.EPOCHS)),
            EpochFile.encode(ChecksummedFile.VERSION, epochs));
      }
    } catch (IOException cause) {
      return LogTasks.full(cause);
    }
    return LogTasks.mark(folder, log, path(rebuilds ? REBUILDING_MARK : MARK));
  }

  /// Completes a committed swap. Idempotent.
  public void finish(Folder folder) throws IOException {
    folder.sync(log.folderName());
    if (rebuilds && !hasCurrentEpochs(folder)) {
      LogTasks.deleteIfThere(folder, path(LogFiles.EPOCHS));
    }
    deleteExtents(folder);
    for (String name : folder.list(log.folderName())) {
      if (name.endsWith(SUFFIX)) {
        folder.rename(path(name), path(name.substring(0, name.length() - SUFFIX.length())));
      } else if (rebuilds && LogFiles.producersOffset(name) >= 0) {
        folder.delete(path(name));
      }
    }
    folder.sync(log.folderName());
    LogTasks.deleteIfThere(folder, path(rebuilds ? REBUILDING_MARK : MARK));
    folder.sync(log.folderName());
  }

  /// The extents of the old segments must not outlast the names that identify those segments.
  private void deleteExtents(Folder folder) throws IOException {
    for (String name : folder.list(log.folderName())) {
      long base =
          name.endsWith(SUFFIX)
              ? LogFiles.segmentBase(name.substring(0, name.length() - SUFFIX.length()))
              : -1;
      if (base >= 0) {
        LogTasks.deleteIfThere(folder, LogFiles.extents(log, base));
      }
    }
    folder.sync(log.folderName());
  }

  /// A swap that release 0.3 committed has no repaired epochs, so a scan must find them.
  private boolean hasCurrentEpochs(Folder folder) throws IOException {
    return EpochFile.read(folder, log) instanceof EpochFile.Content epochs
        && LogMetadata.read(folder, log) instanceof LogMetadata.Stored stored
        && epochs.generation() == stored.facts().generation();
  }

  private static void discard(Folder folder, LogId log, List<String> names) throws IOException {
    for (String name : names) {
      if (name.endsWith(SUFFIX)) {
        folder.delete(log.folderName() + "/" + name);
      }
    }
  }

  private String path(String name) {
    return log.folderName() + "/" + name;
  }
}
