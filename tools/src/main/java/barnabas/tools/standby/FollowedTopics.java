package barnabas.tools.standby;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.StandbyState;
import barnabas.tools.transfer.Endpoint;
import barnabas.tools.transfer.Notes;
import barnabas.tools.transfer.TargetTopics;
import barnabas.tools.transfer.TopicDefinition;
import barnabas.tools.transfer.TopicSelection;
import barnabas.wire.TakeStandbyPointResponse.PointTopic;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Keeps the standby's topics, their partition counts and their configs like the source's, and has
/// a follower for each partition. Owned by the copier's thread.
final class FollowedTopics {

  /// Repairs configs that somebody has changed on the standby.
  private static final long REFRESH_MS = 600_000;

  private static final long RETRY_MS = 5_000;

  private final Endpoint source;
  private final Claim claim;
  private final TopicSelection selection;
  private final TargetTopics target;
  private final PartitionFollower.Sink sink;

  /// All topics of the standby, by name.
  private final SortedMap<String, TopicDefinition> copies;

  private final Map<Uuid, Followed> bySourceId = new HashMap<>();
  private long refreshedMs;
  private long failedMs;
  private String failure = "";

  private record Followed(int configsHash, List<PartitionFollower> partitions) {}

  FollowedTopics(Endpoint source, Claim claim, int replicationFactor, PartitionFollower.Sink sink) {
    this.source = source;
    this.claim = claim;
    this.sink = sink;
    this.selection = TopicSelection.parse(claim.state().source().selection());
    this.target = TargetTopics.ofStandby(claim.endpoint(), claim.site().notes(), replicationFactor);
    this.copies = claim.site().topics();
    this.refreshedMs = source.monotonicMs();
  }

  /// The id of the source's topic that a topic follows; empty if it follows none.
  static String sourceIdOf(TopicDefinition copy) {
    return copy.config(StandbyState.SOURCE_TOPIC_ID);
  }

  static boolean selects(TopicSelection selection, String topic) {
    return Site.isCopied(topic) && selection.needs(topic);
  }

  boolean selects(String topic) {
    return selects(selection, topic);
  }

  Collection<TopicDefinition> copies() {
    return copies.values();
  }

  /// Why the last change of a topic was refused; empty if it was not.
  String failure() {
    return failure;
  }

  /// Creates and updates the topics that have changed at the source.
  void update(List<PointTopic> selected) {
    long nowMs = source.monotonicMs();
    boolean refreshes = nowMs - refreshedMs > REFRESH_MS;
    Map<String, PointTopic> due = new TreeMap<>();
    for (PointTopic topic : selected) {
      if ((refreshes || hasChanged(topic)) && !isNameTaken(topic)) {
        due.put(topic.name(), topic);
      }
    }
    if (!due.isEmpty() && (failure.isEmpty() || nowMs - failedMs > RETRY_MS)) {
      refreshedMs = refreshes ? nowMs : refreshedMs;
      failedMs = nowMs;
      update(due);
    } else if (due.isEmpty()) {
      failure = "";
    }
  }

  /// A topic's followers by index. They may be fewer than its partitions at the source.
  List<PartitionFollower> followers(Uuid sourceId) {
    return bySourceId.get(sourceId) instanceof Followed followed ? followed.partitions : List.of();
  }

  @Nullable PartitionFollower follower(PartitionId atSource) {
    List<PartitionFollower> all = followers(atSource.topicId());
    return atSource.index() >= 0
            && atSource.index() < all.size()
            && all.get(atSource.index()).hasGoal()
        ? all.get(atSource.index())
        : null;
  }

  @Nullable PartitionFollower follower(TopicPartition partition) {
    return copies.get(partition.topic()) instanceof TopicDefinition copy
            && !sourceIdOf(copy).isEmpty()
        ? follower(new PartitionId(Uuid.parse(sourceIdOf(copy)), partition.partition()))
        : null;
  }

