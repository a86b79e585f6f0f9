package barnabas.log.recovery;

import barnabas.log.file.ChecksummedFile;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.LogTasks;
import barnabas.log.file.RecoveryPoint;
import barnabas.log.producer.ProducerFiles;
import barnabas.world.Folder;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// Empties a log and restarts it at an offset, as a follower does when it has no records in common
/// with its leader.
///
/// @param producers the producer state at the offset; see `ProducerSnapshot.before`
/// @param journalFloor the first journal group that is valid for the log afterwards
public record LogRestart(
    LogId log, LogMetadata facts, long offset, ByteBuffer producers, long journalFloor)
    implements LogRebuild {

  /// An empty file that exists while the old segments are deleted. Without a checkpoint, nothing
  /// else distinguishes them from the later segments of a log that has lost its first one.
  static final String MARKER = "restart" + ChecksummedFile.UNFINISHED;

  @Override
  public RecoveredLog run(Folder folder) throws IOException {
    // Deleted first, because they would be trusted for the empty log. The old log is recoverable
    // without them.
    LogTasks.deleteIfThere(folder, log.folderName() + "/" + LogFiles.EPOCHS);
    LogTasks.deleteIfThere(folder, LogFiles.producers(log, offset));
    if (!ProducerFiles.storeAtStart(folder, log, producers)) {
      // Frees space, but does not pass the offset of the stored producers.
      empty(folder, facts.withStartOffset(Math.min(offset, facts.startOffset())));
      if (!ProducerFiles.storeAtStart(folder, log, producers)) {
        throw new ResourceExhaustion.DiskFull(log.folderName());
      }
    }
    LogMetadata restarted =
        facts.withStartOffset(offset).withDeletedProducers(producers.hasRemaining());
    return LogRecovery.of(folder, log, empty(folder, restarted), List.of());
  }

  private LogMetadata empty(Folder folder, LogMetadata restarted) throws IOException {
    try {
      folder.open(log.folderName() + "/" + MARKER).close();
    } catch (IOException cause) {
      // A full disk must not prevent the deletion that frees space.
      LogTasks.full(cause);
    }
    folder.sync(log.folderName());
    RecoveryPoint start = RecoveryPoint.start(restarted.startOffset());
    return new LogCut(log, restarted, start, Long.MAX_VALUE, journalFloor, List.of())
        .cutFiles(folder);
  }
}
