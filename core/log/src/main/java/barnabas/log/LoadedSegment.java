package barnabas.log;

import barnabas.log.file.BlockBuilder;
import barnabas.log.file.BlockFile;
import barnabas.log.file.BlockTable;
import barnabas.log.file.Damage;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogTasks;
import barnabas.log.file.SegmentEpochs;
import barnabas.log.file.SegmentExtent;
import barnabas.log.file.SegmentFile;
import barnabas.log.file.SegmentScan;
import barnabas.log.file.SegmentTimes;
import barnabas.wire.Reader;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// An opened segment file with its block index, passed from the disk task that opened it to the
/// owning loop.
///
/// @param damages the corruption found in the part that had to be scanned
record LoadedSegment(DiskFile file, BlockBuilder blocks, SegmentTimes times, List<Damage> damages) {

  /// Opens a segment and reads its block index, scanning the part that the index does not cover.
  /// Runs in a disk task.
  ///
  /// @param facts the valid range of the segment
  /// @param epochs the log's leader epochs
  static LoadedSegment load(Folder folder, LogId log, SegmentExtent facts, EpochHistory epochs)
      throws IOException {
    long base = facts.baseOffset();
    String path = LogFiles.segment(log, base);
    DiskFile file = facts.size() > 0 ? LogTasks.reopen(folder, path) : folder.open(path);
    try (SegmentFile bytes = SegmentFile.of(folder, log, base, file, Reader.NO_BYTES)) {
      return load(folder, log, facts, epochs, bytes, file);
    } catch (IOException unreadable) {
      file.close();
      throw unreadable;
    }
  }

  private static LoadedSegment load(
      Folder folder,
      LogId log,
      SegmentExtent facts,
      EpochHistory epochs,
      SegmentFile bytes,
      DiskFile file)
      throws IOException {
    long base = facts.baseOffset();
    BlockTable table = BlockFile.read(folder, log, base, facts.size());
    BlockBuilder blocks = new BlockBuilder(log, base, table);
    SegmentEpochs written = new SegmentEpochs(folder, log, epochs, facts.nextOffset());
    SegmentScan scan = new SegmentScan(bytes, base, facts.size(), blocks, written);
    scan.run(facts.nextOffset(), _ -> {});
    List<Damage> damages = new ArrayList<>(scan.damages());
    if (scan.endOffset() < facts.nextOffset()) {
      damages.add(
          new Damage(
              scan.endOffset(),
              facts.nextOffset(),
              "no valid batch at position " + blocks.endPosition()));
    }
    if (blocks.endPosition() < facts.size()) {
      blocks.skip(facts.size(), (int) (facts.nextOffset() - base));
    }
    SegmentTimes times =
        facts.size() == 0
            ? SegmentTimes.NONE
            : SegmentTimes.read(bytes, bytes::times, blocks.maxTimestamp());
    return new LoadedSegment(file, blocks, times, damages);
  }
}
