package barnabas.log;

import barnabas.log.cache.SegmentTail;
import barnabas.log.file.BlockCheck;
import barnabas.log.file.BlockTable;
import barnabas.log.file.Damage;
import barnabas.log.file.EpochHistory;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One background check of a log for corruption: verifies its stored batches as a fetch would.
/// Later reads of corrupt ranges are rejected. Owned by the log's loop.
public final class LogScrub {

  private static final Logger LOG = LoggerFactory.getLogger(LogScrub.class);

  private static final int PIECE_BYTES = 256 << 10;

  private final LogState state;
  private final Segments segments;
  private final SegmentCloser closer;
  private final LogReader reader;

  /// The next offset to scrub.
  private long offset;

  /// The segment whose file this scrub opened, and when; null if it was already open.
  private @Nullable Segment opened;

  private long openedNanos;

  LogScrub(LogState state, Segments segments, SegmentCloser closer, LogReader reader) {
    this.state = state;
    this.segments = segments;
    this.closer = closer;
    this.reader = reader;
    this.offset = state.offsets().start();
  }

  /// The result of scrubbing one chunk.
  ///
  /// @param damages the number of corrupt ranges found
  /// @param ended whether this was the log's last chunk
  public record Piece(long bytes, int damages, boolean ended) {}

  /// Scrubs the next chunk and reports the result, possibly before this call returns.
  public void piece(Consumer<Piece> read) {
    if (state.isClosed() || offset >= state.offsets().written()) {
      read.accept(new Piece(0, 0, true));
      return;
    }
    if (offset >= segments.holding(offset).nextOffset()) {
      offset = segments.baseAfter(offset);
    }
    Segment segment = segments.holding(offset);
    boolean wasOpen = segment.isOpen();
    segments.open(
        segment,
        cause -> {
          if (cause != null || !segment.hasFile()) {
            passOver(segment, cause);
            read.accept(new Piece(0, 0, false));
            return;
          }
          if (!wasOpen) {
            opened = segment;
            openedNanos = segment.usedNanos();
          }
          check(segment, read);
        });
  }

  /// Scrubs the blocks with a range of offsets at once.
  void all(long fromOffset, long toOffset, Loop loop) {
    offset = Math.max(fromOffset, state.offsets().start());
    piece(
        read -> {
          if (!read.ended() && offset < toOffset) {
            loop.post(() -> all(offset, toOffset, loop));
          }
        });
  }

  private void passOver(Segment segment, @Nullable IOException cause) {
    if (cause != null && segments.has(segment)) {
      LOG.warn("{}: cannot scrub segment {}", state.name(), segment.baseOffset(), cause);
      state.unreadable(offset, offset + 1, cause);
    }
    offset = Math.max(offset + 1, segment.nextOffset());
  }

  private void check(Segment segment, Consumer<Piece> read) {
    List<BlockCheck.Block> blocks = blocks(segment);
    if (blocks.isEmpty()) {
      int damages = checkEnd(segment);
      leave(segment);
      read.accept(new Piece(0, damages, false));
      return;
    }
    long bytes = blocks.getLast().end() - blocks.getFirst().position();
    EpochHistory epochs = segments.epochs();
    reader.withBytes(
        segment,
        0,
        0,
        stored -> new BlockCheck(stored, state.id(), segment.baseOffset(), epochs).all(blocks),
        Outcome.of(
            found -> {
              offset = segment.baseOffset() + blocks.getLast().nextDelta();
              read.accept(new Piece(bytes, take(segment, found), false));
            },
            cause -> {
              passOver(segment, cause);
              read.accept(new Piece(bytes, 0, false));
            }));
  }

  /// The closed blocks of the next chunk: at least one, if any is wholly stored.
  private List<BlockCheck.Block> blocks(Segment segment) {
    BlockTable table = segment.blocks().table();
    int first =
        table.holding((int) (Math.max(offset, segment.baseOffset()) - segment.baseOffset()));
    SegmentTail tail = segment.tail();
    int storedBytes = tail == null ? segment.size() : tail.storedBytes();
    int end = first;
    while (end < table.count()
        && table.end(end) <= storedBytes
        && (end == first || table.end(end) - table.position(first) <= PIECE_BYTES)) {
      end++;
    }
    return BlockCheck.Block.from(table, first, end);
  }

  /// Records the results, unless the segment was removed or the log is being cut.
  private int take(Segment segment, List<BlockCheck.Found> found) {
    if (!segment.isOpen() || !segments.has(segment) || !state.acceptsAppends()) {
      return 0;
    }
    int damages = 0;
    for (BlockCheck.Found block : found) {
      block.damages().forEach(this::report);
      damages += block.damages().size();
      if (!block.damages().isEmpty()) {
        segment.found(block);
      }
    }
    return damages;
  }

  /// Checks for records missing after a segment's last batch, and returns the number of corrupt
  /// ranges.
  private int checkEnd(Segment segment) {
    long end = segment.baseOffset() + segment.blocks().endDelta();
    long next = Math.min(segment.nextOffset(), state.offsets().written());
    if (end >= next) {
      return 0;
    }
    report(new Damage(end, next, "the bytes are missing"));
    return 1;
  }

  private void report(Damage damage) {
    LOG.error("{}: {}", state.name(), damage);
    state.found(damage);
  }

  /// Moves past a segment, and closes its file if nothing else has used it.
  private void leave(Segment segment) {
    offset = Math.max(offset + 1, segment.nextOffset());
    if (segment == opened && segment.usedNanos() == openedNanos) {
      closer.closeUnused(segment);
    }
    opened = null;
  }
}
