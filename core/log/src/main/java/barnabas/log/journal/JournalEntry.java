package barnabas.log.journal;

import barnabas.log.file.LogId;
import barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Batches on their way into the journal, which were written to their segment's file. What an entry
/// says of itself doesn't change any more: the journal's loop reads it.
public interface JournalEntry {

  LogId log();

  /// The offset of the first record.
  long baseOffset();

  /// Names the segment that the batches were written to.
  long segmentBaseOffset();

  /// Where in the segment's file they begin, in bytes.
  int position();

  /// The log's synced offset when this was handed over: what lies before it must be found after a
  /// restart.
  long durableEnd();

  /// The segment's file.
  DiskFile file();

  /// The batches; the journal's until [#durable] or [#failed].
  ByteBuffer bytes();

  /// The entry is in the journal, and durable. Called on the inlet's loop, in the order of the
  /// entries.
  void durable();

  /// The journal failed before the entry was durable. Called on the inlet's loop.
  void failed(IOException cause);
}
