package barnabas.log;

import barnabas.log.file.BlockFile;
import barnabas.log.file.BlockTable;
import barnabas.log.file.LogTasks;
import barnabas.world.DiskFile;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Begins new segments, and syncs those that are closed with what is known of their blocks. Owned
/// by the log's loop.
final class SegmentRoller {

  private static final Logger LOG = LoggerFactory.getLogger(SegmentRoller.class);

  private final LogState state;
  private final Segments segments;
  private final AppendQueue queue;
  private final LogEnvironment environment;
  private final Runnable onward;

  /// Closed segments whose file and blocks aren't synced yet.
  private final List<Segment> sealing = new ArrayList<>();

  /// Segments that are being synced, with what is known of their blocks.
  private final List<Segment> storing = new ArrayList<>();

  private long activeSinceNanos;

  /// By how much earlier than others this one is closed for its age.
  private long rollJitterMs;

  /// @param onward called when [#seal] may come further than before
  SegmentRoller(
      LogState state,
      Segments segments,
      AppendQueue queue,
      LogEnvironment environment,
      Runnable onward) {
    this.state = state;
    this.segments = segments;
    this.queue = queue;
    this.environment = environment;
    this.onward = onward;
    begin();
  }

  private void begin() {
    activeSinceNanos = environment.loop().nanos();
    long jitterMs = state.settings().segmentJitterMs();
    rollJitterMs = jitterMs <= 0 ? 0 : environment.jitter(jitterMs);
  }

  /// Makes sure that the active segment takes `bytes` more and is being opened.
  ///
  /// @param timestampMax the largest timestamp of what is to be appended
  void makeRoom(int bytes, long nextOffset, long timestampMax) {
    Segment active = segments.active();
    if (active.size() == 0) {
      begin();
    } else if (mustRoll(active, bytes, nextOffset, timestampMax)) {
      roll();
      active = segments.active();
    }
    if (!active.isOpen()) {
      segments.open(active, this::opened);
    }
  }

  private boolean mustRoll(Segment active, int bytes, long nextOffset, long timestampMax) {
    LogSettings settings = state.settings();
    long spanMs = active.firstMs() < 0 ? 0 : timestampMax - active.firstMs();
    boolean indexFull =
        active.isOpen()
            && active.blocks().table().count()
                >= settings.segmentIndexBytes() / BlockFile.ENTRY_BYTES;
    return (long) active.size() + bytes > settings.segmentBytes()
        || nextOffset - active.baseOffset() > Integer.MAX_VALUE
        || indexFull
        || Math.max(activeMs(), spanMs) >= settings.segmentMs() - rollJitterMs;
  }

  /// How long the active segment has been it in this life of the process.
  long activeMs() {
    return (environment.loop().nanos() - activeSinceNanos) / 1_000_000;
  }

  /// Begins a new segment.
  void roll() {
    Segment old = segments.active();
    sealing.add(old);
    if (!old.isOpen()) {
      segments.open(old, this::opened);
    }
    Segment added = segments.roll(this::opened);
    begin();
    LOG.debug("log {}: segment {} begins", state.id(), added.baseOffset());
    onward.run();
  }

  private void opened(@Nullable IOException cause) {
    if (cause == null) {
      queue.pump();
      rollIfOld(segments.active());
      onward.run();
    } else {
      queue.failWaiting(cause);
    }
  }

  /// Closes a segment of an earlier life whose age only its file could tell, though something was
  /// appended to it meanwhile.
  private void rollIfOld(Segment active) {
    if (state.takesAppends()
        && active.isOpen()
        && active.size() > 0
        && active.maxTimestamp() - active.firstMs()
            >= state.settings().segmentMs() - rollJitterMs) {
      roll();
    }
  }

  /// Syncs closed segments all of whose bytes are written. Not while the log is being cut: its
  /// segments are others then.
  ///
  /// @return whether none is left to begin with
  boolean seal() {
    while (!sealing.isEmpty() && state.takesAppends()) {
      Segment old = sealing.getFirst();
      if (!old.isOpen() || queue.awaits(old)) {
        return false;
      }
      sealing.removeFirst();
      old.blocks().close();
      storeBlocks(old, () -> {});
    }
    return sealing.isEmpty();
  }

  /// Syncs an open segment's file and stores what is known of its blocks.
  void storeBlocks(Segment segment, Runnable then) {
    DiskFile file = segment.file();
    BlockTable table = segment.blocks().table();
    int stored = table.storedCount();
    int count = table.count();
    ByteBuffer entries = BlockFile.unstored(state.id(), segment.baseOffset(), table);
    storing.add(segment);
    environment.runWith(
        file,
        state.id().lane(),
        folder -> {
          file.sync();
          return LogTasks.storeBlocks(folder, state.id(), segment.baseOffset(), stored, entries);
        },
        Outcome.of(
            done -> {
              storing.remove(segment);
              table.stored(done ? count : stored);
              then.run();
            },
            cause -> {
              storing.remove(segment);
              environment.failed(state, cause);
              then.run();
            }));
  }

  /// Whether a segment is being synced or has to be.
  boolean isSealing(Segment segment) {
    return sealing.contains(segment) || storing.contains(segment);
  }

  /// Leaves out a segment that is deleted.
  void forget(Segment deleted) {
    sealing.remove(deleted);
  }

  /// Goes on with the segments that are there after a cut.
  void restart() {
    sealing.clear();
    begin();
  }
}
