package barnabas.log.journal;

import barnabas.log.file.LogId;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Record batches that the journal makes durable until their segment file is synced. Used on the
/// writer's loop.
public interface JournalEntry {
  LogId log();

  /// The offset of the first record.
  long baseOffset();

  /// Names the segment that the batches belong to.
  long segmentBaseOffset();

  /// Where in the segment's file they begin, in bytes.
  int position();

  /// The log's synced offset when the entry was submitted. Recovery must find all records before
  /// it.
  long durableEnd();

  /// The segment, which must be synced before the journal overwrites the entry.
  Target target();

  /// The batches, which the journal copies when the entry is appended.
  ByteBuffer bytes();

  /// The entry is in the journal, and durable. Called in the order of the entries.
  void durable();

  /// The journal failed before the entry was durable.
  void failed(IOException cause);

  /// The long-term store of entries.
  interface Target {
    /// Makes all of its entries so far durable without the journal, then runs `done`; possibly
    /// before this call returns. If that fails, `done` runs only after the journal was abandoned.
    void sync(Runnable done);
  }
}
