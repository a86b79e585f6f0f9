package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.client.CopyAdmin;
import barnabas.client.StandbyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Names;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.standby.PartitionFollower.Mode;
import barnabas.copy.standby.PartitionFollower.Policy;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.schema.StagedBatches;
import barnabas.metadata.schema.StagedPoint;
import barnabas.record.RecordBatch;
import barnabas.wire.ErrorCode;
import barnabas.wire.TakeStandbyPointResponse;
import barnabas.wire.TakeStandbyPointResponse.PointCommit;
import barnabas.wire.TakeStandbyPointResponse.PointPartition;
import barnabas.wire.TakeStandbyPointResponse.PointTopic;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Copies the source to the standby in rounds (ADR 46). Owned by the command's thread.
///
/// A round takes a point at the source, copies all partitions up to it, stores the point, and only
/// then applies what was staged. Whenever the round is interrupted, the last stored point and the
/// direct appends since then are a state that can be promoted.
final class Copier {

  /// The remedy for all differences between the source and its copy.
  static final String REJOIN =
      "'./barnabas standby rejoin' saves the records that only the standby has";

  private static final long SURPLUS_BYTES_MAX = 32 << 20;

  private final Endpoint source;
  private final Claim claim;
  private final Endpoint standby;
  private final Appends direct;
  private final FollowedTopics topics;
  private final FollowedGroups groups = new FollowedGroups();
  private final FollowedSettings settings;
  private final EpochEnds epochs;
  private final Map<TopicPartition, Integer> replacedBeforeEpochs = new HashMap<>();

  /// The first follower of each topic that has more partitions than the last point.
  private final Set<PartitionFollower> withoutGoal = new HashSet<>();

  private Staging staging;
  private boolean hasPoint;

  /// The offset in [#staging] of the next point's first entry.
  private long firstOffset;

  private SortedMap<String, String> refusedGroups = new TreeMap<>();
  private List<Long> incarnations = List.of();
  private boolean hasCopiedSettings;

  /// Whether a fetch of the last round has failed. Staging more would then only fill the disk.
  private boolean hasFailed;

  /// The result of a round.
  ///
  /// @param obstacle why no point was stored; empty if one was
  /// @param partitions the number of followed ones
  record Round(String obstacle, int partitions) {
    boolean hasStoredPoint() {
      return obstacle.isEmpty();
    }
  }

  /// Finishes the work of the previous copier.
  Copier(Endpoint source, Claim claim) {
    var options = CopierOptions.parse(claim.state().source().options());
    this.source = source;
    this.claim = claim;
    this.standby = claim.endpoint();
    this.direct = new Appends(standby);
    this.staging = Staging.open(claim);
    this.topics = new FollowedTopics(source, claim, options.replicationFactor(), this::append);
    this.settings = new FollowedSettings(source, standby, options, claim.principal());
    this.epochs = new EpochEnds(source);
    LastPoint last = LastPoint.of(standby, staging, topics::copies);
    if (last instanceof LastPoint.Readable read && !read.preview().incomplete().isEmpty()) {
      // A deposed leader may have answered.
      claim.fence(topics.copies());
      last = LastPoint.of(standby, staging, topics::copies);
    }
    if (last instanceof LastPoint.Readable read) {
      resume(read.replay().stored(), read.preview());
    } else if (last != null) {
      replaceDamaged(last);
    }
    firstOffset = staging.nextOffset();
  }

