package barnabas.coordinator.state;

import static java.util.Objects.requireNonNull;

import barnabas.coordinator.schema.StreamsGroupValue;
import barnabas.coordinator.schema.StreamsMemberValue;
import barnabas.coordinator.schema.StreamsMemberValue.HeldTask;
import barnabas.coordinator.schema.StreamsMemberValue.Task;
import barnabas.wire.StreamsGroupHeartbeatRequest.Subtopology;
import barnabas.wire.StreamsGroupHeartbeatRequest.Topology;
import barnabas.wire.Writer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The stored state of a streams group. Owned by [StoredGroups].
///
/// Compaction may reorder its records, so during a replay each part may exist without the others.
public final class StreamsGroup {
  private static final int MEMBER_BYTES = 1_000;
  private static final int TAG_BYTES = 150;

  /// A task in a member's target, among its held tasks, in the index, and in its last report.
  private static final int TASK_BYTES = 500;

  /// The memory of a topology and its layout for each byte of its encoding.
  private static final int TOPOLOGY_EXPANSION = 30;

  private final SortedMap<String, StreamsMemberValue> members = new TreeMap<>();
  private final Map<String, String> memberOfInstance = new HashMap<>();
  private final Map<Task, SortedMap<String, HeldTask>> holders = new HashMap<>();
  private final Map<String, String> subtopologyOfTopic = new HashMap<>();
  private @Nullable StreamsGroupValue value;
  private @Nullable Topology topology;
  private @Nullable ByteBuffer description;

  public StreamsGroupValue value() {
    return value == null ? StreamsGroupValue.DEFAULT : value;
  }

  public SortedMap<String, StreamsMemberValue> members() {
    return Collections.unmodifiableSortedMap(members);
  }

  /// The id of the static member with that instance id; null if there is none.
  public @Nullable String memberOf(String instanceId) {
    return memberOfInstance.get(instanceId);
  }

  public Topology topology() {
    return topology == null ? Topology.DEFAULT : topology;
  }

  public @Nullable ByteBuffer description() {
    return description == null ? null : description.duplicate();
  }

  /// The members that hold a task in this role, by id, including those that are revoking it.
  public SortedMap<String, HeldTask> holders(Task task) {
    return Collections.unmodifiableSortedMap(
        holders.getOrDefault(task, Collections.emptySortedMap()));
  }

  /// Whether the group has members whose topology reads the topic.
  public boolean reads(String topic) {
    return !members.isEmpty() && subtopologyOfTopic.containsKey(topic);
  }

  /// Whether a member may commit a partition's offset. With its current epoch it may unless another
  /// member runs the task; with an older one, only if it has run the task since then (KIP-1251).
  public boolean mayCommit(String memberId, int epoch, String topic, int partition) {
    int current = requireNonNull(members.get(memberId)).epoch();
    String subtopology = subtopologyOfTopic.get(topic);
    if (subtopology == null) {
      return epoch == current;
    }
    SortedMap<String, HeldTask> owners = holders(new Task(subtopology, partition, false));
    HeldTask own = owners.get(memberId);
    return own == null
        ? epoch == current && owners.isEmpty()
        : own.sinceEpoch() <= epoch && epoch <= current;
  }

  public GroupState state() {
    StreamsGroupValue group = value();
    if (members.isEmpty()) {
      return GroupState.EMPTY;
    } else if (!group.ready()) {
      return GroupState.NOT_READY;
    } else if (group.epoch() > group.targetEpoch()) {
      return GroupState.ASSIGNING;
    }
    return members.values().stream().allMatch(member -> isReconciled(member, group.targetEpoch()))
        ? GroupState.STABLE
        : GroupState.RECONCILING;
  }

  /// Whether a member has exactly its target.
  public static boolean isReconciled(StreamsMemberValue member, int targetEpoch) {
    return member.epoch() == targetEpoch
        && member.held().size() == member.target().size()
        && assigned(member).equals(member.target());
  }

