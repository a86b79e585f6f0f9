package barnabas.tools.connection;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.text.ToolFailure;
import barnabas.client.NodeAdmin;
import barnabas.metadata.image.Features;
import barnabas.wire.ApiVersionsResponse;
import barnabas.wire.DescribeNodeResponse;
import barnabas.wire.ErrorCode;
import barnabas.world.Network;
import java.util.List;

/// A running node's release, start time and feature levels, as reported by the node.
///
/// @param admin the client that reached it
/// @param release empty if it reports none
/// @param startedMs differs after each start; -1 if not reported
/// @param level the cluster's `barnabas.version`, as known to this node
/// @param levelMax the highest level that its release supports
public record NodeSnapshot(
    int id,
    Network.Address address,
    BlockingAdmin admin,
    String release,
    long startedMs,
    int level,
    int levelMax) {

  /// @throws ToolFailure if it does not answer
  public static NodeSnapshot of(BlockingAdmin admin, ClusterSnapshot cluster, int id) {
    Network.Address address = cluster.address(id);
    if (address == null) {
      throw new ToolFailure("it has no known address");
    }
    ApiVersionsResponse served = admin.probe(id, address, NodeAdmin::apis);
    DescribeNodeResponse process =
        admin.probe(
            id,
            address,
            BlockingAdmin.unless(
                List.of(ErrorCode.UNSUPPORTED_VERSION),
                DescribeNodeResponse.DEFAULT,
                NodeAdmin::describe));
    return new NodeSnapshot(
        id,
        address,
        admin,
        process.release(),
        process.startedMs(),
        level(served),
        levelMax(served));
  }

  /// Whether its release serves DescribeNode and RestartNode.
  public boolean supportsDescribeNode() {
    return startedMs >= 0;
  }

  /// A release's name in a line or a table.
  public static String releaseName(String release) {
    return release.isEmpty() ? "an unnamed release" : release;
  }

  private static int level(ApiVersionsResponse served) {
    return served.finalizedFeatures().stream()
        .filter(one -> one.name().equals(Features.BARNABAS_VERSION))
        .mapToInt(ApiVersionsResponse.FinalizedFeatureKey::maxVersionLevel)
        .findAny()
        .orElse(0);
  }

  private static int levelMax(ApiVersionsResponse served) {
    return served.supportedFeatures().stream()
        .filter(one -> one.name().equals(Features.BARNABAS_VERSION))
        .mapToInt(ApiVersionsResponse.SupportedFeatureKey::maxVersion)
        .findAny()
        .orElse(0);
  }
}
