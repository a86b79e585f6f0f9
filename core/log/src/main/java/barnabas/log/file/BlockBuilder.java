package barnabas.log.file;

import barnabas.record.BatchHeader;

/// Indexes a growing segment in blocks of about 64 KiB: a [BlockTable] of the closed blocks, and a
/// [BatchMap] for the open block at the end. Owned by the log's loop, or by the task that scans a
/// segment until it is handed over.
public final class BlockBuilder {

  /// The minimum size at which a block is closed.
  static final int BLOCK_BYTES = 64 << 10;

  /// Late blocks of a large segment grow with it, so that the table stays small: a block holds at
  /// least a 1024th of the preceding bytes.
  private static final int GROWTH_SHIFT = 10;

  private final long segmentBase;
  private final HeaderChecksum checksum;
  private final BlockTable table;
  private BatchMap open = new BatchMap();
  private int endPosition;
  private int endDelta;
  private long openMaxTimestamp = -1;
  private long maxTimestamp;
  private boolean openDamaged;

  /// @param table the blocks that are closed already
  public BlockBuilder(LogId log, long segmentBase, BlockTable table) {
    this.segmentBase = segmentBase;
    this.checksum = new HeaderChecksum(log, segmentBase);
    this.table = table;
    this.endPosition = table.endPosition();
    this.endDelta = table.endDelta();
    this.maxTimestamp = table.maxTimestamp();
  }

  /// Adds the batch at the segment's end.
  public void add(BatchHeader batch) {
    int size = batch.sizeInBytes();
    int next = (int) (batch.nextOffset() - segmentBase);
    open.add((int) (batch.baseOffset() - segmentBase), next, endPosition, size);
    checksum.add(batch);
    openMaxTimestamp = Math.max(openMaxTimestamp, batch.maxTimestamp());
    maxTimestamp = Math.max(maxTimestamp, batch.maxTimestamp());
    endPosition += size;
    endDelta = next;
    int start = table.endPosition();
    if (endPosition - start >= Math.max(BLOCK_BYTES, start >> GROWTH_SHIFT)) {
      close();
    }
  }

  /// Skips corrupt bytes. They become a separate block, so that reads of their neighbours are not
  /// rejected.
  public void skip(int toPosition, int toDelta) {
    if (toPosition > endPosition && toDelta > endDelta) {
      close();
      table.add(toPosition, toDelta, -1, 0, false);
    } else {
      openDamaged = true;
    }
    endPosition = toPosition;
    endDelta = toDelta;
  }

  /// Closes the open block, if there is something in it.
  public void close() {
    if (open.count() == 0) {
      return;
    }
    table.add(endPosition, endDelta, openMaxTimestamp, checksum.value(), !openDamaged);
    checksum.begin();
    openDamaged = false;
    openMaxTimestamp = -1;
    open = new BatchMap();
  }

  /// The closed blocks.
  public BlockTable table() {
    return table;
  }

  /// The batches after the closed blocks.
  public BatchMap open() {
    return open;
  }

  public int endPosition() {
    return endPosition;
  }

  public int endDelta() {
    return endDelta;
  }

  /// The largest timestamp of the segment, or -1.
  public long maxTimestamp() {
    return maxTimestamp;
  }
}
