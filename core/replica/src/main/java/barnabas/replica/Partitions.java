package barnabas.replica;

import barnabas.link.LinkHandler;
import barnabas.link.Service;
import barnabas.log.PartitionLog;
import barnabas.log.retention.TrustedClock;
import barnabas.metadata.command.Handover;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Move;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.LoopRef;
import barnabas.replica.common.ReplicaEventLog;
import barnabas.replica.common.ReplicationContext;
import barnabas.replica.leader.BatchWork;
import barnabas.replica.leader.Followers;
import barnabas.replica.leader.LeaderContext;
import barnabas.replica.model.Leadership;
import barnabas.replica.model.Logs;
import barnabas.replica.model.PartitionSettings;
import barnabas.replica.model.Placement;
import barnabas.replica.model.TierStatus;
import barnabas.replica.model.UnreadableReplica;
import barnabas.replica.repair.RepairService;
import barnabas.replica.tier.TierHost;
import barnabas.replica.tier.Tiering;
import barnabas.wire.Uuid;
import barnabas.world.Countdown;
import barnabas.world.HeapAccount;
import barnabas.world.LargeMap;
import barnabas.world.Loop;
import barnabas.world.SlicedWork;
import barnabas.world.Work;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The table of one loop's partitions. Creates, updates and deletes them as the cluster metadata
/// changes. Owned by that loop.
///
/// A large change is applied in slices. A partition that is looked up meanwhile goes first, so a
/// request never meets older metadata than the loop's.
public final class Partitions {
  private static final long SWEEP_MS = 5_000;
  private static final int CHANGES_PER_SLICE = 64;

  /// The most logs per loop iteration, so that requests are served in between.
  private static final int SWEEP_LOGS_MAX = 500;

  private final int brokerId;
  private final int loopNumber;
  private final Loop loop;
  private final Placement placement;
  private final TrustedClock clock;
  private final ReplicaContext replicaContext;
  private final LogOpener opener;
  private final SettingsCache settings;
  private final SlicedWork changes;
  private final LargeMap<PartitionId, Partition> partitions = new LargeMap<>();

  /// The same partitions, each at its [Partition#position].
  private final List<Partition> listed = new ArrayList<>();

  private final List<Consumer<Partition>> arrivals = new ArrayList<>();
  private ClusterImage image = ClusterImage.EMPTY;
  private long brokerEpoch = -1;
  private @Nullable ClusterAccess cluster;
  private @Nullable Replicator replicator;
  private @Nullable Supplier<TierHost> tierHost;
  private @Nullable Tiering tiering;
  private @Nullable ReplicaEventLog events;
  private boolean sweeping;
  private boolean leaving;
  private boolean stopped;

  /// @param loopNumber this loop's number in the placement
  /// @param batchHeap has the limit for recompressed batches
  /// @param settings returns a topic's settings in an image; only an internal topic's may depend on
  ///   more than configs
  /// @param bugs receives unexpected exceptions that affect only one batch or partition
  public Partitions(
      int brokerId,
      int loopNumber,
      Loop loop,
      Placement placement,
      Work work,
      HeapAccount batchHeap,
      Logs logs,
      BiFunction<ClusterImage, String, PartitionSettings> settings,
      BiConsumer<String, RuntimeException> bugs) {
    this.brokerId = brokerId;
    this.loopNumber = loopNumber;
    this.loop = loop;
    this.placement = placement;
    this.clock = new TrustedClock(loop.wallMs(), loop.nanos());
    this.replicaContext =
        new ReplicaContext(
            brokerId,
            new LeaderContext(
                loop,
                clock,
                new BatchWork(loop, work, batchHeap),
                bugs,
                () -> image.brokers().size() > 1,
                () -> leaving,
                this::tiering),
            new RequestTimeouts(loop),
            () -> cluster == null ? null : replicator(),
            new LinkedHashSet<>(),
            new LinkedHashSet<>());
    this.changes = new SlicedWork(loop, CHANGES_PER_SLICE);
    this.opener = new LogOpener(loop, logs);
    this.settings = new SettingsCache(brokerId, settings);
  }

  /// Enables replication with other brokers. Call before the loop runs.
  public void replicate(ClusterAccess access) {
    cluster = access;
    access.links().serve(Service.REPLICATION, () -> acceptFollower(access));
    access
        .links()
        .serve(
            Service.REPAIR, () -> new RepairService(loop, id -> access.owner(id).replicaRef(id)));
  }

  /// Enables tiered storage. Call before the loop runs.
  public void tier(Supplier<TierHost> host) {
    tierHost = host;
  }

  /// Whether a partition of this loop is tiered, or has been since the start.
  public boolean hasTiering() {
    return tiering != null;
  }

  /// Null unless the partition is tiered, and this broker is its elected leader.
  public @Nullable TierStatus tierStatus(Partition partition) {
    return partition.replica().isTiered()
            && partition.leadership().leaderId() == brokerId
            && partition.log() instanceof PartitionLog log
        ? tiering().status(partition.replica(), log)
        : null;
  }

