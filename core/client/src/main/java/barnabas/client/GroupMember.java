package barnabas.client;

import org.jspecify.annotations.Nullable;

/// Who a consumer is in its group at one moment. With it the group refuses a transaction's offsets
/// if their partitions may have gone to another member since (KIP-447).
///
/// @param generation the group's generation, or the member's epoch; -1 for a consumer that assigns
///   its partitions itself; [#NOT_JOINED]
/// @param memberId empty for a consumer that assigns its partitions itself
/// @param instanceId `group.instance.id`, or null
public record GroupMember(
    String groupId, int generation, String memberId, @Nullable String instanceId) {

  /// The generation of a consumer that subscribes and is not in its group. Its offsets are never
  /// sent: under -1 the group would take them unchecked.
  public static final int NOT_JOINED = -2;
}
