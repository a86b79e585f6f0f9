package barnabas.log.journal;

import barnabas.log.file.LogId;
import java.io.IOException;
import java.nio.ByteBuffer;

/// The last bytes of a segment's flush, which do not fill a whole sector. These bytes go to the
/// journal, since a partial sector in the segment file would split the next write in two. Owned by
/// the log's loop.
///
/// @param endOffset the offset after the batch that ends with these bytes
public record SectorRemainder(
    LogId log,
    long segmentBaseOffset,
    Target target,
    int position,
    ByteBuffer bytes,
    long endOffset,
    long durableEnd,
    Runnable journaled)
    implements JournalEntry {
  /// An offset that is lost without these bytes.
  @Override
  public long baseOffset() {
    return endOffset - 1;
  }

  @Override
  public void durable() {
    journaled.run();
  }

  /// The journal itself takes the directory offline.
  @Override
  public void failed(IOException cause) {}
}
