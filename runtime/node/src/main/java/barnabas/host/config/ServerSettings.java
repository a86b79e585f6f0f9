package barnabas.host.config;

import barnabas.auth.InitialUser;
import barnabas.host.os.OpenFiles;
import barnabas.metadata.command.ReplicaLimits;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigKey;
import barnabas.metadata.config.ConfigReview;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Cordons;
import barnabas.metadata.image.TierConfigs;
import barnabas.objects.StoreUrl;
import barnabas.quorum.Identity;
import barnabas.security.tls.TlsNetwork;
import barnabas.sockets.ConnectionLimits;
import barnabas.sockets.ProcessHeap;
import barnabas.world.HeapBudget.Share;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The validated settings of one server.
///
/// @param fixed all given settings by Kafka's keys, with the values of secrets hidden
/// @param clusterId the cluster that the data must belong to, or null to accept any
/// @param directories the log directories; the first also holds the metadata
/// @param metricsListener where metrics are served; null if disabled
/// @param store of tiered topics; null if there is none
/// @param warnings lines for the log
public record ServerSettings(
    SortedMap<String, String> fixed,
    int nodeId,
    @Nullable String clusterId,
    Membership membership,
    List<Path> directories,
    @Nullable ListenerSetting metricsListener,
    ConnectionLimits connectionLimits,
    List<InitialUser> initialUsers,
    @Nullable StoreUrl store,
    List<String> warnings) {

  /// An active partition uses 4.7 KB of heap, measured with 5,000 partitions. A heap of 128 MiB has
  /// about 85 MiB for long-lived objects.
  private static final int PARTITION_HEAP_BYTES = 8_000;

  /// A leader with two followers takes more, and one broker may end up leading all partitions.
  private static final int REPLICATED_HEAP_BYTES = 12_000;

  /// Every node has the metadata of all partitions, and briefly twice while it loads a snapshot.
  private static final int METADATA_HEAP_BYTES = 2_000;

  private static final String PARTITIONS_KEY = "max.partitions";

  /// Validates the given settings.
  ///
  /// @throws StartRefused with one line for the first error
  public static ServerSettings checked(SortedMap<String, String> given, ConfigCatalogue catalogue)
      throws StartRefused {
    return checked(GivenSettings.of(given), catalogue);
  }

  /// Validates the given settings.
  ///
  /// @throws StartRefused with one line for the first error and its source
  public static ServerSettings checked(GivenSettings settings, ConfigCatalogue catalogue)
      throws StartRefused {
    try {
      return read(settings.resolved(System.getenv()), catalogue);
    } catch (StartRefused e) {
      throw e.located(settings);
    }
  }

  private static ServerSettings read(GivenSettings settings, ConfigCatalogue catalogue)
      throws StartRefused {
    List<String> warnings = new ArrayList<>(settings.warnings());
    checkValues(settings, catalogue, warnings);
    SortedMap<String, String> given = settings.values();
    GroupTimeoutCheck.check(given, catalogue);
    List<Path> directories = DataFolders.of(settings, catalogue, warnings);
    Sizes.check(given, directories, warnings);
    InitialControllers.addStored(given, directories.getFirst());
    SortedMap<String, String> fixed = withoutSecrets(given, catalogue);
    int nodeId = nodeId(given, catalogue);
    fixed.put("node.id", Integer.toString(nodeId));
    fixed.put("broker.id", Integer.toString(nodeId));
    Membership membership = Membership.of(given, nodeId, catalogue, warnings);
    var kafkaOnly = new KafkaOnlySettings(given);
    kafkaOnly.checkZooKeeper(nodeId);
    kafkaOnly.checkPlugIns();
    kafkaOnly.checkTopics();
    boolean replicated = !membership.isAlone() && !membership.optional();
    deriveLimits(fixed, catalogue, ProcessHeap.BYTES, replicated);
    recordListeners(membership.listeners(), fixed, defaultOf(catalogue, "listeners"));
    for (ListenerSetting listener : membership.listeners()) {
      listener.checkExposure(given, warnings);
    }
    ListenerSetting metrics = HttpSetting.metrics(given, membership, warnings);
    warnings.addAll(
        SecuritySettingsCheck.check(given, membership, allListeners(membership, metrics)));
    if (membership.hasTls()) {
      limitTlsConnections(fixed, ProcessHeap.BYTES, warnings);
    }
    ConnectionLimits limits = connectionLimits(fixed, OpenFiles.limit(), warnings);
    String usersFile = given.getOrDefault(InitialUsersFile.KEY, "").strip();
    List<InitialUser> users =
        usersFile.isEmpty() ? List.of() : InitialUsersFile.read(usersFile, warnings);
    StoreUrl store =
        fixed.containsKey(TierConfigs.URL) || fixed.containsKey(StoreSetting.SYSTEM_ENABLE)
            ? StoreSetting.read(fixed, directories, warnings)
            : null;
    fixed.computeIfPresent(Cordons.KEY, (_, value) -> cordons(value, directories, warnings));
    return new ServerSettings(
        fixed,
        nodeId,
        clusterId(given),
        membership,
        directories,
        metrics,
        limits,
        users,
        store,
        List.copyOf(warnings));
  }

  /// Secrets are withheld from the node, so that it cannot leak them.
  private static SortedMap<String, String> withoutSecrets(
      SortedMap<String, String> given, ConfigCatalogue catalogue) {
    SortedMap<String, String> fixed = new TreeMap<>(given);
    for (String name : given.keySet()) {
      ConfigKey key = catalogue.broker(name);
      if (key != null && key.sensitive()) {
        fixed.put(name, "[hidden]");
      }
    }
    return fixed;
  }

  /// Adds the limits on partitions that were not set. A broker always registers its own.
  static void deriveLimits(
      Map<String, String> fixed, ConfigCatalogue catalogue, long heapBytes, boolean replicated) {
    long replicas = heapBytes / (replicated ? REPLICATED_HEAP_BYTES : PARTITION_HEAP_BYTES);
    long replicasMax = Long.parseLong(defaultOf(catalogue, ReplicaLimits.KEY));
    long limit =
        Configs.raisedReplicaLimit(
            Math.min(replicas, replicasMax), fixed.getOrDefault(PARTITIONS_KEY, "0"));
    fixed.putIfAbsent(ReplicaLimits.KEY, Long.toString(limit));
    long partitions = heapBytes / METADATA_HEAP_BYTES;
    if (partitions < Long.parseLong(defaultOf(catalogue, PARTITIONS_KEY))) {
      fixed.putIfAbsent(PARTITIONS_KEY, Long.toString(partitions));
    }
  }

  /// The same with other values by Kafka's keys.
  public ServerSettings with(SortedMap<String, String> values) {
    return new ServerSettings(
        values,
        nodeId,
        clusterId,
        membership,
        directories,
        metricsListener,
        connectionLimits,
        initialUsers,
        store,
        warnings);
  }

  /// The same for a node that no other can join.
  public ServerSettings alone() {
    return new ServerSettings(
        fixed,
        nodeId,
        clusterId,
        Membership.alone(listeners()),
        directories,
        metricsListener,
        connectionLimits,
        initialUsers,
        store,
        warnings);
  }

  /// The listeners for clients and other brokers.
  public List<ListenerSetting> listeners() {
    return membership.listeners();
  }

  /// The client, controller and metrics listeners.
  public List<ListenerSetting> allListeners() {
    return allListeners(membership, metricsListener);
  }

  private static List<ListenerSetting> allListeners(
      Membership membership, @Nullable ListenerSetting metrics) {
    List<ListenerSetting> all = new ArrayList<>(membership.allListeners());
    if (metrics != null) {
      all.add(metrics);
    }
    return all;
  }

  /// A whole number that was given, or `fallback`.
  public long number(String key, long fallback) {
    String text = fixed.get(key);
    return text == null ? fallback : Long.parseLong(text.strip());
  }

  /// A number that was given, or `fallback`.
  double decimal(String key, double fallback) {
    String text = fixed.get(key);
    return text == null ? fallback : Double.parseDouble(text.strip());
  }

  /// A boolean that was given, or `fallback`.
  boolean isOn(String key, boolean fallback) {
    String text = fixed.get(key);
    return text == null ? fallback : Boolean.parseBoolean(text.strip());
  }

  /// Makes `listeners` show the bind addresses even if they come from other keys.
  private static void recordListeners(
      List<ListenerSetting> listeners, SortedMap<String, String> fixed, String usual) {
    String inForce =
        listeners.stream()
            .map(each -> each.name() + "://" + each.bind())
            .collect(Collectors.joining(","));
    if (fixed.getOrDefault("listeners", "").isBlank() && !inForce.equals(usual)) {
      fixed.put("listeners", inForce);
    }
  }

  private static void checkValues(
      GivenSettings given, ConfigCatalogue catalogue, List<String> warnings) throws StartRefused {
    ConfigReview review = ConfigReview.of(catalogue, given.values());
    if (!review.faults().isEmpty()) {
      throw new StartRefused(
          review.faults().entrySet().stream()
              .map(fault -> given.about(fault.getKey(), fault.getValue()))
              .collect(Collectors.joining("\n")));
    }
    review.warnings().forEach((key, line) -> warnings.add(given.about(key, line)));
  }

  /// A value that names no log directories is ignored, since earlier releases started with it.
  private static String cordons(String value, List<Path> directories, List<String> warnings) {
    String fault = Cordons.fault(value, directories.stream().map(Path::toString).toList());
    if (fault == null) {
      return value;
    }
    warnings.add(fault + "; it is ignored");
    return "";
  }

  private static int nodeId(SortedMap<String, String> given, ConfigCatalogue catalogue)
      throws StartRefused {
    String nodeId = given.get("node.id");
    String brokerId = given.get("broker.id");
    if (nodeId != null && brokerId != null && !nodeId.equals(brokerId)) {
      throw StartRefused.of(
          "node.id", "node.id is " + nodeId + ", but broker.id, its older name, is " + brokerId);
    }
    String text = nodeId != null ? nodeId : brokerId;
    int id = Integer.parseInt(text != null ? text : defaultOf(catalogue, "node.id"));
    if (id < 0) {
      throw StartRefused.of("node.id", "node.id must be 0 or more, not " + id);
    }
    return id;
  }

  private static @Nullable String clusterId(SortedMap<String, String> given) throws StartRefused {
    String text = given.getOrDefault("cluster.id", "");
    if (!text.isEmpty() && !Identity.legalClusterId(text)) {
      throw StartRefused.of(
          "cluster.id", "cluster.id must be at most 200 characters in one line, not " + text);
    }
    return text.isEmpty() ? null : text;
  }

  /// The JDK keeps much of a TLS connection on the heap, and unauthenticated clients can open them.
  public static void limitTlsConnections(
      SortedMap<String, String> values, long heapBytes, List<String> warnings) {
    long possible = Share.TLS_CONNECTIONS.of(heapBytes) / TlsNetwork.CONNECTION_BYTES;
    if (possible < ConnectionLimits.TOTAL_MAX) {
      values.putIfAbsent("max.connections", Long.toString(possible));
    }
    if (limit(values, "max.connections", 0) > possible) {
      warnings.add(
          "max.connections is above the "
              + possible
              + " TLS connections that fit in the heap; lower it, or raise -Xmx");
    }
  }

  /// The connection limits, capped by the open file limit.
  public static ConnectionLimits connectionLimits(
      SortedMap<String, String> given, int filesMax, List<String> warnings) throws StartRefused {
    int totalMax = limit(given, "max.connections", ConnectionLimits.TOTAL_MAX);
    int reserve = QuorumKeys.areGiven(given) ? OpenFiles.forNodes(filesMax) : 0;
    int possible = OpenFiles.forConnections(filesMax) - reserve;
    int expected =
        given.containsKey("max.connections") ? totalMax : 2 * ConnectionLimits.PER_ADDRESS_MAX;
    if (possible < expected) {
      warnings.add(
          "at most "
              + possible
              + " connections, since this process may open no more than "
              + filesMax
              + " files and the logs need theirs (ulimit -n)");
    }
    return new ConnectionLimits(
        limit(given, "max.connections.per.ip", ConnectionLimits.PER_ADDRESS_MAX),
        AddressLimits.overrides(given.getOrDefault(AddressLimits.KEY, "")),
        Math.min(totalMax, possible),
        reserve,
        listenerLimits(given));
  }

  /// `listener.name.NAME.max.connections` (KIP-402), by the listeners' names in capitals.
  private static Map<String, Integer> listenerLimits(SortedMap<String, String> given) {
    String prefix = ConfigCatalogue.LISTENER_PREFIX;
    String suffix = ".max.connections";
    Map<String, Integer> limits = new TreeMap<>();
    for (String key : given.tailMap(prefix).keySet()) {
      if (key.matches("listener\\.name\\.[^A-Z]+\\.max\\.connections")) {
        String name = key.substring(prefix.length(), key.length() - suffix.length());
        limits.put(name.toUpperCase(Locale.ROOT), limit(given, key, 0));
      }
    }
    return limits;
  }

  private static int limit(SortedMap<String, String> given, String key, int fallback) {
    String text = given.get(key);
    return text == null ? fallback : Integer.parseInt(text.strip());
  }

  public static String defaultOf(ConfigCatalogue catalogue, String name) {
    ConfigKey key = catalogue.broker(name);
    if (key == null || key.defaultValue() == null) {
      throw new IllegalStateException("the catalogue has no default for " + name);
    }
    return key.defaultValue();
  }
}
