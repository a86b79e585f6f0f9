package barnabas.log.journal;

import barnabas.log.file.LogId;
import barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/// An entry without batches, which says how far a log is durable. Nobody waits for it.
record DurableEnd(LogId log, long durableEnd, DiskFile file) implements JournalEntry {

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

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
  public ByteBuffer bytes() {
    return NOTHING;
  }

  @Override
  public void durable() {}

  @Override
  public void failed(IOException cause) {}
}
