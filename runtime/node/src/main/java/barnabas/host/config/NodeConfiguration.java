package barnabas.host.config;

import barnabas.auth.ListenerSecurity;
import barnabas.broker.ClusterSettings;
import barnabas.broker.NodeSettings;
import barnabas.broker.session.SessionLimits;
import barnabas.host.os.OpenFiles;
import barnabas.link.DialCredentials;
import barnabas.log.cache.CacheSettings;
import barnabas.log.compaction.CompactorSettings;
import barnabas.log.directory.LogDirectorySettings;
import barnabas.log.directory.ScrubSettings;
import barnabas.log.directory.UnloadSettings;
import barnabas.log.journal.JournalSettings;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.image.Configs;
import barnabas.quorum.QuorumSettings;
import barnabas.security.ClientSecurity;
import barnabas.security.ServerSecurity;
import barnabas.sockets.HostNetwork;
import barnabas.sockets.ProcessHeap;
import barnabas.world.HeapBudget;
import barnabas.world.HeapBudget.Share;
import barnabas.world.Meter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Converts [ServerSettings] to [NodeSettings]. It divides process-wide limits among loops and
/// directories, and derives defaults from the heap size and the machine's [Sizes].
public final class NodeConfiguration {

  private static final long SCRUB_INTERVAL_MS = 86_400_000;
  private static final double SCRUB_BYTES = 4 << 20;

  /// Heap used by one producer's state in a log, measured with 300,000 producers.
  private static final int PRODUCER_BYTES = 350;

  private NodeConfiguration() {}

  /// The settings for a node with this number of loops.
  public static NodeSettings of(
      ServerSettings settings, ConfigCatalogue catalogue, int loops, HostNetwork tcp, Meter meter) {
    var configs = new Configs(catalogue, settings.nodeId(), settings.fixed());
    SessionLimits limits = SessionLimits.DEFAULT;
    Sizes sizes = Sizes.of(settings);
    return new NodeSettings(
        configs,
        settings.clusterId(),
        settings.fixed().get("broker.rack"),
        listeners(settings.listeners(), tcp, meter),
        new SessionLimits(
            (int) settings.number("socket.request.max.bytes", limits.frameBytesMax()),
            limits.requestsInFlightMax(),
            limits.queuedBytesMax(),
            limits.frameTimeoutMs(),
            settings.number("connections.max.idle.ms", limits.idleMsMax())),
        sizes.requestBytes(),
        new HeapBudget(sizes.heapBytes(), 1, new SharedHeapUsage()),
        logs(settings, sizes, loops),
        QuorumSettings.DEFAULT,
        cluster(settings.membership(), tcp, meter),
        settings.initialUsers(),
        sizes.replicationBytes());
  }

  private static LogDirectorySettings logs(ServerSettings settings, Sizes sizes, int loops) {
    LogDirectorySettings logs = LogDirectorySettings.DEFAULT;
    JournalSettings journal = logs.journal();
    return new LogDirectorySettings(
        logs.checkpointMs(),
        logs.checkpointBytes(),
        settings.number("log.initial.task.delay.ms", logs.retentionDelayMs()),
        settings.number("log.retention.check.interval.ms", logs.retentionIntervalMs()),
        new JournalSettings(
                sizes.newJournalBytes(),
                journal.fileBytesMax(),
                journal.groupBytesMax(),
                journal.frameBytesMax())
            .withBoundedBytesMax(sizes.journalBytes()),
        cache(settings, sizes, loops),
        cleaner(settings, Share.COMPACTION.of(sizes.heapBytes())),
        scrub(settings, loops),
        producers(settings, loops),
        files(settings, loops),
        unloading(settings));
  }

  private static UnloadSettings unloading(ServerSettings settings) {
    UnloadSettings usual = UnloadSettings.DEFAULT;
    return new UnloadSettings(
        settings.number("log.unload.idle.ms", usual.idleMs()),
        (int) settings.number("log.unload.replicas.threshold", usual.replicasThreshold()));
  }

