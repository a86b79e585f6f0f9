package barnabas.log;

import barnabas.log.cache.SegmentTail;
import barnabas.log.file.BlockFile;
import barnabas.log.file.BlockTable;
import barnabas.log.file.LogTasks;
import barnabas.world.Invariant;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rolls new segments, and syncs the closed ones together with their block index. Owned by the
/// log's loop.
final class SegmentRoller {

  private static final Logger LOG = LoggerFactory.getLogger(SegmentRoller.class);

  private final LogState state;
  private final Segments segments;
  private final AppendQueue queue;
  private final LogEnvironment environment;
  private final Runnable onward;

  /// Closed segments whose file and blocks aren't synced yet.
  private final List<Segment> sealing = new ArrayList<>();

  /// Segments whose block index is being stored.
  private final List<Segment> storing = new ArrayList<>();

  private long activeSinceNanos;

  /// How much earlier than `segment.ms` the active segment is rolled.
  private long rollJitterMs;

  /// @param onward called when [#seal] may be able to make progress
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

  /// Ensures that the active segment has space for `bytes` more, and is open or being opened.
  ///
  /// @param timestampMax the largest timestamp of the append
  void makeSpace(int bytes, long nextOffset, long timestampMax) {
    Segment active = segments.active();
    if (active.size() == 0) {
      begin();
    } else if (mustRoll(active, bytes, nextOffset, timestampMax)) {
      roll();
      active = segments.active();
    }
    if (!active.isOpen()) {
      segments.open(active, this::opened);
    } else if (!active.hasFile() && wantsFile(active)) {
      // The append does not wait for this.
      segments.open(active, _ -> {});
    }
  }

  /// A log that is not synced needs a descriptor to stay so, because a flush by name syncs.
  private boolean wantsFile(Segment active) {
    return environment.segmentFiles().hasSpace()
        || !state.settings().synced()
        || (active.tail() instanceof SegmentTail tail && tail.deservesFile());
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

  /// How long the current segment has been active in this process.
  long activeMs() {
    return (environment.loop().nanos() - activeSinceNanos) / 1_000_000;
  }

  long activeSinceNanos() {
    return activeSinceNanos;
  }

  /// Restores the active segment's age after a load.
  void activeSince(long nanos) {
    activeSinceNanos = nanos;
  }

  /// Begins a new segment.
  void roll() {
    Segment old = segments.active();
    sealing.add(old);
    queue.syncFiles();
    if (!old.isOpen()) {
      segments.open(old, cause -> openedToSeal(old, cause));
    }
    Segment added = segments.roll(this::opened);
    begin();
    LOG.debug("log {}: rolled new segment at offset {}", state.id(), added.baseOffset());
    onward.run();
  }

  /// A file that is not open is synced, and its next load scans what its block index lacks. So
  /// checkpoints need not wait for one that cannot be opened.
  private void openedToSeal(Segment old, @Nullable IOException cause) {
    opened(cause);
    if (!old.isOpen() && sealing.remove(old) && !state.isClosed()) {
      if (cause != null) {
        LOG.warn("{}: cannot open segment {} to index it", state.name(), old.baseOffset(), cause);
      }
      onward.run();
    }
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

  /// Rolls a segment from an earlier process whose age became known only when its file was opened,
  /// even if it was appended to meanwhile.
  private void rollIfOld(Segment active) {
    if (state.acceptsAppends()
        && active.isOpen()
        && active.size() > 0
        && active.maxTimestamp() - active.firstMs()
            >= state.settings().segmentMs() - rollJitterMs) {
      roll();
    }
  }

  /// Stores the block indexes of the closed segments that are synced. Does nothing during a cut,
  /// which replaces the segments.
  ///
  /// @return whether no segment is still waiting for its sync
  boolean seal() {
    while (!sealing.isEmpty() && state.acceptsAppends()) {
      Segment old = sealing.getFirst();
      if (!old.isOpen() || queue.isUnsynced(old)) {
        return false;
      }
      sealing.removeFirst();
      old.blocks().close();
      storeBlocks(old, () -> {});
    }
    return sealing.isEmpty();
  }

  /// Stores the block index of an open segment whose file is synced.
  void storeBlocks(Segment segment, Runnable then) {

    Invariant.check(
        !queue.isUnsynced(segment), "blocks must be synced before their index", state.id());
    BlockTable table = segment.blocks().table();
    int stored = table.storedCount();
    int count = table.count();
    ByteBuffer entries = BlockFile.unstored(state.id(), segment.baseOffset(), table);
    storing.add(segment);
    environment.run(
        state.id().lane(),
        folder -> LogTasks.storeBlocks(folder, state.id(), segment.baseOffset(), stored, entries),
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

  /// Whether all closed segments are synced.
  boolean isQuiet() {
    return sealing.isEmpty();
  }

  /// Stops tracking a deleted segment.
  void forget(Segment deleted) {
    sealing.remove(deleted);
  }

  /// Resets the state after a cut.
  void restart() {
    sealing.clear();
    begin();
  }
}
