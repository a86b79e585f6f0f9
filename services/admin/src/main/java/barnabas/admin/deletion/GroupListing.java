package barnabas.admin.deletion;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ShareAdmin;
import barnabas.client.TopicPartition;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListGroupsResponse.ListedGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Caches the groups that the user may see, and their offsets, for the checks of several topics.
/// Owned by one command or request.
final class GroupListing {

  private final BlockingAdmin admin;
  private final Map<String, Map<TopicPartition, Long>> offsets = new HashMap<>();
  private @Nullable Map<String, ListedGroup> groups;

  GroupListing(BlockingAdmin admin) {
    this.admin = admin;
  }

  Stream<ListedGroup> stream() {
    return byId().values().stream();
  }

  /// Where a group or a queue continues, in all topics.
  Map<TopicPartition, Long> offsets(String group) {
    return offsets.computeIfAbsent(group, this::fetch);
  }

  boolean isQueue(String id) {
    return byId().get(id) instanceof ListedGroup group && Lookups.isQueue(group);
  }

  private Map<String, ListedGroup> byId() {
    if (groups == null) {
      Map<String, ListedGroup> listed = new TreeMap<>();
      admin.groups().forEach(group -> listed.put(group.groupId(), group));
      groups = listed;
    }
    return groups;
  }

  private Map<TopicPartition, Long> fetch(String group) {
    try {
      SortedMap<TopicPartition, Long> found =
          isQueue(group)
              ? admin.ask((one, reply) -> new ShareAdmin(one).offsets(group, reply))
              : Lookups.committedOffsets(admin, group);
      return found;
    } catch (ToolFailure failure) {
      if (failure.code() != ErrorCode.GROUP_AUTHORIZATION_FAILED
          && failure.code() != ErrorCode.GROUP_ID_NOT_FOUND) {
        throw failure;
      }
      return Map.of();
    }
  }
}
