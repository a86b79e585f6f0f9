package barnabas.log;

import barnabas.log.file.LogId;
import barnabas.log.retention.Hold;
import barnabas.log.retention.LogRemoval;
import barnabas.wire.Refusal;

/// Receives a log's events. Called on the log's loop, possibly before the triggering call returns.
public interface LogListener {

  /// The log's display name. Its id contains only the topic id, not the topic name.
  default String name(LogId log) {
    return "log " + log;
  }

  /// Whether the log has other replicas, so that uncommitted records may be truncated.
  default boolean isReplicated() {
    return false;
  }

  /// For a tiered log, the offset before which retention may delete records; otherwise -1.
  default long uploadedOffset() {
    return -1;
  }

  /// The records that must outlast the retention, as far as is known now.
  default Hold hold() {
    return Hold.NONE;
  }

  /// Retention or compaction has consulted [#hold], and begins a removal that can't be stopped.
  ///
  /// @return to be run once the removal shows in the log's offsets, or has failed
  default Runnable beginRemoval() {
    return () -> {};
  }

  /// Whether the log may be unloaded now or, for a new one, begin so.
  default boolean mayUnload() {
    return true;
  }

  /// [PartitionLog#isLoaded] has changed.
  default void residencyChanged() {}

  /// [PartitionLog#writtenOffset] has advanced to `end`. Written records are never rolled back.
  default void written(long end) {}

  /// [PartitionLog#safeOffset] has advanced to `end`.
  void safe(long end);

  /// The records from offset `from` on, none of them safe, were rolled back because the disk was
  /// full. Recovery will not find them, so the caller may write them again with different
  /// identifiers.
  void undone(long from, Refusal refusal);

  /// [PartitionLog#isSwitching] is over, whether the log has moved or not.
  default void switchEnded() {}

  /// A range was added to [PartitionLog#damages], or a load has found incomplete producers.
  default void damaged() {}

  /// Retention has deleted the log's oldest records.
  default void removed(LogRemoval removal) {}

  /// The directory's disk has failed, and the log is offline.
  void failed(Refusal refusal);
}
