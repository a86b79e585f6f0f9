package barnabas.broker.shard;

import barnabas.broker.counters.RemoteRequestCounts;
import barnabas.broker.counters.RequestCounts;
import barnabas.broker.counters.TopicReads;
import barnabas.broker.session.BufferPool;
import barnabas.broker.session.DecodedRequests;
import barnabas.broker.session.LargeRequests;
import barnabas.broker.session.RefusalLog;
import barnabas.broker.session.WriterPool;
import barnabas.link.Links;
import barnabas.link.Peer;
import barnabas.log.directory.LogRegistry;
import barnabas.log.file.LogId;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Cordons;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.RecoveredImage;
import barnabas.metadata.image.Topic;
import barnabas.replica.Partition;
import barnabas.replica.Partitions;
import barnabas.replica.model.Placement;
import barnabas.wire.ApiKey;
import barnabas.wire.Uuid;
import barnabas.world.Disk;
import barnabas.world.HeapAccount;
import barnabas.world.HeapBudget;
import barnabas.world.HeapBudget.Share;
import barnabas.world.Loop;
import barnabas.world.Work;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The state of one loop: its metadata image, partitions and buffer pools. Owned by that loop.
///
/// Other loops reach it only by messages ([#send]).
public final class Shard {
  /// The heap of an idle replica, and what a loaded log adds to it, as measured in a real process.
  private static final int REPLICA_BYTES = 1_500;

  private static final int LOADED_LOG_BYTES = 3_500;

  public static final String NO_HEAP_FOR_PARTITIONS =
      "The broker's heap is too full for more partitions; raise -Xmx.";

  private final int number;
  private final Loop loop;
  private final Links links;
  private final @Nullable String interBrokerListener;
  private final Configs configs;
  private final Placement placement;
  private final Partitions partitions;
  private final ShardLogs logs;
  private final ShardProblems problems;
  private long backupEndNanos = Long.MIN_VALUE;
  private final BufferPool buffers;
  private final WriterPool writers;
  private final HeapBudget heap;
  private final HeapAccount partitionHeap;
  private final DecodedRequests decodedProduces;
  private final DecodedRequests decodedOthers;
  private final FetchLimits fetchLimits;
  private final RefusalLog refusals;
  private final BugReporter bugs;
  private final RequestCounts requests = new RequestCounts();
  private final TopicReads reads = new TopicReads();
  private final RemoteRequestCounts remoteRequests = new RemoteRequestCounts();
  private final ArrayDeque<Early> early = new ArrayDeque<>();
  private final List<Consumer<ClusterDelta>> followers = new ArrayList<>();
  private final ExpectedFencings fencings = new ExpectedFencings(this);
  private final PromotedTopics promoted = new PromotedTopics();
  private List<Shard> shards = List.of();
  private ClusterImage image = ClusterImage.EMPTY;
  private long imageIndex = -1;
  private BrokerSettings settings;
  private TelemetrySink telemetrySink = TelemetrySink.NONE;
  private @Nullable LoadSource loadSource;

  public Shard(
      int number,
      Links links,
      @Nullable String interBrokerListener,
      Configs configs,
      Placement placement,
      Partitions partitions,
      ShardLogs logs,
      BufferPool buffers,
      WriterPool writers,
      HeapBudget heap,
      BugReporter bugs) {
    this.number = number;
    this.loop = links.loop();
    this.links = links;
    this.interBrokerListener = interBrokerListener;
    this.configs = configs;
    this.settings = BrokerSettings.of(configs, image);
    this.placement = placement;
    this.partitions = partitions;
    this.logs = logs;
    this.buffers = buffers;
    this.writers = writers;
    this.heap = heap;
    this.partitionHeap = heap.account(Share.PARTITIONS);
    this.decodedProduces = new DecodedRequests(loop, heap.account(Share.PRODUCE_REQUESTS));
    this.decodedOthers = new DecodedRequests(loop, heap.account(Share.REQUESTS));
    this.fetchLimits = new FetchLimits(settings.fetchSessionsMax(), heap);
    this.refusals = new RefusalLog(loop);
    this.bugs = bugs;
    this.problems = new ShardProblems(loop);
    logs.cordon(this::isCordoned);
    onChange(delta -> delta.deletedTopics().forEach(this::forget));
  }

