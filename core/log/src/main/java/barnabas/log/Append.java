package barnabas.log;

import static java.util.Objects.requireNonNull;

import barnabas.log.cache.SegmentTail;
import barnabas.log.file.LogId;
import barnabas.log.journal.JournalEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Batches that have been assigned offsets and a position in a segment. Owned by the log's loop.
final class Append implements JournalEntry {
  final Segment segment;
  final int position;
  final int size;
  final long baseOffset;
  final long endOffset;

  /// The caller's bytes, which are valid until the append has entered the write cache.
  final ByteBuffer bytes;

  /// Runs when the bytes are no longer used; null unless they came from a leader.
  final @Nullable Runnable released;

  /// False if no producer waits for it, as on a replica that catches up.
  final boolean awaited;

  private final AppendQueue queue;

  /// Whether the journal has made it durable.
  boolean inJournal;

  Append(
      AppendQueue queue,
      Segment segment,
      long baseOffset,
      long endOffset,
      ByteBuffer bytes,
      boolean awaited,
      @Nullable Runnable released) {
    this.queue = queue;
    this.segment = segment;
    this.position = segment.size();
    this.baseOffset = baseOffset;
    this.endOffset = endOffset;
    this.bytes = bytes;
    this.awaited = awaited;
    this.size = bytes.remaining();
    this.released = released;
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
    return queue.syncedOffset();
  }

  @Override
  public long endOffset() {
    return endOffset;
  }

  @Override
  public ByteBuffer bytes() {
    return bytes;
  }

  @Override
  public void cached(int length, long chainPosition) {
    requireNonNull(segment.tail()).addFrame(length, chainPosition);
  }

  @Override
  public void durable(int end, long address, boolean isWhole) {
    if (segment.tail() instanceof SegmentTail tail) {
      tail.journaled(end, address, isWhole ? endOffset : baseOffset);
    }
    if (isWhole) {
      inJournal = true;
      queue.advance();
    }
  }

  @Override
  public void failed(IOException cause) {
    queue.fail(cause);
  }
}
