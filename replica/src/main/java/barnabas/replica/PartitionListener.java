package barnabas.replica;

import barnabas.wire.Refusal;

/// Who hears what becomes of a partition, such as the coordinator whose state it holds. Called on
/// the partition's loop.
public interface PartitionListener {

  /// This broker leads it now and its log is open.
  void leads();

  /// All before `end` is committed.
  void committed(long end);

  /// A producer's marker was appended just now, and ends at `endOffset`. It may still be undone.
  default void marked(long producerId, boolean committed, long endOffset) {}

  /// Some of what was appended is undone.
  void undone(Refusal refusal);

  /// This broker does not lead it any more.
  void resigned(Refusal refusal);
}
