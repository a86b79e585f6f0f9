package barnabas.broker;

import barnabas.sim.ports.SimWorld;
import barnabas.wire.ApiVersionsRequest;
import barnabas.wire.ApiVersionsResponse;
import java.util.List;

/// The APIs that a running node advertises to Barnabas's client, with a subscription to client
/// metrics.
public final class Apis {
  private Apis() {}

  /// Each as `key: lowest to highest`.
  public static List<String> advertised() {
    OneNode node = new OneNode(new SimWorld(1));
    node.submit(TelemetryTest.subscription("all", "metrics", "*"));
    Caller caller = node.caller();
    ApiVersionsResponse response =
        caller.call(
            ApiVersionsRequest.DEFAULT
                .withClientSoftwareName("barnabas")
                .withClientSoftwareVersion("1"),
            ApiVersionsResponse.class);
    return response.apiKeys().stream()
        .map(key -> "%d: %d to %d".formatted(key.apiKey(), key.minVersion(), key.maxVersion()))
        .toList();
  }
}