  /// A damaged point is given up only if no replica can repair it, and the source can replace it.
  private void replaceDamaged(LastPoint damaged) {
    TakeStandbyPointResponse present = takePoint(source);
    if (!staging.hasAllReplicas() || !present.obstacle().isEmpty()) {
      throw new ToolFailure(
          ErrorCode.CORRUPT_MESSAGE,
          damaged.fault() + "; waiting for all brokers of both clusters");
    }
    Map<TopicPartition, PointPartition> atSource = new HashMap<>();
    for (PointTopic topic : present.topics()) {
      for (int index = 0; index < topic.partitions().size(); index++) {
        atSource.put(new TopicPartition(topic.name(), index), topic.partitions().get(index));
      }
    }
    var ends = standby.endOffsets(TopicDefinition.partitionsOf(topics.copies()));
    damaged
        .unreached(topics.copies(), ends)
        .forEach(
            (partition, staged) -> {
              PointPartition now = atSource.getOrDefault(partition, PointPartition.DEFAULT);
              if (now.endOffset() < staged.endOffset()
                  || now.replacedBeforeEpoch() > staged.leaderEpoch()) {
                throw new ToolFailure(
                    ErrorCode.CORRUPT_MESSAGE,
                    "%s, and the source may have lost its records of %s; './barnabas standby promote --force' and a rejoin give those up"
                        .formatted(damaged.fault(), partition));
              }
            });
    discardPoints(damaged.fault());
  }

  private void discardPoints(String fault) {
    claim.site().report().note(fault + ", so it needs a new first point");
    Staging.delete(claim);
    staging = Staging.open(claim);
  }

  private void resume(Staging.Stored stored, PointReplay.Preview preview) {
    if (preview.missingTopics() > 0) {
      throw new ToolFailure(ErrorCode.UNKNOWN_TOPIC_ID, preview.fault());
    } else if (!preview.incomplete().isEmpty()) {
      discardPoints(preview.fault());
      return;
    }
    apply(stored);
    if (staging.nextOffset() > stored.offset() + 1) {
      // Storing the point again lets the topic drop what an interrupted round has staged.
      StagedPoint again = stored.point().withFirstOffset(staging.nextOffset());
      preview.groups().stream()
          .filter(each -> refusedGroups.containsKey(each.groupId()))
          .forEach(staging::add);
      staging.store(again, RecordBatch.NONE);
    }
  }

  private void apply(Staging.Stored stored) {
    PointReplay.Result result =
        new PointReplay(staging, stored, List.copyOf(topics.copies())).apply(claim, Set.of());
    topics.applied(stored.point(), result.topics());
    refusedGroups = result.refusedGroups();
    hasPoint = true;
  }

  static TakeStandbyPointResponse takePoint(Endpoint source) {
    return source.ask((one, reply) -> new StandbyAdmin(one).takePoint(reply));
  }

  /// The changes that the standby has refused, although points are stored.
  List<String> warnings() {
    List<String> all = new ArrayList<>(settings.refusals());
    refusedGroups.forEach(
        (group, reason) -> all.add("not copied: the offsets of group " + group + "; " + reason));
    all.addAll(topics.warnings());
    return all;
  }

  /// The groups that lack their offsets of the last point.
  Set<String> refusedGroups() {
    return refusedGroups.keySet();
  }

  /// Has the next round copy the settings before its point.
  void refreshSettings() {
    hasCopiedSettings = false;
  }

  /// @throws ToolFailure after which only a new copier can continue
  Round round() {
    long timeMs = standby.wallMs();
    TakeStandbyPointResponse point;
    try {
      point = takePoint(source);
    } catch (ToolFailure failure) {
      return new Round(temporary(failure), 0);
    }
    Pairing.requireSource(claim.state(), StandbyState.parse(point.state()));
    if (!hasCopiedSettings) {
      settings.copy(point.metadataIndex(), topics.selection());
      hasCopiedSettings = true;
    }
    topics.update(point);
    List<String> obstacles = new ArrayList<>();
    List<PartitionFollower> followers = aim(point, obstacles);
    epochs.follow(followers);
    copy(followers, obstacles);
    noteDivergence(followers, obstacles);
    if (obstacles.isEmpty() && !followers.stream().allMatch(Copier::isAtPoint)) {
      obstacles.add(
          "the source has compacted, deleted or replaced records during this round; the next round covers that");
    }
    if (obstacles.isEmpty()) {
      store(point, followers, timeMs);
    }
    if (settings.isDue(point.metadataIndex())) {
      settings.copy(point.metadataIndex(), topics.selection());
    }
    return new Round(obstacles.isEmpty() ? "" : obstacles.getFirst(), followers.size());
  }

