package barnabas.log;

import static java.util.Objects.requireNonNull;

import barnabas.log.file.LogId;
import barnabas.log.journal.JournalEntry;
import barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Batches on their way into a log: they have their offsets and their place in a segment. Owned by
/// the log's loop; the journal reads what doesn't change.
final class Append extends Durable implements JournalEntry {

  final Segment segment;
  final int position;
  final long baseOffset;
  final int recordCount;
  final ByteBuffer bytes;
  private final AppendQueue queue;
  private @Nullable DiskFile file;
  boolean written;

  /// How far the log was durable when the journal got it.
  long durableEnd;

  /// Whether the journal keeps it.
  boolean journaled;

  /// Whether it is made durable later, with others.
  boolean relaxed;

  /// Whether it has records or a marker of a transaction.
  boolean transactional;

  /// Whether the journal gets it only once it is written.
  boolean writtenFirst;

  /// How many operations have its bytes, and what runs when they are free.
  int holders;

  final @Nullable Runnable released;

  Append(
      AppendQueue queue,
      Segment segment,
      int position,
      long baseOffset,
      long endOffset,
      int recordCount,
      ByteBuffer bytes,
      @Nullable Runnable released) {
    super(endOffset);
    this.queue = queue;
    this.segment = segment;
    this.position = position;
    this.baseOffset = baseOffset;
    this.recordCount = recordCount;
    this.bytes = bytes;
    this.released = released;
  }

  /// Whether the batches came from a leader: only those are lent.
  boolean isCopy() {
    return released != null;
  }

  /// Keeps the file that it is written to, which the segment may close.
  void begin() {
    file = segment.file();
  }

  @Override
  public LogId log() {
    return queue.log();
  }

  @Override
  public long baseOffset() {
    return baseOffset;
  }

  @Override
  public long segmentBaseOffset() {
    return segment.baseOffset();
  }

  @Override
  public int position() {
    return position;
  }

  @Override
  public long durableEnd() {
    return durableEnd;
  }

  @Override
  public DiskFile file() {
    return requireNonNull(file);
  }

  @Override
  public ByteBuffer bytes() {
    return bytes;
  }

  @Override
  public void durable() {
    queue.durable(this);
  }

  @Override
  public void failed(IOException cause) {
    queue.failedToSync(this, cause);
  }
}
