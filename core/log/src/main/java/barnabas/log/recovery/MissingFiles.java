package barnabas.log.recovery;

import barnabas.log.file.JournalFiles;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogTasks;
import barnabas.log.file.SegmentFile;
import barnabas.log.journal.JournalReplay;
import barnabas.world.Folder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the files that unsorted records need, and that an incomplete copy of a log directory
/// lacks. A start does so before it changes a log, since sorting would make the loss permanent. For
/// use inside a disk task.
final class MissingFiles {
  private static final Logger LOG = LoggerFactory.getLogger(MissingFiles.class);

  /// An operator creates this file to start without the journal's missing files.
  private static final String GIVEN_UP = "journal.lost";

  private final Folder folder;
  private final NavigableSet<Long> present;

  /// The first and the last number of each run of the journal's files that have bytes.
  private final NavigableMap<Long, Long> runs = new TreeMap<>();

  MissingFiles(Folder folder) throws IOException {
    this.folder = folder;
    this.present = JournalFiles.list(folder);
    for (long number : present) {
      if (LogTasks.sizeOf(folder, JournalFiles.path(number)) > 0) {
        boolean continues = !runs.isEmpty() && runs.lastEntry().getValue() == number - 1;
        runs.put(continues ? runs.lastKey() : number, number);
      }
    }
  }

  /// Creates the segments' missing files, which are empty while nothing is sorted. Refuses the
  /// start if a file of the journal is missing that was not freed, unless the operator has given
  /// its records up.
  ///
  /// @return the logs with records in files that are gone
  Set<LogId> check(List<LogId> logs, JournalReplay journal) throws IOException {
    List<NavigableSet<Long>> ofLogs = folder.map(logs, this::createSegmentsAndFind);
    NavigableSet<Long> all = new TreeSet<>();
    Set<LogId> damaged = new TreeSet<>();
    for (int i = 0; i < logs.size(); i++) {
      all.addAll(ofLogs.get(i));
      if (!ofLogs.get(i).isEmpty()) {
        damaged.add(logs.get(i));
      }
    }
    NavigableSet<Long> awaited = new TreeSet<>(all.tailSet(journal.oldestFile(), true));
    awaited.removeAll(present);
    if (!folder.exists(JournalFiles.FOLDER) && (journal.needsFiles() || !awaited.isEmpty())) {
      giveUp(awaited, "the folder '%s' is missing".formatted(JournalFiles.FOLDER));
    } else if (!awaited.isEmpty()) {
      giveUp(awaited, describe(awaited));
    }
    LogTasks.deleteIfThere(folder, GIVEN_UP);
    return damaged;
  }

  /// An empty file tells later starts that its records were given up.
  private void giveUp(Set<Long> numbers, String missing) throws IOException {
    if (!folder.exists(GIVEN_UP)) {
      throw new IOException(
          "%s. The journal has the only copy here of the records that are not sorted. Put back what is missing, or create the empty file '%s' in the log directory to give those records up"
              .formatted(missing, GIVEN_UP));
    }
    LOG.error("giving up records that were not sorted: {}", missing);
    folder.makeFolders(JournalFiles.FOLDER);
    for (long number : numbers) {
      folder.open(JournalFiles.path(number)).close();
    }
    folder.sync(JournalFiles.FOLDER);
    folder.sync("");
  }

  /// One message for each kind of file that a log lacks. Changes nothing.
  List<String> faults(LogId log) throws IOException {
    List<String> faults = new ArrayList<>();
    LogListing files = LogListing.of(folder.list(log.folderName()));
    for (String name : lackingSegments(files)) {
      faults.add(name + ": missing; a start creates it empty, and keeps the unsorted records");
    }
    files.extentFiles().retainAll(files.segments());
    NavigableSet<Long> missing = find(log, files.extentFiles());
    if (!missing.isEmpty()) {
      faults.add(describe(missing));
    }
    return faults;
  }

  /// The names of the segments' files that are missing although their extents are there.
  static List<String> lackingSegments(LogListing files) {
    return files.extentFiles().stream()
        .filter(base -> !files.segments().contains(base))
        .map(LogFiles::segmentName)
        .toList();
  }

  private NavigableSet<Long> createSegmentsAndFind(LogId log) throws IOException {
    LogListing files = LogListing.of(folder.list(log.folderName()));
    for (String name : lackingSegments(files)) {
      folder.open(log.folderName() + "/" + name).close();
      folder.sync(log.folderName());
    }
    return find(log, files.extentFiles());
  }

  /// The journal's files that are missing or empty, and that have unsorted bytes of these segments.
  private NavigableSet<Long> find(LogId log, Collection<Long> bases) throws IOException {
    NavigableSet<Long> missing = new TreeSet<>();
    for (long base : bases) {
      try (SegmentFile segment = SegmentFile.open(folder, log, base)) {
        for (long file = segment.fileAt(segment.fileBytes()); file != JournalFiles.NONE; ) {
          long last = runs.floorKey(file) instanceof Long first ? runs.get(first) : -1;
          if (last < file) {
            missing.add(file);
          }
          file = segment.fileAt(segment.endBefore(Math.max(last, file) + 1));
        }
      }
    }
    return missing;
  }

  private static String describe(NavigableSet<Long> numbers) {
    String first = JournalFiles.path(numbers.first());
    return numbers.size() == 1
        ? "the file %s is missing".formatted(first)
        : "%d files are missing, from %s to %s"
            .formatted(numbers.size(), first, JournalFiles.path(numbers.last()));
  }
}
