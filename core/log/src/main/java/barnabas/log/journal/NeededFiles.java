package barnabas.log.journal;

import barnabas.log.file.JournalFiles;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;

/// The journal's files that must exist, according to its header.
///
/// @param oldest the files before this number were freed
/// @param any whether some file must exist
public record NeededFiles(long oldest, boolean any) {

  /// Changes nothing. For use inside a disk task.
  public static NeededFiles read(Folder folder) throws IOException {
    if (!folder.exists(JournalFormat.FILE)) {
      return new NeededFiles(JournalFiles.list(folder).stream().findFirst().orElse(0L), false);
    }
    DiskFile file = folder.openDurable(JournalFormat.FILE);
    try {
      JournalHeader head = JournalReplay.readHead(file);

      return new NeededFiles(
          oldestOf(head),
          !head.isOfRing()
              && (head.oldestFile() < JournalFiles.number(head.startPosition())
                  || (!head.clean() && JournalReplay.lacksGroupsFrom(folder, head.startGroup()))));
    } finally {
      file.close();
    }
  }

  static long oldestOf(JournalHeader head) {
    return head.isOfRing() ? JournalFiles.NONE : head.oldestFile();
  }
}
