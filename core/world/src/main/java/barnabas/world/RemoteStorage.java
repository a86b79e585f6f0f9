package barnabas.world;

import java.io.IOException;

/// A node's access to the [ObjectStore] of tiered topics. Like a disk task, a *store task* is plain
/// blocking code that runs on the port's own threads.
///
/// Each operation has a time limit. A write or deletion that has failed may still take effect, even
/// much later.
public interface RemoteStorage {
  /// The port of a node without a store, whose tasks all fail.
  static RemoteStorage none() {
    return new RemoteStorage() {
      @Override
      public <T> void run(Loop owner, Pool pool, Task<T> task, Outcome<T> outcome) {
        owner.post(
            () -> outcome.failed(new IOException("this broker has no remote.log.storage.url")));
      }
    };
  }

  /// Runs a task. Tasks run in parallel, and end in any order.
  ///
  /// @param owner where the outcome is delivered, after this call has returned
  <T> void run(Loop owner, Pool pool, Task<T> task, Outcome<T> outcome);

  /// The tasks of one pool never wait for those of another.
  enum Pool {
    /// A client waits for the task.
    READER,
    /// Uploads, compaction and deletions.
    COPIER,
    /// The renewal of the store's ownership, which another cluster must see on time.
    OWNER
  }

  /// A piece of blocking work.
  interface Task<T> {
    /// Must not access state owned by a loop. It may read an open [DiskFile], which then has the
    /// priority [Disk.Priority#BACKGROUND].
    T run(ObjectStore store) throws IOException;
  }
}
