package barnabas.log.journal;

import barnabas.log.file.LogId;
import java.io.IOException;
import java.nio.ByteBuffer;

/// A journal entry without batches that records a log's durable end offset. Nothing waits for its
/// completion.
record DurableEnd(LogId log, long durableEnd) implements JournalEntry {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);
  private static final Target NO_TARGET = Runnable::run;

  @Override
  public long baseOffset() {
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
  public Target target() {
    return NO_TARGET;
  }

  @Override
  public ByteBuffer bytes() {
    return NOTHING;
  }

  @Override
  public void durable() {}

  @Override
  public void failed(IOException cause) {}
}
