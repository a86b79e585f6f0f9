package barnabas.coordinator.state;

import barnabas.coordinator.engine.Machine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The state machine of one `__consumer_offsets` partition: its stored groups and offsets. Owned by
/// the coordinator's engine, and changed only by events. [GroupCommand]s read it to make decisions.
public final class StoredGroups implements Machine<GroupEvent> {
  private static final StoredOffsets NO_OFFSETS = new StoredOffsets();

  private final Map<String, ClassicGroup> groups = new HashMap<>();
  private final Map<String, StoredOffsets> offsets = new HashMap<>();
  private final PendingOffsets pending = new PendingOffsets(this::count);
  private final SortedMap<String, ShareGroup> shares = new TreeMap<>();
  private final SortedMap<String, StreamsGroup> streams = new TreeMap<>();
  private final StoredConsumerGroups consumers;
  private final GroupMemory memory;
  private long storedBytes;

  /// @param memory accounts for its stored state
  public StoredGroups(GroupMemory memory) {
    this.memory = memory;
    consumers = new StoredConsumerGroups(memory);
  }

  /// The events that remove a group, but not its offsets; none if it is not stored.
  public List<GroupEvent> removals(String groupId) {
    List<GroupEvent> events = new ArrayList<>();
    ConsumerGroup consumer = consumers.group(groupId);
    if (!consumer.isNothing()) {
      GroupDraft draft = new GroupDraft(consumer);
      draft.removeGroup();
      events.addAll(draft.groupEvents(groupId));
    } else if (streams.get(groupId) instanceof StreamsGroup group) {
      group.removals().forEach(event -> events.add(event.of(groupId)));
    } else if (groups.containsKey(groupId)) {
      events.add(new GroupEvent.GroupRemoved(groupId));
    }
    return events;
  }

  @Override
  public void apply(GroupEvent event) {
    switch (event) {
      case GroupEvent.GroupStored stored -> {
        if (groups.put(stored.groupId(), stored.group()) == null) {
          count(StoredSize.ofEmptyGroup(stored.groupId()));
        }
      }
      case GroupEvent.GroupRemoved removed -> {
        if (groups.remove(removed.groupId()) != null) {
          count(-StoredSize.ofEmptyGroup(removed.groupId()));
        }
      }
      case GroupEvent.OffsetStored stored -> {
        pending.supersede(stored.groupId(), stored.topic(), stored.partition());
        store(stored);
      }
      case GroupEvent.OffsetRemoved removed -> remove(removed);
      case GroupEvent.ConsumerChanged changed ->
          count(consumers.apply(changed.groupId(), changed.event()));
      case GroupEvent.ShareChanged changed -> change(changed.groupId(), changed.event());
      case GroupEvent.StreamsChanged changed -> change(changed.groupId(), changed.event());
    }
  }

  private void change(String groupId, StreamsEvent event) {
    StreamsGroup group = streams.get(groupId);
    if (group == null) {
      group = new StreamsGroup();
      streams.put(groupId, group);
      count(StoredSize.ofGroup(groupId));
    }
    count(group.growth(event));
    group.apply(event);
    if (group.isNothing()) {
      streams.remove(groupId);
      count(-StoredSize.ofGroup(groupId));
    }
  }

  private void change(String groupId, ShareEvent event) {
    ShareGroup group = shares.get(groupId);
    if (group == null) {
      group = new ShareGroup();
      shares.put(groupId, group);
      count(StoredSize.ofGroup(groupId));
    }
    count(group.apply(event));
    if (group.isNothing()) {
      shares.remove(groupId);
      count(-StoredSize.ofGroup(groupId));
    }
  }

  @Override
  public void applyPending(long producerId, GroupEvent event) {
    if (!(event instanceof GroupEvent.OffsetStored stored)) {
      throw new IllegalStateException("only offsets can be transactional, not " + event);
    }
    pending.add(producerId, stored);
  }

  @Override
  public void marked(long producerId, boolean committed) {
    for (GroupEvent.OffsetStored stored : pending.end(producerId, committed)) {
      store(stored);
    }
  }

  private void store(GroupEvent.OffsetStored stored) {
    count(growth(stored));
    offsets
        .computeIfAbsent(stored.groupId(), id -> new StoredOffsets())
        .put(stored.topic(), stored.partition(), stored.offset());
  }

  private void remove(GroupEvent.OffsetRemoved removed) {
    pending.supersede(removed.groupId(), removed.topic(), removed.partition());
    StoredOffsets of = offsets.get(removed.groupId());
    CommittedOffset gone = of == null ? null : of.offset(removed.topic(), removed.partition());
    if (of == null || gone == null) {
      return;
    }
    of.remove(removed.topic(), removed.partition());
    count(-StoredSize.of(gone));
    if (!of.has(removed.topic())) {
      count(-StoredSize.ofTopic(removed.topic()));
    }
    if (of.isEmpty()) {
      offsets.remove(removed.groupId());
      count(-StoredSize.ofOffsets(removed.groupId()));
    }
  }

