package barnabas.coordinator.assignment;

import barnabas.wire.Uuid;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// The group coordinator's view of the cluster's topics.
public interface TopicCatalogue {

  /// The topic of that name; null if there is none.
  @Nullable TopicInfo named(String name);

  /// The topic with that id; null if there is none.
  @Nullable TopicInfo withId(Uuid id);

  /// Whether the topic of a stored offset is gone. A coordinator knows every topic that its
  /// predecessors knew, since its own election is later in the metadata log.
  ///
  /// @param id zero if the offset was stored without
  default boolean isDeleted(Uuid id) {
    return !id.isZero() && withId(id) == null;
  }

  /// Whether a topic's retention waits for a group.
  boolean isHeldBy(String topic, String groupId);

  /// Whether that is so because the topic's config names the group.
  boolean namesHold(String topic, String groupId);

  /// The age up to which a topic's holds keep its records; -1 for no limit.
  long heldAgeMaxMs(String topic);

  /// The time before which the retention of no offset begins.
  long offsetsKeptSinceMs(long nowMs);

  /// Whether the cluster follows another one, or ever has.
  boolean hasBeenStandby();

  /// The names that a regular expression matches as a whole.
  ///
  /// @param regex one in which [#faultOf] finds no fault
  SortedSet<String> matching(String regex);

  /// Whether a principal may describe a topic.
  ///
  /// @param clientHost as groups have it, such as `/127.0.0.1`
  boolean isVisible(String topic, String principal, String clientHost);

  /// Why `regex` is not a valid regular expression; null if it is one.
  @Nullable String faultOf(String regex);

  /// Increases with every change to the topics or their ACLs.
  long version();

  /// The name, id and partition count of a topic.
  record TopicInfo(String name, Uuid id, int partitions) {}
}
