package barnabas.log;

import barnabas.log.file.BlockBuilder;
import barnabas.log.file.BlockFile;
import barnabas.log.file.BlockTable;
import barnabas.log.file.Damage;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.SegmentEpochs;
import barnabas.log.file.SegmentFacts;
import barnabas.log.file.SegmentScan;
import barnabas.log.file.SegmentTimes;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// An opened segment with its blocks: handed from the task that opened it to the loop that owns it.
///
/// @param damages those in the part that had to be scanned
record LoadedSegment(DiskFile file, BlockBuilder blocks, SegmentTimes times, List<Damage> damages) {

  /// Opens a segment and reads its blocks. What the block file doesn't tell is scanned. A disk
  /// task's work.
  ///
  /// @param facts the part of it that counts
  /// @param epochs which leader epochs wrote it
  static LoadedSegment load(Folder folder, LogId log, SegmentFacts facts, EpochHistory epochs)
      throws IOException {
    long base = facts.baseOffset();
    String path = LogFiles.segment(log, base);
    if (facts.size() > 0 && !folder.exists(path)) {
      throw new IOException(path + " is gone");
    }
    DiskFile file = folder.open(path);
    try {
      return load(folder, log, facts, epochs, path, file);
    } catch (IOException unreadable) {
      file.close();
      throw unreadable;
    }
  }

  private static LoadedSegment load(
      Folder folder, LogId log, SegmentFacts facts, EpochHistory epochs, String path, DiskFile file)
      throws IOException {
    long base = facts.baseOffset();
    BlockTable table = BlockFile.read(folder, log, base, facts.size());
    BlockBuilder blocks = new BlockBuilder(log, base, table);
    SegmentEpochs written = new SegmentEpochs(folder, log, epochs, facts.nextOffset());
    SegmentScan scan = new SegmentScan(file, base, facts.size(), blocks, written);
    scan.run(facts.nextOffset(), _ -> {});
    List<Damage> damages = new ArrayList<>(scan.damages());
    if (scan.endOffset() < facts.nextOffset()) {
      damages.add(
          new Damage(
              scan.endOffset(), facts.nextOffset(), "no sound batch at " + blocks.endPosition()));
    }
    if (blocks.endPosition() < facts.size()) {
      blocks.skip(facts.size(), (int) (facts.nextOffset() - base));
    }
    SegmentTimes times =
        facts.size() == 0
            ? SegmentTimes.NONE
            : SegmentTimes.read(folder, path, file, blocks.maxTimestamp());
    return new LoadedSegment(file, blocks, times, damages);
  }
}