  /// The write cache of one loop of one directory.
  private static CacheSettings cache(ServerSettings settings, Sizes sizes, int loops) {
    int directories = settings.directories().size();
    return CacheSettings.DEFAULT
        .withBytesMax(sizes.cacheBytes() / loops / directories)
        .withHeapBytes(Share.EXTENTS.of(sizes.heapBytes()) / loops / directories);
  }

  /// As many as fit into a sixth of the heap, for one loop of one directory.
  private static int producers(ServerSettings settings, int loops) {
    long all = ProcessHeap.bytes(Share.PRODUCERS) / PRODUCER_BYTES;
    return (int) Math.min(all / loops / settings.directories().size(), Integer.MAX_VALUE);
  }

  /// As many as the process may open for logs, for one loop of one directory.
  private static int files(ServerSettings settings, int loops) {
    return Math.max(
        1, OpenFiles.forLogs(OpenFiles.limit()) / loops / settings.directories().size());
  }

  /// Each loop reads its share.
  private static ScrubSettings scrub(ServerSettings settings, int loops) {
    double bytesPerSecond = settings.decimal("log.scrub.max.bytes.per.second", SCRUB_BYTES);
    return new ScrubSettings(
        settings.number("log.scrub.interval.ms", SCRUB_INTERVAL_MS), bytesPerSecond / loops);
  }

  /// One directory's share of the cleaner's memory and I/O rate.
  ///
  /// @param heapBytesMax for the key maps of all directories
  public static CompactorSettings cleaner(ServerSettings settings, long heapBytesMax) {
    CompactorSettings usual = CompactorSettings.DEFAULT;
    int directories = settings.directories().size();
    long mapBytes = settings.number("log.cleaner.dedupe.buffer.size", usual.mapBytes());
    return new CompactorSettings(
        settings.isOn("log.cleaner.enable", usual.enabled()),
        settings.number("log.cleaner.backoff.ms", usual.backoffMs()),
        Math.min(mapBytes, heapBytesMax) / directories,
        settings.decimal("log.cleaner.io.buffer.load.factor", usual.mapLoad()),
        settings.decimal("log.cleaner.io.max.bytes.per.second", usual.bytesPerSecond())
            / directories,
        usual.pieceBytes());
  }

  private static List<NodeSettings.Listener> listeners(
      List<ListenerSetting> settings, HostNetwork tcp, Meter meter) {
    return settings.stream().map(each -> listener(each, tcp, meter)).toList();
  }

  private static NodeSettings.Listener listener(
      ListenerSetting setting, HostNetwork tcp, Meter meter) {
    ServerSecurity security = setting.security();
    return new NodeSettings.Listener(
        setting.name(),
        security == null ? ListenerSecurity.PLAINTEXT : security.sessions(),
        security == null ? null : security.network(tcp, meter),
        setting.bind(),
        setting.advertised());
  }

  private static ClusterSettings cluster(Membership membership, HostNetwork tcp, Meter meter) {
    ClusterRole place = membership.cluster();

    Map<String, DialCredentials> dialling = new TreeMap<>();
    for (var each : place.dialling().entrySet()) {
      ServerSecurity own =
          membership.allListeners().stream()
              .filter(listener -> listener.name().equals(each.getKey()))
              .findFirst()
              .map(ListenerSetting::security)
              .orElse(null);
      dialling.put(each.getKey(), dialling(each.getValue(), own, tcp));
    }
    return new ClusterSettings(
        place.discovery(),
        place.broker(),
        listeners(place.controllerListeners(), tcp, meter),
        place.interBrokerListener(),
        place.votersListener(),
        dialling);
  }

  /// @param own null if the node has no such listener, or a plain one
  private static DialCredentials dialling(
      ClientSecurity security, @Nullable ServerSecurity own, HostNetwork tcp) {
    return new DialCredentials(
        () ->
            own == null || own.live().changedLogin() == null
                ? security.login()
                : own.live().changedLogin(),
        security.tls() == null ? null : security.network(tcp),
        security::certificate);
  }
}
