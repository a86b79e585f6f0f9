package barnabas.broker.api.telemetry;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.session.Attachments;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.TelemetrySink;
import barnabas.metadata.config.MetricsSubscription;
import barnabas.metadata.config.MetricsSubscription.Selector;
import barnabas.wire.Uuid;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/// Matches clients against the subscriptions to their metrics, which it parses once after each
/// change. Owned by its loop.
final class Subscriptions {
  /// Bounds the time of matching a client id, and the memory of keeping it.
  private static final int CLIENT_ID_CHARACTERS_MAX = 255;

  private final ApiContext apis;
  private List<? extends Map<String, String>> configs = List.of();
  private List<MetricsSubscription> parsed = List.of();

  Subscriptions(ApiContext apis) {
    this.apis = apis;
  }

  /// The size limit of a push.
  int bytesMax() {
    return (int) apis.configs().brokerNumber(apis.shard().image(), "telemetry.max.bytes");
  }

  long nanos() {
    return apis.shard().loop().nanos();
  }

  /// The state of the client with this id on the request's connection, for the current
  /// subscriptions.
  ClientInstance instance(RequestContext context, Uuid id) {
    Attachments attachments = context.session().attachments();
    ClientInstance instance = attachments.find(ClientInstance.class);
    if (instance == null || !instance.id().equals(id)) {
      instance = new ClientInstance(id);
      attachments.attach(instance);
    }
    List<MetricsSubscription> all = current();
    if (!instance.isMatchedAgainst(all)) {
      instance.matched(all, match(all, client(context, id), context.who().address()));
    }
    return instance;
  }

  static TelemetrySink.Client client(RequestContext context, Uuid id) {
    ClientSoftware software = ClientSoftware.of(context.session());
    String clientId = context.clientId();
    return new TelemetrySink.Client(
        context.session().principal().toString(),
        id,
        clientId.substring(0, Math.min(clientId.length(), CLIENT_ID_CHARACTERS_MAX)),
        software.name(),
        software.version(),
        context.session().host());
  }

  private List<MetricsSubscription> current() {
    var now = List.copyOf(apis.shard().image().metricsSubscriptions().values());
    if (!now.equals(configs)) {
      configs = now;
      parsed = now.stream().map(MetricsSubscription::of).toList();
    }
    return parsed;
  }

  private static ClientInstance.Wanted match(
      List<MetricsSubscription> all, TelemetrySink.Client client, String address) {
    SortedSet<String> metrics = new TreeSet<>();
    int intervalMs = Integer.MAX_VALUE;
    for (MetricsSubscription each : all) {
      if (each.matches(selector -> property(selector, client, address))) {
        metrics.addAll(each.metrics());
        intervalMs = Math.min(intervalMs, each.intervalMs());
      }
    }
    if (intervalMs == Integer.MAX_VALUE) {
      return ClientInstance.Wanted.NOTHING;
    }
    boolean everything = metrics.contains(MetricsSubscription.ALL);
    return new ClientInstance.Wanted(
        everything ? List.of(MetricsSubscription.ALL) : List.copyOf(metrics), intervalMs);
  }

  private static String property(Selector selector, TelemetrySink.Client client, String address) {
    return switch (selector) {
      case CLIENT_ID -> client.clientId();
      case CLIENT_INSTANCE_ID -> client.instanceId().toString();
      case CLIENT_SOFTWARE_NAME -> client.softwareName();
      case CLIENT_SOFTWARE_VERSION -> client.softwareVersion();
      case CLIENT_SOURCE_ADDRESS -> client.host();
      case CLIENT_SOURCE_PORT -> address.substring(address.lastIndexOf(':') + 1);
    };
  }
}