  private static boolean isAtPoint(PartitionFollower follower) {
    return follower.hasReachedGoal() && !follower.missesPoint();
  }

  /// @return the followers of the point's partitions
  private List<PartitionFollower> aim(TakeStandbyPointResponse point, List<String> obstacles) {
    if (!point.obstacle().isEmpty()) {
      obstacles.add("at the source, " + point.obstacle());
    }
    List<PartitionFollower> all = new ArrayList<>();
    List<TopicPartition> leaderless = new ArrayList<>();
    Set<PartitionFollower> withoutGoalBefore = Set.copyOf(withoutGoal);
    withoutGoal.clear();
    for (PointTopic topic : point.topics()) {
      boolean hasOffsets = topic.name().equals(FollowedGroups.TOPIC);
      if (!hasOffsets && !topics.selects(topic.name())) {
        continue;
      }
      List<PartitionFollower> own =
          hasOffsets ? groups.followers(topic) : topics.followers(topic.topicId());
      if (own.size() < topic.partitions().size()) {
        obstacles.add(topics.whyMissing(topic));
      } else if (own.size() > topic.partitions().size()) {
        // The first time, the copy may be newer than the point.
        PartitionFollower extra = own.get(topic.partitions().size());
        if (withoutGoalBefore.contains(extra)) {
          extra.vanish();
          all.add(extra);
        }
        withoutGoal.add(extra);
      }
      for (int index = 0; index < Math.min(own.size(), topic.partitions().size()); index++) {
        PartitionFollower follower = own.get(index);
        follower.aim(topic.partitions().get(index), !point.incarnations().equals(incarnations));
        all.add(follower);
        if (!follower.hasGoal()) {
          leaderless.add(follower.partition);
        }
      }
    }
    incarnations = point.incarnations();
    if (!leaderless.isEmpty()) {
      obstacles.add("the source has no leader for " + Names.list(leaderless));
    }
    return all;
  }

  private void copy(List<PartitionFollower> followers, List<String> obstacles) {
    boolean mayStorePoint =
        obstacles.isEmpty()
            && !hasFailed
            && followers.stream().allMatch(each -> each.divergence() == null);
    Mode mode = !hasPoint ? Mode.DIRECT : mayStorePoint ? Mode.STAGED : Mode.UNSTAGED_ONLY;
    Map<Boolean, List<PartitionFollower>> ofSchemas =
        followers.stream()
            .collect(Collectors.partitioningBy(each -> each.policy == Policy.SCHEMAS));
    List<PartitionFollower> schemas = requireNonNull(ofSchemas.get(true));
    String failure = copy(schemas, mode);
    if (failure.isEmpty() && !lacksSchemas(schemas)) {
      failure = copy(requireNonNull(ofSchemas.get(false)), mode);
    }
    hasFailed = !failure.isEmpty();
    if (hasFailed) {
      obstacles.add(failure);
    }
  }

  /// A promoted standby would give the id of a schema that it lacks to another one.
  private boolean lacksSchemas(List<PartitionFollower> schemas) {
    return !schemas.stream().allMatch(PartitionFollower::hasReachedGoal);
  }

  /// @return why the source has stopped sending; empty if it has not
  private String copy(List<PartitionFollower> followers, Mode mode) {
    followers.forEach(each -> each.begin(mode, epochs));
    var fetches = new FetchLoop(source);
    List<PartitionFollower> wanting = new ArrayList<>(followers);
    long surplusBytes = 0;
    while (true) {
      direct.flush();
      for (PartitionFollower each : wanting) {
        surplusBytes +=
            each.wantsRecords() ? 0 : each.keepSurplus(SURPLUS_BYTES_MAX - surplusBytes);
      }
      wanting.removeIf(each -> !each.wantsRecords());
      if (wanting.isEmpty()) {
        return "";
      }
      SourceFetch fetch;
      try {
        fetch = SourceFetch.of(source, fetches, wanting);
      } catch (ToolFailure failure) {
        return temporary(failure);
      }
      wanting.forEach(fetch::deliver);
    }
  }

