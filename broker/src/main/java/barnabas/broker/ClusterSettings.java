package barnabas.broker;

import barnabas.quorum.Discovery;
import org.jspecify.annotations.Nullable;

/// How a node takes part in a cluster.
///
/// @param broker whether `process.roles` has `broker`; else it holds no partitions
/// @param controllerListener the first of `controller.listener.names`, if this node listens there;
///   it is not among [NodeSettings#listeners]
/// @param interBrokerListener `inter.broker.listener.name`; null if no other broker is let in
public record ClusterSettings(
    Discovery discovery,
    boolean broker,
    NodeSettings.@Nullable Listener controllerListener,
    @Nullable String interBrokerListener) {
  /// One node that no other can join.
  public static final ClusterSettings ALONE =
      new ClusterSettings(Discovery.ALONE, true, null, null);
}
