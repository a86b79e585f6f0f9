package barnabas.log;

import barnabas.log.file.LogId;
import barnabas.wire.Refusal;

/// Who hears what becomes of a log. Called on the log's loop, possibly before the call returns that
/// caused it.
public interface LogListener {

  /// What people call the log. Its own id says the topic's id and not its name.
  default String name(LogId log) {
    return "log " + log;
  }

  /// Whether the log has other replicas, so that what is not committed may be truncated.
  default boolean isReplicated() {
    return false;
  }

  /// Whether followers wait for what is appended. Then [#written] is heard before the journal's
  /// write begins, so that they sync at the same time.
  default boolean hasFollowers() {
    return false;
  }

  /// [PartitionLog#writtenOffset] has moved forward to `end`. What is written is never undone.
  default void written(long end) {}

  /// [PartitionLog#safeOffset] has moved forward to `end`.
  void safe(long end);

  /// The records from offset `from` on, none of them safe, are undone: there was no space. No start
  /// will find them, so that whoever hears of it may write them anew under another name.
  void undone(long from, Refusal refusal);

  /// [PartitionLog#isSwitching] is over, whether the log has moved or not.
  default void switchEnded() {}

  /// More was added to [PartitionLog#damages].
  default void damaged() {}

  /// Retention has deleted the log's oldest records.
  default void removed(LogRemoval removal) {}

  /// The directory's disk failed: the log serves nothing any more.
  void failed(Refusal refusal);
}