  private static String temporary(ToolFailure ofSource) {
    if (!Endpoint.isTemporary(ofSource)) {
      throw ofSource;
    }
    return String.valueOf(ofSource.getMessage());
  }

  private void append(TopicPartition partition, CopyAdmin.Batches batches, boolean isStaged) {
    if (isStaged) {
      staging.add(
          new StagedBatches(
              batches.topicId(),
              partition.partition(),
              batches.offset(),
              batches.logStartOffset(),
              batches.records()));
    } else {
      direct.add(partition, batches);
    }
  }

  private void noteDivergence(List<PartitionFollower> followers, List<String> obstacles) {
    for (PartitionFollower each : followers) {
      if (each.divergence() instanceof String reason) {
        String topic = each.partition.topic();
        // Perhaps only staged batches differ, which a new copier discards.
        if (each.hasAdvanced()
            || each.policy == Policy.IN_MEMORY
            || topics.handleDivergence(topic, reason, each.hasDivergedByCompaction())) {
          throw new ToolFailure(
              ErrorCode.OFFSET_NOT_AVAILABLE, topic + " has changed at the source: " + reason);
        }
        obstacles.addFirst(
            "the source's %s differs from its copy: %s; %s".formatted(topic, reason, REJOIN));
      }
    }
  }

  private void store(
      TakeStandbyPointResponse point, List<PartitionFollower> followers, long timeMs) {
    List<PartitionFollower> copied =
        followers.stream().filter(each -> each.policy != Policy.IN_MEMORY).toList();
    copied.forEach(PartitionFollower::finishPoint);
    groups.commit(point.commits());
    groups.refreshNext();
    refreshGroups(point, copied);
    groups.changes(new GroupPositions(epochs, topics)).forEach(staging::add);
    Map<Uuid, StagedPoint.CoveredTopic> covered = new LinkedHashMap<>();
    for (PartitionFollower each : copied) {
      var topic =
          covered.computeIfAbsent(
              each.copyId,
              id -> new StagedPoint.CoveredTopic(id, new ArrayList<>(), new ArrayList<>()));
      topic.endOffsets().add(each.goal().endOffset());
      topic.leaderEpochs().add(each.goal().leaderEpoch());
    }
    var next =
        new StagedPoint(
            timeMs,
            firstOffset,
            List.copyOf(covered.values()),
            decidedCommits(point.commits()),
            point.incarnations(),
            topics.deletions(),
            topics.creations());
    Staging.Stored stored = staging.store(next, point.nextProducerId());
    firstOffset = staging.nextOffset();
    apply(stored);
    groups.applied(refusedGroups.keySet());
  }

  /// The offsets in a partition are staged again if it is new here, or has had an unclean election.
  private void refreshGroups(TakeStandbyPointResponse point, List<PartitionFollower> copied) {
    Set<String> names = new HashSet<>();
    topics.creations().forEach(each -> names.add(each.name()));
    Map<TopicPartition, Integer> before = new HashMap<>(replacedBeforeEpochs);
    replacedBeforeEpochs.clear();
    for (PartitionFollower each : copied) {
      int epoch = each.goal().replacedBeforeEpoch();
      replacedBeforeEpochs.put(each.partition, epoch);
      if (before.getOrDefault(each.partition, -1) != epoch) {
        names.add(each.partition.topic());
      }
    }
    if (!names.isEmpty()) {
      Set<Uuid> ids =
          point.topics().stream()
              .filter(each -> names.contains(each.name()))
              .map(PointTopic::topicId)
              .collect(Collectors.toSet());
      groups.refresh(names::contains, ids::contains);
    }
  }

  private List<StagedPoint.DecidedCommit> decidedCommits(List<PointCommit> commits) {
    List<StagedPoint.DecidedCommit> decided = new ArrayList<>();
    for (PointCommit each : commits) {
      if (topics.follower(new TopicPartition(each.topic(), each.partition()))
          instanceof PartitionFollower follower) {
        decided.add(
            new StagedPoint.DecidedCommit(
                follower.copyId, each.partition(), each.producerId(), each.decidedMs()));
      }
    }
    return decided;
  }
}
