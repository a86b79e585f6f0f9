package barnabas.sim.cluster;

import barnabas.broker.Node;
import barnabas.broker.shard.Shard;
import barnabas.client.TopicPartition;
import barnabas.log.PartitionLog;
import barnabas.log.file.EpochHistory;
import barnabas.log.readiness.Need;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.replica.Partition;
import barnabas.replica.model.PartitionListener;
import barnabas.sim.check.CommittedIsSynced;
import barnabas.sim.check.HoldsAreKept;
import barnabas.sim.check.OneLeader;
import barnabas.sim.check.Topics;
import barnabas.sim.history.History;
import barnabas.sim.loss.Losses;
import barnabas.sim.ports.SimWorld;
import barnabas.sim.scenario.CoveragePoint;
import barnabas.wire.Refusal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Observes the replicas on all nodes directly, and passes each commit to the checkers. For a node
/// that is down, it uses the state of its last process. Owned by the simulated cluster.
public final class ReplicaObserver {
  private final SimWorld world;
  private final OneLeader leaders;
  private final Losses losses;
  private final Topics topics;
  private final BiPredicate<String, PartitionState> mayGiveWay;
  private final BucketObserver bucket;
  private final Supplier<ClusterImage> image;
  private final Map<PartitionId, SortedMap<Integer, Replica>> replicas = new HashMap<>();
  private final Map<PartitionId, CommittedIsSynced> commits = new HashMap<>();

  private final Map<TopicPartition, Long> highestStarts = new HashMap<>();
  private final Map<TopicPartition, Long> leadersStarts = new HashMap<>();

  /// The partitions whose eligible replicas are still those of a survivor's metadata, which may be
  /// out of date. They have no leader or, before level 6, commit no new record.
  final Set<PartitionId> recovering = new HashSet<>();

  /// The partitions with an unclean election or a recovery, and no commit since.
  private final Set<PartitionId> elected = new LinkedHashSet<>();

  /// @param image gives the newest
  /// @param mayGiveWay tells whether the holds of a topic's partition may have given way
  ReplicaObserver(
      SimWorld world,
      OneLeader leaders,
      History history,
      BucketObserver bucket,
      Supplier<ClusterImage> image,
      BiPredicate<String, PartitionState> mayGiveWay) {
    this.topics = history.topics();
    this.mayGiveWay = mayGiveWay;
    topics.holds().observeBy(this::pollAll);
    this.bucket = bucket;
    this.losses = history.losses();
    this.world = world;
    this.leaders = leaders;
    this.image = image;
  }

  void watch(int nodeId, String process, String address, Node node) {
    for (Shard shard : node.shards()) {
      shard
          .partitions()
          .onArrival(
              partition -> {
                Replica replica = new Replica(process, address, partition);
                partition.listen(replica);
                if (image.get().partition(replica.id) instanceof PartitionState state
                    && state.leader() == nodeId
                    && elected.contains(replica.id)) {
                  deposed(replica.id, state);
                }
                Replica former = of(replica.id).put(nodeId, replica);
                if (former != null) {
                  former.poll();
                }
              });
    }
  }

  /// The offset before which a partition is committed, and synced on all of its replicas.
  public long fullyReplicatedOffset(PartitionId id) {
    PartitionState state = image.get().partition(id);
    boolean known = state != null && of(id).keySet().containsAll(state.replicas());
    return known
        ? of(id).values().stream().mapToLong(replica -> replica.inSyncOffset).min().orElse(0)
        : 0;
  }

  /// By partition, the offset before which some replica has deleted its records.
  public Map<TopicPartition, Long> highestStarts() {
    pollAll();
    return Map.copyOf(highestStarts);
  }

  /// Remembers the logs. A node that stops releases them, perhaps before an elected one has
  /// committed anything.
  void pollAll() {
    replicas.values().forEach(each -> each.values().forEach(Replica::poll));
  }

  /// Remembers the elected logs, whose disks may fail before a commit.
  void pollElected() {
    elected.forEach(id -> of(id).values().forEach(Replica::poll));
  }

