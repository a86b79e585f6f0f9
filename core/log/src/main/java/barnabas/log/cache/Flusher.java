package barnabas.log.cache;

import barnabas.log.file.Lanes;
import barnabas.world.Disk;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;

/// Turns the tails that are due into disk tasks, at the end of a loop iteration. Owned by the
/// cache's loop.
///
/// Urgent flushes start at once. Background flushes share the device with the journal, whose writes
/// wait behind them, so a task has about one full flush, or many small ones that share their syncs.
final class Flusher {
  private static final int BACKGROUND_TASKS_MIN = 2;
  private static final int BACKGROUND_TASKS_MAX = 8;
  private static final int FILES_PER_TASK_MAX = 64;

  /// A flush by name takes much less of a task's time, since it needs no sync of its own.
  private static final int NAMES_PER_FILE = 16;

  private static final long RETRY_MS = 500;

  private final Loop loop;
  private final Disk disk;
  private final int taskBytes;
  private final SpaceReserve reserve;
  private final Consumer<IOException> failed;
  private final LinkedHashSet<SegmentTail> urgent = new LinkedHashSet<>();
  private final LinkedHashSet<SegmentTail> background = new LinkedHashSet<>();

  /// Tails that get every second turn, instead of a place in a long `background`.
  private final LinkedHashSet<SegmentTail> overtaking = new LinkedHashSet<>();

  /// Tails whose flush has lacked space or descriptors. They are retried together.
  private final ArrayDeque<SegmentTail> lacking = new ArrayDeque<>();

  private boolean overtook;
  private int backgroundTasks;
  private int tasks;
  private boolean due;

  /// @param failed takes the directory offline
  Flusher(Loop loop, Disk disk, int taskBytes, SpaceReserve reserve, Consumer<IOException> failed) {
    this.loop = loop;
    this.disk = disk;
    this.taskBytes = taskBytes;
    this.reserve = reserve;
    this.failed = failed;
    // The lanes of different loops should not meet, or their flushes would run one by one.
    this.tasks = loop.name().hashCode() << 16;
  }

  /// Queues a tail that is due.
  void schedule(SegmentTail tail) {
    if (tail.isUrgent()) {
      urgent.add(tail);
    } else if (tail.goesNext() && background.size() > FILES_PER_TASK_MAX) {
      overtaking.add(tail);
    } else {
      background.add(tail);
    }
    runSoon();
  }

  private void runSoon() {
    if (!due) {
      due = true;
      loop.atTurnEnd(this::run);
    }
  }

  private void run() {
    due = false;
    runUrgent();
    long full = disk.device().backgroundBytes() / taskBytes;
    while (backgroundTasks < Math.clamp(1 + full, BACKGROUND_TASKS_MIN, BACKGROUND_TASKS_MAX)) {
      List<Flush> flushes = takeBackground();
      if (flushes.isEmpty()) {
        return;
      }
      backgroundTasks++;
      start(flushes, Disk.Priority.FLUSH, () -> backgroundTasks--);
    }
  }

  /// Writes to the page cache are quick and share a task. Those that wait for the device do not.
  private void runUrgent() {
    List<Flush> quick = new ArrayList<>();
    while (!urgent.isEmpty()) {
      SegmentTail tail = urgent.removeFirst();
      if (tail.isDue() && tail.beginFlush() instanceof Flush flush) {
        if (flush.isQuick()) {
          quick.add(flush);
        } else {
          start(List.of(flush), Disk.Priority.FOREGROUND, () -> {});
        }
      }
    }
    if (!quick.isEmpty()) {
      start(quick, Disk.Priority.FOREGROUND, () -> {});
    }
  }

  private List<Flush> takeBackground() {
    List<Flush> flushes = new ArrayList<>();
    long bytes = 0;
    int names = 0;
    while (bytes < taskBytes
        && names < FILES_PER_TASK_MAX * NAMES_PER_FILE
        && !(background.isEmpty() && overtaking.isEmpty())) {
      overtook = background.isEmpty() || (!overtook && !overtaking.isEmpty());
      SegmentTail tail = (overtook ? overtaking : background).removeFirst();
      if (tail.isDue() && tail.beginFlush() instanceof Flush flush) {
        flushes.add(flush);
        bytes += flush.step() instanceof Flush.Sort sort ? sort.size() : 0;
        names += flush.sharesSyncs() ? 1 : NAMES_PER_FILE;
      }
    }
    return flushes;
  }

  private void start(List<Flush> flushes, Disk.Priority priority, Runnable ended) {
    disk.run(
        loop,
        Lanes.FIRST_FLUSH | (tasks++ & (Lanes.FIRST_FLUSH - 1)),
        priority.of(folder -> Flush.performAll(folder, flushes)),
        Outcome.of(
            results -> {
              ended.run();
              runSoon();
              results.forEach(this::performed);
            },
            cause -> {
              ended.run();
              fail(flushes, cause);
            }));
  }

  private void performed(Flush.Result result) {
    Flush flush = result.flush();
    if (result.isRepeatable() && !flush.isOptional() && !flush.tail().isClosed()) {
      spendReserve(flush);
    } else {
      end(result);
    }
  }

  private void end(Flush.Result result) {
    SegmentTail tail = result.flush().tail();
    if (result.lack() instanceof IOException lack) {
      tail.notFlushed(result, lack);
      if (lacking.isEmpty()) {
        loop.after(RETRY_MS, this::retry);
      }
      lacking.add(tail);
    } else {
      tail.flushed(result);
    }
  }

  private void retry() {
    while (!lacking.isEmpty()) {
      lacking.remove().resume();
    }
  }

  /// Writes into the reserved space, because the disk is full.
  private void spendReserve(Flush flush) {
    List<Flush.Result> attempts = new ArrayList<>();
    reserve.spend(
        flush.step().size(),
        folder -> {
          Flush.Result result = Flush.performAll(folder, List.of(flush)).getFirst();
          attempts.add(result);
          return !result.isRepeatable();
        },
        Outcome.of(_ -> end(attempts.getLast()), cause -> fail(List.of(flush), cause)));
  }

  private void fail(List<Flush> flushes, IOException cause) {
    flushes.forEach(flush -> flush.tail().endFlush());
    failed.accept(cause);
  }
}
