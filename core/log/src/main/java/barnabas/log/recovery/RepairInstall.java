package barnabas.log.recovery;

import barnabas.log.file.CompactedFile;
import barnabas.log.file.EpochFile;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.RepairSwap;
import barnabas.world.Folder;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Installs repaired segments in a log. It first truncates the log at its end offset. That removes
/// no record, but invalidates the journal and checkpoint entries that refer to positions in the old
/// files. Runs in a disk task; if the disk is full, the same instance is run again.
public final class RepairInstall {
  private final UnaryOperator<EpochHistory> repairedEpochs;
  private RepairSwap swap;
  private @Nullable LogMetadata metadata;
  private boolean decided;

  /// @param repairedEpochs corrects the log's epochs. A scan of all batches would trust a corrupt
  ///   epoch elsewhere, which no CRC covers
  public RepairInstall(RepairSwap swap, UnaryOperator<EpochHistory> repairedEpochs) {
    this.repairedEpochs = repairedEpochs;
    this.swap = swap;
  }

  /// Changes the files, and returns the recovered log.
  public RecoveredLog run(Folder folder, LogTruncation cut) throws IOException {
    if (metadata == null) {
      swap = new RepairSwap(swap.log(), swap.rebuilds() || wasCompacted(folder));
      metadata = cut.cutFiles(folder);
    }
    dropSnapshotsBefore(folder, metadata.startOffset());
    List<EpochHistory.Entry> epochs =
        swap.rebuilds()
            ? repairedEpochs.apply(new EpochHistory(cut.epochs())).entries()
            : cut.epochs();
    var stored = new EpochFile.Content(metadata.generation(), metadata.cut().offset(), epochs);
    decided = decided || swap.decide(folder, stored);
    if (decided) {
      swap.finish(folder);
    }
    return LogRecovery.of(folder, swap.log(), metadata, decided ? epochs : cut.epochs());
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

  /// If so, another replica may have supplied aborted records that were already removed and
  /// forgotten here.
  private boolean wasCompacted(Folder folder) throws IOException {
    return folder.exists(swap.log().folderName() + "/" + CompactedFile.NAME);
  }

  /// Whether the swap is committed.
  public boolean isDecided() {
    return decided;
  }
}
