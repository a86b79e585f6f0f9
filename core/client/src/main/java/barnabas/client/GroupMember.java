package barnabas.client;

import org.jspecify.annotations.Nullable;

/// A consumer's group metadata at one moment. The coordinator uses it to reject a transaction's
/// offsets if their partitions may have been reassigned since (KIP-447).
///
/// @param generation the group's generation or the member epoch; -1 with manual assignment; or
///   [#NOT_JOINED]
/// @param memberId empty with manual assignment
/// @param instanceId `group.instance.id`, or null
public record GroupMember(
    String groupId, int generation, String memberId, @Nullable String instanceId) {

  /// The generation of a subscribed consumer that is not in its group. Its offsets are never sent,
  /// since the coordinator would accept them unchecked with -1.
  public static final int NOT_JOINED = -2;
}
