package barnabas.log.file;

import org.jspecify.annotations.Nullable;

/// The positions of a segment's batches, as far as they are in memory.
public interface SegmentIndex {
  long baseOffset();

  /// The offset after the segment's last record.
  long nextOffset();

  /// The closed blocks. The open block follows them.
  BlockTable table();

  /// The batch map of a block, if it is the open block, or was closed or read recently.
  @Nullable BatchMap map(int block);

  /// The result of a block's check, if the block was read recently.
  BlockCheck.@Nullable Found check(int block);
}
