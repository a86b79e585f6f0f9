package barnabas.log.file;

import barnabas.world.Folder;
import java.io.IOException;
import java.util.List;

/// Puts repaired segments into the place of those with the same names, all or none. An empty file
/// decides, as in a [SegmentSwap]. For use inside a disk task.
///
/// @param rebuilds whether the log's producers and epochs have to be found anew from all batches
public record RepairSwap(LogId log, boolean rebuilds) {
  private static final String SUFFIX = ".repaired";
  private static final String MARK = "repair";
  private static final String REBUILDING_MARK = "repair-and-rebuild";

  /// What a file is called before it counts.
  public static String repaired(String path) {
    return path + SUFFIX;
  }

  /// Deletes repaired segments that are not to count.
  public static void discard(Folder folder, LogId log) throws IOException {
    discard(folder, log, folder.list(log.folderName()));
  }

  /// Whether a name in a log's folder belongs to a repair that has not ended.
  static boolean isUnfinished(String name) {
    return name.endsWith(SUFFIX) || name.equals(MARK) || name.equals(REBUILDING_MARK);
  }

  /// Finishes a swap that was interrupted, or throws its segments away if it was not decided.
  ///
  /// @param names those in the log's folder
  static void recover(Folder folder, LogId log, List<String> names) throws IOException {
    if (names.contains(MARK) || names.contains(REBUILDING_MARK)) {
      new RepairSwap(log, names.contains(REBUILDING_MARK)).finish(folder);
    } else {
      discard(folder, log, names);
    }
  }

  /// Makes the repaired segments count. Their files are synced already, but not their names.
  ///
  /// @return false if there was no room, and nothing has happened
  public boolean decide(Folder folder) throws IOException {
    return LogTasks.mark(folder, log, path(rebuilds ? REBUILDING_MARK : MARK));
  }

  /// Carries out what was decided. Can be done again.
  public void finish(Folder folder) throws IOException {
    folder.sync(log.folderName());
    for (String name : folder.list(log.folderName())) {
      if (name.endsWith(SUFFIX)) {
        folder.rename(path(name), path(name.substring(0, name.length() - SUFFIX.length())));
      } else if (rebuilds
          && (name.equals(LogFiles.EPOCHS) || LogFiles.producersOffset(name) >= 0)) {
        folder.delete(path(name));
      }
    }
    folder.sync(log.folderName());
    LogTasks.deleteIfThere(folder, path(rebuilds ? REBUILDING_MARK : MARK));
    folder.sync(log.folderName());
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