  /// By partition and node, the end of the committed records that these nodes are known to have.
  public Map<PartitionId, Map<Integer, Long>> committedOn(List<Integer> nodeIds) {
    Map<PartitionId, Map<Integer, Long>> ends = new HashMap<>();
    for (PartitionId id : image.get().select(_ -> true)) {
      for (int nodeId : Objects.requireNonNull(image.get().partition(id)).replicas()) {
        if (nodeIds.contains(nodeId) && of(id).get(nodeId) instanceof Replica replica) {
          ends.computeIfAbsent(id, _ -> new HashMap<>()).put(nodeId, replica.inSyncOffset);
        }
      }
    }
    return ends;
  }

  /// Requires that the first leaders after a recovery have those records, where the recovered
  /// metadata knows the replica.
  public void requireKept(Map<PartitionId, Map<Integer, Long>> ends) {
    for (PartitionId id :
        image.get().select(_ -> Features.reached(image.get(), Features.LOG_ENDS_LEVEL))) {
      for (int nodeId : Objects.requireNonNull(image.get().partition(id)).replicas()) {
        Objects.requireNonNull(commits.get(id))
            .committed(ends.getOrDefault(id, Map.of()).getOrDefault(nodeId, 0L), EpochHistory.NONE);
      }
    }
  }

  /// The leader of this state is replaced, perhaps before its first commit.
  void deposed(PartitionId id, PartitionState was) {
    if (of(id).get(was.leader()) instanceof Replica leader
        && leader.partition.leadership().leaderEpoch() == was.leaderEpoch()
        && leader.poll() instanceof PartitionLog log) {
      losses.led(leader.topicPartition(), was.leaderEpoch(), log, world.nanos());
    }
  }

  void electedUncleanly(PartitionId id, String name, int leaderEpoch) {
    elected.add(id);
    topics.holds().loseCommits();
    commits.computeIfAbsent(id, _ -> new CommittedIsSynced(name)).electedUncleanly(leaderEpoch);
    of(id).values().forEach(replica -> replica.inSyncOffset = 0);
  }

  /// Requires that a record which a consumer was given, by whichever replica, is committed.
  public void read(TopicPartition partition, long offset) {
    Topic topic = image.get().topic(partition.topic());
    PartitionId id = topic == null ? null : new PartitionId(topic.id(), partition.partition());
    CommittedIsSynced commit = id == null ? null : commits.get(id);
    if (id != null && commit != null) {
      if (offset >= commit.end()) {
        noteLeadersCommit(id, commit);
      }
      commit.read(offset);
      if (bucket.of(id) != null
          && leadersLog(id) instanceof PartitionLog log
          && offset < log.startOffset()) {
        world.count(CoveragePoint.REMOTE_READ.description());
      }
    }
  }

  @Nullable PartitionLog leadersLog(PartitionId id) {
    return image.get().partition(id) instanceof PartitionState state
            && of(id).get(state.leader()) instanceof Replica leader
        ? leader.log
        : null;
  }

  /// A new leader notifies no listener until all of its predecessors' records are committed. Its
  /// high watermark moves before that, and is checked like any other commit.
  private void noteLeadersCommit(PartitionId id, CommittedIsSynced commit) {
    PartitionState state = image.get().partition(id);
    Replica leader = state == null ? null : of(id).get(state.leader());
    PartitionLog log = leader == null ? null : leader.poll();
    if (leader != null && log != null && leader.promisesSync(log)) {
      commit.committed(
          leader.partition.leadership().leaderEpoch(),
          log.committedHint(),
          epochBefore(log, log.committedHint()));
      check(id);
    }
  }

  /// Requires that every electable replica has all committed records.
  void check(PartitionId id) {
    PartitionState state = image.get().partition(id);
    CommittedIsSynced commit = commits.get(id);
    if (state == null || commit == null || recovering.contains(id)) {
      return;
    }
    of(id)
        .forEach(
            (nodeId, replica) -> {
              PartitionLog log = replica.poll();
              if (log != null) {
                commit.check(state, nodeId, log.syncedOffset(), epochBefore(log, commit.end()));
                if (state.isr().contains(nodeId)) {
                  replica.inSyncOffset = commit.end();
                }
              }
            });
  }

