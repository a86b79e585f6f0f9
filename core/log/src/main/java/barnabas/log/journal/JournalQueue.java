package barnabas.log.journal;

import barnabas.log.file.JournalFiles;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The frames that wait to be written to a journal, in order for each writer. Owned by the journal.
final class JournalQueue {
  private final List<WriterQueue> queues = new ArrayList<>();

  /// The index of the queue that fills the next group first.
  private int first;

  private @Nullable IOException failure;

  /// A writer whose frames wait; null if none do.
  @Nullable JournalWriter waiting() {
    for (int i = 0; i < queues.size(); i++) {
      WriterQueue queue = queues.get((first + i) % queues.size());
      if (!queue.frames.isEmpty()) {
        return queue.writer;
      }
    }
    return null;
  }

  /// The size of a group with a writer's first frames.
  int groupBytes(JournalWriter writer, int framesMax) {
    List<Frame> frames = queueOf(writer).frames;
    long bytes = 0;
    for (int i = 0; i < Math.min(framesMax, frames.size()); i++) {
      bytes += frames.get(i).bytes;
    }
    return (int) Math.min(JournalFiles.BYTES_MAX, JournalFormat.groupBytes(bytes));
  }

  boolean isEmpty() {
    for (WriterQueue queue : queues) {
      if (!queue.frames.isEmpty() || !queue.marks.isEmpty()) {
        return false;
      }
    }
    return true;
  }

  /// Whether the waiting frames have at least this size.
  boolean hasBytes(int bytesMin) {
    long bytes = 0;
    for (WriterQueue queue : queues) {
      for (int i = 0; i < queue.frames.size() && bytes < bytesMin; i++) {
        bytes += queue.frames.get(i).bytes;
      }
    }
    return bytes >= bytesMin;
  }

  /// Registers a writer. Its first entries may arrive before this call.
  void open(JournalWriter writer) {
    queueOf(writer);
  }

  /// Adds the frames of one loop iteration. After a failure they are dropped, since the writer has
  /// already failed them.
  void add(JournalWriter writer, List<Frame> frames) {
    WriterQueue queue = queueOf(writer);
    if (failure == null) {
      queue.frames.addAll(frames);
    }
  }

  /// Adds a marker after a writer's frames, and reports its group number on the writer's loop.
  void mark(JournalWriter writer, Outcome<Long> outcome) {
    WriterQueue queue = queueOf(writer);
    IOException cause = failure;
    if (cause != null) {
      writer.loop().post(() -> outcome.failed(cause));
    } else {
      queue.marks.add(new Mark(queue.taken + queue.frames.size(), outcome));
    }
  }

  /// Fills the next group. The writers take turns at being first.
  ///
  /// @return whether there is anything to write
  boolean gatherInto(GroupWrites writes) {
    // A marker promises that the frames before it are durable.
    if (writes.inFlight() > 0 && queues.stream().anyMatch(each -> !each.marks.isEmpty())) {
      return false;
    }
    for (int i = 0; i < queues.size(); i++) {
      queues.get((first + i) % queues.size()).gatherInto(writes);
    }
    if (!writes.isGroupEmpty()) {
      first = (first + 1) % queues.size();
    }
    return !writes.isGroupEmpty();
  }

  /// Called when the oldest group in flight is durable; adds one response per writer.
  void groupWritten(long group, boolean isBusy, ArrayDeque<Runnable> answers) {
    for (WriterQueue queue : queues) {
      queue.groupWritten(group, isBusy, answers);
    }
  }

  /// Fails all queued and future frames and markers.
  void fail(IOException cause) {
    failure = cause;
    for (WriterQueue queue : queues) {
      queue.fail(cause);
    }
  }

  private WriterQueue queueOf(JournalWriter writer) {
    for (WriterQueue queue : queues) {
      if (queue.writer == writer) {
        return queue;
      }
    }
    WriterQueue queue = new WriterQueue(writer);
    queues.add(queue);
    if (failure != null) {
      queue.fail(failure);
    }
    return queue;
  }

  /// @param frames the number of its writer's frames before it, since the start
  private record Mark(long frames, Outcome<Long> outcome) {}

  /// The journal's state for one writer.
  private static final class WriterQueue {
    private final JournalWriter writer;
    private final List<Frame> frames = new ArrayList<>();
    private final ArrayDeque<Mark> marks = new ArrayDeque<>();

    /// The number of frames that have left the queue.
    private long taken;

    /// The number of frames in each group in flight, by the group's number modulo the length.
    private final int[] inGroups = new int[GroupWrites.WRITES_MAX];

    WriterQueue(JournalWriter writer) {
      this.writer = writer;
    }

    /// Frames on either side of a marker are never in the same group.
    void gatherInto(GroupWrites writes) {
      long group = writes.unwrittenGroup();
      while (!marks.isEmpty() && marks.getFirst().frames == taken) {
        Outcome<Long> outcome = marks.removeFirst().outcome;
        writer.loop().post(() -> outcome.done(group));
      }
      int ready = marks.isEmpty() ? frames.size() : (int) (marks.getFirst().frames - taken);
      if (ready > 0) {
        int inGroup = writes.gather(frames.subList(0, ready));
        inGroups[Math.floorMod(group, inGroups.length)] = inGroup;
        frames.subList(0, inGroup).clear();
        taken += inGroup;
      }
    }

    void groupWritten(long group, boolean isBusy, ArrayDeque<Runnable> answers) {
      int slot = Math.floorMod(group, inGroups.length);
      int count = inGroups[slot];
      if (count > 0) {
        inGroups[slot] = 0;
        Loop owner = writer.loop();
        answers.add(
            owner.current()
                ? () -> writer.durable(count, isBusy)
                : () -> owner.post(() -> writer.durable(count, isBusy)));
      }
    }

    void fail(IOException cause) {
      writer.loop().post(() -> writer.failed(cause));
      for (Mark mark : marks) {
        writer.loop().post(() -> mark.outcome.failed(cause));
      }
      marks.clear();
      frames.clear();
    }
  }
}
