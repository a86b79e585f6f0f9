package barnabas.connect.worker;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.connect.runtime.AbstractStatus;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.RestartRequest;
import org.apache.kafka.connect.storage.StatusBackingStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restarts a connector that has a status from a generation that the workers' group has not
/// reached. Such a status was copied from another cluster. Connect does not overwrite it with a
/// failure, but does at a restart. Owned by the thread of [ConnectorMonitor].
final class ForeignStatuses {
  private static final Logger LOG = LoggerFactory.getLogger(ForeignStatuses.class);

  /// In a rebalance, another worker may be a generation ahead for a moment.
  private static final int POLLS_BEFORE_RESTART = 3;

  private static final int POLLS_BEFORE_RETRY = 60;

  private final Herder herder;

  /// By connector: in how many polls in a row it had such a status.
  private Map<String, Integer> polls = Map.of();

  ForeignStatuses(Herder herder) {
    this.herder = herder;
  }

  void poll() {
    int generation = generation();
    Map<String, Integer> now = new HashMap<>();
    for (String name : herder.connectors()) {
      if (statuses(name).anyMatch(status -> status.generation() > generation)) {
        int count = polls.getOrDefault(name, 0) + 1;
        now.put(name, count);
        if (count % POLLS_BEFORE_RETRY == POLLS_BEFORE_RESTART) {
          restart(name);
        }
      }
    }
    polls = now;
  }

  /// Only the leader's request has an effect.
  private void restart(String name) {
    herder.restartConnectorAndTasks(
        new RestartRequest(name, false, true),
        (failure, _) ->
            LOG.info(
                "{} has a status from another cluster, and {}",
                name,
                failure == null
                    ? "is restarted"
                    : "this worker can't restart it: " + Secrets.reason(failure)));
  }

  /// Without the statuses of tasks that no longer exist, which a restart would not replace.
  private Stream<AbstractStatus<?>> statuses(String name) {
    StatusBackingStore store = herder.statusBackingStore();
    var info = herder.connectorInfo(name);
    return info == null
        ? Stream.empty()
        : Stream.concat(
            Stream.ofNullable(store.get(name)),
            store.getAll(name).stream().filter(status -> info.tasks().contains(status.id())));
  }

  private int generation() {
    var metrics = herder.connectMetrics().metrics();
    var epoch = metrics.metric(metrics.metricName("epoch", "connect-worker-rebalance-metrics"));
    return epoch != null && epoch.metricValue() instanceof Number number && number.intValue() > 0
        ? number.intValue()
        : Integer.MAX_VALUE;
  }
}