  private void forget(Topic deleted) {
    reads.forget(deleted.id());
    remoteRequests.forget(deleted.id());
    logs.topicDeleted(deleted.id());
  }

  /// Connects the shards of a node, before any of them is used.
  public static void introduce(List<Shard> shards, Work largeRequests) {
    LargeRequests.enable(
        shards.stream().map(Shard::loop).toList(),
        shards.stream().map(Shard::writers).toList(),
        largeRequests);
    for (Shard shard : shards) {
      shard.shards = List.copyOf(shards);
    }
  }

  public Loop loop() {
    return loop;
  }

  /// This loop's links to other brokers.
  public Links links() {
    return links;
  }

  /// The name of the listener that other brokers use, null if none may.
  public @Nullable String interBrokerListener() {
    return interBrokerListener;
  }

  /// The address at which another broker accepts links, or null. It is that broker's own
  /// inter-broker listener, which differs from this broker's while a cluster switches listeners.
  public @Nullable Peer peer(int brokerId) {
    Broker broker = image.brokers().get(brokerId);
    Broker.Endpoint endpoint =
        broker == null || interBrokerListener == null ? null : broker.interBrokerEndpoint();
    return endpoint == null ? null : links.peer(brokerId, endpoint.listener(), endpoint.address());
  }

  public ExpectedFencings fencings() {
    return fencings;
  }

  /// All shards of the node, this one among them.
  public List<Shard> shards() {
    return shards;
  }

  /// Its place among [#shards].
  public int number() {
    return number;
  }

  /// The cluster as this loop knows it.
  public ClusterImage image() {
    return image;
  }

  /// The index of the last metadata change that this loop has applied.
  public long imageIndex() {
    return imageIndex;
  }

  /// This broker's settings, as of this loop's image.
  public BrokerSettings settings() {
    return settings;
  }

  public PromotedTopics promoted() {
    return promoted;
  }

  /// The partitions that are placed here.
  public Partitions partitions() {
    return partitions;
  }

  /// The logs of this loop's partitions.
  public ShardLogs logs() {
    return logs;
  }

  /// The path of the directory that holds a log, empty if none does.
  public String directoryOf(LogId log) {
    LogRegistry home = logs.homeOf(log);
    return home == null ? "" : home.disk().path();
  }

  /// Whether the log directory with that path has failed.
  public boolean isOffline(String directory) {
    LogRegistry registry = logs.registry(directory);
    return registry != null && registry.offline() != null;
  }

  /// See [LogRegistry#space].
  public Disk.Space space(Disk disk) {
    return logs.registry(disk.path()) instanceof LogRegistry registry
        ? registry.space()
        : disk.space();
  }

  /// Whether it is to get no new replicas.
  public boolean isCordoned(String directory) {
    return Cordons.covers(configs, image, directory);
  }

  /// Begins no compaction of this loop's logs for some time.
  public void pauseCompaction(long ms) {
    logs.pauseCompaction(ms);
    backupEndNanos = Math.max(backupEndNanos, loop().nanos() + ms * 1_000_000);
  }

  /// Whether a backup's [#pauseCompaction] is in force.
  public boolean isPausedForBackup() {
    return loop().nanos() < backupEndNanos;
  }

  /// The moves of this loop's logs between directories.
  public DirectoryMoves directoryMoves() {
    return logs.moves(this);
  }

  public TelemetrySink telemetrySink() {
    return telemetrySink;
  }

  /// Sets the receiver of the metrics that this loop's clients push.
  public void exportTelemetryTo(TelemetrySink sink) {
    telemetrySink = sink;
  }

  /// Null if the node runs without balancing.
  public @Nullable LoadSource loadSource() {
    return loadSource;
  }

  public void measureLoadBy(LoadSource source) {
    loadSource = source;
  }

  public BufferPool buffers() {
    return buffers;
  }

