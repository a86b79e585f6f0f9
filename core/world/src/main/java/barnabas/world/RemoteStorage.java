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

  /// Readers, copiers and renewals never wait for each other.
  enum Pool {
    /// A client waits for the task.
    READER,
    /// Uploads, compaction and deletions.
    COPIER,
    /// The copier's threads, for the uploads of a partition that grows faster than it is uploaded.
    /// Their reads have the priority [Disk.Priority#FLUSH], since the disk would otherwise fill up.
    LATE_COPIER,
    /// The renewal of the store's ownership, which another cluster must see on time.
    OWNER;

    /// Whether the tasks may change objects that only the store's owner may change.
    public boolean needsOwnership() {
      return this == COPIER || this == LATE_COPIER;
    }
  }

  /// A piece of blocking work.
  interface Task<T> {
    /// Must not access state owned by a loop. It may read an open [DiskFile], which then usually
    /// has the priority [Disk.Priority#BACKGROUND].
    T run(ObjectStore store) throws IOException;
  }
}
