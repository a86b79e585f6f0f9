package barnabas.world;

import java.io.IOException;
import java.nio.ByteBuffer;

/// Access to one log directory, in two ways:
///
/// - [#run] hands a blocking task (recovery, a segment roll, a checkpoint) to the directory's
///   threads. The task is plain synchronous code, and the simulator can cut the power between any
///   two of its steps.
/// - [#read] reads a range of an open file, on the loop if that does not block.
///
/// A [DiskFile] or [Folder] method that may block is called only inside a task.
public interface Disk {

  /// The path of the directory, for logs and DescribeLogDirs.
  String path();

  /// Runs blocking work on the directory's threads. Tasks with the same lane run one after the
  /// other in the order in which they were handed in; tasks of different lanes may run together.
  ///
  /// @param owner where the outcome is delivered
  /// @param lane any number, such as a hash of the partition
  <T> void run(Loop owner, int lane, Task<T> task, Outcome<T> outcome);

  /// Like [#run] with [Priority#URGENT], for a short write. It may run on the owner's thread right
  /// after the current loop iteration.
  default <T> void runSoon(Loop owner, int lane, Task<T> task, Outcome<T> outcome) {
    run(owner, lane, Priority.URGENT.of(task), outcome);
  }

  /// Whether several threads may write to one durable file at a time. Callable on any loop.
  default boolean allowsOverlap() {
    return true;
  }

  /// The newest measurements of the directory's device. Callable on any loop.
  default Device device() {
    return Device.UNKNOWN;
  }

  /// Fills `target` from `position`, or up to the end of the file; the number of bytes read is the
  /// outcome.
  void read(Loop owner, DiskFile file, long position, ByteBuffer target, Outcome<Integer> outcome);

  /// Bytes free and in all on the file system that holds the directory. A number from the last
  /// seconds, never a blocking call.
  Space space();

  /// A piece of blocking work.
  interface Task<T> {
    /// Called on one of the directory's threads. Must not access state owned by a loop.
    T run(Folder folder) throws IOException;
  }

  /// The kind of a task. No task queues for a thread behind those of another kind. Only [#FLUSH]
  /// and [#BACKGROUND] wait for the device's I/O budget (ADR 35).
  enum Priority {
    /// A producer or the quorum waits for the task, which is never delayed. The default.
    FOREGROUND,

    /// A write of the journal or the metadata log. A vote must not queue behind the syncs of a
    /// thousand partitions.
    URGENT,

    /// One of a few writes of the journal that are in flight together.
    OVERLAPPING,

    /// Tasks that may come by the thousand, such as creating a topic's folders.
    BULK,

    /// Producers wait if these tasks fall behind.
    FLUSH,

    /// Reads from the device, compaction, scrubbing, repairs and moves.
    BACKGROUND;

    /// The task with this priority, for [#run].
    public <T> Task<T> of(Task<T> task) {
      return this == FOREGROUND ? task : new Prioritized<>(this, task);
    }
  }

  /// See [Priority#of].
  record Prioritized<T>(Priority priority, Task<T> task) implements Task<T> {
    @Override
    public T run(Folder folder) throws IOException {
      return task.run(folder);
    }
  }

  /// The free and total bytes of a file system; both are 0 if unknown.
  record Space(long freeBytes, long totalBytes) {}
}