  /// The partition, or null if this loop has none of that name.
  public @Nullable Partition find(Uuid topicId, int index) {
    loop.requireCurrent();
    PartitionId id = new PartitionId(topicId, index);
    if (changes.isBehind() && !changes.isRunning() && !stopped) {
      changes.runNow(() -> refresh(id));
    }
    return partitions.get(id);
  }

  /// Whether the caller runs within the change of a partition's role.
  public boolean isApplying() {
    return changes.isRunning();
  }

  /// A copy of the list of all partitions.
  public List<Partition> all() {
    loop.requireCurrent();
    return new ArrayList<>(listed);
  }

  public int count() {
    loop.requireCurrent();
    return listed.size();
  }

  /// Registers a task to run for each partition that is created from now on.
  public void onArrival(Consumer<Partition> task) {
    arrivals.add(task);
  }

  /// Applies a metadata change: creates, updates and deletes partitions.
  public void apply(ClusterDelta delta) {
    loop.requireCurrent();
    if (stopped) {
      return;
    }
    image = delta.after();
    Broker self = image.brokers().get(brokerId);
    if (brokerEpoch < 0 && self != null) {
      brokerEpoch = self.epoch();
    }
    Collection<String> reconfigured = settings.follow(delta);
    changes.add(idsOf(delta.deletedTopics().stream()), this::refresh);
    changes.add(delta.changedPartitions().iterator(), this::refresh);
    changes.add(
        idsOf(reconfigured.stream().map(image::topic).filter(Objects::nonNull)), this::refresh);
    if (replicator != null && !delta.changedBrokers().isEmpty()) {
      Replicator running = replicator;
      running.redial();
      changes.add(all().iterator(), each -> brokersChanged(running, each));
    }
    if (!image.remoteLogs().deletedTopics().isEmpty()) {
      var _ = tiering();
    }
    changes.start();
  }

  private static Iterator<PartitionId> idsOf(Stream<Topic> topics) {
    return topics
        .flatMap(
            topic ->
                IntStream.range(0, topic.partitions().size())
                    .mapToObj(index -> new PartitionId(topic.id(), index)))
        .iterator();
  }

  private static void brokersChanged(Replicator replicator, Partition partition) {
    Followers followers = partition.replica().followers();
    if (followers != null) {
      followers.brokersChanged();
      replicator.senders().offer(partition.replica().id());
    }
  }

  /// Drains the leaders of some handovers that are on this loop, see `Drain`.
  ///
  /// @param drained gets those that were drained in time
  public void drain(List<Handover> handovers, Consumer<List<Handover>> drained) {
    loop.requireCurrent();
    List<Handover> done = new ArrayList<>();
    Countdown all = new Countdown(handovers.size(), () -> drained.accept(done));
    for (Handover handover : handovers) {
      Partition partition = find(handover.id().topicId(), handover.id().index());
      Followers followers = partition == null ? null : partition.replica().followers();
      if (followers == null) {
        all.arrived();
        continue;
      }
      followers
          .drain()
          .begin(
              handover,
              inTime -> {
                if (inTime) {
                  done.add(handover);
                }
                all.arrived();
              });
    }
  }

  /// Drains all leaders on this loop, without a time limit. They take no more appends.
  public void drainForShutdown(Runnable done) {
    loop.requireCurrent();
    leaving = true;
    List<Followers> led = allFollowers();
    Countdown all = new Countdown(led.size(), done);
    led.forEach(followers -> followers.drain().beginForShutdown(all::arrived));
  }

  /// Stops all partitions, so that nothing more is appended.
  public void stop() {
    loop.requireCurrent();
    stopped = true;
    changes.clear();
    opener.stop();
    for (Partition partition : all()) {
      partition.replica().stopped();
    }
    if (replicator != null) {
      replicator.stop();
    }
  }

  private ReplicaEventLog events() {
    if (events == null) {
      events = new ReplicaEventLog(loop);
    }
    return events;
  }

  /// Created at first use, so that a single broker does not load the replication code.
  private Replicator replicator() {
    loop.requireCurrent();
    if (replicator == null) {
      ClusterAccess access = Objects.requireNonNull(cluster);
      Partitions first = access.loops().getFirst();
      var context =
          new ReplicationContext(
              loop,
              access,
              new State(),
              events(),
              first.ref(Replicator::leaderThrottle),
              first.ref(Replicator::followerThrottle));
      replicator = new Replicator(context, access, this::followersOf, opener::endedCount);
    }
    return replicator;
  }

  /// Created at first use, so that a broker without tiered topics does not load their code.
  private Tiering tiering() {
    if (tiering == null) {
      tiering =
          new Tiering(
              brokerId,
              loop,
              Objects.requireNonNull(tierHost).get(),
              clock,
              new TierTable(this, replicaContext, new State(), loopNumber == 0));
    }
    return tiering;
  }

