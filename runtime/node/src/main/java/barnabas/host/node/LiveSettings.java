package barnabas.host.node;

import barnabas.broker.Node;
import barnabas.host.config.AddressLimits;
import barnabas.host.config.NodeConfiguration;
import barnabas.host.config.ServerSettings;
import barnabas.host.config.StartRefused;
import barnabas.host.os.OpenFiles;
import barnabas.log.compaction.CompactorSettings;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.sockets.ConnectionLimits;
import barnabas.sockets.HostNetwork;
import barnabas.sockets.ProcessHeap;
import barnabas.world.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies dynamic configs that affect the whole process: connection limits, the listeners' TLS and
/// SASL, and log cleaner settings. Owned by the quorum's loop.
public final class LiveSettings {
  private static final Logger LOG = LoggerFactory.getLogger(LiveSettings.class);

  private final Node node;
  private final Loop loop;
  private final HostNetwork network;
  private final ServerSettings settings;
  private final Configs configs;
  private final LiveSecurity security;
  private final HeapMonitor heap;
  private final Set<String> warnedKeys = new TreeSet<>();
  private SortedMap<String, String> inForce;

  private LiveSettings(
      Node node,
      Loop loop,
      HostNetwork network,
      ServerSettings settings,
      ConfigCatalogue catalogue) {
    this.node = node;
    this.loop = loop;
    this.network = network;
    this.settings = settings;
    this.configs = new Configs(catalogue, settings.nodeId(), settings.fixed());
    this.security = new LiveSecurity(settings, catalogue);
    this.inForce = settings.fixed();
    this.heap =
        new HeapMonitor(
            loop,
            node.shards().getFirst().heap().dividedAmong(1),
            settings.membership().hasTls() ? network : null,
            this::configureCleaner);
  }

  /// Subscribes to a node's config changes. Call before the node starts.
  ///
  /// @param loop the quorum's loop
  public static void follow(
      Node node,
      Loop loop,
      HostNetwork network,
      ServerSettings settings,
      ConfigCatalogue catalogue) {
    var live = new LiveSettings(node, loop, network, settings, catalogue);
    node.onConfigs(live::changed);
    node.updateSecurityBy(live.security);
    loop.post(live.heap::poll);
  }

  private void changed(ClusterImage image) {
    SortedMap<String, String> before = inForce;
    inForce = configs.inForce(image, this::warnOfIgnored);
    security.apply(image.configs(ConfigResource.broker(settings.nodeId())));
    if (limitsDiffer(before)) {
      limitConnections();
    }
    if (differs(before, "log.cleaner.")) {
      configureCleaner();
    }
  }

  private void warnOfIgnored(String key) {
    if (warnedKeys.add(key)) {
      LOG.warn(
          "the dynamic config {} has no effect, because it was set while a node ran a release without that key; delete it with 'configs delete', and set it again",
          key);
    }
  }

  private void configureCleaner() {
    CompactorSettings cleaner =
        NodeConfiguration.cleaner(settings.with(inForce), heap.compactionBytes());
    node.directories().forEach(directory -> directory.compact(cleaner));
  }

  private boolean limitsDiffer(SortedMap<String, String> before) {
    return differs(before, "max.connections") || differs(before, ConfigCatalogue.LISTENER_PREFIX);
  }

  private boolean differs(SortedMap<String, String> before, String prefix) {
    String end = prefix + Character.MAX_VALUE;
    return !new TreeMap<>(before.subMap(prefix, end)).equals(inForce.subMap(prefix, end));
  }

  private void limitConnections() {
    SortedMap<String, String> asked = inForce;
    if (AddressLimits.haveNames(asked.getOrDefault(AddressLimits.KEY, ""))) {
      // Looking up a name may block for seconds.
      Thread.ofVirtual()
          .name("lookup for " + AddressLimits.KEY)
          .start(
              () -> {
                ConnectionLimits limits = limits(asked);
                loop.post(() -> limitConnections(asked, limits));
              });
    } else {
      limitConnections(asked, limits(asked));
    }
  }

  /// Does nothing if the limits are invalid or have been superseded.
  private void limitConnections(
      SortedMap<String, String> asked, @Nullable ConnectionLimits limits) {
    if (limits != null && !limitsDiffer(asked)) {
      network.limit(limits);
    }
  }

  private @Nullable ConnectionLimits limits(SortedMap<String, String> asked) {
    List<String> warnings = new ArrayList<>();
    if (settings.membership().hasTls()) {
      ServerSettings.limitTlsConnections(new TreeMap<>(asked), ProcessHeap.BYTES, warnings);
    }
    try {
      ConnectionLimits limits = ServerSettings.connectionLimits(asked, OpenFiles.limit(), warnings);
      warnings.forEach(LOG::warn);
      return limits;
    } catch (StartRefused e) {
      LOG.warn("keeping the current connection limits: {}", e.getMessage());
      return null;
    }
  }
}