  public WriterPool writers() {
    return writers;
  }

  /// This loop's heap budget for client state.
  public HeapBudget heap() {
    return heap;
  }

  /// Reports the partitions' heap to the budget.
  public void countPartitionHeap() {
    partitionHeap.set(
        Math.min(
            partitionHeap.usualBytesMax(),
            (long) REPLICA_BYTES * image.replicas().of(links.nodeId()) / heap.loops()
                + LOADED_LOG_BYTES * logs.loadedCount()));
  }

  /// Whether clients may create no partitions now. See [#NO_HEAP_FOR_PARTITIONS].
  public boolean lacksHeapForPartitions() {
    return !partitionHeap.fits(0);
  }

  /// The limit on an API's decoded requests; null for fetches, which have their own. Producers
  /// never wait for the requests of other APIs.
  public @Nullable DecodedRequests decodedRequests(ApiKey api) {
    return api == ApiKey.FETCH ? null : api == ApiKey.PRODUCE ? decodedProduces : decodedOthers;
  }

  public FetchLimits fetchLimits() {
    return fetchLimits;
  }

  /// The log of connections that were closed for what they sent.
  public RefusalLog refusals() {
    return refusals;
  }

  /// The reporter of unexpected exceptions on this loop.
  public BugReporter bugs() {
    return bugs;
  }

  /// The requests of this loop's connections.
  public RequestCounts requests() {
    return requests;
  }

  /// The fetch counters of this loop's connections.
  public TopicReads reads() {
    return reads;
  }

  public RemoteRequestCounts remoteRequests() {
    return remoteRequests;
  }

  public ShardProblems problems() {
    return problems;
  }

  public Configs configs() {
    return configs;
  }

  /// The shard that owns a partition.
  public Shard owner(Uuid topicId, int partition) {
    return shards.get(placement.loopOf(topicId, partition));
  }

  /// The partition if it is placed here and this broker holds it.
  public @Nullable Partition partition(Topic topic, int index) {
    return partitions.find(topic.id(), index);
  }

  /// Runs `task` on another shard's loop, once that shard's metadata is at least as new as this
  /// one's; at once if it is this shard.
  public void send(Shard other, Runnable task) {
    if (other == this) {
      task.run();
      return;
    }
    long index = imageIndex;
    other.loop.post(() -> other.onceAt(index, task));
  }

  /// The same for a read-only task, in which an exception fails only its response.
  public void query(Shard other, Runnable task) {
    send(other, () -> other.guarded(task));
  }

  private void guarded(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException bug) {
      bugs.report("collecting metrics", bug);
    }
  }

  /// Registers `task` to be called after each change of the image, on this loop.
  public void onChange(Consumer<ClusterDelta> task) {
    followers.add(task);
  }

  /// Follows the cluster's metadata by one change.
  public void apply(ClusterDelta delta) {
    image = delta.after();
    imageIndex = delta.index();
    links.join(image.clusterId());
    links.announceRecoveries(
        RecoveredImage.recoveries(image), Features.reached(image, Features.RECOVERY_LEVEL));
    if (!delta.changedConfigs().isEmpty()) {
      settings = BrokerSettings.of(configs, image);
    }
    promoted.follow(delta, settings.standby());
    if (Features.reached(image, Features.UNLOADING_LEVEL)) {
      logs.enableUnloading(image.replicas().of(links.nodeId()));
    }
    if (Features.reached(image, Features.BACKLOG_LEVEL)) {
      logs.finalized();
    }
    partitions.apply(delta);
    countPartitionHeap();
    for (Consumer<ClusterDelta> follower : followers) {
      follower.accept(delta);
    }
    while (!early.isEmpty() && early.getFirst().index <= imageIndex) {
      early.removeFirst().task.run();
    }
  }

  private void onceAt(long index, Runnable task) {
    if (index <= imageIndex) {
      task.run();
    } else {
      early.addLast(new Early(index, task));
    }
  }

  /// A deferred message from a shard whose metadata was newer than this one's.
  private record Early(long index, Runnable task) {}
}
