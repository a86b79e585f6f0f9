package barnabas.log.file;

import barnabas.world.Folder;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.TreeSet;

/// The names of the journal's files, and the addresses within them (see docs/format/journal.md).
///
/// An *address* is a file's number times 64 MiB, plus a position in that file. A file may be
/// shorter than that, and no number is used twice.
public final class JournalFiles {
  public static final String FOLDER = "journal";

  /// The size of the largest possible file.
  public static final int BYTES_MAX = 64 << 20;

  /// In place of a file's number, if no file is needed. It is higher than all numbers.
  public static final long NONE = Long.MAX_VALUE;

  private JournalFiles() {}

  public static String path(long number) {
    return FOLDER + "/" + LogFiles.digits(number);
  }

  /// The numbers of the files that exist. For use inside a disk task.
  public static NavigableSet<Long> list(Folder folder) throws IOException {
    NavigableSet<Long> numbers = new TreeSet<>();
    if (folder.exists(FOLDER)) {
      folder.list(FOLDER).forEach(name -> numbers.add(LogFiles.number(name, "")));
    }
    return numbers.tailSet(0L, true);
  }

  /// False if a file is missing, or was created empty in place of a lost one. For use inside a disk
  /// task.
  public static boolean hasBytes(Folder folder, long number) throws IOException {
    return folder.exists(path(number)) && LogTasks.sizeOf(folder, path(number)) > 0;
  }

  /// The address of a file's first byte.
  public static long start(long number) {
    return number * BYTES_MAX;
  }

  public static long number(long address) {
    return address / BYTES_MAX;
  }

  public static int position(long address) {
    return (int) (address % BYTES_MAX);
  }
}
