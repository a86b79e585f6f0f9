package barnabas.log.file;

import barnabas.world.Folder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Atomically replaces segments with their compacted copy. The commit point is an empty marker file
/// named after the offset range. Once the marker is durable, recovery completes an interrupted
/// swap; before that, recovery discards the copy. For use inside a disk task.
///
/// @param base the base offset of the new segment and of the first old one
/// @param end the offset after the last old segment
public record SegmentSwap(LogId log, long base, long end) {

  /// The suffix of a new segment's files until the swap is completed.
  private static final String CLEANED_SUFFIX = ".cleaned";

  /// The temporary name of a compacted file.
  public static String cleaned(String path) {
    return path + CLEANED_SUFFIX;
  }

  /// Deletes an uncommitted new segment.
  public static void discard(Folder folder, LogId log, long base) throws IOException {
    LogTasks.deleteIfThere(folder, cleaned(LogFiles.segment(log, base)));
    LogTasks.deleteIfThere(folder, cleaned(LogFiles.blocks(log, base)));
  }

  /// Performs the swap. The new files are already synced, but their folder is not. Can be retried
  /// if it fails for lack of file descriptors.
  ///
  /// @return false if the disk was full; the new segment is then deleted and nothing else changed
  public boolean run(Folder folder) throws IOException {
    boolean decided = folder.exists(path());
    if (!decided && !folder.exists(cleaned(LogFiles.segment(log, base)))) {
      folder.sync(log.folderName());
      return true;
    }
    return (decided || decide(folder)) && finished(folder);
  }

  private boolean decide(Folder folder) throws IOException {
    boolean decided = LogTasks.mark(folder, log, path());
    if (!decided) {
      discard(folder, log, base);
    }
    return decided;
  }

  private boolean finished(Folder folder) throws IOException {
    folder.sync(log.folderName());
    finish(folder);
    return true;
  }

  /// Completes an interrupted swap, and discards uncommitted new segments. The first step of a
  /// log's recovery.
  ///
  /// @return the names in the log's folder afterwards
  public static List<String> recover(Folder folder, LogId log) throws IOException {
    List<String> names = folder.list(log.folderName());
    if (!isInterrupted(names)) {
      return names;
    }
    settle(folder, log, names);
    return folder.list(log.folderName());
  }

  /// Whether the names in a log's folder include files of an unfinished compaction or repair.
  public static boolean isInterrupted(List<String> names) {
    for (String name : names) {
      if (isUnfinished(name) || RepairSwap.isUnfinished(name)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isUnfinished(String name) {
    return name.endsWith(CLEANED_SUFFIX) || LogFiles.swapBase(name) >= 0;
  }

  private static void settle(Folder folder, LogId log, List<String> names) throws IOException {
    RepairSwap.recover(folder, log, names);
    for (String name : names) {
      if (LogFiles.swapBase(name) >= 0) {
        // The marker may not be durable yet, and must be before the swap proceeds.
        folder.sync(log.folderName());
        new SegmentSwap(log, LogFiles.swapBase(name), LogFiles.swapEnd(name)).finish(folder);
      }
    }
    for (String name : names) {
      if (name.endsWith(CLEANED_SUFFIX)) {
        LogTasks.deleteIfThere(folder, log.folderName() + "/" + name);
      }
    }
  }

  private void finish(Folder folder) throws IOException {
    replace(folder, LogFiles.blocks(log, base));
    replace(folder, LogFiles.segment(log, base));
    // A full disk may have kept the sorter from deleting it.
    LogTasks.deleteIfThere(folder, LogFiles.extents(log, base));
    LogTasks.deleteSegments(folder, log, others(folder));
    folder.sync(log.folderName());
    LogTasks.deleteIfThere(folder, path());
    folder.sync(log.folderName());
  }

  private List<Long> others(Folder folder) throws IOException {
    List<Long> others = new ArrayList<>();
    for (String name : folder.list(log.folderName())) {
      long other = LogFiles.segmentBase(name);
      if (other > base && other < end) {
        others.add(other);
      }
    }
    return others;
  }

  private static void replace(Folder folder, String path) throws IOException {
    if (folder.exists(cleaned(path))) {
      folder.rename(cleaned(path), path);
    }
  }

  private String path() {
    return LogFiles.swap(log, base, end);
  }
}
