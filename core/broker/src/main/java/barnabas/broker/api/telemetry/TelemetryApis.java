package barnabas.broker.api.telemetry;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handlers;
import barnabas.wire.ApiKey;

/// Registers the handlers of the APIs for client metrics.
public final class TelemetryApis {
  private TelemetryApis() {}

  public static void registerOnBroker(Handlers handlers, ApiContext apis) {
    var subscriptions = new Subscriptions(apis);
    handlers.add(
        ApiKey.GET_TELEMETRY_SUBSCRIPTIONS, new GetTelemetrySubscriptionsHandler(subscriptions));
    handlers.add(ApiKey.PUSH_TELEMETRY, new PushTelemetryHandler(apis.shard(), subscriptions));
  }

  /// Whether clients use an API only to push metrics.
  public static boolean covers(ApiKey key) {
    return key == ApiKey.GET_TELEMETRY_SUBSCRIPTIONS || key == ApiKey.PUSH_TELEMETRY;
  }
}