  /// Why a topic of the source lacks followers.
  String whyMissing(PointTopic topic) {
    if (copies.get(topic.name()) instanceof TopicDefinition copy && sourceIdOf(copy).isEmpty()) {
      return "the standby has a topic %s of its own; './barnabas standby rejoin' saves its records and replaces it"
          .formatted(topic.name());
    }
    return failure.isEmpty() ? topic.name() + " is being created" : failure;
  }

  /// Deletes the copies of the selected topics that the source has deleted.
  void deleteAllBut(List<PointTopic> selected) {
    Set<String> ids =
        selected.stream().map(each -> each.topicId().toString()).collect(Collectors.toSet());
    delete(
        copies.values().stream()
            .filter(copy -> selects(copy.name()) && !sourceIdOf(copy).isEmpty())
            .filter(copy -> !ids.contains(sourceIdOf(copy)))
            .toList());
  }

  void delete(List<TopicDefinition> topics) {
    claim.delete(topics);
    for (TopicDefinition copy : topics) {
      copies.remove(copy.name());
      bySourceId.remove(Uuid.parse(sourceIdOf(copy)));
    }
  }

  private boolean hasChanged(PointTopic topic) {
    return !(bySourceId.get(topic.topicId()) instanceof Followed followed)
        || followed.configsHash != topic.configsHash()
        || followed.partitions.size() < topic.partitions().size();
  }

  private boolean isNameTaken(PointTopic topic) {
    return copies.get(topic.name()) instanceof TopicDefinition copy
        && !sourceIdOf(copy).equals(topic.topicId().toString());
  }

  private void update(Map<String, PointTopic> due) {
    SortedMap<String, TopicDefinition> sources =
        TopicDefinition.of(
            source,
            source.describe(),
            each ->
                due.get(each.name()) instanceof PointTopic at && at.topicId().equals(each.id()));
    SortedMap<String, TopicDefinition> found;
    try {
      found = target.prepare(sources, target.find(sources::containsKey), TopicDefinition::id);
      List<String> hidden =
          source.denied(due.keySet().stream().filter(each -> !sources.containsKey(each)).toList());
      failure = hidden.isEmpty() ? "" : "the source's user may not read " + Notes.list(hidden);
    } catch (ToolFailure refused) {
      if (Endpoint.isTemporary(refused) || Claim.isFenced(refused)) {
        throw refused;
      }
      failure = String.valueOf(refused.getMessage());
      found = target.find(sources::containsKey);
      found
          .values()
          .removeIf(copy -> !sourceIdOf(copy).equals(due.get(copy.name()).topicId().toString()));
    }
    copies.putAll(found);
    addFollowers(found, due);
  }

  /// New followers continue where the standby's logs end.
  private void addFollowers(SortedMap<String, TopicDefinition> found, Map<String, PointTopic> due) {
    Endpoint standby = claim.endpoint();
    List<TopicPartition> added = new ArrayList<>();
    found.forEach(
        (name, copy) -> {
          int known = followers(requireNonNull(due.get(name)).topicId()).size();
          added.addAll(copy.partitions().subList(known, copy.partitionCount()));
        });
    Map<TopicPartition, Long> starts = standby.startOffsets(added);
    Map<TopicPartition, Long> ends = standby.endOffsets(added);
    Map<TopicPartition, Long> withRecords = new TreeMap<>(ends);
    withRecords.entrySet().removeAll(starts.entrySet());
    Map<TopicPartition, Fingerprint> last = Fingerprint.ofLastBatches(standby, withRecords, found);
    found.forEach(
        (name, copy) -> {
          PointTopic topic = requireNonNull(due.get(name));
          List<PartitionFollower> all = new ArrayList<>(followers(topic.topicId()));
          for (TopicPartition each : copy.partitions().subList(all.size(), copy.partitionCount())) {
            var log =
                new PartitionFollower.Copy(
                    copy.topicId(),
                    requireNonNull(starts.get(each)),
                    requireNonNull(ends.get(each)),
                    last.get(each));
            all.add(new PartitionFollower(each, topic.topicId(), log, sink));
          }
          // A refused change is tried again.
          int hash = failure.isEmpty() ? topic.configsHash() : ~topic.configsHash();
          bySourceId.put(topic.topicId(), new Followed(hash, all));
        });
  }
}