  /// How much the stored bytes grow by this event.
  public long growth(GroupEvent.OffsetStored stored) {
    StoredOffsets of = offsets.get(stored.groupId());
    CommittedOffset before = of == null ? null : of.offset(stored.topic(), stored.partition());
    return StoredSize.of(stored.offset())
        - (before == null ? 0 : StoredSize.of(before))
        + (of == null || !of.has(stored.topic()) ? StoredSize.ofTopic(stored.topic()) : 0)
        + (of == null ? StoredSize.ofOffsets(stored.groupId()) : 0);
  }

  private void count(long more) {
    storedBytes += more;
    memory.store(more);
  }

  /// The events that rebuild these groups' offsets and queues, without members and open
  /// transactions.
  public List<GroupEvent> positions(List<String> ids) {
    List<GroupEvent> events = new ArrayList<>();
    for (String id : ids) {
      for (String topic : offsets(id).topics()) {
        offsets(id)
            .partitions(topic)
            .forEach(
                (index, offset) ->
                    events.add(new GroupEvent.OffsetStored(id, topic, index, offset)));
      }
      if (share(id) instanceof ShareGroup queue) {
        for (var each : queue.progress().entrySet()) {
          queue
              .pages(each.getKey())
              .forEach(
                  (slot, page) ->
                      events.add(new ShareEvent.Page(each.getKey(), slot, page).of(id)));
          events.add(new ShareEvent.Progress(each.getKey(), each.getValue()).of(id));
        }
      }
    }
    return events;
  }

  @Override
  public void reset() {
    groups.clear();
    offsets.clear();
    pending.clear();
    consumers.clear();
    shares.clear();
    streams.clear();
    count(-storedBytes);
  }

  /// The group of that name, null if none is stored.
  public @Nullable ClassicGroup group(String groupId) {
    return groups.get(groupId);
  }

  /// The group of the consumer protocol of that name; [ConsumerGroup#NOTHING] if none is stored.
  public ConsumerGroup consumer(String groupId) {
    return consumers.group(groupId);
  }

  /// All groups of the consumer protocol, in order.
  public SortedMap<String, ConsumerGroup> consumers() {
    return new TreeMap<>(consumers.all());
  }

  /// The share group of that name, null if none is stored.
  public @Nullable ShareGroup share(String groupId) {
    return shares.get(groupId);
  }

  /// All share groups, in order.
  public SortedMap<String, ShareGroup> shares() {
    return new TreeMap<>(shares);
  }

  /// The streams group of that name, null if none is stored.
  public @Nullable StreamsGroup streams(String groupId) {
    return streams.get(groupId);
  }

  /// All streams groups, in order.
  public SortedMap<String, StreamsGroup> streamsGroups() {
    return new TreeMap<>(streams);
  }

  /// Whether it is a streams group with members.
  public boolean hasStreamsMembers(String groupId) {
    return streams.get(groupId) instanceof StreamsGroup group && !group.members().isEmpty();
  }

  /// The offsets of a group, empty if there are none.
  public StoredOffsets offsets(String groupId) {
    return offsets.getOrDefault(groupId, NO_OFFSETS);
  }

  /// The groups with committed offsets whose ids have a prefix.
  public List<String> groupsWithOffsets(String prefix) {
    return offsets.keySet().stream().filter(id -> id.startsWith(prefix)).toList();
  }

  /// The offsets of open transactions.
  public PendingOffsets pending() {
    return pending;
  }

  /// Whether a group has an offset for a partition, pending or not.
  public boolean hasOffset(String groupId, String topic, int partition) {
    return offsets(groupId).offset(topic, partition) != null
        || pending.contains(groupId, topic, partition);
  }

  /// Whether a group has members, of whatever protocol.
  public boolean hasMembers(String groupId) {
    ClassicGroup group = groups.get(groupId);
    return (group != null && !group.members().isEmpty())
        || hasStreamsMembers(groupId)
        || !consumers.group(groupId).members().isEmpty();
  }

  /// Whether anything is stored under that name.
  public boolean knows(String groupId) {
    return groups.containsKey(groupId)
        || offsets.containsKey(groupId)
        || shares.containsKey(groupId)
        || streams.containsKey(groupId)
        || !consumers.group(groupId).isNothing()
        || !pending.of(groupId).isEmpty();
  }

  /// Every name under which something is stored, in order.
  public SortedSet<String> groupIds() {
    SortedSet<String> all = new TreeSet<>(groups.keySet());
    all.addAll(offsets.keySet());
    pending.all().forEach(key -> all.add(key.groupId()));
    all.addAll(consumers.all().keySet());
    all.addAll(shares.keySet());
    all.addAll(streams.keySet());
    return all;
  }

  /// The whole state, for comparisons in tests.
  public State state() {
    return new State(
        Collections.unmodifiableMap(groups), Collections.unmodifiableMap(offsets), consumers.all());
  }

  /// A view of the whole state, for comparing two state machines.
  public record State(
      Map<String, ClassicGroup> groups,
      Map<String, StoredOffsets> offsets,
      Map<String, ConsumerGroup> consumers) {}
}
