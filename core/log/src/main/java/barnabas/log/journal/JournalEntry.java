package barnabas.log.journal;

import barnabas.log.file.LogId;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Record batches that the journal makes durable, and keeps until they are sorted. Used on the
/// writer's loop.
public interface JournalEntry {
  LogId log();

  /// The offset of the first record.
  long baseOffset();

  /// The offset after the last record.
  long endOffset();

  /// Names the segment that the batches belong to.
  long segmentBaseOffset();

  /// Where in the segment they begin, in bytes.
  int position();

  /// The log's synced offset when the entry was submitted. Recovery must find all records before
  /// it.
  long durableEnd();

  /// The batches, which the journal copies when the entry is appended.
  ByteBuffer bytes();

  /// The next piece of the batches was copied to a position of the loop's [PageChain].
  default void cached(int length, long chainPosition) {}

  /// The piece that ends at a position of the segment is durable, and so are all earlier entries.
  ///
  /// @param address of its frame
  /// @param isWhole whether it is the entry's last piece
  void durable(int end, long address, boolean isWhole);

  /// The journal failed before the entry was durable.
  void failed(IOException cause);

  /// The long-term store of entries, which its log has [tracked][JournalWriter#track].
  interface Target {
    /// Does what the journal wants, as far as the disk has space, and then runs `done`; possibly
    /// before this call returns.
    void reclaim(Reclaim wanted, Runnable done);

    /// The journal's files that it needs, also for entries that are not durable yet.
    Reclaim.Usage usage();
  }
}