  /// A member's assignment: its tasks that are not being revoked.
  public static List<Task> assigned(StreamsMemberValue member) {
    return member.held().stream().filter(held -> !held.revoking()).map(HeldTask::task).toList();
  }

  /// By how much an event would increase the group's memory, as an upper estimate.
  public long growth(StreamsEvent event) {
    return switch (event) {
      case StreamsEvent.Group _ -> 0;
      case StreamsEvent.Member(String id, var member) -> bytes(member) - bytes(members.get(id));
      case StreamsEvent.TopologySet(var next) -> bytes(next) - bytes(topology);
      case StreamsEvent.Description(var next) ->
          (next == null ? 0 : next.remaining())
              - (description == null ? 0 : description.remaining());
    };
  }

  /// The events that remove the group.
  List<StreamsEvent> removals() {
    List<StreamsEvent> events = new ArrayList<>();
    members.keySet().forEach(id -> events.add(new StreamsEvent.Member(id, null)));
    events.add(new StreamsEvent.Description(null));
    events.add(new StreamsEvent.TopologySet(null));
    events.add(new StreamsEvent.Group(null));
    return events;
  }

  boolean isNothing() {
    return value == null && members.isEmpty() && topology == null && description == null;
  }

  void apply(StreamsEvent event) {
    switch (event) {
      case StreamsEvent.Group(var next) -> value = next;
      case StreamsEvent.Description(var next) -> description = next;
      case StreamsEvent.Member(String id, var member) -> {
        remove(id);
        if (member != null) {
          add(id, member);
        }
      }
      case StreamsEvent.TopologySet(var next) -> {
        topology = next;
        subtopologyOfTopic.clear();
        for (Subtopology part : topology().subtopologies()) {
          sources(part).forEach(topic -> subtopologyOfTopic.put(topic, part.subtopologyId()));
        }
      }
    }
  }

  /// All topics that a subtopology reads: the user's, then the repartition topics.
  public static List<String> sources(Subtopology part) {
    List<String> topics = new ArrayList<>(part.sourceTopics());
    part.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
    return topics;
  }

  private void add(String id, StreamsMemberValue member) {
    members.put(id, member);
    if (member.instanceId() instanceof String instanceId) {
      memberOfInstance.put(instanceId, id);
    }
    for (HeldTask held : member.held()) {
      holders.computeIfAbsent(held.task(), _ -> new TreeMap<>()).put(id, held);
    }
  }

  private void remove(String id) {
    StreamsMemberValue member = members.remove(id);
    if (member == null) {
      return;
    }
    if (member.instanceId() instanceof String instanceId) {
      memberOfInstance.remove(instanceId, id);
    }
    for (HeldTask held : member.held()) {
      SortedMap<String, HeldTask> left = requireNonNull(holders.get(held.task()));
      left.remove(id);
      if (left.isEmpty()) {
        holders.remove(held.task());
      }
    }
  }

  private static long bytes(@Nullable Topology topology) {
    if (topology == null) {
      return 0;
    }
    Writer out = new Writer();
    topology.write(out, (short) 0);
    return (long) TOPOLOGY_EXPANSION * out.size();
  }

  /// Counts a task from when it is in the target, so that reconciliation needs no further memory.
  private static long bytes(@Nullable StreamsMemberValue member) {
    if (member == null) {
      return 0;
    }
    long characters =
        (long) member.clientId().length()
            + member.processId().length()
            + length(member.instanceId())
            + length(member.rackId())
            + length(member.endpointHost());
    for (StreamsMemberValue.Tag tag : member.tags()) {
      characters += tag.key().length() + tag.value().length();
    }
    return MEMBER_BYTES
        + 2 * characters
        + (long) TAG_BYTES * member.tags().size()
        + (long) TASK_BYTES * Math.max(member.target().size(), member.held().size());
  }

  private static int length(@Nullable String text) {
    return text == null ? 0 : text.length();
  }
}
