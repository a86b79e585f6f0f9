package barnabas.log.recovery;

import barnabas.log.file.ChecksummedFile;
import barnabas.log.file.CompactedFile;
import barnabas.log.file.LogFiles;
import barnabas.log.file.PurgedFile;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/// The names in a log's folder, sorted by the kind of file. [RecoveryDecision] sees a folder only
/// in this form, so a new kind of file that needs a decision starts in [#of].
///
/// @param segments the base offsets of the `.log` files
/// @param blockFiles the base offsets of the `.blocks` files
/// @param extentFiles the base offsets of the `.extents` files
/// @param snapshots the offsets of the `.producers` files
/// @param unfinished the names of files whose writing was interrupted
/// @param others all remaining names
record LogListing(
    NavigableSet<Long> segments,
    NavigableSet<Long> blockFiles,
    NavigableSet<Long> extentFiles,
    NavigableSet<Long> snapshots,
    List<String> unfinished,
    List<String> others) {

  static LogListing of(List<String> names) {
    var files =
        new LogListing(
            new TreeSet<>(),
            new TreeSet<>(),
            new TreeSet<>(),
            new TreeSet<>(),
            new ArrayList<>(),
            new ArrayList<>());
    for (String name : names) {
      if (LogFiles.segmentBase(name) >= 0) {
        files.segments.add(LogFiles.segmentBase(name));
      } else if (LogFiles.blocksBase(name) >= 0) {
        files.blockFiles.add(LogFiles.blocksBase(name));
      } else if (LogFiles.extentsBase(name) >= 0) {
        files.extentFiles.add(LogFiles.extentsBase(name));
      } else if (LogFiles.producersOffset(name) >= 0) {
        files.snapshots.add(LogFiles.producersOffset(name));
      } else if (name.endsWith(ChecksummedFile.UNFINISHED) && !name.equals(LogRestart.MARKER)) {
        files.unfinished.add(name);
      } else {
        files.others.add(name);
      }
    }
    return files;
  }

  boolean hasFacts() {
    return others.contains(LogFiles.METADATA);
  }

  /// See [LogRestart#MARKER].
  boolean hasRestartMarker() {
    return others.contains(LogRestart.MARKER);
  }

  boolean hasCompactedFile() {
    return others.contains(CompactedFile.NAME);
  }

  boolean hasPurgedFile() {
    return others.contains(PurgedFile.NAME);
  }
}
