package barnabas.log.recovery;

import barnabas.log.file.BlockBuilder;
import barnabas.log.file.BlockTable;
import barnabas.log.file.Checkpoint;
import barnabas.log.file.Damage;
import barnabas.log.file.EpochFile;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.SegmentEpochs;
import barnabas.log.file.SegmentExtent;
import barnabas.log.file.SegmentFile;
import barnabas.log.file.SegmentScan;
import barnabas.log.producer.ProducerStates;
import barnabas.world.Folder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Recovers a log's leader epochs up to an offset, from the epoch file and by scanning the batches
/// that it does not cover. For use inside a disk task.
final class EpochRecovery {

  private final Folder folder;
  private final LogId log;
  private EpochFile.@Nullable Content stored;
  private @Nullable List<EpochHistory.Entry> given;

  /// The last batches that had to be scanned and could not be read.
  private @Nullable Damage missed;

  EpochRecovery(Folder folder, LogId log) {
    this.folder = folder;
    this.log = log;
  }

  /// Supplies the log's epochs, so that they need not be recovered.
  void given(List<EpochHistory.Entry> epochs) {
    given = epochs;
  }

  /// Whether the file read by [#at] has these epochs for the current generation. A file of an older
  /// generation would soon become invalid.
  boolean isStored(EpochHistory epochs, int generation) {
    List<EpochHistory.Entry> entries = epochs.entries();
    return stored == null
        ? entries.isEmpty()
        : stored.entries().equals(entries) && stored.generation() == generation;
  }

  /// @param offset the epochs before this offset are recovered
  /// @param facts null if the stored epochs cannot be trusted
  /// @param checkpoint the log's entry, if it is of the current generation
  /// @param segments the segments before the offset
  EpochHistory at(
      long offset,
      @Nullable LogMetadata facts,
      Checkpoint.@Nullable Entry checkpoint,
      List<SegmentExtent> segments)
      throws IOException {
    stored = EpochFile.read(folder, log);
    if (given != null) {
      return cutFrom(offset, given);
    }
    long known = 0;
    if (stored != null && facts != null) {
      known =
          checkpoint != null && !isOlder(stored, checkpoint)
              ? offset
              : Math.min(stored.validUpTo(facts), offset);
    }
    EpochHistory epochs = cutFrom(known, stored == null ? List.of() : stored.entries());
    for (SegmentExtent segment : segments) {
      if (segment.nextOffset() > known) {
        scan(segment, new SegmentEpochs(folder, log, epochs, known));
      }
    }
    return epochs;
  }

  /// An epoch may have begun in batches that [#at] could not read. Their repair rebuilds the epochs
  /// if the producers' state names them as missed.
  void noteMissedIn(ProducerStates producers) {
    Damage known = producers.missed();
    if (missed != null && (known == null || known.toOffset() < missed.toOffset())) {
      producers.missed(missed.fromOffset(), missed.toOffset());
    }
  }

  /// The file is written before a checkpoint, but only if it has changed.
  private static boolean isOlder(EpochFile.Content file, Checkpoint.Entry checkpoint) {
    return file.generation() < checkpoint.generation()
        || new EpochHistory(file.entries()).latest() < checkpoint.lastEpoch();
  }

  private static EpochHistory cutFrom(long offset, List<EpochHistory.Entry> entries) {
    EpochHistory epochs = new EpochHistory(entries);
    epochs.cutFrom(offset);
    return epochs;
  }

  private void scan(SegmentExtent segment, SegmentEpochs epochs) throws IOException {
    try (SegmentFile file = SegmentFile.open(folder, log, segment.baseOffset())) {
      BlockBuilder blocks = new BlockBuilder(log, segment.baseOffset(), new BlockTable());
      var scan = new SegmentScan(file, segment.baseOffset(), segment.size(), blocks, epochs);
      scan.run(
          segment.nextOffset(),
          batch -> {
            if (batch.baseOffset() >= epochs.knownUpTo()) {
              epochs.history().wrote(batch.partitionLeaderEpoch(), batch.baseOffset());
            }
          });
      List<Damage> damages = new ArrayList<>(scan.damages());
      if (scan.endOffset() < segment.nextOffset()) {
        damages.add(new Damage(scan.endOffset(), segment.nextOffset(), "the bytes are missing"));
      }
      if (!damages.isEmpty() && damages.getLast().toOffset() > epochs.knownUpTo()) {
        missed = damages.getLast();
      }
    }
  }
}
