package barnabas.replica.model;

import barnabas.wire.Refusal;

/// Receives a partition's leadership changes and commits. Coordinators use it for their internal
/// topics. Called on the partition's loop.
public interface PartitionListener {

  /// This broker is the leader, and all records of earlier leaders in its log are committed.
  void leads();

  /// The high watermark has advanced to `end`.
  void committed(long end);

  /// A transaction marker was appended and ends at `endOffset`. It may still be rolled back.
  default void marked(long producerId, boolean committed, long endOffset) {}

  /// Uncommitted appends were rolled back.
  void undone(Refusal refusal);

  /// The leader epoch has ended, or the log is gone. Also called without a preceding [#leads].
  void resigned(Refusal refusal);
}
