package barnabas.compat.streams;

import barnabas.compat.harness.Broker;
import barnabas.compat.harness.ClusterView;
import barnabas.compat.harness.DynamicConfigs;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.harness.Setup;
import barnabas.compat.harness.Suites;
import barnabas.harness.JavaProcess;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/// Lets the suites of Kafka Streams run with either group protocol.
final class GroupProtocol {
  /// With the streams protocol, the broker has the settings that classic applications set.
  private static final String BROKER_SETTINGS =
      """
      group.streams.min.session.timeout.ms=6000
      group.streams.min.heartbeat.interval.ms=500
      group.streams.heartbeat.interval.ms=500
      group.streams.initial.rebalance.delay.ms=0
      """;

  private static final String KAFKA_SETTINGS =
      "group.streams.topology.description.plugin.class="
          + "org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin\n";

  /// Whether this suite runs with `group.protocol=streams`.
  static boolean isStreams() {
    return Boolean.getBoolean(Suites.STREAMS_PROTOCOL);
  }

  /// Changes an application's settings to the streams protocol.
  static void useStreams(Map<String, String> settings) {
    settings.remove("session.timeout.ms");
    settings.remove("heartbeat.interval.ms");
    settings.put("group.protocol", "streams");
  }

  /// Starts a broker with short sessions for streams groups, which ends with this process.
  static Broker startBroker() throws IOException, InterruptedException {
    return startBroker(6_000);
  }

  static Broker startBroker(int sessionTimeoutMs) throws IOException, InterruptedException {
    String session = "group.streams.session.timeout.ms=" + sessionTimeoutMs + "\n";
    String settings = BROKER_SETTINGS + session + (Broker.isKafka() ? KAFKA_SETTINGS : "");
    Broker broker = Broker.startAnother(Setup.of(List.of(), settings, List.of()));
    JavaProcess.atTheEnd(broker::close);
    return broker;
  }

  /// Gives each task of a streams group a standby replica.
  static void keepStandbys(ClusterView cluster, String id) throws Exception {
    var group = new ConfigResource(ConfigResource.Type.GROUP, cluster.topics().named(id));
    try (Admin admin = cluster.topics().admin()) {
      DynamicConfigs.set(admin, group, Map.of("streams.num.standby.replicas", "1")).get();
    }
  }

  /// Waits until a streams group has that many members, each with its tasks.
  static void awaitStable(ClusterView cluster, String id, int members) {
    String group = cluster.topics().named(id);
    try (Admin admin = cluster.topics().admin()) {
      Scenarios.await(
          group + " to be stable with " + members + " members",
          () -> isStable(admin, group, members));
    }
  }

  private static boolean isStable(Admin admin, String group, int members) {
    try {
      StreamsGroupDescription found =
          admin.describeStreamsGroups(List.of(group)).all().get().values().iterator().next();
      return found.groupState() == GroupState.STABLE && found.members().size() == members;
    } catch (ExecutionException | InterruptedException e) {
      if (e.getCause() instanceof GroupIdNotFoundException) {
        return false;
      }
      throw new IllegalStateException(e);
    }
  }

  private GroupProtocol() {}
}
