package barnabas.log.recovery;

import barnabas.log.file.ExtentIndex;
import barnabas.log.file.ExtentIndex.Extent;
import barnabas.log.file.JournalFiles;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.LogTasks;
import barnabas.log.journal.NeededFiles;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the files that unsorted records need, and that an incomplete copy of a log directory
/// lacks. A start does so before it changes anything, since sorting would make the loss permanent.
/// Owned by one recovery or inspection.
final class MissingFiles {
  private static final Logger LOG = LoggerFactory.getLogger(MissingFiles.class);

  private final Folder folder;
  private final NavigableSet<Long> listed;

  /// The first and the last number of each run of the journal's files that have bytes.
  private final NavigableMap<Long, Long> runs = new TreeMap<>();

  private final List<OfLog> incomplete = new ArrayList<>();

  /// The journal's files that are missing although they were not freed.
  private final NavigableSet<Long> awaited = new TreeSet<>();

  private boolean givesUp;

  /// @param segments the names of the `.log` files that are missing beside their extents. They are
  ///   empty while nothing is sorted, and some tools don't copy empty files
  /// @param journalFiles those with unsorted bytes of the log that are missing or empty
  record OfLog(LogId log, List<String> segments, NavigableSet<Long> journalFiles) {
    boolean isEmpty() {
      return segments.isEmpty() && journalFiles.isEmpty();
    }

    List<String> faults() {
      List<String> faults = new ArrayList<>();
      segments.forEach(name -> faults.add(name + ": missing; a start creates it empty"));
      if (!journalFiles.isEmpty()) {
        faults.add("records that are not sorted can't be read: " + describe(journalFiles));
      }
      return faults;
    }
  }

  MissingFiles(Folder folder) throws IOException {
    this.folder = folder;
    this.listed = JournalFiles.list(folder);
    for (long number : listed) {
      if (JournalFiles.hasBytes(folder, number)) {
        boolean continues = !runs.isEmpty() && runs.lastEntry().getValue() == number - 1;
        runs.put(continues ? runs.lastKey() : number, number);
      }
    }
  }

  /// Refuses a start without some of the journal's files, unless the operator has given their
  /// records up. Changes nothing.
  void check(List<LogId> logs) throws IOException {
    NeededFiles needed = NeededFiles.read(folder);
    for (OfLog each : folder.map(logs, this::of)) {
      if (!each.isEmpty()) {
        incomplete.add(each);
        awaited.addAll(each.journalFiles.tailSet(needed.oldest()));
      }
    }
    awaited.removeAll(listed);
    boolean lacksFolder = !folder.exists(JournalFiles.FOLDER);
    givesUp = !awaited.isEmpty() || (lacksFolder && needed.any());
    if (givesUp) {
      String missing =
          lacksFolder
              ? "the folder '%s' is missing".formatted(JournalFiles.FOLDER)
              : describe(awaited);
      if (!folder.exists(LogFiles.JOURNAL_LOST)) {
        throw new IOException(
            "%s. The journal has the only copy here of the records that are not sorted. Put back what is missing, or create the empty file '%s' in the log directory to give those records up"
                .formatted(missing, LogFiles.JOURNAL_LOST));
      }
      LOG.error("giving up records that were not sorted: {}", missing);
    }
  }

  /// Creates the files that [#check] has found missing. An empty file of the journal tells later
  /// starts that its records were given up.
  void createEmpty() throws IOException {
    for (OfLog each : incomplete) {
      for (String name : each.segments) {
        LOG.warn("log {}: {} is missing beside its extents, and is created empty", each.log, name);
        folder.open(each.log.folderName() + "/" + name).close();
        folder.sync(each.log.folderName());
      }
    }
    if (givesUp) {
      folder.makeFolders(JournalFiles.FOLDER);
      for (long number : awaited) {
        folder.open(JournalFiles.path(number)).close();
      }
      folder.sync(JournalFiles.FOLDER);
      folder.sync("");
    }
    LogTasks.deleteIfThere(folder, LogFiles.JOURNAL_LOST);
  }

  /// The logs in which [#check] has found files missing.
  List<LogId> incompleteLogs() {
    return incomplete.stream().map(OfLog::log).toList();
  }

  /// Changes nothing, so several threads may call it.
  OfLog of(LogId log) throws IOException {
    LogListing files = LogListing.of(folder.list(log.folderName()));
    OfLog missing = of(log, files, files.extentFiles());
    if (missing.isEmpty()
        || !(LogMetadata.read(folder, log) instanceof LogMetadata.Stored stored)) {
      return missing;
    }
    // A power cut may bring back the extents of a segment that retention has deleted. Their numbers
    // may even be of an earlier journal, since a stop before `finalize` resets them.
    Long first = files.segments().floor(stored.facts().startOffset());
    return first == null ? missing : of(log, files, files.extentFiles().tailSet(first));
  }

  private OfLog of(LogId log, LogListing files, Set<Long> bases) throws IOException {
    var missing = new OfLog(log, new ArrayList<>(), new TreeSet<>());
    for (long base : bases) {
      boolean exists = files.segments().contains(base);
      if (!exists) {
        missing.segments.add(LogFiles.segmentName(base));
      }
      long sortedBytes = exists ? LogTasks.sizeOf(folder, LogFiles.segment(log, base)) : 0;
      DiskFile file = folder.open(LogFiles.extents(log, base));
      try {
        addMissing(new ExtentIndex(file, file.size()), sortedBytes, missing.journalFiles);
      } finally {
        file.close();
      }
    }
    return missing;
  }

  /// Takes one search for each run, however many files that has.
  private void addMissing(ExtentIndex index, long sortedBytes, NavigableSet<Long> missing)
      throws IOException {
    for (Extent next = index.first(each -> each.end() > sortedBytes); next != null; ) {
      long runEnd =
          runs.floorEntry(next.file()) instanceof Map.Entry<Long, Long> run ? run.getValue() : -1;
      if (runEnd < next.file()) {
        missing.add(next.file());
      }
      long passed = Math.max(runEnd, next.file());
      next = index.first(each -> each.file() > passed);
    }
  }

  private static String describe(NavigableSet<Long> numbers) {
    String first = JournalFiles.path(numbers.first());
    return numbers.size() == 1
        ? "the file %s is missing".formatted(first)
        : "%d files are missing, from %s to %s"
            .formatted(numbers.size(), first, JournalFiles.path(numbers.last()));
  }
}
