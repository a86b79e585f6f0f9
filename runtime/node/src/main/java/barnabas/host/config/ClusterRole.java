package barnabas.host.config;

import barnabas.quorum.Discovery;
import barnabas.security.ClientSecurity;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A node's configured role and peers in a cluster. Becomes [ClusterSettings] once the network
/// exists.
public record ClusterRole(
    Discovery discovery,
    boolean broker,
    List<ListenerSetting> controllerListeners,
    @Nullable String interBrokerListener,
    String votersListener,
    Map<String, ClientSecurity> dialling) {
  static final ClusterRole ALONE =
      new ClusterRole(Discovery.ALONE, true, List.of(), null, "", Map.of());
}