  private LinkHandler acceptFollower(ClusterAccess access) {
    return replicator()
        .accept(
            id -> access.owner(id).ref(Replicator::senders),
            access.loops().stream().map(each -> each.ref(Replicator::senders)).toList());
  }

  /// Callable on any loop.
  private <T> LoopRef<T> ref(Function<Replicator, T> part) {
    return new LoopRef<>(loop, () -> part.apply(replicator()));
  }

  /// Callable on any loop.
  private LoopRef<Optional<LocalReplica>> replicaRef(PartitionId id) {
    return new LoopRef<>(
        loop, () -> Optional.ofNullable(partitions.get(id)).map(Partition::replica));
  }

  /// Null unless this loop leads the partition and it has other replicas.
  private @Nullable Followers followersOf(PartitionId id) {
    Partition partition = partitions.get(id);
    return partition == null ? null : partition.replica().followers();
  }

  private List<Followers> allFollowers() {
    return listed.stream()
        .map(partition -> partition.replica().followers())
        .filter(Objects::nonNull)
        .toList();
  }

  /// Gives a partition the state that the newest image has, unless it has that already.
  private void refresh(PartitionId id) {
    if (placement.loopOf(id.topicId(), id.index()) != loopNumber) {
      return;
    }
    Topic topic = image.topic(id.topicId());
    PartitionState state = image.partition(id);
    if (topic == null || state == null || !state.replicas().contains(brokerId)) {
      delete(id);
      return;
    }
    PartitionSettings current = settings.of(image, topic, id.index());
    Move move = state.move();
    if (move != null && move.newcomers().contains(brokerId)) {
      // The old replicas are deleted once this one is in sync.
      current = current.synced();
    }
    Leadership leadership = Leadership.of(state, image.remoteLogs().pointer(id));
    Partition partition = partitions.get(id);
    if (partition == null) {
      // The topic's own id, since all its partitions keep it.
      create(new PartitionId(topic.id(), id.index()), topic.name(), current, leadership);
    } else if (!partition.replica().has(current, leadership)) {
      partition.replica().changed(current, leadership);
    }
  }

  private void create(
      PartitionId id, String topic, PartitionSettings current, Leadership leadership) {
    Partition partition =
        new Partition(new Replica(id, topic, replicaContext, current, leadership));
    partitions.put(id, partition);
    partition.position = listed.size();
    listed.add(partition);
    if (!sweeping) {
      sweeping = true;
      sweepLater();
    }
    for (Consumer<Partition> arrival : arrivals) {
      arrival.accept(partition);
    }
    opener.open(partition);
  }

  /// At most so many of the replicas that are offline or have damaged records.
  public List<UnreadableReplica> unreadable(int countMax) {
    List<UnreadableReplica> found = new ArrayList<>();
    for (var troubled = replicaContext.troubled().iterator();
        troubled.hasNext() && found.size() < countMax; ) {
      Replica each = troubled.next();
      if (each.role() instanceof Role.Offline offline) {
        found.add(
            new UnreadableReplica(
                each.topic(), each.id().index(), true, offline.refusal().reason()));
      } else if (each.log() instanceof PartitionLog log && !log.damages().isEmpty()) {
        found.add(
            new UnreadableReplica(
                each.topic(), each.id().index(), false, log.damages().getFirst().toString()));
      } else {
        troubled.remove();
      }
    }
    return found;
  }

  /// Runs the periodic work of the logs with loaded files: retention and producer expiration. The
  /// time for a record that this broker stamps; see [TrustedClock#timestampMs].
  public long timestampMs() {
    return clock.timestampMs(loop.wallMs(), loop.nanos());
  }

  private void sweep() {
    // The clock's doubt about a jump begins when it is next read.
    var _ = timestampMs();
    var sweeps = new SlicedWork(loop, SWEEP_LOGS_MAX);
    sweeps.add(List.copyOf(replicaContext.loaded()).iterator(), Replica::sweep);
    sweeps.add(this::sweepLater);
    sweeps.start();
  }

  private void sweepLater() {
    if (!stopped) {
      loop.after(SWEEP_MS, this::sweep);
    }
  }

  private void delete(PartitionId id) {
    Partition partition = partitions.remove(id);
    if (partition != null) {
      int position = partition.position;
      listed.getLast().position = position;
      listed.set(position, listed.getLast());
      listed.removeLast();
      events()
          .add(
              image.topic(id.topicId()) == null
                  ? "replicas deleted with their topic"
                  : "replicas deleted after their reassignment to other brokers",
              partition.replica());
      partition.replica().deleted();
      opener.delete(partition);
    }
  }

  private final class State implements ReplicationContext.BrokerState {
    @Override
    public ClusterImage image() {
      return image;
    }

    @Override
    public long brokerEpoch() {
      return brokerEpoch;
    }

    @Override
    public boolean isStopped() {
      return stopped;
    }
  }
}
