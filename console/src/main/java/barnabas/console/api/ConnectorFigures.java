package barnabas.console.api;

import barnabas.admin.text.ToolFailure;
import barnabas.client.NodeAdmin;
import barnabas.client.Topology;
import barnabas.console.http.Call;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.wire.DescribeNodeResponse.ConnectGauge;
import barnabas.wire.DescribeNodeResponse.ConnectWorker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A connector's figures, as in `connect list`; each is null if no worker knows it. They come from
/// the brokers, since only this node's worker may get the user's credentials.
///
/// @param lag the records that a sink has not committed yet
/// @param lagMs how far a Debezium source is behind its database
/// @param silentBrokers those whose tasks are not counted
record ConnectorFigures(
    @Nullable Double recordsPerSecond,
    @Nullable Long lag,
    @Nullable Long lagMs,
    @Nullable Long deadLetters,
    List<Integer> silentBrokers) {
  private static final String RATE = "connect_records_per_minute";

  static ConnectorFigures of(Call call) {
    call.user().require(Operation.DESCRIBE_CONFIGS, Resource.CLUSTER);
    Map<String, Long> values = new HashMap<>();
    List<Integer> silent = new ArrayList<>();
    for (Topology.Broker broker : ServiceClient.brokers(call.user())) {
      try {
        ConnectWorker worker =
            call.admin().probe(broker.id(), broker.address(), NodeAdmin::describe).connectWorker();
        for (ConnectGauge gauge : worker == null ? List.<ConnectGauge>of() : worker.gauges()) {
          if (gauge.connector().equals(call.path("connector"))) {
            values.merge(
                gauge.name(), gauge.value(), gauge.name().equals(RATE) ? Long::sum : Math::max);
          }
        }
      } catch (ToolFailure _) {
        silent.add(broker.id());
      }
    }
    return new ConnectorFigures(
        values.get(RATE) instanceof Long perMinute ? perMinute / 60.0 : null,
        values.get("connect_lag_records"),
        values.get("connect_source_lag_milliseconds"),
        values.get("connect_dead_letters"),
        silent);
  }
}
