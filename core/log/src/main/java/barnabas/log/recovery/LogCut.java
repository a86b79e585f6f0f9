package barnabas.log.recovery;

import barnabas.log.file.BlockFile;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.LogTasks;
import barnabas.log.file.RecoveryPoint;
import barnabas.log.file.SegmentFile;
import barnabas.world.Folder;
import barnabas.world.SharedSync;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Truncates a log's files at a given position, atomically with respect to crashes. It syncs the
/// retained data, then durably updates the metadata with the new end, which invalidates older
/// journal and checkpoint entries, and then truncates the files. No step should need free space; on
/// a file system where one does, the operation can be retried.
///
/// @param point the truncation point
/// @param syncedBefore segments with lower base offsets are already synced
/// @param journalFloor the first journal group that is valid for the log afterwards
/// @param epochs the log's leader epochs
public record LogCut(
    LogId log,
    LogMetadata facts,
    RecoveryPoint point,
    long syncedBefore,
    long journalFloor,
    List<EpochHistory.Entry> epochs)
    implements LogRebuild {

  @Override
  public RecoveredLog run(Folder folder) throws IOException {
    return LogRecovery.of(folder, log, cutFiles(folder), epochs);
  }

  /// Truncates the files, and returns the new metadata.
  LogMetadata cutFiles(Folder folder) throws IOException {
    LogMetadata after = facts.truncated(journalFloor, point);
    List<Long> gone = new ArrayList<>();
    for (String name : folder.list(log.folderName())) {
      long base = LogFiles.segmentBase(name);
      if (base > point.segmentBase()
          || (base >= 0 && base < point.segmentBase() && after.wasEmptied())) {
        gone.add(base);
      } else if (base >= 0 && base >= syncedBefore) {
        sync(folder, base);
      }
    }
    after.store(folder, log);
    LogTasks.deleteSegments(folder, log, gone);
    if (!gone.isEmpty()) {
      folder.sync(log.folderName());
    }
    BlockFile.cutAt(folder, log, point.segmentBase(), point.position());
    try (SegmentFile file = SegmentFile.open(folder, log, point.segmentBase())) {
      if (file.size() > point.position()) {
        file.truncate(point.position());
      }
      file.sync(SharedSync.immediate(folder));
    }
    folder.sync(log.folderName());
    return after;
  }

  /// The same truncation at another position.
  LogCut at(RecoveryPoint other) {
    return new LogCut(log, facts, other, syncedBefore, journalFloor, epochs);
  }

  private void sync(Folder folder, long base) throws IOException {
    try (SegmentFile file = SegmentFile.open(folder, log, base)) {
      file.sync(SharedSync.immediate(folder));
    }
  }
}
