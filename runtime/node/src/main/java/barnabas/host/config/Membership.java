package barnabas.host.config;

import barnabas.metadata.config.ConfigCatalogue;
import barnabas.security.options.Options;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/// A node's configured mode: standalone, or a member of a cluster.
///
/// @param listeners for clients and other brokers; empty on a controller-only node
/// @param optional whether the settings also suit a single node, which then starts standalone if it
///   cannot accept other nodes
public record Membership(List<ListenerSetting> listeners, ClusterRole cluster, boolean optional) {

  static Membership of(
      SortedMap<String, String> given, int nodeId, ConfigCatalogue catalogue, List<String> warnings)
      throws StartRefused {
    if (QuorumKeys.areGiven(given)) {
      return ClusterKeys.read(given, nodeId, catalogue, warnings);
    }
    if (QuorumKeys.joinsOnly(given)) {
      throw StartRefused.of(
          InitialControllers.KEY,
          "%s is none, so this node only joins a cluster; set %s, or use standalone to form one"
              .formatted(InitialControllers.KEY, QuorumKeys.BOOTSTRAP));
    }
    List<String> roles = roles(given);
    if (roles.size() == 1) {
      String cause =
          "process.roles is " + roles.getFirst() + ", but " + QuorumKeys.VOTERS + " is not set";
      return aloneDespite(StartRefused.of("process.roles", cause), given, catalogue, warnings);
    }
    return alone(Listeners.of(given, catalogue, warnings));
  }

  static Membership alone(List<ListenerSetting> listeners) {
    return new Membership(listeners, ClusterRole.ALONE, false);
  }

  /// A single node that serves clients starts even if its cluster settings are invalid.
  static Membership aloneDespite(
      StartRefused mistake,
      SortedMap<String, String> given,
      ConfigCatalogue catalogue,
      List<String> warnings)
      throws StartRefused {
    if (!roles(given).contains("broker")
        && new Listeners(given, catalogue, warnings).excludeClients()) {
      throw mistake;
    }
    warnings.add(aloneBecause(mistake));
    return alone(Listeners.of(given, catalogue, warnings));
  }

  public static String aloneBecause(StartRefused mistake) {
    return "this node runs on its own, and no other can join it: " + mistake.getMessage();
  }

  /// `process.roles`; both if it is not set.
  static List<String> roles(SortedMap<String, String> given) {
    List<String> roles = Options.elements(given.getOrDefault("process.roles", ""));
    return roles.isEmpty() ? List.of("broker", "controller") : roles;
  }

  /// The listeners for clients and brokers, then the controller listeners.
  public List<ListenerSetting> allListeners() {
    List<ListenerSetting> all = new ArrayList<>(listeners);
    all.addAll(cluster.controllerListeners());
    return all;
  }

  public boolean hasTls() {
    return allListeners().stream().anyMatch(each -> each.tls() != null);
  }

  /// Whether it has no listener for other nodes.
  public boolean isAlone() {
    return cluster.controllerListeners().isEmpty() && cluster.interBrokerListener() == null;
  }

  /// The roles, for display.
  public String roleDescription() {
    if (!cluster.broker()) {
      return "controller";
    }
    return cluster.discovery().mayVote() ? "broker and controller" : "broker";
  }
}
