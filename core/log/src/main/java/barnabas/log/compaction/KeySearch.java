package barnabas.log.compaction;

import barnabas.log.Segment;
import barnabas.log.Segments;
import barnabas.log.file.LogId;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds the superseded records for a compaction pass. The keys of the uncompacted range are loaded
/// into memory; if they do not fit, [KeyPartitions] partitions the keys of the whole log on disk.
/// If the disk is too full for that, the pass covers only the keys that fit in memory. Owned by the
/// log's loop.
final class KeySearch {

  private final LogId log;
  private final Segments segments;
  private final LogCompaction.Scope scope;
  private final CompactorSettings settings;
  private final ThrottledTasks tasks;
  private final Holder holder;
  private final AbortedBatches aborted;
  private final Consumer<Superseded> found;
  private final KeyScan scan;
  private final ArrayDeque<Segment> left = new ArrayDeque<>();
  private long bytesScanned;

  /// Null but while the log's keys are divided.
  private @Nullable KeyPartitions parts;

  private boolean dividing;

  /// @param found receives the result
  KeySearch(
      LogId log,
      Segments segments,
      LogCompaction.Scope scope,
      CompactorSettings settings,
      ThrottledTasks tasks,
      Holder holder,
      AbortedBatches aborted,
      Consumer<Superseded> found) {
    this.log = log;
    this.segments = segments;
    this.scope = scope;
    this.settings = settings;
    this.tasks = tasks;
    this.holder = holder;
    this.aborted = aborted;
    this.found = found;
    long dirtyBytes = segments.list().stream().filter(this::isDirty).mapToLong(Segment::size).sum();
    this.scan = new KeyScan(settings, scope.from(), scope.to(), dirtyBytes);
  }

  /// Keeps segments readable.
  interface Holder {

    void hold(List<Segment> group, Consumer<List<SegmentCopy.Source>> then);

    void release();
  }

  void start() {
    segments.list().stream().filter(this::isDirty).forEach(left::add);
    scanNext();
  }

  private boolean isDirty(Segment segment) {
    return segment.nextOffset() > scope.from() && segment.baseOffset() < scope.to();
  }

  private void scanNext() {
    Segment segment = scan.full() ? null : left.pollFirst();
    if (segment != null) {
      holder.hold(List.of(segment), sources -> scan(sources.getFirst().cursor()));
    } else if (scan.full()) {
      divide();
    } else {
      found.accept(scan);
    }
  }

  private void scan(BatchCursor cursor) {
    int before = cursor.position();
    tasks.piece(
        folder -> scan.scan(folder, cursor, aborted, settings.pieceBytes()),
        over -> {
          bytesScanned += cursor.position() - before;
          tasks.read(cursor.position() - before);
          ended(over, over ? this::scanNext : () -> scan(cursor));
        });
  }

  private void divide() {
    left.clear();
    long bytes = 0;
    for (Segment segment : segments.list()) {
      if (segment.baseOffset() < scope.to()) {
        left.add(segment);
        bytes += segment.size();
      }
    }
    // Twice as many parts as needed if the key density is uniform.
    KeyPartitions made =
        new KeyPartitions(log, settings, 2 * bytes / Math.max(1, bytesScanned) + 1);
    parts = made;
    dividing = true;
    divideNext(made);
  }

  private void divideNext(KeyPartitions into) {
    Segment segment = left.pollFirst();
    if (segment != null) {
      holder.hold(List.of(segment), sources -> divide(into, sources.getFirst().cursor()));
    } else {
      dividing = false;
      scan.forget();
      settle(into);
    }
  }

  private void divide(KeyPartitions into, BatchCursor cursor) {
    int before = cursor.position();
    tasks.piece(
        folder -> into.divide(folder, cursor, aborted, settings.pieceBytes()),
        over -> {
          tasks.moved(cursor.position() - before);
          ended(over, over ? () -> divideNext(into) : () -> divide(into, cursor));
        });
  }

  private void settle(KeyPartitions divided) {
    tasks.piece(
        divided::settle,
        over ->
            tasks.rested(
                () -> {
                  if (over) {
                    found.accept(divided.gone());
                  } else {
                    settle(divided);
                  }
                }));
  }

  private void ended(boolean over, Runnable then) {
    if (over) {
      holder.release();
    }
    tasks.rested(then);
  }

  /// Falls back to the keys in memory if the disk had no space for the key partitions.
  ///
  /// @return false if the failure has another cause
  boolean overcomes(IOException cause) {
    if (!dividing || !ResourceExhaustion.causedBy(cause)) {
      return false;
    }
    dividing = false;
    close();
    holder.release();
    found.accept(scan);
    return true;
  }

  /// Releases the temporary files.
  void close() {
    if (parts != null) {
      parts.close();
      parts = null;
    }
  }
}