  /// Compaction may have joined the batches of several epochs. An unloaded log, which does not
  /// change, knows only where its last epoch begins.
  private static int epochBefore(PartitionLog log, long end) {
    boolean known = end > log.startOffset() && !log.settings().compaction().enabled();
    int epoch = known ? log.epochs().epochAt(end - 1) : EpochHistory.NONE;
    return log.isReady(new Need.Epoch(epoch)) ? epoch : EpochHistory.NONE;
  }

  private SortedMap<Integer, Replica> of(PartitionId id) {
    return replicas.computeIfAbsent(id, _ -> new TreeMap<>());
  }

  /// One partition in one process.
  private final class Replica implements PartitionListener {
    private final String process;
    private final String address;
    private final Partition partition;
    private final PartitionId id;
    private final String name;
    private @Nullable PartitionLog log;
    private long truncatedRecords;

    /// What was committed when it was last seen in the ISR.
    private long inSyncOffset;

    Replica(String process, String address, Partition partition) {
      this.address = address;
      this.process = process;
      this.partition = partition;
      this.id = new PartitionId(partition.id().topicId(), partition.id().partition());
      this.name = partition.topic() + "-" + id.index() + " (" + id.topicId() + ")";
    }

    /// Counts a truncation if there was one, and gives the log, also one that is closed by now.
    @Nullable PartitionLog poll() {
      long truncated = partition.counts().read().truncatedRecords();
      if (truncated > truncatedRecords) {
        truncatedRecords = truncated;
        world.count(CoveragePoint.TRUNCATED.description());
      }
      if (partition.log() != null) {
        log = partition.log();
      }
      long start = log == null ? 0 : bucket.deletedBefore(id, log.startOffset());
      PartitionState state = image.get().partition(id);
      observeStart(highestStarts, start, state, false);
      if (state != null
          && of(id).get(state.leader()) == this
          && partition.leadership().leaderEpoch() == state.leaderEpoch()) {
        observeStart(leadersStarts, start, state, true);
      }
      return log;
    }

    private void observeStart(
        Map<TopicPartition, Long> seen, long start, @Nullable PartitionState state, boolean leads) {
      long before = seen.getOrDefault(topicPartition(), 0L);
      if (start > before) {
        seen.put(topicPartition(), start);
        boolean givesWay = state == null || mayGiveWay.test(partition.topic(), state);
        if (givesWay && state != null) {
          // A later leader begins there too, also if a move has added replicas by then.
          leadersStarts.merge(topicPartition(), start, Math::max);
        }
        if (HoldsAreKept.check(topics, topicPartition(), before, start, leads, givesWay)) {
          world.count(CoveragePoint.HOLD_RELEASED.description());
        }
      }
    }

    TopicPartition topicPartition() {
      return new TopicPartition(partition.topic(), id.index());
    }

    /// A new replica of a reassignment syncs every record, even if its topic does not ask for that.
    boolean promisesSync(PartitionLog own) {
      Map<String, String> configs = image.get().configs(ConfigResource.topic(partition.topic()));
      return own.settings().synced() && configs.getOrDefault("flush.messages", "1").equals("1");
    }

    @Override
    public void leads() {
      PartitionState newest = image.get().partition(id);
      CommittedIsSynced commit = commits.get(id);
      if (newest != null && commit != null && partition.isLeading()) {
        commit.established(newest, partition.leadership().leaderEpoch(), partition.highWatermark());
      }
      committed(partition.highWatermark());
    }

    @Override
    public void committed(long end) {
      PartitionLog own = partition.log();
      if (own == null || !partition.isLeading()) {
        return;
      }
      elected.remove(id);
      // An only replica keeps its epoch over a clean stop.
      if (partition.leadership().replicas().size() > 1) {
        leaders.leads(process, name, partition.leadership().leaderEpoch());
      }
      if (image.get().topic(id.topicId()) != null) {
        losses.committed(
            topicPartition(),
            address,
            partition.leadership().leaderEpoch(),
            own,
            end,
            world.nanos());
      }
      if (promisesSync(own)) {
        commits
            .computeIfAbsent(id, _ -> new CommittedIsSynced(name))
            .committed(partition.leadership().leaderEpoch(), end, epochBefore(own, end));
        check(id);
      }
    }

    @Override
    public void undone(Refusal refusal) {}

    @Override
    public void resigned(Refusal refusal) {}
  }
}
