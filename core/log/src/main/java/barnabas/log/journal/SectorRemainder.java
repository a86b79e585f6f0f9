package barnabas.log.journal;

import barnabas.log.file.LogId;
import java.io.IOException;
import java.nio.ByteBuffer;

/// A segment's bytes after the whole sectors of a flush. They go to the journal, since a partial
/// sector in the file would split the next write in two. Owned by the log's loop.
///
/// @param endOffset the offset after the batch that they end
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
