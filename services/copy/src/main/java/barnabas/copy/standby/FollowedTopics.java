package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Names;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.cluster.TopicSelection;
import barnabas.copy.standby.PartitionFollower.Policy;
import barnabas.copy.state.TargetTopics;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.schema.StagedPoint;
import barnabas.metadata.schema.StagedPoint.CoveredTopic;
import barnabas.metadata.schema.StagedPoint.CreatedConfig;
import barnabas.metadata.schema.StagedPoint.CreatedTopic;
import barnabas.wire.TakeStandbyPointResponse;
import barnabas.wire.TakeStandbyPointResponse.PointTopic;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps the standby's topics, their partition counts and their configs like the source's, and has
/// a follower for each partition. Owned by the copier's thread.
///
/// A new topic is created at once. A deletion can't be taken back, so it is a part of a point. So
/// is the creation of a topic that takes a deleted one's name, and all its records are staged.
final class FollowedTopics {

  /// Follows the brokers' defaults of both clusters, which a topic's hash does not cover.
  private static final long REFRESH_MS = 600_000;

  private static final long RETRY_MS = 5_000;

  private final Endpoint source;
  private final Claim claim;
  private final TopicSelection selection;
  private final int replicationFactor;
  private final PartitionFollower.Sink sink;

  /// All topics of the standby, by name.
  private final SortedMap<String, TopicDefinition> copies;

  private final Map<Uuid, Followed> bySourceId = new HashMap<>();

  /// The source's brokers when it last had the topic that a copy follows, by the copy's id.
  private final Map<Uuid, List<Long>> lastSeenWith = new HashMap<>();

  private final Map<String, PointTopic> selected = new TreeMap<>();
  private Map<Uuid, CoveredTopic> covered = Map.of();
  private boolean hasPoint;
  private List<Long> incarnations = List.of();
  private long refreshedMs;
  private long attemptedMs;
  private String failure = "";

  /// @param successor its definition, while it waits for the deletion of a topic of its name
  private record Followed(
      int configsHash, List<PartitionFollower> partitions, @Nullable TopicDefinition successor) {}

