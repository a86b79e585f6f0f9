package barnabas.log.recovery;

import barnabas.log.file.CompactedFile;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.RepairSwap;
import barnabas.world.Folder;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Puts repaired segments into a log. A cut at its end comes first: it removes nothing, but makes
/// void what the journal and the checkpoint say of positions in the old files. A disk task's work;
/// where it finds no room, the same object is run again.
public final class LogMending {
  private RepairSwap swap;
  private @Nullable LogMetadata facts;
  private boolean decided;

  public LogMending(RepairSwap swap) {
    this.swap = swap;
  }

  /// Changes the files and gives what they hold then.
  public RecoveredLog run(Folder folder, LogTruncation cut) throws IOException {
    if (facts == null) {
      swap = new RepairSwap(swap.log(), swap.rebuilds() || wasCompacted(folder));
      facts = cut.cutFiles(folder);
    }
    dropSnapshotsBefore(folder, facts.startOffset());
    decided = decided || swap.decide(folder);
    if (decided) {
      swap.finish(folder);
    }
    return LogRecovery.of(
        folder, swap.log(), facts, decided && swap.rebuilds() ? null : cut.epochs());
  }

  /// Batches before the log's start become a placeholder, so a transaction that is open in such a
  /// snapshot would never meet its marker.
  private void dropSnapshotsBefore(Folder folder, long startOffset) throws IOException {
    for (String name : folder.list(swap.log().folderName())) {
      long offset = LogFiles.producersOffset(name);
      if (offset >= 0 && offset < startOffset) {
        folder.delete(LogFiles.producers(swap.log(), offset));
      }
    }
  }

  /// Then another replica may have given aborted records that were removed and forgotten here.
  private boolean wasCompacted(Folder folder) throws IOException {
    return folder.exists(swap.log().folderName() + "/" + CompactedFile.NAME);
  }

  /// Whether the repaired segments count.
  public boolean isDecided() {
    return decided;
  }
}
