package barnabas.replica;

import barnabas.wire.Refusal;

/// Who hears what becomes of a partition, such as the coordinator whose state it holds. Called on
/// the partition's loop.
public interface PartitionListener {

  /// This broker leads it now, and all that earlier leaders left in its log is committed.
  void leads();

  /// All before `end` is committed.
  void committed(long end);

  /// A producer's marker was appended just now, and ends at `endOffset`. It may still be undone.
  default void marked(long producerId, boolean committed, long endOffset) {}

  /// Some of what was appended is undone.
  void undone(Refusal refusal);

  /// The leader epoch is over, or the log is gone. Also heard without [#leads] before it.
  void resigned(Refusal refusal);
}
