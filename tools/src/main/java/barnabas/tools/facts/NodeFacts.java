package barnabas.tools.facts;

import barnabas.client.NodeAdmin;
import barnabas.metadata.image.Features;
import barnabas.tools.connection.Administering;
import barnabas.tools.output.ToolFailure;
import barnabas.wire.ApiVersionsResponse;
import barnabas.wire.DescribeNodeResponse;
import barnabas.wire.ErrorCode;
import barnabas.world.Network;
import java.util.List;

/// What a running node says of itself.
///
/// @param admin the client that it has answered
/// @param release empty if it tells none
/// @param startedMs differs after each start; -1 if it does not tell
/// @param level of `barnabas.version` in the cluster, as far as the node has heard
/// @param levelMax the highest that its release knows
public record NodeFacts(
    int id,
    Network.Address address,
    Administering admin,
    String release,
    long startedMs,
    int level,
    int levelMax) {

  /// @throws ToolFailure if it does not answer
  public static NodeFacts of(Administering admin, ClusterFacts cluster, int id) {
    Network.Address address = address(cluster, id);
    ApiVersionsResponse served = admin.probe(id, address, NodeAdmin::apis);
    DescribeNodeResponse process =
        admin.probe(
            id,
            address,
            Administering.unless(
                List.of(ErrorCode.UNSUPPORTED_VERSION),
                DescribeNodeResponse.DEFAULT,
                NodeAdmin::describe));
    return new NodeFacts(
        id,
        address,
        admin,
        process.release(),
        process.startedMs(),
        level(served),
        levelMax(served));
  }

  /// Whether its release serves DescribeNode and RestartNode.
  public boolean tellsOfItself() {
    return startedMs >= 0;
  }

  /// A release's name in a line or a table.
  public static String words(String release) {
    return release.isEmpty() ? "an unnamed release" : release;
  }

  /// Where clients reach it or, if it is no broker, its controller listener.
  private static Network.Address address(ClusterFacts cluster, int id) {
    var broker = cluster.brokers().get(id);
    if (broker != null) {
      return new Network.Address(broker.host(), broker.port());
    }
    var listener = cluster.quorum().listener(id);
    if (listener == null) {
      throw new ToolFailure("it has no known address");
    }
    return new Network.Address(listener.host(), listener.port());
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
