package barnabas.coordinator.consumer;

import barnabas.coordinator.assignment.Assignor;
import barnabas.coordinator.assignment.TopicCatalogue;
import barnabas.coordinator.assignment.TopicCatalogue.TopicInfo;
import barnabas.coordinator.state.ConsumerEvent;
import barnabas.coordinator.state.ConsumerGroup;
import barnabas.coordinator.state.ConsumerGroupMember;
import barnabas.coordinator.state.GroupDraft;
import barnabas.wire.Uuid;
import barnabas.world.Invariant;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Computes target assignments: resolves the members' subscriptions to topics, and runs the group's
/// assignor.
public final class TargetAssignments {
  private static final long HASH_SEED = 0xcbf29ce484222325L;
  private static final long HASH_FACTOR = 0x100000001b3L;

  /// From this many members plus partitions, several changes share one run of the assignor.
  private static final int LARGE = 500;

  private final TopicCatalogue topics;

  /// The assignors that are offered, the default first.
  private final List<Assignor> assignors;

  public TargetAssignments(TopicCatalogue topics, List<Assignor> assignors) {
    this.topics = topics;
    this.assignors = List.copyOf(assignors);
  }

  TopicCatalogue topics() {
    return topics;
  }

  /// The names of the assignors that are offered, for a message.
  String served() {
    return String.join(", ", assignors.stream().map(Assignor::name).toList());
  }

  boolean serves(String assignor) {
    return assignors.stream().anyMatch(each -> each.name().equals(assignor));
  }

  /// The assignor that most members prefer.
  public Assignor preferred(ConsumerGroup group) {
    Map<String, Integer> votes = new TreeMap<>();
    for (ConsumerGroupMember member : group.members().values()) {
      if (member.assignor() != null) {
        votes.merge(member.assignor(), 1, Integer::sum);
      }
    }
    Assignor chosen = assignors.getFirst();
    for (Assignor assignor : assignors) {
      if (votes.getOrDefault(assignor.name(), 0) > votes.getOrDefault(chosen.name(), 0)) {
        chosen = assignor;
      }
    }
    return chosen;
  }

  /// The names of the topics that a member subscribes to, whether or not they exist.
  public SortedSet<String> names(ConsumerGroupMember member) {
    if (member.regex().isEmpty()) {
      return member.topics();
    }
    SortedSet<String> names = new TreeSet<>(member.topics());
    for (String name : topics.matching(member.regex())) {
      if (isVisible(name, member)) {
        names.add(name);
      }
    }
    return names;
  }

  private boolean isVisible(String topic, ConsumerGroupMember member) {
    return member.principal().isEmpty()
        || topics.isVisible(topic, member.principal(), member.clientHost());
  }

  /// A hash of the subscribed topics: names, ids and numbers of partitions.
  long hash(ConsumerGroup group) {
    SortedSet<String> names = new TreeSet<>();
    long hash = HASH_SEED;
    for (ConsumerGroupMember member : group.members().values()) {
      SortedSet<String> its = names(member);
      names.addAll(its);
      if (!member.principal().isEmpty()) {
        // One member may lose the right to a topic that another still reads.
        hash = mix(hash, List.copyOf(its).hashCode());
      }
    }
    for (String name : names) {
      TopicInfo topic = topics.named(name);
      if (topic != null) {
        for (byte each : name.getBytes(StandardCharsets.UTF_8)) {
          hash = mix(hash, each);
        }
        hash = mix(hash, topic.id().hashCode());
        hash = mix(hash, topic.partitions());
      }
    }
    return hash;
  }

  private static long mix(long hash, int next) {
    return (hash ^ next) * HASH_FACTOR;
  }

  /// Raises the group's epoch, so that the assignor runs again.
  void raiseEpoch(GroupDraft draft, long nowMs) {
    ConsumerGroup group = draft.group();
    boolean empty = group.members().isEmpty();
    draft.add(
        new ConsumerEvent.GroupStored(
            Math.max(group.epoch(), 0) + 1, group.metadataHash(), empty ? nowMs : -1));
  }

  /// Whether the assignor may run now. Its time grows with the group, so a large group collects
  /// changes for a while.
  ///
  /// @param intervalMs the shortest time from one assignment to the next
  static boolean isDue(ConsumerGroup group, long nowMs, int intervalMs) {
    return group.members().size() + group.owners().size() < LARGE
        || nowMs < group.targetMs()
        || nowMs - group.targetMs() >= intervalMs;
  }

  /// Runs the assignor for the group's epoch, and stores the hash of its topics.
  void decide(GroupDraft draft, long nowMs) {
    ConsumerGroup group = draft.group();
    long hash = hash(group);
    if (hash != group.metadataHash()) {
      draft.add(new ConsumerEvent.GroupStored(group.epoch(), hash, group.emptySinceMs()));
    }
    Assignor.Input input = task(group);
    var targets = preferred(group).assign(input);
    Invariant.equal(
        targets.values().stream().mapToLong(SortedSet::size).sum(),
        input.partitions().values().stream().mapToLong(count -> count).sum(),
        "each subscribed partition must be in one target",
        "a consumer group");
    targets.forEach(
        (id, partitions) -> {
          if (!partitions.equals(group.targets().get(id))) {
            draft.add(new ConsumerEvent.TargetOfMemberStored(id, partitions));
          }
        });
    draft.add(new ConsumerEvent.TargetStored(group.epoch(), nowMs));
  }

  private Assignor.Input task(ConsumerGroup group) {
    SortedMap<String, Assignor.Subscriber> readers = new TreeMap<>();
    SortedMap<Uuid, Integer> partitions = new TreeMap<>();
    group
        .members()
        .forEach(
            (id, member) -> {
              SortedSet<Uuid> read = new TreeSet<>();
              for (String name : names(member)) {
                TopicInfo topic = topics.named(name);
                if (topic != null) {
                  read.add(topic.id());
                  partitions.put(topic.id(), topic.partitions());
                }
              }
              readers.put(id, new Assignor.Subscriber(member.instanceId(), read, group.target(id)));
            });
    return new Assignor.Input(readers, partitions);
  }
}
