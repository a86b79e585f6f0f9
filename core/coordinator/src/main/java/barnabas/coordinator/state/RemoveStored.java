package barnabas.coordinator.state;

import barnabas.coordinator.engine.Decision;
import java.util.ArrayList;
import java.util.List;

/// A command that removes offsets and groups, if they still exist. A group that has members is
/// kept. The result is the number of records written.
public record RemoveStored(List<Key> keys) implements GroupCommand<Integer> {

  /// An offset or group to remove.
  public sealed interface Key {
    String groupId();
  }

  /// The offset that a group committed for a partition.
  public record Offset(String groupId, String topic, int partition) implements Key {}

  /// The stored state of a group, except for its offsets.
  public record Group(String groupId) implements Key {}

  public RemoveStored {
    keys = List.copyOf(keys);
  }

  @Override
  public Decision<GroupEvent, Integer> decide(StoredGroups groups) {
    List<GroupEvent> events = new ArrayList<>();
    for (Key key : keys) {
      switch (key) {
        case Offset(String groupId, String topic, int partition) -> {
          if (groups.hasOffset(groupId, topic, partition)) {
            events.add(new GroupEvent.OffsetRemoved(groupId, topic, partition));
          }
        }
        case Group(String groupId) -> {
          if (!groups.hasMembers(groupId)) {
            events.addAll(groups.removals(groupId));
          }
        }
      }
    }
    return Decision.of(events, events.size());
  }
}
