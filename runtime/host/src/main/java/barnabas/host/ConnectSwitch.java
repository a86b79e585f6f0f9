package barnabas.host;

import barnabas.broker.Node;
import barnabas.connect.WorkerState;
import barnabas.host.config.GivenSettings;
import barnabas.host.config.ListenerSetting;
import barnabas.host.config.Listeners;
import barnabas.host.config.ServerSettings;
import barnabas.host.config.StartRefused;
import barnabas.host.connect.ConnectService;
import barnabas.host.os.HostMeter;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.image.Configs;
import barnabas.wire.DescribeNodeResponse.ConnectWorker;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Starts Kafka Connect's supervision when it is first needed, so that a broker without connectors
/// loads none of it. Shared by all threads, and guarded by this object; it blocks only in [#stop].
final class ConnectSwitch {
  private static final String PLUGINS = "connect.plugins";
  private static final String ENABLE = "connect.enable";

  /// The folder with the jars of installer and worker. Only the launcher knows it.
  private static final @Nullable String JARS = System.getProperty("barnabas.connect");

  private final ServerSettings settings;
  private final GivenSettings given;
  private final HostMeter meter;
  private final String enable;
  private List<String> plugins = List.of();
  private @Nullable Serving serving;
  private @Nullable ConnectService service;

  /// Why no worker may run; empty if one may.
  private String refusal = "";

  /// @param listeners where the node listens; may block
  private record Serving(Node node, Supplier<List<String>> listeners) {}

  ConnectSwitch(ServerSettings settings, GivenSettings given, HostMeter meter) {
    this.settings = settings;
    this.given = given;
    this.meter = meter;
    this.enable = settings.fixed().getOrDefault(ENABLE, "auto").strip();
  }

  /// Follows a node that has not started yet.
  void follow(Node node, ConfigCatalogue catalogue) {
    var configs = new Configs(catalogue, settings.nodeId(), settings.fixed());
    want(settings.fixed().getOrDefault(PLUGINS, ""));
    node.onConfigs(image -> want(configs.inForce(image).getOrDefault(PLUGINS, "")));
  }

  /// The node serves from now on.
  void begin(Node node, Supplier<List<String>> listeners) {
    String why = whyNot();
    synchronized (this) {
      // A stop may have come first.
      refusal = refusal.isEmpty() ? why : refusal;
      serving = new Serving(node, listeners);
      passOn();
    }
  }

  /// Waits until the worker has ended.
  void stop() {
    ConnectService started;
    synchronized (this) {
      refusal = "the broker stops";
      started = service;
    }
    if (started != null) {
      started.stop();
    }
  }

  private synchronized void want(String list) {
    plugins = Listeners.elements(list);
    passOn();
  }

  private void passOn() {
    if (JARS == null || serving == null || !refusal.isEmpty()) {
      return;
    }
    boolean always = enable.equalsIgnoreCase("true");
    if (service == null && (always || !plugins.isEmpty())) {
      var plans = new ConnectSettings(new ChildSettings(settings, given, serving.listeners()));
      service = new ConnectService(Path.of(JARS), plans, always, serving.node(), meter);
    }
    if (service != null) {
      service.want(plugins);
    }
  }

  /// Whoever can change `connect.plugins` can run programs on this machine.
  private String whyNot() {
    if (enable.equalsIgnoreCase("false") || settings.listeners().isEmpty()) {
      return ENABLE + " is false";
    }
    try {
      for (ListenerSetting listener : settings.membership().allListeners()) {
        if (!enable.equalsIgnoreCase("true") && listener.admitsStrangers()) {
          return "whoever reaches the listener "
              + listener.name()
              + " could run programs on that machine; add logins, or allow it by connect.enable=true";
        }
      }
      return "";
    } catch (StartRefused e) {
      return String.valueOf(e.getMessage());
    }
  }

  /// Null if this node can have no worker.
  synchronized @Nullable ConnectWorker status(String listener) {
    if (JARS == null || settings.listeners().isEmpty()) {
      return null;
    }
    if (!refusal.isEmpty()) {
      return ConnectWorker.DEFAULT.withState(WorkerState.DISABLED.word()).withReason(refusal);
    }
    if (service == null) {
      return ConnectWorker.DEFAULT.withState(
          (serving == null ? WorkerState.STARTING : WorkerState.IDLE).word());
    }
    return service.status(listener);
  }
}
