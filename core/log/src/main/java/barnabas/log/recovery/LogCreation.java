package barnabas.log.recovery;

import barnabas.log.file.Checkpoint;
import barnabas.log.file.ChecksummedFile;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.LogSummary;
import barnabas.log.file.LogTasks;
import barnabas.log.file.RecoveryPoint;
import barnabas.log.file.SegmentExtent;
import barnabas.log.producer.ProducerStates;
import barnabas.wire.Reader;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.SharedSync;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// The creation of a log's folder. The metadata file gets its name last: recovery deletes a folder
/// that has neither metadata nor records.
///
/// @param journalFloor entries of earlier journal groups are ignored for this log
/// @param batches the first segment's content, when a small log gets its folder
public record LogCreation(LogId log, long journalFloor, ByteBuffer batches) {
  public LogCreation(LogId log, long journalFloor) {
    this(log, journalFloor, Reader.NO_BYTES);
  }

  /// The creation of a small log's folder, from the batches of its cell.
  public static LogCreation ofSmall(LogId log, LogSummary summary, ByteBuffer batches) {
    summary.restoreEpochs(batches);
    return new LogCreation(log, summary.journalFloor(), batches);
  }

  /// Durably creates all these logs or none, with shared syncs. Runs in a disk task.
  ///
  /// @return the logs without their batches, as recovery would find them, in the same order
  public static List<RecoveredLog> run(Folder folder, List<LogCreation> all) throws IOException {
    for (LogCreation each : all) {
      if (folder.exists(LogMetadata.path(each.log))) {
        throw new LogExists(each.log);
      }
    }
    try {
      create(folder, all);
    } catch (IOException cause) {
      all.forEach(each -> each.undo(folder, cause));
      throw cause;
    }
    return all.stream().map(LogCreation::created).toList();
  }

  private static void create(Folder folder, List<LogCreation> all) throws IOException {
    SharedSync syncs = folder.shareSyncs(all.size());
    folder.forEach(all, each -> each.writeFiles(folder, syncs));
    syncs.finish(List.of());
    for (LogCreation each : all) {
      folder.rename(each.unfinishedPath(), LogMetadata.path(each.log));
    }
    syncs.finish(all.stream().map(each -> each.log.folderName()).toList());
    folder.sync("");
  }

  private void writeFiles(Folder folder, SharedSync syncs) throws IOException {
    folder.makeFolders(log.folderName());
    write(folder, LogFiles.segment(log, 0), batches.duplicate(), syncs);
    write(folder, unfinishedPath(), metadata().newFile(log), syncs);
  }

  private static void write(Folder folder, String path, ByteBuffer bytes, SharedSync syncs)
      throws IOException {
    DiskFile file = folder.open(path);
    try {
      if (bytes.hasRemaining()) {
        file.write(0, bytes);
        syncs.add(file);
      }
    } finally {
      file.close();
    }
  }

  private String unfinishedPath() {
    return LogMetadata.path(log) + ChecksummedFile.UNFINISHED;
  }

  private LogMetadata metadata() {
    return new LogMetadata(0, 0, journalFloor, RecoveryPoint.start(0));
  }

  private RecoveredLog created() {
    LogMetadata facts = metadata();
    return new RecoveredLog(
        log,
        facts,
        List.of(new SegmentExtent(0, 0, 0)),
        List.of(),
        0,
        new Checkpoint.Entry(0, 0, facts.cut(), false),
        new EpochHistory(List.of()),
        new ProducerStates(),
        List.of(),
        0);
  }

  /// Deletes a partly created log, starting with its metadata file.
  private void undo(Folder folder, IOException cause) {
    try {
      LogTasks.deleteIfThere(folder, LogMetadata.path(log));
      LogTasks.deleteFolder(folder, log.folderName());
    } catch (IOException left) {
      cause.addSuppressed(left);
    }
  }

  /// Thrown when the log already exists. This is not a disk failure.
  public static final class LogExists extends IOException {
    private static final long serialVersionUID = 1;

    private LogExists(LogId log) {
      super("log " + log + " already exists");
    }
  }
}