  FollowedTopics(Endpoint source, Claim claim, int replicationFactor, PartitionFollower.Sink sink) {
    this.source = source;
    this.claim = claim;
    this.sink = sink;
    this.selection = TopicSelection.parse(claim.state().source().selection());
    this.replicationFactor = replicationFactor;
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

  TopicSelection selection() {
    return selection;
  }

  Collection<TopicDefinition> copies() {
    return copies.values();
  }

  /// Notes a point that was applied.
  ///
  /// @param after the standby's topics
  void applied(StagedPoint point, Collection<TopicDefinition> after) {
    copies.clear();
    after.forEach(each -> copies.put(each.name(), each));
    bySourceId.values().removeIf(each -> each.successor != null);
    Map<Uuid, TopicDefinition> byId = PointReplay.byId(after);
    covered = new HashMap<>();
    for (CoveredTopic each : point.topics()) {
      Uuid copyId = requireNonNull(byId.get(each.topicId())).topicId();
      covered.put(copyId, each);
      lastSeenWith.put(copyId, point.incarnations());
    }
    lastSeenWith.keySet().retainAll(byId.keySet());
    // A topic that is neither covered nor marked is newer than the point.
    after.forEach(each -> lastSeenWith.putIfAbsent(each.topicId(), point.incarnations()));
    hasPoint = true;
  }

  /// Creates and updates the topics that have changed at the source.
  void update(TakeStandbyPointResponse point) {
    selected.clear();
    point.topics().stream()
        .filter(each -> selects(each.name()))
        .forEach(each -> selected.put(each.name(), each));
    bySourceId
        .keySet()
        .retainAll(selected.values().stream().map(PointTopic::topicId).collect(Collectors.toSet()));
    if (point.obstacle().isEmpty()) {
      // Only then has each of these brokers answered.
      incarnations = point.incarnations();
      copies.values().stream()
          .filter(each -> isAtSource(each) || wasDeleted(each))
          .forEach(each -> lastSeenWith.put(each.topicId(), incarnations));
    }
    selected.values().stream()
        .filter(this::isNameTaken)
        .forEach(each -> bySourceId.remove(each.topicId()));
    if (!hasPoint) {
      // There is no point for the deletion to wait for.
      delete(absentAtSource().filter(this::wasDeleted).toList());
    }
    long nowMs = source.monotonicMs();
    boolean refreshes = nowMs - refreshedMs > REFRESH_MS;
    Map<String, PointTopic> due = new TreeMap<>(selected);
    due.values().removeIf(topic -> !(refreshes || hasChanged(topic)) || isNameTaken(topic));
    if (due.isEmpty()) {
      failure = "";
    } else if (failure.isEmpty() || nowMs - attemptedMs > RETRY_MS) {
      refreshedMs = refreshes ? nowMs : refreshedMs;
      attemptedMs = nowMs;
      update(due);
    }
  }

  /// A topic's followers by index. They may be fewer than its partitions at the source.
  List<PartitionFollower> followers(Uuid sourceId) {
    return bySourceId.get(sourceId) instanceof Followed followed ? followed.partitions : List.of();
  }

  /// Null unless the partition is in the present point.
  @Nullable PartitionFollower follower(PartitionId atSource) {
    List<PartitionFollower> all = followers(atSource.topicId());
    int index = atSource.index();
    return index >= 0 && index < all.size() && all.get(index).hasGoal() ? all.get(index) : null;
  }

  @Nullable PartitionFollower follower(TopicPartition partition) {
    return selected.get(partition.topic()) instanceof PointTopic topic
        ? follower(new PartitionId(topic.topicId(), partition.partition()))
        : null;
  }

  /// Why a topic of the source lacks followers.
  String whyMissing(PointTopic topic) {
    if (isNameTaken(topic)) {
      return "the standby has another topic of the name %s; %s"
          .formatted(topic.name(), Copier.REJOIN);
    }
    return failure.isEmpty() ? topic.name() + " is being created" : failure;
  }

  List<String> warnings() {
    List<String> all = new ArrayList<>();
    List<String> kept =
        absentAtSource().filter(each -> !wasDeleted(each)).map(TopicDefinition::name).toList();
    if (!kept.isEmpty()) {
      all.add(
          "the source lacks %s after a restart of all its brokers, perhaps on older files; %s"
              .formatted(Names.list(kept), Copier.REJOIN));
    }
    if (!failure.isEmpty()) {
      all.add(failure);
    }
    return all;
  }

  /// The copies that the present point deletes. Other copies that the source lacks are marked, so
  /// that no later copier deletes them.
  List<Uuid> deletions() {
    absentAtSource()
        .filter(each -> !wasDeleted(each))
        .toList()
        .forEach(each -> mark(each, "the source lacks it"));
    return absentAtSource().filter(this::wasDeleted).map(TopicDefinition::topicId).toList();
  }

  /// The topics that the present point creates.
  List<CreatedTopic> creations() {
    List<CreatedTopic> all = new ArrayList<>();
    for (PointTopic topic : selected.values()) {
      if (requireNonNull(bySourceId.get(topic.topicId())).successor
          instanceof TopicDefinition next) {
        SortedMap<String, String> configs = new TreeMap<>(next.inherited());
        configs.putAll(next.configs());
        all.add(
            new CreatedTopic(
                next.name(),
                next.topicId(),
                next.partitionCount(),
                replicationFactor > 0 ? replicationFactor : next.replicationFactor(),
                configs.entrySet().stream()
                    .map(each -> new CreatedConfig(each.getKey(), each.getValue()))
                    .toList()));
      }
    }
    return all;
  }

  /// Deals with a copy that the source's log no longer continues. The standby may have the only
  /// copy of its last records. So it is deleted unasked only if it is newer than the last point, or
  /// if there is no point and the source has lost nothing.
  ///
  /// @return whether the topic was deleted, and will be copied again
  boolean handleDivergence(String topic, String reason, boolean isByCompaction) {
    TopicDefinition copy = requireNonNull(copies.get(topic));
    if (!covered.containsKey(copy.topicId()) && !isMarked(copy) && (hasPoint || isByCompaction)) {
      delete(List.of(copy));
      return true;
    }
    // Compaction at the source may remove the evidence.
    mark(copy, reason);
    return false;
  }

  private static boolean isMarked(TopicDefinition copy) {
    return !copy.config(StandbyState.DIVERGENCE).isEmpty();
  }

  private void mark(TopicDefinition copy, String reason) {
    if (!isMarked(copy)) {
      Map<String, String> mark = Map.of(StandbyState.DIVERGENCE, reason);
      claim.endpoint().configure(new TreeMap<>(Map.of(copy.name(), new TreeMap<>(mark))));
      copies.put(copy.name(), copy.changed(copy.name(), mark));
    }
  }

  private void delete(List<TopicDefinition> topics) {
    claim.delete(topics);
    topics.forEach(each -> copies.remove(each.name()));
  }

  private Stream<TopicDefinition> absentAtSource() {
    return copies.values().stream()
        .filter(copy -> selects(copy.name()) && !sourceIdOf(copy).isEmpty() && !isAtSource(copy));
  }

  private boolean isAtSource(TopicDefinition copy) {
    return selected.get(copy.name()) instanceof PointTopic topic
        && topic.topicId().toString().equals(sourceIdOf(copy));
  }

  /// A source that was started from a snapshot lacks topics too. That can't have happened while one
  /// of its brokers kept running.
  private boolean wasDeleted(TopicDefinition absent) {
    return !isMarked(absent)
        && !Collections.disjoint(
            lastSeenWith.getOrDefault(absent.topicId(), List.of()), incarnations);
  }

  private boolean hasChanged(PointTopic topic) {
    return !(bySourceId.get(topic.topicId()) instanceof Followed followed)
        || followed.configsHash != topic.configsHash()
        || followed.partitions.size() < topic.partitions().size();
  }

  private boolean isNameTaken(PointTopic topic) {
    return copies.get(topic.name()) instanceof TopicDefinition copy
        && !isAtSource(copy)
        && !wasDeleted(copy);
  }

  private void update(Map<String, PointTopic> due) {
    SortedMap<String, TopicDefinition> sources =
        TopicDefinition.of(
            source,
            source.describe(),
            each ->
                due.get(each.name()) instanceof PointTopic at && at.topicId().equals(each.id()));
    List<String> hidden =
        source.denied(due.keySet().stream().filter(each -> !sources.containsKey(each)).toList());
    failure = hidden.isEmpty() ? "" : "the primary's user may not read " + Names.list(hidden);
    var target = TargetTopics.ofStandby(claim.endpoint(), claim.site().report(), replicationFactor);
    for (TopicDefinition each : List.copyOf(sources.values())) {
      if (copies.get(each.name()) instanceof TopicDefinition copy && !isAtSource(copy)) {
        sources.remove(each.name());
        followSuccessor(each, target);
      }
    }
    SortedMap<String, TopicDefinition> found;
    try {
      found = target.prepare(sources, target.find(sources::containsKey), TopicDefinition::id);
    } catch (ToolFailure refused) {
      failure = Claim.lastingRefusal(refused);
      found = target.find(sources::containsKey);
      found.values().removeIf(copy -> !isAtSource(copy));
    }
    copies.putAll(found);
    found.values().forEach(each -> lastSeenWith.putIfAbsent(each.topicId(), incarnations));
    addFollowers(found);
  }

  /// A stored point whose creation is refused could never be applied.
  private void followSuccessor(TopicDefinition topic, TargetTopics target) {
    try {
      target.validate(topic.changed(StandbyState.STAGING_TOPIC + ".trial", Map.of()));
      follow(topic, topic, _ -> PartitionFollower.Copy.empty(topic.topicId()));
    } catch (ToolFailure refused) {
      failure = topic.name() + " can't be created again: " + Claim.lastingRefusal(refused);
      bySourceId.remove(topic.topicId());
    }
  }

  /// New followers continue where the standby's logs end.
  private void addFollowers(SortedMap<String, TopicDefinition> found) {
    Endpoint standby = claim.endpoint();
    List<TopicPartition> added = new ArrayList<>();
    found.forEach(
        (name, copy) -> {
          int known = followers(requireNonNull(selected.get(name)).topicId()).size();
          added.addAll(copy.partitions().stream().skip(known).toList());
        });
    Map<TopicPartition, Long> starts = standby.startOffsets(added);
    Map<TopicPartition, Long> ends = standby.endOffsets(added);
    Map<TopicPartition, Long> withRecords = new TreeMap<>(ends);
    withRecords.entrySet().removeAll(starts.entrySet());
    Map<TopicPartition, Fingerprint> last = Fingerprint.ofLastBatches(standby, withRecords, found);
    for (TopicDefinition copy : found.values()) {
      List<Integer> epochs =
          covered.getOrDefault(copy.topicId(), CoveredTopic.DEFAULT).leaderEpochs();
      follow(
          copy,
          null,
          each ->
              new PartitionFollower.Copy(
                  copy.topicId(),
                  requireNonNull(starts.get(each)),
                  requireNonNull(ends.get(each)),
                  last.get(each),
                  each.partition() < epochs.size() ? epochs.get(each.partition()) : 0,
                  copy.config(StandbyState.DIVERGENCE)));
    }
  }

  private void follow(
      TopicDefinition topic,
      @Nullable TopicDefinition successor,
      Function<TopicPartition, PartitionFollower.Copy> logs) {
    PointTopic atSource = requireNonNull(selected.get(topic.name()));
    Policy policy = successor == null ? Policy.of(topic.name()) : Policy.ALL_WAIT;
    List<PartitionFollower> all = new ArrayList<>(followers(atSource.topicId()));
    for (TopicPartition each : topic.partitions().stream().skip(all.size()).toList()) {
      all.add(new PartitionFollower(each, atSource.topicId(), policy, logs.apply(each), sink));
    }
    // A refused change is tried again.
    int hash = failure.isEmpty() ? atSource.configsHash() : ~atSource.configsHash();
    bySourceId.put(atSource.topicId(), new Followed(hash, all, successor));
  }
}
