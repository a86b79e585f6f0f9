package barnabas.coordinator.hold;

import barnabas.wire.Uuid;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.Consumer;

/// A group coordinator's connection to the partitions that its groups hold. Used on the
/// coordinator's loop.
public interface HoldLink {
  /// Makes the leaders of some partitions hold all their records until their next poll.
  ///
  /// @param revoked called once no deletion that rests on an earlier poll can follow
  /// @param failed called instead if a leader does not answer
  void revoke(Uuid topicId, SortedSet<Integer> partitions, Runnable revoked, Runnable failed);

  /// @param found gets the log start offset of each partition that has a leader, or -1 if that
  ///   leader can't be asked before `finalize`
  /// @param failed called instead if a leader does not answer
  void findStartOffsets(
      Uuid topicId,
      SortedSet<Integer> partitions,
      Consumer<Map<Integer, Long>> found,
      Runnable failed);

  /// A queue or a query may have got its first position in a topic, or lost its last.
  void implicitHoldsChanged();
}
