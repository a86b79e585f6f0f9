package barnabas.log;

import barnabas.log.cache.SegmentTail;
import barnabas.log.file.BlockTable;
import barnabas.log.file.LogTasks;
import barnabas.world.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes segment files that are not in use, and deletes the segments before the log's start
/// offset. Owned by the log's loop.
final class SegmentCloser implements OpenSegmentFiles.Owner {

  private static final Logger LOG = LoggerFactory.getLogger(SegmentCloser.class);

  /// Files that are unused for this long are closed.
  private static final long IDLE_NANOS = 60_000_000_000L;

  private final LogState state;
  private final Segments segments;
  private final AppendQueue queue;
  private final SegmentRoller roller;
  private final CheckpointSnapshots snapshots;
  private final LogEnvironment environment;

  SegmentCloser(
      LogState state,
      Segments segments,
      AppendQueue queue,
      SegmentRoller roller,
      CheckpointSnapshots captures,
      LogEnvironment environment) {
    this.state = state;
    this.segments = segments;
    this.queue = queue;
    this.roller = roller;
    this.snapshots = captures;
    this.environment = environment;
  }

  /// Deletes the segments that end before the log's start. During a swap, this happens when the
  /// swap ends.
  void deleteBeforeStart() {
    if (segments.gate().isSwapping() || state.isClosed()) {
      return;
    }
    long start = state.offsets().start();
    List<Long> bases = new ArrayList<>();
    boolean flushing = false;
    while (segments.count() > 1 && segments.first().nextOffset() <= start) {
      Segment old = segments.removeFirst();
      flushing |= old.isFlushingByName();
      roller.forget(old);
      queue.forget(old);
      snapshots.forget(old);
      segments.erase(old);
      bases.add(old.baseOffset());
    }
    if (!bases.isEmpty()) {
      state.producers().ended().forgetAbortedBefore(segments.first().baseOffset());
      LOG.debug("log {}: start offset is {}; deleting segments {}", state.id(), start, bases);
      if (flushing) {
        segments.afterTasksByName(() -> delete(bases));
      } else {
        delete(bases);
      }
    }
  }

  /// While this has waited, a cut or a new log may have reused the names.
  private void delete(List<Long> bases) {
    bases.removeIf(base -> base >= segments.first().baseOffset());
    if (!state.isClosed()) {
      environment.run(
          state.id().lane(),
          folder -> LogTasks.deleteSegments(folder, state.id(), bases),
          Outcome.of(_ -> {}, cause -> environment.failed(state, cause)));
    }
  }

  /// Closes idle files.
  void closeIdle() {
    if (segments.count() == 1 && !segments.first().isOpen()) {
      return;
    }
    long nowNanos = environment.loop().nanos();
    for (Segment segment : segments.list()) {
      if (segment.isOpen() && nowNanos - segment.usedNanos() >= IDLE_NANOS) {
        closeUnused(segment);
      }
    }
  }

  /// Closes a segment's file, unless something is still to be written or synced there.
  void closeUnused(Segment segment) {
    boolean inUse =
        roller.isSealing(segment)
            || queue.isUnsynced(segment)
            || segment == segments.active() && (snapshots.isDirty() || snapshots.underWay());
    if (!inUse) {
      segments.close(segment);
    }
  }

  /// Syncs and closes a segment's file to stay within the open-file limit, unless it is written to
  /// meanwhile. A segment that is being appended to gives up only its file descriptor, since the
  /// next append would otherwise have to open it again.
  @Override
  public void release(Segment segment, Runnable ended) {
    if (segment == segments.active() && segment.tail() instanceof SegmentTail tail) {
      dropFile(segment, tail, ended);
      return;
    }
    closeUnused(segment);
    if (!segment.isOpen() || isBeingStored(segment)) {
      ended.run();
      return;
    }
    int size = segment.size();
    Runnable close = () -> closeIfStill(segment, size, ended);
    segment.sync(
        () ->
            environment
                .loop()
                .post(
                    () -> {
                      if (segment.isOpen() && !queue.isUnsynced(segment) && canStore(segment)) {
                        roller.storeBlocks(segment, close);
                      } else {
                        close.run();
                      }
                    }));
  }

  private void dropFile(Segment segment, SegmentTail tail, Runnable ended) {
    Runnable drop =
        () -> {
          if (segment.hasFile() && segment.tail() == tail && !tail.needsFile()) {
            segments.dropFile(segment);
          }
          ended.run();
        };
    if (tail.needsFile()) {
      tail.sync(() -> environment.loop().post(drop));
    } else {
      drop.run();
    }
  }

  /// False during a cut, when the in-memory block index may be wrong.
  private boolean canStore(Segment segment) {
    BlockTable table = segment.blocks().table();
    return state.acceptsAppends() && table.storedCount() < table.count();
  }

  private boolean isBeingStored(Segment segment) {
    return roller.isSealing(segment) || snapshots.underWay();
  }

  /// Closes the file of a segment that was synced when it had `size` bytes.
  private void closeIfStill(Segment segment, int size, Runnable ended) {
    boolean unused =
        segment.isOpen()
            && segment.size() == size
            && state.acceptsAppends()
            && !isBeingStored(segment)
            && !queue.isUnsynced(segment);
    if (unused) {
      queue.notes().note();
      segments.close(segment);
    }
    ended.run();
  }
}
