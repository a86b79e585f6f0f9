package barnabas.log.journal;

import barnabas.log.file.LogId;
import barnabas.wire.Reader;
import java.io.IOException;
import java.nio.ByteBuffer;

/// A journal entry without batches that records a log's durable end offset. Nothing waits for its
/// completion.
record DurableEnd(LogId log, long durableEnd) implements JournalEntry {
  @Override
  public long baseOffset() {
    return durableEnd;
  }

  @Override
  public long endOffset() {
    return durableEnd;
  }

  @Override
  public long segmentBaseOffset() {
    return durableEnd;
  }

  @Override
  public int position() {
    return 0;
  }

  @Override
  public ByteBuffer bytes() {
    return Reader.NO_BYTES;
  }

  @Override
  public void durable(int end, long address, boolean isWhole) {}

  @Override
  public void failed(IOException cause) {}
}
