package barnabas.log.file;

import barnabas.record.BatchHeader;
import barnabas.world.ReadableFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads blocks of a segment (see [BlockTable]) into the page cache, and verifies each batch and
/// the header bytes that batch CRCs do not cover. If those bytes are corrupt, the leader epoch
/// history identifies the batch: when everything else is consistent, only the leader epoch can be
/// wrong. Runs in a disk task.
public final class BlockCheck {

  private final ReadableFile file;
  private final long segmentBase;
  private final HeaderChecksum checksum;
  private final EpochHistory epochs;

  /// @param epochs which leader epochs wrote the log
  public BlockCheck(ReadableFile file, LogId log, long segmentBase, EpochHistory epochs) {
    this.file = file;
    this.segmentBase = segmentBase;
    this.epochs = epochs;
    this.checksum = new HeaderChecksum(log, segmentBase);
  }

  /// A block's position, offset range and expected checksum.
  public record Block(
      int index, int position, int end, int offsetDelta, int nextDelta, int checksum) {

    public static Block of(BlockTable table, int index) {
      return new Block(
          index,
          table.position(index),
          table.end(index),
          table.offsetDelta(index),
          table.nextDelta(index),
          table.checksum(index));
    }

    /// The blocks from one to another exclusive.
    public static List<Block> from(BlockTable table, int first, int end) {
      List<Block> blocks = new ArrayList<>();
      for (int index = first; index < end; index++) {
        blocks.add(of(table, index));
      }
      return blocks;
    }
  }

  /// The result of verifying a block.
  ///
  /// @param batches the valid batches
  /// @param damages the corrupt or missing ranges
  public record Found(Block block, BatchMap batches, List<Damage> damages) {}

  public List<Found> all(List<Block> blocks) throws IOException {
    List<Found> found = new ArrayList<>();
    for (Block block : blocks) {
      found.add(check(block));
    }
    return found;
  }

  private Found check(Block block) throws IOException {
    Found found = walk(block, new EpochHistory(List.of()));
    if (found.damages().isEmpty() && checksum.value() == block.checksum()) {
      return found;
    }
    // The block's checksum cannot identify the corrupt batch, so check each batch's epoch.
    Found ofTheirEpochs = walk(block, epochs);
    if (!ofTheirEpochs.damages().isEmpty()) {
      return ofTheirEpochs;
    }
    long from = segmentBase + block.offsetDelta();
    Damage whole =
        new Damage(
            from,
            segmentBase + block.nextDelta(),
            "header checksum mismatch at position " + place(block.position()));
    return new Found(block, new BatchMap(), List.of(whole));
  }

  /// Finds the batches that have a valid CRC, contiguous offsets and, where known, the expected
  /// leader epoch.
  private Found walk(Block block, EpochHistory known) throws IOException {
    FileWindow window = new FileWindow(file, block.end());
    BatchMap batches = new BatchMap();
    List<Damage> damages = new ArrayList<>();
    checksum.begin();
    int position = block.position();
    long expected = segmentBase + block.offsetDelta();
    long end = segmentBase + block.nextDelta();
    while (position < block.end()) {
      @Nullable BatchHeader batch = window.batchAt(position);
      if (batch != null && batch.baseOffset() == expected && batch.nextOffset() <= end) {
        checksum.add(batch);
        if (isOf(known, batch)) {
          int next = (int) (batch.nextOffset() - segmentBase);
          batches.add((int) (expected - segmentBase), next, position, batch.sizeInBytes());
        } else {
          damages.add(
              new Damage(
                  expected,
                  batch.nextOffset(),
                  "wrong leader epoch at position " + place(position)));
        }
        position += batch.sizeInBytes();
        expected = batch.nextOffset();
      } else {
        int next = window.next(position, expected + 1, end - 1);
        batch = next < 0 ? null : window.batchAt(next);
        long resumed = batch == null ? end : batch.baseOffset();
        damages.add(new Damage(expected, resumed, "no valid batch at position " + place(position)));
        position = next < 0 ? block.end() : next;
        expected = resumed;
      }
    }
    if (expected < end) {
      damages.add(new Damage(expected, end, "no valid batch at position " + place(position)));
    }
    return new Found(block, batches, damages);
  }

  private static boolean isOf(EpochHistory known, BatchHeader batch) {
    int epoch = known.epochAt(batch.lastOffset());
    return epoch == EpochHistory.NONE || epoch == batch.partitionLeaderEpoch();
  }

  private String place(int position) {
    return position + " of " + file.path();
  }
}
